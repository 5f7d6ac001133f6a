using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>Posts while things break: half of the posts go through the load balancer, the others directly to the nodes in turn.</summary>
public sealed class NemesisLoad : IDisposable
{
    /// <summary>Hundreds of posts wait during a long outage. With short pauses, their retries would overload the starting ring.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(4);

    private readonly HttpClient[] _targets;

    public NemesisLoad(RingUnderTest ring)
    {
        var balancer = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        _targets = [.. ring.Nodes.SelectMany(node => new[] { balancer, PostingClient.Connect(node.Settings.Web.Url, ring.BoardToken) })];
    }

    public HttpClient Balancer => _targets[0];

    /// <summary>Waits until every node's board shows the topic.</summary>
    /// <exception cref="MeasurementException">A board does not show it in time.</exception>
    public async Task KnownEverywhereAsync(Guid topic, CancellationToken cancel)
    {
        foreach (var http in _targets.Distinct())
            await http.WaitForAsync($"/api/v1/topics/{topic}/posts?limit=1", PostingClient.Timeout, cancel);
    }

    /// <summary>Posts at a steady rate until it is stopped, then waits for open requests.</summary>
    public Task<LoadResult> RunAsync(Guid topic, Ledger ledger, double rate, CancellationToken stop)
    {
        PostingClient[] clients = [.. _targets.Select(http => new PostingClient(http, topic, ledger) { LongestPause = LongestPause })];
        return LoadRunner.RunAsync(
            Scenario
                .Create("posts while things break", request => clients[request.Number % clients.Length].PostAsync(LedgerJudge.NewToken()))
                .WithMaxInFlight(4000)
                .WithLoad(LoadSimulation.Inject(rate, TimeSpan.FromHours(1))),
            stop
        );
    }

    public void Dispose()
    {
        foreach (var http in _targets.Distinct())
            http.Dispose();
    }
}
