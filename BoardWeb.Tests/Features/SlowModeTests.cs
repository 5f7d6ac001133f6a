using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Members wait between their posts in a topic.</summary>
[Trait("Run", "slow")]
public sealed class SlowModeTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_member_posts_once_and_is_then_told_how_long_to_wait_and_keeps_their_text()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (topic, _) = await mona.TopicAsync("general", "Tea");
        await mona.Browser.GoAsync($"/t/{topic}/settings");
        var page = await mona.Browser.SendAsync("#slow-mode", ("Seconds", "3600"));
        Assert.Contains("1 h", page.QuerySelector("p#slow-mode")!.TextContent);
        await mona.ReplyAsync(topic, "Moderators do not wait");
        var old = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddMinutes(-61));
        await ring.A.Service<WriteBatcher>().WriteAsync(new(_ => [new NewRow(old, CoreTables.Post, [topic, sam.Id, null, "Old", null])]));

        var answers = await Task.WhenAll(Enumerable.Range(0, 3).Select(SendAsync));
        var saved = Assert.Single(answers, answer => answer.IsSuccessStatusCode);
        Assert.All(answers.Except([saved]), answer => Assert.InRange(answer.Headers.RetryAfter!.Delta!.Value.TotalSeconds, 3000, 3600));
        var post = (await sam.ListAsync($"topics/{topic}/posts", "id"))[^1];
        Assert.Contains(post, await (await SendAsync(Array.IndexOf(answers, saved))).Content.ReadAsStringAsync());
        await sam.CallAsync($"DELETE posts/{post}");

        Assert.Contains("members wait 1 h", (await sam.Browser.GoAsync($"/t/{topic}")).QuerySelector("#reply")!.TextContent);
        page = await sam.Browser.SendAsync("#reply", ("Body", "Long <thoughts>"));
        Assert.Equal(HttpStatusCode.TooManyRequests, sam.Browser.Status);
        Assert.Matches(@"post again in (1 h|\d+ min)", page.QuerySelector("#reply")!.TextContent);
        Assert.Equal("Long <thoughts>", page.QuerySelector("#reply textarea")!.TextContent);

        await mona.CallAsync($"PUT topics/{topic}/slow-mode", new { seconds = 0 });
        Assert.Null((await sam.Browser.SendAsync("#reply", ("Body", "Long <thoughts>"))).QuerySelector("#slow-mode"));
        Assert.Contains("Long <thoughts>", await sam.ListAsync($"topics/{topic}/posts", "body"));

        Task<HttpResponseMessage> SendAsync(int number) =>
            sam.Api.SendAsync(
                new(HttpMethod.Post, $"/api/v1/topics/{topic}/posts")
                {
                    Content = JsonContent.Create(new { body = $"No {number}" }),
                    Headers = { { "Idempotency-Key", $"key-{number}" } },
                }
            );
    }

    [Fact]
    public async Task Its_right_log_undoing_and_repair_follow_from_its_declaration()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A);
        var slug = await RemovalTests.ChannelAsync(ada, "members");
        var (topic, _) = await mona.TopicAsync(slug, "Tea");
        var address = $"topics/{topic}/slow-mode";
        await mona.RefusedAsync(403, $"PUT {address}", new { seconds = 60 });
        await ada.CallAsync($"PATCH channels/{slug}", new { moderators = new { people = new[] { mona.Id } }, allowMoreReaders = true });
        foreach (var seconds in (int?[])[null, -1, TopicKinds.MaxSlowSeconds + 1])
            await mona.RefusedAsync(422, $"PUT {address}", new { seconds });
        await mona.CallAsync($"PUT {address}", new { seconds = 5400 });
        await ada.CallAsync($"PUT {address}", new { seconds = 30 });

        var log = await ada.Browser.GoAsync("/moderation/log");
        var lines = log.QuerySelectorAll($".log li:has(a[href='/t/{topic}'])");
        Assert.Contains("set the slow mode of Tea to 1 h 30 min", lines[1].TextContent);
        var ids = lines.Select(line => Guid.Parse(line.QuerySelector("input")!.GetAttribute("value")!)).ToList();
        Assert.Equal(ids[0], Assert.Single(await ring.A.Service<BoardDatabase>().ReadAsync(c => DecisionEffects.Granting(c, ids))));
        await ada.CallAsync("POST decisions/undo", new { decisions = ids[..1] });
        Assert.Equal(5400, (int)(await mona.CallAsync($"GET {address}"))["seconds"]!);

        await mona.CallAsync($"PUT {address}", new { seconds = 0 });
        await ada.Browser.GoAsync($"/admin/rewind?person={mona.Id}&since=2020-01-01T00:00");
        await ada.Browser.SendAsync("#rewind");
        Assert.Equal(5400, (int)(await mona.CallAsync($"GET {address}"))["seconds"]!);
    }

    [Fact, Trait("Run", "all")]
    public async Task It_is_exported()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var (topic, _) = await ada.TopicAsync("general", "Tea");
        await ada.CallAsync($"PUT topics/{topic}/slow-mode", new { seconds = 60 });
        var lines = (await ada.Api.GetStringAsync("/api/v1/export")).Split('\n');
        Assert.Single(lines, l => l.Contains("slow-mode") && l.Contains($"{topic}"));
    }
}
