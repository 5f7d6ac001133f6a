using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Integrations.Archive.Moving;
using Connect.Cli.Output;
using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Moving.MemoryForum;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Newer;

/// <summary>Repeated imports of a forum that has the rows of an earlier release.</summary>
[Trait("Run", "all")]
public sealed class EarlierRulesTests
{
    [Fact]
    public async Task A_forum_that_single_accounts_closed_is_opened_only_on_request()
    {
        await using var board = await NewBoard.StartAsync();
        using var admin = board.Node.Client(board.Token);
        using var guest = board.Node.Client();
        var forum = new MemoryForum { People = { Person("Ann"), Person("Cid"), Person("Stray") } };
        forum.Topics.AddRange([Topic("1", "1", "Tides", Post(1, "Ann", "noon")), Topic("2", "2", "Ropes", Post(2, "Ann", "hemp"))]);

        // A right for members, denied to people who write elsewhere, has the rows that earlier releases wrote for all exceptions.
        var most = Members with { Except = ["Cid", "Stray"] };
        forum.Channels.AddRange([new("1", "Quay", most), new("2", "Dock", most), new("3", "Hall", Everybody)]);
        await ImportAsync(forum, board, new());
        (await admin.PatchAsJsonAsync("/api/v1/channels/dock", new { audience = "moderators" })).EnsureSuccessStatusCode();
        var ids = forum.Convert().Ids;
        var (quay, dock) = ($"/p/{ids.Post("1")}", $"/p/{ids.Post("2")}");
        ChangingForum.Open(forum, "1", most with { Level = OldLevel.Everybody });
        ChangingForum.Open(forum, "2", most with { Level = OldLevel.Everybody });

        var same = await ImportAsync(forum, board, new() { IsNewest = true });
        Assert.Empty(same.Changes!);
        Assert.Contains("--reopen", Assert.Single(same.Tally.Warnings));
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync(quay)).StatusCode);

        // The dump is not newer, so other channels must not open with them.
        forum.Channels.Add(new("4", "Loft", Named("Ann")));
        forum.Topics.Add(Topic("3", "4", "Sails", Post(3, "Ann", "linen") with { Time = Start }));
        await ImportAsync(forum, board, new());
        ChangingForum.Open(forum, "4", Everybody with { Except = ["Stray"] });

        // Stray could write nowhere.
        ChangingForum.Open(forum, "3", Everybody with { Except = ["Stray"] });
        var reopened = await ImportAsync(forum, board, new() { Reopens = true });
        Assert.Contains(reopened.Changes!, change => change.WhyNot == "changed on this board");
        Assert.Contains(reopened.Changes!, change => change is { What: "roles added or changed", Count: 1, WhyNot: null });
        var again = await ImportAsync(forum, board, new());
        Assert.Equal((0, 0), (again.Report.Written, again.Tally.Warnings.Count));
        Assert.Equal(HttpStatusCode.OK, (await guest.GetAsync(quay)).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync(dock)).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync($"/p/{forum.Convert().Ids.Post("3")}")).StatusCode);
        foreach (var (person, mayWrite) in new[] { ("Ann", true), ("Cid", false) })
        {
            using var client = await ClientAsync(board, ids.Account(person));
            var channels = (await client.GetFromJsonAsync<JsonNode>("/api/v1/channels"))!["items"]!.AsArray();
            var reply = channels.Single(channel => (string)channel!["slug"]! == "quay")!["reply"]!;
            Assert.Equal((person, mayWrite), (person, (bool)reply["allowed"]!));
        }
    }

    [Fact]
    public async Task A_repeated_import_adds_notes_titles_and_moderators_and_an_export_keeps_them()
    {
        await using var board = await NewBoard.StartAsync();
        using var admin = board.Node.Client(board.Token);
        var forum = Harbour();
        var ids = forum.Convert().Ids;

        // These two imports write what earlier releases wrote: no title, no moderators, and topics of their own for the notes.
        var (crew, quay, topics) = (forum.Groups[0], forum.Channels[0], forum.Topics.ToList());
        forum.Groups[0] = crew with { Title = "" };
        forum.Channels[0] = new("1", "Quay", Everybody);
        foreach (var (i, topic) in topics.Take(2).Index())
            forum.Topics[i] = topic with { Posts = [topic.Posts.First() with { State = OldState.Deleted }, .. topic.Posts.Skip(1)] };
        await ImportAsync(forum, board, forum.Options);
        var used = forum.Convert().Ids.Topic($"2{ForumIds.OfStaff}");
        (await admin.PostAsJsonAsync($"/api/v1/topics/{used}/posts", new { body = "Still needed" })).EnsureSuccessStatusCode();
        await board.Node.StepAsync();
        (forum.Topics[0], forum.Topics[1]) = (topics[0], topics[1]);
        await ImportAsync(forum, board, new());
        (forum.Groups[0], forum.Channels[0]) = (crew, quay);

        // Without the folder of files, the note would lose its file.
        var withoutFiles = await ImportAsync(forum, board, new());
        Assert.DoesNotContain(withoutFiles.Changes!, change => change.What is "posts added" or "posts deleted");

        var move = await ImportAsync(forum, board, forum.Options);
        Assert.Contains(move.Changes!, change => change is { What: "posts added", Count: 1, WhyNot: null });
        Assert.Contains(move.Changes!, change => change is { What: "posts deleted", Count: 1, WhyNot: null });
        Assert.DoesNotContain(move.Changes!, change => change.What.Contains("edited", StringComparison.Ordinal));
        Assert.Equal(0, (await ImportAsync(forum, board, forum.Options)).Report.Written);
        Assert.Equal(2, (await BodiesAsync(admin, used)).Count);
        Assert.Equal(["second"], await BodiesAsync(admin, ids.Topic("2")));
        await HasAllAsync(board);

        var export = Path.Combine(board.Server.Folder, "board.jsonl");
        var (code, _, error) = await board.RunAsync("export", "--out", export);
        Assert.True(code == ExitCodes.Done, error);
        await using var other = await NewBoard.StartAsync();
        await other.ImportAsync(export);
        await HasAllAsync(other);

        async Task HasAllAsync(NewBoard target)
        {
            using var ann = await ClientAsync(target, ids.Account("Ann"));
            using var ben = await ClientAsync(target, ids.Account("Ben"));
            using var guest = target.Node.Client();
            var bodies = await BodiesAsync(ann, ids.Topic("1"));
            Assert.Equal(["first", "SECRET", "reply"], bodies.Select(body => body.Split('\n')[0]));
            Assert.Equal(["first", "reply"], await BodiesAsync(ben, ids.Topic("1")));
            var page = await guest.GetStringAsync($"/t/{ids.Topic("1")}");
            Assert.DoesNotContain("SECRET", page);
            var file = bodies[1][bodies[1].IndexOf("/f/", StringComparison.Ordinal)..].Split(')', ' ')[0];
            Assert.Equal(HttpStatusCode.OK, (await ann.GetAsync(file)).StatusCode);
            Assert.Equal(HttpStatusCode.NotFound, (await ben.GetAsync(file)).StatusCode);
            Assert.Contains("Deckhand", await ann.GetStringAsync($"/api/v1/groups/{ids.Group("crew")}"));
            var channels = (await ben.GetFromJsonAsync<JsonNode>("/api/v1/channels"))!["items"]!.AsArray();
            var moderated = channels.Where(channel => (bool?)channel!["moderators"]?["allowed"] == true);
            Assert.Equal("quay", (string)Assert.Single(moderated)!["slug"]!);
        }
    }

    [Fact]
    public async Task All_votes_count_after_a_run_that_converts_the_texts_of_their_poll_differently()
    {
        await using var board = await NewBoard.StartAsync();
        using var admin = board.Node.Client(board.Token);
        var forum = new MemoryForum { People = { Person("Ann"), Person("Ben") }, Channels = { new("1", "Quay", Everybody) } };
        var poll = new OldPoll("Which?", [new("Darn tea", 1, ["Ann"]), new("Rum", 0, [])], 1) { IsOpen = true };
        forum.Topics.Add(Topic("1", "1", "Drinks", Post(1, "Ann", "Vote") with { Polls = [poll] }));
        await ImportAsync(forum, board, new());
        var path = $"/api/v1/posts/{forum.Convert().Ids.Post("1")}/poll";
        string[] choices = [(string)(await ChoicesAsync())[0]!["id"]!];
        (await admin.PutAsJsonAsync($"{path}/vote", new { choices })).EnsureSuccessStatusCode();

        var censored = poll with { Choices = [new("**** tea", 2, ["Ann", "Ben"]), new("Rum", 0, [])] };
        ChangingForum.Edit(forum, 1, post => post with { Polls = [censored] });
        await ImportAsync(forum, board, new());
        Assert.Equal([3, 0], (await ChoicesAsync()).Select(choice => (int)choice!["votes"]!));
        Assert.Equal(0, (await ImportAsync(forum, board, new())).Report.Written);

        async Task<JsonArray> ChoicesAsync() => (await admin.GetFromJsonAsync<JsonNode>(path))!["choices"]!.AsArray();
    }

    [Fact]
    public async Task An_account_that_could_write_nowhere_keeps_the_role_that_this_board_gave_it()
    {
        await using var board = await NewBoard.StartAsync();
        using var admin = board.Node.Client(board.Token);
        var forum = new MemoryForum { People = { Person("Ann"), Person("Ben"), Person("Cid") }, Channels = { new("1", "Quay", Members) } };
        await ImportAsync(forum, board, new());
        var ids = forum.Convert().Ids;
        (await admin.PutAsJsonAsync($"/api/v1/accounts/{ids.Account("Ben")}/role", new { role = "moderator" })).EnsureSuccessStatusCode();

        ChangingForum.Open(forum, "1", Members with { Except = ["Ben", "Cid"] });
        await ImportAsync(forum, board, new());
        foreach (var (person, role) in new[] { ("Ben", "moderator"), ("Cid", "reader") })
        {
            var account = await board.Node.Service<AccountReader>().FindAsync(ids.Account(person)!.Value, CancellationToken.None);
            Assert.Equal((person, role), (person, account!.Role));
        }
    }

    private static MemoryForum Harbour()
    {
        var forum = new MemoryForum
        {
            People = { Person("Ann") with { Role = OldRole.Moderator }, Person("Ben") },
            Groups = { new("crew", "Crew", ["Ben"]) { Title = "Deckhand" } },
            Channels =
            {
                new("1", "Quay", Everybody) { Moderators = InGroups("crew") },
                new("2", "Hall", Everybody),
            },
        };
        var note = Post(2, "Ann", "SECRET") with { State = OldState.StaffOnly, Files = [forum.File("SECRET.txt", "1"u8.ToArray())] };
        forum.Topics.AddRange([
            Topic("1", "1", "Tides", Post(1, "Ben", "first"), note, Post(3, "Ben", "reply") with { ReplyTo = "2" }),
            Topic("2", "2", "Ropes", Post(4, "Ben", "second"), Post(5, "Ann", "SECRET") with { State = OldState.StaffOnly }),
            Topic("3", "2", "Knots", new OldPost("6", 6, "Ann", Start.AddMinutes(6), links => $"[see]({links.Post("2")})")),
        ]);
        return forum;
    }

    private static async Task<ForumMove> ImportAsync(MemoryForum forum, NewBoard board, MoveOptions options)
    {
        var move = await forum.ImportAsync(board, options);
        Assert.Empty(move.Report.BadOnes);
        return move;
    }

    private static async Task<HttpClient> ClientAsync(NewBoard board, Guid? id)
    {
        var account = await board.Node.Service<AccountReader>().FindAsync(id!.Value, CancellationToken.None);
        return board.Node.Client(await board.Node.OwnTokenAsync(account!));
    }

    private static async Task<List<string>> BodiesAsync(HttpClient client, Guid? topic)
    {
        var page = await client.GetFromJsonAsync<JsonNode>($"/api/v1/topics/{topic}/posts");
        return [.. page!["items"]!.AsArray().Select(post => (string)post!["body"]!)];
    }
}
