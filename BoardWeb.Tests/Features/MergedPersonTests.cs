using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Integrations.Archive.People;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>What two merged accounts have done counts as one person's. Private things need a proof.</summary>
[Trait("Run", "slow")]
public sealed class MergedPersonTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Reactions_and_open_votes_count_once_under_one_name_until_the_merge_is_undone(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var old = await SignedUp.OnAsync(stage.A);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var admin = stage.Admin(stage.A);
        var poll = await TestPoll.NewAsync(stage, ann);
        var (reactions, votes) = ($"/api/v1/posts/{poll.Post}/reactions", $"{poll.Address}/votes");
        foreach (var (who, choice) in new[] { (ann.Api, 0), (admin, 1), (old.Api, 1) })
        {
            await poll.VoteAsync(who, [choice]);
            await JsonAsync(who.PutAsync($"{reactions}/like", null));
        }
        await JsonAsync(old.Api.PutAsync($"{reactions}/wow", null));

        await MergeAsync(stage, old, ann);
        Assert.Equal(("""{"like":2,"wow":1}""", "2: Tea 0, Coffee 2, Water 0"), await CountsAsync());
        Assert.Equal([ann.Name, ann.Name, "administrator"], await NamesAsync(admin, reactions));
        Assert.Equal([ann.Name, "administrator"], await NamesAsync(admin, votes));
        Assert.Equal("Coffee", (await ann.Browser.GoAsync($"/t/{poll.Topic}")).QuerySelector(".poll .own .text")!.TextContent);
        Assert.Contains("\"kind\":\"wow\"", await ann.Api.GetStringAsync("/api/v1/account/export"));

        await JsonAsync(ann.Api.DeleteAsync($"{reactions}/wow"));
        await JsonAsync(ann.Api.DeleteAsync($"{poll.Address}/vote"));
        Assert.Equal(("""{"like":2}""", "1: Tea 0, Coffee 1, Water 0"), await CountsAsync());
        Assert.Equal([ann.Name, "administrator"], await NamesAsync(admin, reactions));
        Assert.Equal(["administrator"], await NamesAsync(admin, votes));

        await JsonAsync(admin.DeleteAsync($"/api/v1/accounts/{old.Id}/merge"));
        Assert.Equal(("""{"like":3,"wow":1}""", "2: Tea 0, Coffee 2, Water 0"), await CountsAsync());

        async Task<(string, string)> CountsAsync()
        {
            await stage.StepAsync();
            using var elsewhere = stage.Admin(stage.B);
            var post = (await JsonAsync(elsewhere.GetAsync($"/api/v1/topics/{poll.Topic}/posts")))["items"]![0]!;
            return (post["reactions"]!.ToJsonString(), await poll.ResultAsync());
        }
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Messages_their_files_and_secret_votes_follow_only_with_the_password(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var old = await SignedUp.OnAsync(stage.A);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var admin = stage.Admin(stage.A);
        var poll = await TestPoll.NewAsync(stage, ann, secret: true);
        await poll.VoteAsync(old.Api, [1]);
        await poll.VoteAsync(ann.Api, [0]);
        var unsent = $"{(await UploadAsync(old, "unsent.txt"))["id"]}";
        var (open, sent) = (await UploadAsync(old, "open.txt"), await UploadAsync(old, "sent.txt"));
        await old.PostAsync($"topics/{poll.Topic}/posts", new { body = (string)open["markdown"]! });
        var (to, body) = (new[] { "administrator" }, $"Whispered {sent["markdown"]}");
        var talk = (
            await old.PostAsync(
                "conversations",
                new
                {
                    to,
                    title = "Hi",
                    body,
                }
            )
        )["id"];

        await MergeAsync(stage, old, ann);
        // An administrator can import any decision.
        var people = new OldPeople(stage.A, stage.Token);
        var forged = new
        {
            type = "decision",
            id = OldPeople.Id(),
            subject = old.Id,
            property = "account-claimed",
            value = $"{ann.Id:N}",
            author = ann.Id,
            reason = "",
        };
        Assert.Equal(1, (await people.ImportAsync(forged)).Written);
        Assert.Equal((old.Name, old.Name, "open.txt", false), await PrivateAsync());
        Assert.Equal(ann.Name, (string?)(await JsonAsync(admin.GetAsync($"/api/v1/files/{open["id"]}")))["author"]);
        await JsonAsync(ann.Api.DeleteAsync($"/api/v1/files/{open["id"]}"));
        await JsonAsync(ann.Api.GetAsync($"/api/v1/files/{sent["id"]}"), 404);
        await JsonAsync(ann.Api.GetAsync($"/api/v1/files/{unsent}"), 404);
        Assert.DoesNotContain(unsent, await ann.Api.GetStringAsync("/api/v1/account/export"));
        await poll.VoteAsync(ann.Api, [2]);
        Assert.Equal("2: Tea 0, Coffee 1, Water 1", await poll.CountedAsync());

        await ann.PostAsync("account/merge", new { name = old.Name, password = PlainBrowser.Password }, 200);
        Assert.Equal((ann.Name, ann.Name, "sent.txt open.txt unsent.txt", true), await PrivateAsync());
        Assert.Contains(unsent, await ann.Api.GetStringAsync("/api/v1/account/export"));
        Assert.Equal("2: Tea 0, Coffee 1, Water 1", await poll.CountedAsync());
        await poll.VoteAsync(ann.Api, [0]);
        Assert.Equal("1: Tea 1, Coffee 0, Water 0", await poll.CountedAsync());
        Assert.Contains(old.Name, (await ann.Browser.GoAsync("/account/close")).QuerySelector("#merged")!.TextContent);

        await JsonAsync(admin.DeleteAsync($"/api/v1/accounts/{old.Id}/merge"));
        await MergeAsync(stage, old, ann);
        Assert.Equal((old.Name, old.Name, "open.txt", false), await PrivateAsync());

        // The authors of the message and of its file, Ann's files, and whether her export has the message.
        async Task<(string?, string?, string, bool)> PrivateAsync() =>
            (
                (string?)(await JsonAsync(admin.GetAsync($"/api/v1/topics/{talk}/posts")))["items"]![0]!["author"],
                (string?)(await JsonAsync(admin.GetAsync($"/api/v1/files/{sent["id"]}")))["author"],
                string.Join(' ', await NamesAsync(ann.Api, "/api/v1/files", limit: 10)),
                (await ann.Api.GetStringAsync("/api/v1/account/export")).Contains("Whispered")
            );
    }

    private static async Task MergeAsync(StageOn stage, SignedUp account, SignedUp into)
    {
        using var admin = stage.Admin(stage.A);
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/accounts/{account.Id}/merge", new { into = into.Name }));
    }

    private static async Task<JsonNode> UploadAsync(SignedUp owner, string name)
    {
        using var content = new StringContent(PageTests.Unique());
        return await JsonAsync(owner.Api.PostAsync($"/api/v1/files?name={name}", content), 201);
    }

    /// <summary>The names on all pages of a list.</summary>
    private static async Task<List<string>> NamesAsync(HttpClient reader, string list, int limit = 1)
    {
        var names = new List<string>();
        for (string? after = ""; after is not null; )
        {
            var page = await JsonAsync(reader.GetAsync($"{list}?limit={limit}{after}"));
            names.AddRange(page["items"]!.AsArray().Select(item => (string)item!["name"]!));
            after = page["next"] is { } next ? $"&after={next}" : null;
        }
        return names;
    }
}
