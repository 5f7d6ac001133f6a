using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class SupportQueueCostTests
{
    private const int Batches = 28,
        TopicsInBatch = 250;

    [Fact]
    public async Task A_long_queue_needs_no_more_statements_than_the_latest_topics_and_at_most_twice_the_bytes()
    {
        await using var board = await MeteredBoard.StartAsync();
        using var browser = new PlainBrowser(board.Node.Url);
        await browser.SignUpAsync("Asker");
        var asker = (await board.Node.Service<AccountReader>().NamedAsync("Asker", default))[0].Id;
        var (writes, channel, helper) = (board.Node.Service<WriteBatcher>(), Guid.Empty, Guid.CreateVersion7());
        await writes.WriteAsync(new(next => [new NewRow(channel = next(), CoreTables.Channel, [asker, "help", "Help"])]));
        for (var batch = 0; batch < Batches; batch++)
        {
            await board.TickAsync();
            await writes.WriteAsync(new(next => [.. Enumerable.Range(0, TopicsInBatch).SelectMany(number => TopicOf(next, number))]));
        }
        await board.TickAsync();
        await writes.WriteAsync(new(next => [new NewDecision(next(), channel, ChannelKinds.Kind, "support", asker, "")]));
        using var http = board.Client();
        http.DefaultRequestHeaders.Add("Cookie", $"connect={browser.Cookie("connect")}");
        http.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");

        var (latest, queue) = (await LeastAsync("/c/help?sort=latest"), await LeastAsync("/c/help/list"));

        Assert.InRange(queue.Statements, 0, latest.Statements);
        Assert.InRange(queue.Bytes, 0, 2 * latest.Bytes);
        var page = await browser.GoAsync("/c/help/list");
        Assert.Equal($"Needs a reply {Batches * TopicsInBatch / 2:N0}", page.QuerySelector(".tabs.views > a")!.TextContent);
        Assert.Equal("Question 100", (await browser.FollowAsync("a[rel=next]")).QuerySelector(".topics .title")!.TextContent);

        // Every second topic has a reply.
        IEnumerable<NewRow> TopicOf(Func<Guid> next, int number)
        {
            var topic = next();
            yield return new(topic, CoreTables.Topic, [channel, asker, $"Question {number}", null]);
            yield return new(next(), CoreTables.Post, [topic, asker, null, "How?", null]);
            if (int.IsOddInteger(number))
                yield return new(next(), CoreTables.Post, [topic, helper, null, "Like this", null]);
        }

        async Task<(int Statements, long Bytes)> LeastAsync(string address)
        {
            List<Cost> costs = [];
            for (var round = 0; round < 5; round++)
                costs.Add(await board.MeasureAsync(() => http.GetByteArrayAsync(address)));
            return (costs.Min(cost => cost.Statements.Count), costs.Min(cost => cost.Bytes));
        }
    }
}
