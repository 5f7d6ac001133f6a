using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Integrations.Archive.Forums;
using Connect.BoardWeb.Tests.Publishing;
using Connect.Cli.Output;
using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Connect.Importers.Moving.Newer;
using Connect.Importers.Transfer;
using Connect.Node.Tables;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Moving.MemoryForum;
using Standing = Connect.BoardWeb.Accounts.Standing;
using Standings = Connect.BoardWeb.Accounts.Standings;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Moving;

/// <summary>A forum on a board. Each text that only some people could read contains SECRET.</summary>
[Trait("Run", "slow")]
public sealed class ForumMoveTests
{
    private static readonly string[] Lists = ["/", "/c/general", "/groups", "/tags"];

    [Fact]
    public async Task A_forum_arrives_with_its_readers_and_a_repetition_writes_nothing()
    {
        await using var board = await NewBoard.StartAsync();
        await CommandAsync(board);
        var forum = Club();
        var dry = await forum.ImportAsync(board, forum.Options with { IsDryRun = true });
        Assert.Equal(0, await board.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM account WHERE node = 0")));

        var move = await forum.ImportAsync(board);
        Assert.Empty(move.Report.BadOnes);
        var counts = new MoveReport(forum, forum.Options, move).Json()["counts"]!;
        Assert.Equal(counts.ToJsonString(), new MoveReport(forum, forum.Options, dry).Json()["counts"]!.ToJsonString());
        Assert.Equal(
            "people 5/5 groups 1/1 channels 3/3 topics 3/4 posts 7/11 conversations 1/1 messages 1/2 "
                + "files 4/5 likes 1/2 tags 3/4 polls 2/2 votes 8/8 bans 1/1 "
                + "sign-ins 0/0 subscriptions 0/0 templates 0/0 idea-votes 0/0 assignments 0/0",
            string.Join(' ', counts.AsObject().Select(c => $"{c.Key} {c.Value!["imported"]}/{c.Value["read"]}"))
        );
        Assert.Equal(0, (await forum.ImportAsync(board)).Report.Written);

        var (objects, _, ids) = forum.Convert();
        await SeesAsync("Ann", "1 2 3 4 6 7 8");
        await SeesAsync("Ben", "1 2 3 6 7 20");
        await SeesAsync("Cid", "1 2 3 6 20");
        Assert.Equal(Standing.Banned, Standings.Of(await AccountAsync(board, ids.Account("Dora")), DateTimeOffset.UtcNow));
        Assert.Equal(Standing.Refused, Standings.Of(await AccountAsync(board, ids.Account("Eve")), DateTimeOffset.UtcNow));
        await NothingSecretAsync(board, objects);

        using var guest = board.Node.Client();
        using var cid = await ClientAsync(board, ids.Account("Cid"));
        Assert.Equal(["general", "secret-members"], (await ItemsAsync(cid, "channels")).Select(c => (string)c!["slug"]!));
        Assert.Empty(await ItemsAsync(cid, "groups"));
        Assert.Contains("Which tea?", await guest.GetStringAsync($"/t/{ids.Topic("1")}"));
        var topic = (await cid.GetFromJsonAsync<JsonNode>($"/api/v1/topics/{ids.Topic("1")}"))!;
        Assert.Equal((true, true), ((bool)topic["pinned"]!, (bool)topic["locked"]!));
        Assert.Contains("green-tea", topic["tags"]!.ToJsonString());
        var posts = await ItemsAsync(cid, $"topics/{ids.Topic("1")}/posts");
        Assert.Equal(["Ann", "Ann", "Ben", "Former member (phpbb)", "Former member (phpbb)"], posts.Select(p => (string)p!["author"]!));
        Assert.Equal(
            "2 1, 0 5",
            string.Join(", ", posts.Take(2).Select(p => string.Join(' ', p!["poll"]!["choices"]!.AsArray().Select(c => c!["votes"]))))
        );
        Assert.Contains("<img", (string)posts[0]!["html"]!);
        Assert.Contains($"href=\"/u/{ids.Account("Ann")}\"", (string)posts[2]!["html"]!);
        Assert.Equal(ids.Post("1"), (Guid)posts[2]!["inReplyTo"]!);
        Assert.Equal(ids.Post("2"), (Guid)topic["answer"]!);
        Assert.Equal(60 * 900, posts.Skip(3).Sum(p => ((string)p!["body"]!).Count(c => c == 'x')));
        foreach (var file in objects.Where(o => o.Type == "file" && !IsSecret(o)))
            Assert.Equal(HttpStatusCode.OK, (await guest.GetAsync($"/f/{file.Id}/{file.Fields["name"]}")).StatusCode);
        Assert.NotNull(board.Node.Service<Avatars>().AddressOf(ids.Account("Ann")!.Value));

        // Nobody starts with unread posts or notifications.
        var ben = await AccountAsync(board, ids.Account("Ben"));
        var unread = await board
            .Node.Service<Unread>()
            .SummaryAsync(Identity.Of(ben, "test", DateTimeOffset.UtcNow), CancellationToken.None);
        Assert.Equal((0, 0, false), (unread.Topics, unread.Conversations, unread.HasNext));
        using var asBen = await ClientAsync(board, ben.Id);
        Assert.Empty(await ItemsAsync(asBen, "notifications"));

        // An import cannot mark topics as read for the board's own people.
        var admin = new Guid(await board.SqlAsync(c => c.QuerySingle<byte[]>("SELECT id FROM account WHERE node <> 0")), bigEndian: true);
        var mark = MovedObject.About(
            admin,
            "read-mark",
            null,
            new()
            {
                ["account"] = admin,
                ["subject"] = CoreTables.AllTopics,
                ["upTo"] = admin,
            }
        );
        Assert.Contains("only for an imported account", Assert.Single((await SendAsync(board, mark)).BadOnes).Why);

        // The board refuses ids from the future: here that of an account, and so its ban.
        var early = new MemoryForum
        {
            People = { Person("Fay") with { Joined = DateTimeOffset.UtcNow.AddDays(1), Ban = new(null, "") } },
            Channels = { new("1", "Later", Everybody) },
        };
        Assert.True((await early.ImportAsync(board, new() { Now = DateTimeOffset.UtcNow.AddDays(2) })).IsStopped);
        Assert.Equal(2, (await ItemsAsync(cid, "channels")).Count);

        async Task SeesAsync(string person, string expected)
        {
            using var client = await ClientAsync(board, ids.Account(person));
            var seen = new List<int>();
            foreach (var post in objects.Select(o => o.Old).OfType<OldPost>())
                if ((await client.GetAsync($"/api/v1/posts/{ids.Post(post.Key)}")).IsSuccessStatusCode)
                    seen.Add(post.Number);
            Assert.Equal($"{person}: {expected}", $"{person}: {string.Join(' ', seen.Order())}");
        }
    }

    [Fact]
    [Trait("Run", "all")]
    public async Task An_import_that_ends_after_any_object_shows_nothing_private_and_can_be_continued()
    {
        await using var board = await NewBoard.StartAsync();
        var forum = Club();
        var objects = new ForumLedger(forum, new()).WithAddresses(forum.Convert().Objects).ToList();
        foreach (var (i, item) in objects.Index())
        {
            Assert.Empty((await SendAsync(board, item with { Guard = null })).BadOnes);
            await NothingSecretAsync(board, objects[..(i + 1)]);
        }
        Assert.Empty((await forum.ImportAsync(board)).Report.BadOnes);
        Assert.Equal(objects.Count(o => o.Type == "post"), await board.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM post")));
    }

    /// <summary>The dry run of a dump, and options that do not fit their file.</summary>
    private static async Task CommandAsync(NewBoard board)
    {
        var (dump, export) = (Path.Combine(board.Server.Folder, "forum.sql"), Path.Combine(board.Server.Folder, "board.jsonl"));
        var phpbb = new SmallPhpbb();
        phpbb.User(10, "Ann");
        phpbb.PublicForum(1, "Boats");
        phpbb.Topic(1, 1, "Sails");
        phpbb.Post(1, 1, 10, "Red ones");
        phpbb.Attachment(1, 1, "sail.png");
        phpbb.Save(dump);
        await File.WriteAllTextAsync(export, "{}");
        var (code, output, error) = await board.RunAsync("import", dump, "--dry-run", "--old-url", "example.org/forum/index.php");
        Assert.True(code == ExitCodes.Done, error);
        Assert.Matches(@"(?s)boats +Boats +1 +everybody.*posts +1 +1 +0.*files +1 +0 +1 +1 not found.*NO FILES.*dry run", output);
        Assert.Matches(@"not found include:\s+""sail\.png""\s+in\s+post\s+1\.", output);
        foreach (var (file, option) in new[] { (dump, "--channel"), (export, "--files") })
        {
            (code, _, error) = await board.RunAsync("import", file, option, "tea");
            Assert.Equal((ExitCodes.Usage, true), (code, error.Contains(option, StringComparison.Ordinal)));
        }
    }

    private static MemoryForum Club()
    {
        var forum = new MemoryForum
        {
            Groups = { new("crew", "SECRET crew", ["Ann", "Ben", "Dora"]) { IsHidden = true } },
            Channels =
            {
                new("1", "General", Everybody) { Description = "For\nall", Openers = InGroups("crew") },
                new("2", "SECRET members", Members) { Parent = "1" },
                new("3", "SECRET crew", InGroups("crew")) { Parent = "2", IsArchived = true },
            },
            Rest = { new(OldKind.Post, 1, "without a topic") },
        };
        forum.People.AddRange([
            Person("Ann") with
            {
                Role = OldRole.Moderator,
                About = "Sails.",
                Avatar = forum.File("ann.png", FileTests.Png(30, 20)),
            },
            Person("Ben") with
            {
                Mail = "ben@example.org",
                IsMailConfirmed = true,
            },
            Person("Cid"),
            Person("Dora") with
            {
                Ban = new(null, "Spam"),
            },
            Person("Eve") with
            {
                Role = OldRole.Inactive,
                Mail = "eve@example.org",
            },
        ]);
        var question = Post(1, "Ann", "Which tea?") with
        {
            Files = [forum.File("cup.png", FileTests.Png(40, 30))],
            Likes = ["Ben", "nobody"],
            Polls =
            [
                new("Green?", [new("Yes", 2, ["Ben", "Cid"]), new("Yes", 1, ["Ben"])], 2) { IsOpen = true, Closes = Start },
                new("", [new("", 0, []), new("Black", 5, [])], 1),
            ],
        };
        forum.Topics.AddRange([
            Topic(
                "1",
                "1",
                "Tea\0" + new string('a', 300),
                question,
                Post(2, "Ben", "") with
                {
                    ReplyTo = "1",
                    Text = links => $"Sencha, {links.MentionNamed("ANN")}",
                },
                Post(3, null, string.Join("\n\n", Enumerable.Repeat(new string('x', 900), 60))),
                Post(4, "Ann", "SECRET whisper") with
                {
                    State = OldState.StaffOnly,
                    ReplyTo = "3",
                },
                Post(5, "Ben", "SECRET deleted") with
                {
                    State = OldState.Deleted,
                    Files = [forum.File("SECRET-1.txt", "1"u8.ToArray())],
                }
            ) with
            {
                IsPinned = true,
                IsLocked = true,
                Tags = ["green tea", "c#", "!!"],
                Answer = "2",
            },
            Topic("2", "2", "SECRET", Post(6, "Cid", "SECRET for members")) with
            {
                Tags = ["SECRET"],
            },
            Topic(
                "3",
                "3",
                "SECRET",
                Post(7, "Ben", "SECRET plan") with
                {
                    Files = [forum.File("SECRET-2.txt", "2"u8.ToArray())],
                },
                Post(8, "Ann", "SECRET") with
                {
                    State = OldState.StaffOnly,
                }
            ),
            Topic("4", "1", "SECRET", Post(9, "Cid", "SECRET"), Post(10, "Cid", "SECRET")) with
            {
                State = OldState.Unapproved,
            },
            Topic(
                "5",
                null,
                "",
                Post(20, "Ben", "SECRET letter") with
                {
                    Files = [forum.File("SECRET-3.txt", "3"u8.ToArray())],
                },
                Post(21, "Ann", "SECRET") with
                {
                    State = OldState.StaffOnly,
                }
            ) with
            {
                Participants = ["Ben", "Cid"],
            },
        ]);
        return forum;
    }

    private static bool IsSecret(MovedObject item) => item.Fields.ToJsonString().Contains("SECRET", StringComparison.Ordinal);

    private static async Task NothingSecretAsync(NewBoard board, List<MovedObject> objects)
    {
        using var guest = board.Node.Client();
        foreach (var list in Lists)
        {
            using var answer = await guest.GetAsync(list);
            Assert.True(answer.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound, $"{list}: {answer.StatusCode}");
            Assert.DoesNotContain("SECRET", await answer.Content.ReadAsStringAsync());
        }
        foreach (var item in objects.Where(o => o.Type is "topic" or "post" or "file" && IsSecret(o)))
        {
            using var other = board.Node.Client();
            using var answer = await other.GetAsync($"/{item.Type[0]}/{item.Id}/{item.Fields["name"]}".TrimEnd('/'));
            Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        }
    }

    private static async Task<ImportReport> SendAsync(NewBoard board, MovedObject item)
    {
        using var client = new BoardClient(board.Node.Url, board.Token);
        var report = new ImportReport();
        await new ImportRun(client).RunAsync(new ObjectLines([item]), report, send: true, CancellationToken.None);
        await board.Node.StepAsync();
        return report;
    }

    private static async Task<AccountView> AccountAsync(NewBoard board, Guid? id) =>
        (await board.Node.Service<AccountReader>().FindAsync(id!.Value, CancellationToken.None))!;

    private static async Task<HttpClient> ClientAsync(NewBoard board, Guid? account) =>
        board.Node.Client(await board.Node.OwnTokenAsync(await AccountAsync(board, account)));

    private static async Task<JsonArray> ItemsAsync(HttpClient client, string path) =>
        (await client.GetFromJsonAsync<JsonNode>($"/api/v1/{path}"))!["items"]!.AsArray();
}
