using System.Net.Http.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Channels, topics, people and rights come from memory. Each page would need dozens of statements otherwise. <see
/// cref="RequestBudgetTests"/> has the usual requests.</summary>
public sealed class StatementCountTests(MariaDbStage ring)
{
    /// <summary>The reader has unread topics, as most readers have. One statement asks whether anything has arrived. Simultaneous requests
    /// share it.</summary>
    [Fact, Trait("Run", "slow")]
    public async Task Further_pages_of_a_member_need_few_SQL_statements()
    {
        // A post whose id is ahead of the clock needs a further step of the feed. An earlier test can have caused such ids.
        await ring.ClocksAgreeAsync();
        using var reader = new PlainBrowser(ring.A.Url);
        await reader.SignUpAsync($"Reader {PageTests.Unique()}");
        var profile = (await reader.GoAsync("/")).QuerySelector(".me")!.GetAttribute("href")!;
        await ring.TopicAsync("Unread");
        var topic = await ring.TopicAsync("A quiet topic");
        await reader.GoAsync($"/t/{topic}");
        await MeasureAsync("/c/general", 1);
        await MeasureAsync("/unread", 1);
        await MeasureAsync("/notifications", 3);
        await MeasureAsync(profile, 2);
        // A post in a long unread topic is read once for all pages. It is not counted for each reader.
        var busy = await ring.TopicAsync("A busy topic");
        using var admin = ring.Admin(ring.A);
        using var other = new PlainBrowser(ring.A.Url);
        await other.SignUpAsync($"Other {PageTests.Unique()}");
        for (var i = 0; i < TopicActivity.MaxRecent; i++)
            await PostElsewhereAsync();
        await CountAsync("a topic after a post elsewhere", 1, async () =>
        {
            await PostElsewhereAsync();
            await other.GoAsync($"/t/{topic}");
            await ring.A.Service<ChangeFeed>().LatestAsync(default); // for the heartbeats that arrived while that page was rendered
            return () => reader.GoAsync($"/t/{topic}");
        });

        async Task PostElsewhereAsync() =>
            (await admin.PostAsJsonAsync($"/api/v1/topics/{busy}/posts", new { body = "elsewhere" })).EnsureSuccessStatusCode();

        Task MeasureAsync(string page, int most) => CountAsync(page, most, () => Task.FromResult<Func<Task>>(() => reader.GoAsync(page)));
    }

    [Fact]
    public async Task Simultaneous_requests_with_one_token_read_it_together()
    {
        const int Requests = 200;
        var token = await ring.MemberAsync($"Program {PageTests.Unique()}");
        var tokens = ring.A.Service<ApiTokens>();
        var owners = await Task.WhenAll(Enumerable.Range(0, Requests).Select(_ => tokens.OwnerAsync(token, CancellationToken.None)));
        Assert.All(owners, Assert.NotNull);
        // Each query creates a new object. A decision that arrives meanwhile causes a further one.
        Assert.InRange(owners.Distinct(ReferenceEqualityComparer.Instance).Count(), 1, 3);
    }

    [Fact]
    public async Task Simultaneous_posts_read_channels_and_words_together()
    {
        const int Requests = 200;
        var (channels, words) = (ring.A.Service<ChannelReader>(), ring.A.Service<WordList>());
        var general = (await channels.FindAsync("general", Identity.Guest, CancellationToken.None))!.Id;
        ring.A.Service<Versions>().AddAll();
        using var trace = new SqlTrace();
        await Task.WhenAll(
            Enumerable
                .Range(0, Requests)
                .SelectMany<int, Task>(_ =>
                    [
                        channels.FindToWriteAsync(general, Identity.Guest, CancellationToken.None),
                        words.InAsync(CancellationToken.None, "text"),
                    ]
                )
        );
        // Each of them would need two.
        Assert.InRange(trace.Statements.Count, 1, Requests / 4);
    }

    /// <summary>The first request fills the caches, and a heartbeat causes a statement. So the best of several requests counts.</summary>
    /// <param name="prepare">Returns the request whose statements are counted.</param>
    private static async Task CountAsync(string what, int most, Func<Task<Func<Task>>> prepare)
    {
        IReadOnlyCollection<string>? least = null;
        for (var i = 0; i < RateLimits.PostBurst - 1 && !(least?.Count <= most); i++)
        {
            var request = await prepare();
            using var trace = new SqlTrace();
            await request();
            // A request without statements has shared one that somebody else began. It does not show that the trace works.
            if (trace.Statements.Count > 0 && !(least?.Count <= trace.Statements.Count))
                least = trace.Statements;
        }
        Assert.NotNull(least);
        Assert.True(least.Count <= most, $"{what} needs {least.Count}:\n{string.Join("\n\n", least)}");
    }
}
