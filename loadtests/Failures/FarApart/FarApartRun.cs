using Connect.LoadTests.Failures.FalseBridges;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.FarApart;

/// <summary>Posts on a ring with two zones, first without delay and then far apart.</summary>
/// <param name="rate">Posts per second.</param>
public sealed class FarApartRun(RingUnderTest ring, int rate, TextWriter progress)
{
    private static readonly TimeSpan Healthy = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LedgerTimeout = TimeSpan.FromMinutes(1);

    /// <param name="near">How long it measures without delay, after a warm-up of the same length.</param>
    /// <param name="far">The time far apart.</param>
    /// <exception cref="MeasurementException">The ring does not have two zones and namespaces, or is not healthy.</exception>
    public async Task<FarApartReport> RunAsync(TimeSpan near, TimeSpan far, CancellationToken cancel)
    {
        if (ring.Nodes.GroupBy(n => n.Settings.Zone, n => n.Name).ToArray() is not [var one, var other])
            throw new MeasurementException($"The ring in {ring.Folder} must have two zones: ./connect up --nodes 4 --zones 2 --namespaces");
        using var daemons = new DaemonApi(ring);
        using var http = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        var engine = (await daemons.HealthyAsync(Healthy, cancel)).Nodes[0].Engine;
        var topic = await BoardTopic.CreateAsync(http, "Posts far apart", cancel);
        await daemons.HealthyAsync(Healthy, cancel);
        var ledger = new Ledger();
        var client = new PostingClient(http, topic.Id, ledger);
        await PostAsync("warm-up", near);
        var before = await PostAsync("without delay", near);

        await using var link = await DelayedLink.StartAsync(ring, [.. one], [.. other], cancel);
        var since = DateTimeOffset.UtcNow;
        using var balancer = new BalancerLog(new(ring.BalancerSocket));
        var after = await PostAsync("far apart", far);
        var verdict = await LedgerCheck.RunAsync(ring, topic.Id, ledger, LedgerTimeout, cancel);
        var changes = AuditFiles.Changes(ring).Count(c => c.DecidedAt >= since);
        return new(engine, rate, before, after, changes, balancer.Changes.Count, verdict.Lost.Count, AuditFiles.Since(ring, since));

        async Task<PostingPart> PostAsync(string name, TimeSpan during)
        {
            await progress.WriteLineAsync($"{DateTime.Now:HH:mm:ss} {name}, {during.TotalSeconds:0} s", cancel);
            var posts = Scenario.Create(name, _ => client.PostAsync(LedgerJudge.NewToken())).WithMaxInFlight(2000);
            var load = await LoadRunner.RunAsync(posts.WithLoad(LoadSimulation.Inject(rate, during)), cancel);
            cancel.ThrowIfCancellationRequested();
            return new(name, during.TotalSeconds, load.Latency, load.Outcomes[Outcome.Ok], load.Outcomes[Outcome.Pending], load.Void);
        }
    }
}
