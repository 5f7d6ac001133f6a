using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>The log and the queue of a moderator do not depend on conversations that this moderator cannot open.</summary>
[Trait("Run", "slow")]
public sealed class ClosedConversationTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Decisions_about_its_posts_and_files_are_logged_for_others_only_after_a_report(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var inside = await TestAccount.NewAsync(stage, stage.A, "moderator");
        using var outside = await TestAccount.NewAsync(stage, stage.A, "moderator");
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        using var upload = await ann.Api.PostAsync("/api/v1/files?name=plan.txt", new StringContent(ann.Name));
        var file = (await upload.Content.ReadFromJsonAsync<JsonNode>())!;
        var post = await ann.ReplyAsync(await ConversationAsync(ann, inside), $"[plan]({file["address"]})");
        var before = await outside.CallAsync("GET decisions?limit=1");

        await inside.CallAsync($"PUT posts/{post}", new { body = $"[edited]({file["address"]})" });
        await inside.CallAsync($"DELETE files/{file["id"]}", new { });

        string[] subjects = [$"{file["id"]}", $"{post}"];
        Assert.Equal(subjects, await inside.ListAsync("decisions?limit=2", "subject"));
        Assert.Equal($"{before}", $"{await outside.CallAsync("GET decisions?limit=1")}");
        var report = await ann.CallAsync($"POST posts/{post}/reports", new { reason = "Not my words" });
        Assert.Equal(subjects, await outside.ListAsync("decisions?limit=2", "subject"));
        await outside.CallAsync($"POST reports/{report["id"]}/handled", new { });
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_imported_report_or_review_of_its_posts_is_neither_listed_nor_counted(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        using var ben = await TestAccount.NewAsync(stage, stage.A);
        var post = await ann.ReplyAsync(await ConversationAsync(ann, ben), "Between us");
        var moderator = Identity.Of((await stage.A.Service<AccountReader>().FindAsync(mona.Id, default))!, "test", DateTimeOffset.UtcNow);
        var before = await QueueAsync();

        await stage.SqlAsync(c =>
            c.Execute(
                $"""
                INSERT INTO report VALUES (0x{Guid.CreateVersion7():N}, 0, 0x{post:N}, 0x{ben.Id:N}, 'Private');
                INSERT INTO decision VALUES (0x{Guid.CreateVersion7():N}, 0, 0x{post:N}, 'waits', 'wait:new', 0x{ann.Id:N}, '')
                """
            )
        );
        stage.A.Service<Versions>().AddAll(); // as after an import

        Assert.Equal(before, await QueueAsync());

        async Task<(string, int)> QueueAsync() =>
            ($"{await mona.CallAsync("GET reports")}", (await stage.A.Service<ModerationCount>().OfAsync(moderator, default))!.Value);
    }

    private static async Task<Guid> ConversationAsync(TestAccount from, TestAccount to) =>
        (Guid)
            (
                await from.CallAsync(
                    "POST conversations",
                    new
                    {
                        to = new[] { to.Name },
                        title = "Plans",
                        body = "Hello",
                    }
                )
            )["id"]!;
}
