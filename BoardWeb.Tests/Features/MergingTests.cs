using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Integrations.Archive.People;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class MergingTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_merge_moves_posts_on_every_node_and_opens_conversations_only_with_the_password(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var old = await SignedUp.OnAsync(stage.A);
        using var ann = await SignedUp.OnAsync(stage.B);
        using var admin = stage.Admin(stage.A);
        var topic = (await old.PostAsync("channels/general/topics", new { title = "Bees", body = "They swarm" }))["id"];
        var talk = (
            await old.PostAsync(
                "conversations",
                new
                {
                    to = (string[])["administrator"],
                    title = "Hi",
                    body = "Whispered",
                }
            )
        )["id"];
        var post = (await JsonAsync(ann.Api.GetAsync($"/api/v1/topics/{topic}/posts")))["items"]![0]!["id"];
        Assert.Equal((old.Name, $"/u/{old.Id}"), await AuthorAsync(ann, $"/t/{topic}"));

        await JsonAsync(ann.Api.PutAsJsonAsync($"/api/v1/accounts/{old.Id}/merge", new { into = ann.Name }), 403);
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/accounts/{old.Id}/merge", new { into = ann.Name }));
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/accounts/{ann.Id}/merge", new { into = old.Name }), 409);
        await stage.StepAsync();
        Assert.Equal((ann.Name, $"/u/{ann.Id}"), await AuthorAsync(ann, $"/t/{topic}"));
        Assert.Equal(ann.Name, (string?)(await JsonAsync(ann.Api.GetAsync($"/api/v1/topics/{topic}")))["author"]);
        await Task.WhenAll(stage.A.IndexAsync(), stage.B.IndexAsync());
        await Wait.UntilAsync(async () => (await TextAsync(ann, $"/u/{old.Name}")).Contains("They swarm"), "the profile lists the post");
        Assert.Equal($"/u/{ann.Id}", ann.Browser.Path);
        (await ann.Api.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "They stay" })).EnsureSuccessStatusCode();
        Assert.Contains("merged another account into yours", await TextAsync(ann, "/notifications"));
        Assert.Contains("merged your account", await TextAsync(old, "/notifications"));

        var export = await ann.Api.GetStringAsync("/api/v1/account/export");
        Assert.Equal((true, false), (export.Contains("They swarm"), export.Contains("Whispered")));
        await JsonAsync(ann.Api.GetAsync($"/api/v1/topics/{talk}/posts"), 404);
        Assert.Equal((old.Name, $"/u/{old.Id}"), await AuthorAsync(old, $"/t/{talk}"));
        await old.PostAsync($"topics/{topic}/posts", new { body = "In her name" }, 403);

        var code = await new OldPeople(stage.A, stage.Token).CodeAsync(old.Id);
        await ann.PostAsync("account/merge", new { code }, 200);
        await ann.PostAsync("account/merge", new { name = old.Name, password = "a wrong password" }, 422);
        await JsonAsync(ann.Api.GetAsync($"/api/v1/topics/{talk}/posts"), 404);
        await ann.Browser.GoAsync("/account/merge");
        await ann.Browser.SendAsync("#with-password", ("Name", old.Name), ("Password", PlainBrowser.Password));
        Assert.Contains("Whispered", await TextAsync(ann, $"/t/{talk}"));

        await JsonAsync(admin.DeleteAsync($"/api/v1/accounts/{old.Id}/merge"));
        await stage.StepAsync();
        Assert.Equal((old.Name, $"/u/{old.Id}"), await AuthorAsync(ann, $"/t/{topic}"));
        await old.PostAsync($"topics/{topic}/posts", new { body = "Back again" });
    }

    [Fact]
    [Trait("Run", "all")]
    public async Task Claimed_posts_are_erased_with_the_account_that_claimed_them()
    {
        var (people, old, post) = (new OldPeople(mariaDb.A, mariaDb.Token), OldPeople.Id(), OldPeople.Id());
        var topic = await mariaDb.TopicAsync();
        await people.ImportAsync(
            OldPeople.Account(old, $"Old{PageTests.Unique()}"),
            new
            {
                type = "post",
                id = post,
                topic,
                author = old,
                body = "Mine",
            }
        );
        using var ann = await SignedUp.OnAsync(mariaDb.A);
        var reset = await ann.Browser.GoAsync($"/reset?code={await people.CodeAsync(old)}");
        await ann.Browser.GoAsync(reset.QuerySelector("#claim")!.GetAttribute("href")!);
        Assert.NotNull((await ann.Browser.SendAsync("#with-code")).QuerySelector($"#merged a[href='/u/{old}']"));

        await ann.PostAsync($"accounts/{ann.Id}/close", new { name = ann.Name, posts = "erased" }, 200);
        var sql = $"SELECT COUNT(*) FROM decision WHERE property = 'erased' AND subject_id IN (0x{old:N}, 0x{post:N})";
        await Wait.UntilAsync(
            async () => await mariaDb.SqlAsync(c => c.ExecuteScalar<int>(sql)) >= 2,
            "the account and its post are erased"
        );
    }

    [Fact]
    public async Task Chains_lead_to_their_end_and_the_merge_that_closes_a_circle_never_counts()
    {
        var (people, merged) = (new OldPeople(mariaDb.A, mariaDb.Token), mariaDb.B.Service<MergedAccounts>());
        var (a, b, c) = (OldPeople.Id(), OldPeople.Id(), OldPeople.Id());
        // As from three sides of a partition: the latest arrives first, and all arrive before their accounts.
        foreach (var (year, from, into) in new[] { (2013, c, a), (2012, b, c), (2011, a, b) })
            await people.ImportAsync(
                new
                {
                    type = "decision",
                    id = OldPeople.Id(year),
                    subject = from,
                    property = "account-merged",
                    value = $"{into:N}",
                    author = from,
                    reason = "",
                }
            );
        await people.ImportAsync([.. new[] { a, b, c }.Select(id => OldPeople.Account(id, $"P{id:N}"))]);
        await mariaDb.StepAsync();
        Assert.Equal([c, c, c], new[] { a, b, c }.Select(merged.Resolve));

        using var admin = new PlainBrowser(mariaDb.A.Url);
        await admin.SignInAsync("administrator", mariaDb.Token);
        await admin.GoAsync($"/u/{b}/merge");
        await admin.SendAsync("#undo");
        await mariaDb.StepAsync();
        Assert.Equal([b, b, c], new[] { a, b, c }.Select(merged.Resolve));
        await admin.GoAsync($"/u/{c}/merge");
        await admin.SendAsync("#merge", ("Into", $"P{a:N}"));
        Assert.Equal(HttpStatusCode.Conflict, admin.Status);
        Assert.Contains($"was merged into P{b:N}", (await admin.SendAsync("#merge", ("Into", $"P{b:N}"))).Body!.TextContent);
    }

    private static async Task<string> TextAsync(SignedUp reader, string page) => (await reader.Browser.GoAsync(page)).Body!.TextContent;

    private static async Task<(string, string?)> AuthorAsync(SignedUp reader, string page)
    {
        var link = (await reader.Browser.GoAsync(page)).QuerySelector("#posts article a.author")!;
        return (link.TextContent, link.GetAttribute("href"));
    }
}
