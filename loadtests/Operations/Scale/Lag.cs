using System.Collections.Concurrent;
using Connect.LoadTests.Failures.Failover;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Operations.Scale;

/// <summary>The way of posts from the first node of a ring to the last one. Times are in ms from sending the post.</summary>
/// <param name="Acknowledged">Until the answer.</param>
/// <param name="OnLastNode">Until the database server of the last node has the post.</param>
/// <param name="Lost">Acknowledged posts that a node lacks at the end.</param>
public sealed record Lag(Summary Acknowledged, Summary OnLastNode, int Lost)
{
    /// <summary>Posts per second. Every node applies every post, and twelve nodes on two cores must not be saturated.</summary>
    public const int Rate = 20;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3),
        LedgerTimeout = TimeSpan.FromSeconds(60);

    /// <exception cref="MeasurementException">A post was not acknowledged, or did not arrive.</exception>
    public static async Task<Lag> MeasureAsync(RingUnderTest ring, TimeSpan during, CancellationToken cancel)
    {
        using var http = PostingClient.Connect(ring.Nodes[0].Settings.Web.Url, ring.BoardToken);
        var topic = await BoardTopic.CreateAsync(http, "Lag", cancel);
        using var reader = new ProbeReader(ring.Nodes[^1], topic);
        reader.Start();
        var ledger = new Ledger();
        var client = new PostingClient(http, topic.Id, ledger);
        var sent = new ConcurrentDictionary<string, long>();
        var from = Clock.After(Clock.Now, WarmUp);
        await LoadRunner.RunAsync(
            Scenario.Create("posts", _ => PostAsync()).WithLoad(LoadSimulation.Inject(Rate, WarmUp + during)),
            cancel
        );
        cancel.ThrowIfCancellationRequested();
        if (ledger.GivenUp.Count > 0)
            throw new MeasurementException($"{ledger.GivenUp.Count} posts were not acknowledged ({ledger.Failed.Last().Detail}).");

        var newest = ledger.Acknowledged.Max(p => p.Id);
        await Poll.UntilAsync("the last node has the last post", () => Task.FromResult(reader.Seen().Any(s => s.Newest >= newest)), cancel);
        var posts = ledger.Acknowledged.Where(p => sent[p.Token] >= from).OrderBy(p => p.Id).ToArray();
        var arrivals = ProbeReader.TimesOf(posts.Select(p => p.Id), reader.Seen());
        var verdict = await LedgerCheck.RunAsync(ring, topic.Id, ledger, LedgerTimeout, cancel);
        return new(
            Summary.Of(posts.Select(p => Clock.Milliseconds(sent[p.Token], p.At))),
            Summary.Of(posts.Zip(arrivals, (p, at) => Clock.Milliseconds(sent[p.Token], at))),
            verdict.Lost.DistinctBy(l => l.Token).Count()
        );

        Task<Response> PostAsync()
        {
            var token = LedgerJudge.NewToken();
            sent[token] = Clock.Now;
            return client.PostAsync(token);
        }
    }
}
