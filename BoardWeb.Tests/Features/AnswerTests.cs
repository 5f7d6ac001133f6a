using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class AnswerTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_author_accepts_changes_and_takes_back_an_answer_and_its_writer_is_told(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await Reader.NewAsync(stage);
        using var bob = await Reader.NewAsync(stage);
        var channel = await Reader.ChannelAsync(stage);
        var (topic, question) = await AskAsync(ann, channel);
        var (oolong, own) = (await bob.PostAsync(topic, "Try **Oolong**"), await ann.PostAsync(topic, "Assam " + new string('m', 800)));
        await bob.CallAsync($"PUT topics/{topic}/attention", new { level = "normal" });
        Assert.False(await ann.SeesAsync($"/t/{topic}", ".accept-answer"));
        await Reader.AdminAsync(stage, $"PUT channels/{channel}/kind", new { kind = "support" });
        await stage.StepAsync();
        Assert.False(await bob.SeesAsync($"/t/{topic}", ".accept-answer"));
        Assert.Equal(HttpStatusCode.Forbidden, await AcceptAsync(bob, topic, oolong));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, await AcceptAsync(ann, topic, question));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, await AcceptAsync(ann, topic, await bob.PostAsync((await AskAsync(bob)).Topic)));

        await ann.Browser.GoAsync($"/t/{topic}");
        await ann.Browser.FollowAsync($"#p-{oolong} .accept-answer");
        var page = await ann.Browser.SendAsync("#answer");
        Assert.Equal("Oolong", page.QuerySelector($"#p-{question} .answer strong")!.TextContent);
        Assert.NotNull(page.QuerySelector($"#p-{oolong} .badge.answered"));
        Assert.Equal([("accepted", topic)], await bob.NewsAsync());
        bob.Browser.MoveTo(stage.B.Url);
        Assert.True(await bob.SeesAsync($"/c/{channel}?sort=latest", $"#t-{topic} .answered"));

        Assert.Equal(HttpStatusCode.OK, await AcceptAsync(ann, topic, own));
        Assert.EndsWith("…", (await bob.Browser.GoAsync($"/t/{topic}")).QuerySelector(".answer p")!.TextContent);
        Assert.Empty(await bob.NewsAsync());
        await ann.Browser.GoAsync($"/p/{own}");
        Assert.Null((await ann.Browser.SendAsync("#answer")).QuerySelector(".answer, .answered"));
        Assert.False(await bob.SeesAsync($"/c/{channel}?sort=latest", $"#t-{topic} .answered"));
    }

    [Theory]
    [InlineData("deleted", Traits = ["Run", "all"])]
    [InlineData("erased")]
    [InlineData("removed", Traits = ["Run", "all"])]
    [InlineData("moved")]
    public async Task An_answer_that_is_gone_is_shown_nowhere(string how)
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        using var guest = new PlainBrowser(ring.B.Url);
        var ((topic, _), (other, _)) = (await AskAsync(ann), await AskAsync(ann));
        var post = await bob.PostAsync(topic, "Oolong");
        await AcceptAsync(ann, topic, post);
        await ring.StepAsync();
        Assert.Contains("Oolong", (await guest.GoAsync($"/t/{topic}")).QuerySelector(".answer")!.TextContent);

        await (
            how switch
            {
                "deleted" => Reader.AdminAsync(ring, $"DELETE posts/{post}"),
                "erased" => Reader.AdminAsync(ring, $"POST posts/{post}/erase", new { reason = "Spam" }),
                "removed" => Reader.AdminAsync(ring, $"PUT accounts/{bob.Account.Id}/removal", new { reason = "Spam" }),
                _ => Reader.AdminAsync(ring, $"POST topics/{topic}/move", new { posts = new[] { post }, to = other }),
            }
        );
        await ring.StepAsync();
        Assert.DoesNotContain("Oolong", (await guest.GoAsync($"/t/{topic}")).Body!.InnerHtml);
        Assert.Null((await guest.GoAsync("/c/general")).QuerySelector($"#t-{topic} .answered, #t-{other} .answered"));
        Assert.Null(await AnswerAsync(ann, topic));
    }

    [Fact]
    public async Task An_answer_moves_with_its_question_and_counts_again_when_it_returns()
    {
        using var ann = await Reader.NewAsync(ring);
        var ((older, _), (topic, _)) = (await AskAsync(ann), await AskAsync(ann));
        var post = await ann.PostAsync(topic, "Oolong");
        await AcceptAsync(ann, topic, post);
        await Reader.AdminAsync(ring, $"POST topics/{topic}/move", new { posts = new[] { post }, to = older });
        var copy = (await ann.ItemsAsync($"topics/{older}/posts"))[^1]["id"];
        await Reader.AdminAsync(ring, $"POST topics/{older}/move", new { posts = new[] { $"{copy}" }, to = topic });
        Assert.Equal(post, await AnswerAsync(ann, topic));

        var split = (Guid)
            (await Reader.AdminAsync(ring, $"POST topics/{topic}/move", new { title = "Again", channel = "general" }))["topic"]!;
        Assert.Contains("Oolong", (await ann.Browser.GoAsync($"/t/{split}")).QuerySelector(".answer")!.TextContent);
        await Reader.AdminAsync(ring, $"POST topics/{split}/move", new { to = older });
        Assert.Null(await AnswerAsync(ann, older));
    }

    [Fact]
    public async Task Open_pages_get_the_question_again_when_its_answer_changes()
    {
        using var ann = await Reader.NewAsync(ring);
        var (topic, question) = await AskAsync(ann);
        var post = await ann.PostAsync(topic, "Oolong");
        using var stream = await LiveTests.Listener.OpenAsync(ring.B, $"/t/{topic}/live");
        var begin = (await stream.NextAsync("ping")).EventId;

        await AcceptAsync(ann, topic, post);
        Assert.Contains("Oolong", await QuestionAsync(stream));
        await ann.CallAsync($"PUT posts/{post}", new { body = "Assam" });
        Assert.Contains("Assam", await QuestionAsync(stream));
        using (var again = await LiveTests.Listener.OpenAsync(ring.A, $"/t/{topic}/live", begin))
            Assert.Contains("Assam", await QuestionAsync(again));
        await ann.CallAsync($"DELETE posts/{post}");
        Assert.DoesNotContain("Assam", await QuestionAsync(stream));

        async Task<string> QuestionAsync(LiveTests.Listener listener)
        {
            while (true)
                if ((await listener.NextAsync("post")).Data is var html && html.Contains($"id=\"p-{question}\""))
                    return html;
        }
    }

    [Fact]
    public async Task After_a_partition_the_later_choice_counts_and_a_blocked_author_is_not_quoted()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var (topic, question) = await AskAsync(ann);
        var (one, two) = (await ann.PostAsync(topic), await bob.PostAsync(topic, "Oolong"));
        await AcceptAsync(ann, topic, one);
        Assert.Equal(one, await ArriveAsync(5351, DateTimeOffset.UtcNow.AddMinutes(-1)));
        Assert.Equal(two, await ArriveAsync(5352, DateTimeOffset.UtcNow.AddMilliseconds(5)));
        await ann.CallAsync($"PUT blocks/{bob.Account.Id}");
        Assert.DoesNotContain("Oolong", (await ann.Browser.GoAsync($"/t/{topic}")).QuerySelector(".answer")!.TextContent);
        await ring.ClocksAgreeAsync();

        async Task<Guid?> ArriveAsync(int origin, DateTimeOffset at)
        {
            var row = $"0x{Guid.CreateVersion7(at):N}, {origin}, 0x{two:N}, 0x{topic:N}, 0x{question:N}, 0x{ann.Account.Id:N}, 1";
            await ring.SqlAsync(c => c.Execute($"INSERT INTO accepted_answer VALUES ({row})"));
            await ring.StepAsync();
            return await AnswerAsync(ann, topic);
        }
    }

    [Fact]
    public async Task A_list_reads_all_its_answers_with_one_statement_and_its_tags_with_none()
    {
        using var ann = await Reader.NewAsync(ring);
        var channel = await Reader.ChannelAsync(ring);
        for (var i = 0; i < 5; i++)
        {
            var topic = await ann.OpenAsync(channel);
            await AcceptAsync(ann, topic, await ann.PostAsync(topic));
            await ann.CallAsync($"PUT topics/{topic}/tags", new { tags = new[] { channel } });
        }
        await ring.StepAsync();
        ring.A.Service<Versions>().AddAll();
        using var trace = new SqlTrace();
        var page = await ann.Browser.GoAsync($"/c/{channel}");
        Assert.Equal(10, page.QuerySelectorAll("#topics .answered, #topics .tag").Length);
        Assert.Single(trace.Statements, sql => sql.Contains("FROM accepted_answer a"));
        Assert.DoesNotContain(trace.Statements, sql => sql.Contains("FROM topic_tag x"));
    }

    private static async Task<(Guid Topic, Guid Question)> AskAsync(Reader by, string channel = "general")
    {
        var made = await by.CallAsync($"POST channels/{channel}/topics", new { title = "Which tea?", body = PageTests.Unique() });
        return ((Guid)made["id"]!, (Guid)made["postId"]!);
    }

    private static async Task<HttpStatusCode> AcceptAsync(Reader by, Guid topic, Guid post) =>
        (await by.Api.PutAsJsonAsync($"/api/v1/topics/{topic}/answer", new { post })).StatusCode;

    private static async Task<Guid?> AnswerAsync(Reader reader, Guid topic) =>
        (Guid?)(await reader.CallAsync($"GET topics/{topic}"))["answer"];
}
