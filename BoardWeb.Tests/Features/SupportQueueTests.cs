using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>The list "Needs a reply", and the statuses that follow from posts and answers.</summary>
[Trait("Run", "slow")]
public sealed class SupportQueueTests(MariaDbStage mariaDb, MySqlStage mysql) : IDisposable
{
    private StageOn _stage = null!;
    private TestAccount _ada = null!,
        _sam = null!;
    private string _slug = "";

    private string Queue => $"channels/{_slug}/ideas?view=needs-reply";

    public void Dispose()
    {
        _ada?.Dispose();
        _sam?.Dispose();
    }

    [Fact]
    public async Task The_queue_has_the_topics_whose_author_wrote_last_and_begins_with_the_longest_wait()
    {
        await BeginAsync();
        var (tls, limits, timers) = (await AskAsync("TLS <b>"), await AskAsync("Limits"), await AskAsync("Timers"));
        await _ada.ReplyAsync(await AskAsync("Answered"), "Try this");
        await _ada.ReplyAsync(tls, "Which version?");
        await _sam.ReplyAsync(tls, "The latest");
        await _sam.ReplyAsync(limits, "Any news?");
        await _ada.CallAsync($"PATCH topics/{timers}/idea", new { assignee = _ada.Name });
        foreach (var change in new object[] { new { pinned = true }, new { locked = true }, new { hidden = true } })
            await _ada.CallAsync($"PATCH topics/{await AskAsync("No question")}", change);

        var page = await _ada.Browser.GoAsync($"/c/{_slug}");
        Assert.Equal(
            ["Needs a reply 3", "Assigned to me", "Latest", "Solved"],
            page.QuerySelectorAll(".tabs.views > a").Select(tab => tab.TextContent)
        );
        Assert.Equal(["Limits", "Timers", "TLS <b>"], page.QuerySelectorAll(".topics .title").Select(title => title.TextContent));
        Assert.Equal(
            [$"{_sam.Name} asked", $"{_sam.Name} asked", $"{_sam.Name} wrote again"],
            page.QuerySelectorAll(".topics .waits").Select(text => text.TextContent)
        );
        Assert.Equal($"Assigned to {_ada.Name}", page.QuerySelector($"#t-{timers} .faces")!.GetAttribute("aria-label"));
        Assert.Equal(["Timers"], await TitlesAsync(_ada.Browser, $"/c/{_slug}/list?view=mine"));
        Assert.Equal("Latest", (await _sam.Browser.GoAsync($"/c/{_slug}")).QuerySelector(".tabs [aria-current]")!.TextContent);

        var first = await _ada.CallAsync($"GET {Queue}&limit=1");
        var shown = page.QuerySelector($"#t-{limits} time")!.GetAttribute("datetime");
        Assert.Equal(DateTimeOffset.Parse(shown!, null), (DateTimeOffset)first["items"]![0]!["waitingSince"]!);
        await _ada.ReplyAsync(limits, "Set max_connections");
        Assert.Equal(["Timers", "TLS <b>"], await _ada.ListAsync($"{Queue}&after={first["next"]}", "title"));
        Assert.Contains("Answered", await _ada.ListAsync($"channels/{_slug}/ideas", "title"));
    }

    [Fact]
    public async Task An_accepted_answer_finishes_a_request_until_it_is_gone_or_a_status_is_set()
    {
        await BeginAsync();
        var topic = await AskAsync("Leak");
        var post = await _ada.ReplyAsync(topic, "Fit a new seal");
        await _sam.CallAsync($"PUT topics/{topic}/answer", new { post });
        await _sam.ReplyAsync(topic, "Thank you");
        await ExpectAsync(topic, "done", isQueued: false);
        Assert.Equal(["Leak"], await TitlesAsync(_sam.Browser, $"/c/{_slug}/list?view=done"));
        Assert.Equal("Done", (await _ada.Browser.GoAsync($"/t/{topic}")).QuerySelector(".idea-bar .chip bdi")!.TextContent);

        await _ada.CallAsync($"DELETE posts/{post}");
        await ExpectAsync(topic, "open", isQueued: true);
        await _ada.CallAsync($"POST posts/{post}/restore");
        await ExpectAsync(topic, "done", isQueued: false);
        await _sam.CallAsync($"DELETE topics/{topic}/answer");
        await ExpectAsync(topic, "open", isQueued: true);
        await _sam.CallAsync($"PUT topics/{topic}/answer", new { post });
        await SetAsync(topic, "open");
        await ExpectAsync(topic, "open", isQueued: true);
        await SetAsync(topic, "done");
        await _sam.ReplyAsync(topic, "Thanks again");
        await ExpectAsync(topic, "done", isQueued: false);
    }

    [Fact]
    public async Task Only_a_post_of_the_author_ends_waiting_and_the_status_can_be_set_again()
    {
        await BeginAsync();
        var topic = await AskAsync("Leak");
        await SetAsync(topic, "waiting");
        await _ada.ReplyAsync(topic, "Which boat?");
        await ExpectAsync(topic, "waiting", isQueued: false);
        var reply = await _sam.ReplyAsync(topic, "The Tern");
        await ExpectAsync(topic, "open", isQueued: true);
        await _sam.CallAsync($"DELETE posts/{reply}");
        await ExpectAsync(topic, "waiting", isQueued: false);
        await _sam.ReplyAsync(topic, "The Gull");
        await _ada.ReplyAsync(topic, "Which side?");
        await ExpectAsync(topic, "open", isQueued: false);
        await SetAsync(topic, "waiting");
        await ExpectAsync(topic, "waiting", isQueued: false);
        await SetAsync(topic, "declined");
        await _sam.ReplyAsync(topic, "Port");
        await ExpectAsync(topic, "open", isQueued: true);
    }

    [Fact]
    public async Task The_author_is_told_of_a_status_that_is_set_again_after_their_reply_but_not_of_a_repeated_call()
    {
        await BeginAsync();
        var topic = await AskAsync("Leak");
        await SetAsync(topic, "declined");
        await _sam.ReplyAsync(topic, "It still leaks");
        await SetAsync(topic, "declined");
        await SetAsync(topic, "declined");

        await ExpectAsync(topic, "declined", isQueued: false);
        Assert.Equal(["decision", "decision"], await _sam.ListAsync("notifications", "kind"));
    }

    [Fact]
    public async Task A_held_question_waits_for_a_reply_once_it_is_approved()
    {
        await BeginAsync();
        await _ada.CallAsync("PUT words", new { word = _slug, effect = "wait" });
        var (topic, post) = await _sam.TopicAsync(_slug, _slug);
        await _ada.CallAsync($"DELETE words?word={_slug}");
        Assert.Empty(await _ada.ListAsync(Queue, "id"));
        Assert.Empty(await _sam.ListAsync(Queue, "id"));

        await _ada.CallAsync($"POST waiting/{post}/approve", new { });
        await ExpectAsync(topic, "open", isQueued: true);
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Posts_and_topics_that_are_not_public_change_neither_the_queue_nor_the_search(string engine)
    {
        await BeginAsync(engine);
        using var eve = await TestAccount.NewAsync(_stage, _stage.A);
        using var guest = new PlainBrowser(_stage.A.Url);
        var topic = await AskAsync("Leak");
        var before = $"{await _sam.CallAsync($"GET {Queue}")}";

        await _ada.CallAsync($"POST topics/{topic}/notes", new { body = "Ask the yard" });
        await _ada.CallAsync($"DELETE posts/{await _ada.ReplyAsync(topic, "Wrong topic")}");
        await _ada.CallAsync("PUT words", new { word = _slug, effect = "wait" });
        await eve.ReplyAsync(topic, $"Buy {_slug}");
        await _ada.CallAsync($"DELETE words?word={_slug}");
        await eve.ReplyAsync(topic, "Buy a pump");
        await ExpectAsync(topic, "open", isQueued: false);
        await _ada.CallAsync($"PUT accounts/{eve.Id}/removal", new { reason = "spam" });
        var (secret, _) = await _ada.TopicAsync(_slug, "Secret");
        await _ada.CallAsync($"PATCH topics/{secret}", new { audience = "moderators" });

        Assert.Equal(before, $"{await _sam.CallAsync($"GET {Queue}")}");
        await _stage.A.IndexAsync();
        Assert.Equal([$"{topic}"], await SearchAsync("is:unanswered"));
        // Readers share frames from the second request on.
        for (var round = 0; round < 3; round++)
            foreach (var (reader, count) in new[] { (_ada.Browser, 2), (_sam.Browser, 1), (guest, 1) })
            foreach (var address in new[] { $"/c/{_slug}/list", $"/c/{_slug}?sort=latest" })
                Assert.Equal($"Needs a reply {count}", (await reader.GoAsync(address)).QuerySelector(".tabs.views > a")!.TextContent);

        await _ada.CallAsync($"DELETE accounts/{eve.Id}/removal?reason=mistake");
        await ExpectAsync(topic, "open", isQueued: false);
        await _ada.CallAsync($"PUT accounts/{eve.Id}/merge", new { into = _sam.Name });
        await ExpectAsync(topic, "open", isQueued: true);
    }

    [Fact]
    public async Task An_imported_question_waits_only_after_a_new_post_but_a_moved_one_at_once()
    {
        await BeginAsync();
        var (moved, _) = await _sam.TopicAsync("general", "Moved");
        var other = await _stage.TopicAsync();
        var aside = await _sam.ReplyAsync(other, "Another question");
        var (old, post) = (IdOf(daysAgo: 400), IdOf(daysAgo: 399));
        var channel = (await _ada.CallAsync($"GET topics/{await AskAsync("New")}/idea"))["channel"];
        var lines = $$"""
            {"type":"topic","id":"{{old}}","channel":"{{channel}}","author":"{{_sam.Id}}","title":"Old"}
            {"type":"post","id":"{{post}}","topic":"{{old}}","author":"{{_sam.Id}}","body":"Imported"}
            """;
        using var admin = _stage.Admin(_stage.A);
        (await admin.PostAsync("/api/v1/import", new StringContent(lines, null, "application/jsonl"))).EnsureSuccessStatusCode();
        await ExpectAsync(old, "open", isQueued: false);

        await _sam.ReplyAsync(old, "It still happens");
        await _ada.CallAsync($"PATCH topics/{moved}", new { channel = _slug });
        await _ada.CallAsync(
            $"POST topics/{other}/move",
            new
            {
                posts = (Guid[])[aside],
                title = "Split",
                channel = _slug,
            }
        );
        string[] all = ["Moved", "Split", "New", "Old"];
        Assert.Equal(all, await _ada.ListAsync(Queue, "title"));

        // A change of the kind reads everything again, as a start does.
        foreach (var kind in new[] { "ideas", "support" })
        {
            await _ada.CallAsync($"PUT channels/{_slug}/kind", new { kind });
            Assert.Equal(kind == "support" ? all : [], await _ada.ListAsync(Queue, "title"));
        }
        await _ada.CallAsync($"POST topics/{moved}/move", new { to = old });
        Assert.Equal(["Old", "Split", "New"], await _ada.ListAsync(Queue, "title"));

        static Guid IdOf(int daysAgo) => Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-daysAgo));
    }

    [Fact]
    public async Task The_search_finds_topics_without_a_reply_and_those_that_are_not_solved()
    {
        await BeginAsync();
        var (bumped, again, solved, done) = (await AskAsync("A"), await AskAsync("B"), await AskAsync("C"), await AskAsync("D"));
        await _sam.ReplyAsync(bumped, "Anybody?");
        await _ada.ReplyAsync(again, "Which version?");
        await _sam.ReplyAsync(again, "The latest");
        await _sam.CallAsync($"PUT topics/{solved}/answer", new { post = await _ada.ReplyAsync(solved, "Like this") });
        await _ada.ReplyAsync(done, "Fixed");
        await SetAsync(done, "done");
        await _stage.A.IndexAsync();

        foreach (var order in new[] { "best", "newest" })
        {
            Assert.Equal([$"{bumped}"], await SearchAsync("is:unanswered", order));
            Assert.Equal([$"{bumped}", $"{again}"], await SearchAsync("about is:Unsolved", order));
            Assert.Equal([$"{again}"], await SearchAsync("is:unsolved -is:unanswered", order));
            Assert.Equal([$"{solved}", $"{done}"], await SearchAsync("-is:unsolved", order));
        }
    }

    private static async Task<IEnumerable<string>> TitlesAsync(PlainBrowser reader, string address) =>
        (await reader.GoAsync(address)).QuerySelectorAll(".topics .title").Select(title => title.TextContent);

    private async Task BeginAsync(string engine = "MariaDB")
    {
        _stage = StageOn.Of(engine, mariaDb, mysql);
        _ada = await TestAccount.NewAsync(_stage, _stage.A, "administrator");
        _sam = await TestAccount.NewAsync(_stage, _stage.A);
        _slug = await IdeaTests.ChannelAsync(_ada, "support");
    }

    private async Task<Guid> AskAsync(string title) => (await _sam.TopicAsync(_slug, title)).Topic;

    private async Task SetAsync(Guid topic, string status) => await _ada.CallAsync($"PATCH topics/{topic}/idea", new { status });

    /// <summary>The topics, oldest first.</summary>
    private async Task<List<string>> SearchAsync(string words, string order = "best") =>
        [.. (await _sam.ListAsync($"search?q={Uri.EscapeDataString(words)}&channel={_slug}&order={order}", "topic")).Distinct().Order()];

    private async Task ExpectAsync(Guid topic, string status, bool isQueued)
    {
        var found = (await _sam.ListAsync(Queue, "id")).Contains($"{topic}");
        Assert.Equal((status, isQueued), ($"{(await _sam.CallAsync($"GET topics/{topic}/idea"))["status"]}", found));
    }
}
