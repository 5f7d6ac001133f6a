using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Channels, topics, people and rights come from memory. Each page would need dozens of statements otherwise.</summary>
public sealed class StatementCountTests(MariaDbStage ring)
{
    /// <summary>The reader has unread topics, as most readers have.</summary>
    [Fact]
    public async Task Pages_and_posts_of_a_member_need_few_SQL_statements()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        await reader.SignUpAsync($"Reader {PageTests.Unique()}");
        var profile = (await reader.GoAsync("/")).QuerySelector(".me")!.GetAttribute("href")!;
        await ring.TopicAsync("Unread");
        var topic = await ring.TopicAsync("A quiet topic");
        await MeasureAsync("/", 1);
        await MeasureAsync("/c/general", 1);
        await MeasureAsync("/unread", 1);
        await MeasureAsync($"/t/{topic}", 2);
        await MeasureAsync("/notifications", 3);
        await MeasureAsync(profile, 2);
        var post = 0;
        await CountAsync("a post", 24, async () =>
        {
            await reader.GoAsync($"/t/{topic}");
            return () => reader.SendAsync("#reply", ("Body", $"Post {post++}"));
        });

        Task MeasureAsync(string page, int most) => CountAsync(page, most, () => Task.FromResult<Func<Task>>(() => reader.GoAsync(page)));
    }

    /// <summary>Other tests and the clock can invalidate what is in memory, so the best of several requests counts.</summary>
    /// <param name="prepare">Returns the request whose statements are counted.</param>
    private static async Task CountAsync(string what, int most, Func<Task<Func<Task>>> prepare)
    {
        IReadOnlyCollection<string>? least = null;
        for (var i = 0; i < 20 && !(least?.Count <= most); i++)
        {
            var request = await prepare();
            using var trace = new SqlTrace();
            await request();
            if (least is null || trace.Statements.Count < least.Count)
                least = trace.Statements;
        }
        Assert.True(least!.Count > 0 && least.Count <= most, $"{what} needs {least.Count}:\n{string.Join("\n\n", least)}");
    }
}
