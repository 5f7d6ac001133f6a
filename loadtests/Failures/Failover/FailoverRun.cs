using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>The results of a failover measurement.</summary>
/// <param name="Engine">Name and version that the servers report.</param>
/// <param name="RingNodes">The names of all nodes.</param>
/// <param name="Load">The posting clients' results; null without load.</param>
/// <param name="Ledger">Whether all acknowledged posts exist; null without load.</param>
/// <param name="Checksum">A daemon's comparison of all nodes; null if it did not answer.</param>
/// <param name="Ended">Why the run ended early; empty if it did not.</param>
public sealed record FailoverNumbers(
    string Engine,
    IReadOnlyList<string> RingNodes,
    FailoverOptions Options,
    IReadOnlyList<Round> Rounds,
    LoadResult? Load,
    IReadOnlyList<FailureOffset> Failures,
    LedgerVerdict? Ledger,
    ChecksumReport? Checksum,
    string Ended
)
{
    /// <summary>Every node's copy was compared, and all are equal.</summary>
    public bool ChecksumEqual => Checksum.IsEqualOnAll(RingNodes);
}

/// <summary>Kills every node in turn, several times, while people post.</summary>
public sealed class FailoverRun(RingUnderTest ring, FailoverOptions options, TextWriter progress)
{
    private static readonly TimeSpan LedgerTimeout = TimeSpan.FromSeconds(60);

    private readonly Random _random = new(options.Seed);

    public async Task<FailoverNumbers> RunAsync(CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        using var http = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        var state = await daemons.HealthyAsync(FailoverOptions.HealTimeout, cancel);
        var probes = await BoardTopic.CreateAsync(http, "Probes", cancel);
        await using var posts = new BackgroundPosts(ring);
        var topic = options.Load > 0 ? await posts.StartAsync("Posts while nodes die", options.Load, WithLimits, cancel) : null;
        var rounds = new List<Round>();
        var ended = await BreakAsync(daemons, probes, rounds, cancel);
        var load = topic is null ? null : await posts.StopAsync();

        LedgerVerdict? verdict = null;
        if (topic is not null)
        {
            try
            {
                verdict = await LedgerCheck.RunAsync(ring, topic.Id, posts.Ledger, LedgerTimeout, cancel);
            }
            catch (DatabaseUnavailableException e)
            {
                ended = $"{ended} The ledger could not be checked: {e.Message}".Trim();
            }
        }
        var checksum = await daemons.GetAsync<ChecksumReport>(ring.Nodes[0], "/v1/checksum", TimeSpan.FromSeconds(60), cancel);
        return new(
            state.Nodes[0].Engine,
            [.. ring.Nodes.Select(n => n.Name)],
            options,
            rounds,
            load,
            [.. posts.Ledger.Failed.OrderBy(f => f.Ended).Select(f => FailureOffset.Of(f, rounds))],
            verdict,
            checksum,
            ended
        );
    }

    private static Scenario WithLimits(Scenario posts) =>
        posts
            .WithWarmUp(TimeSpan.FromSeconds(3))
            .WithMaxInFlight(2000) // 30 s of time-out at 50 posts per second, plus a reserve
            .WithMaxLateness(TimeSpan.FromMilliseconds(50)); // the generator shares its cores with servers that start and end

    /// <returns>Why the run ended early; empty if it did not.</returns>
    private async Task<string> BreakAsync(DaemonApi daemons, BoardTopic probes, List<Round> rounds, CancellationToken cancel)
    {
        var ids = new Uuid7(TimeProvider.System);
        var run = new RoundRun(ring, daemons, probes, ids, options);
        try
        {
            var state = await daemons.HealthyAsync(FailoverOptions.HealTimeout, cancel);
            await progress.WriteLineAsync(FailoverReport.Headings, cancel);
            for (var number = 1; number <= options.Rounds; number++)
            {
                var victim = state.Ring.Order[(number - 1) % state.Ring.Order.Count];
                var round = await run.RunAsync(number, victim, state, TimeSpan.FromMilliseconds(_random.Next(1000)), cancel);
                rounds.Add(round);
                var began = Clock.Now;
                await ConnectCommand.RunAsync(FailoverOptions.HealTimeout, cancel, "start", victim, "--data", ring.Folder);
                state = await daemons.HealthyAsync(FailoverOptions.HealTimeout, cancel);
                rounds[^1] = round = round with { HealedSeconds = Clock.Milliseconds(began, Clock.Now) / 1000 };
                var doubt = round.SourceProven ? "" : " | SOURCE NOT PROVEN";
                await progress.WriteLineAsync(FailoverReport.Row(round) + doubt, cancel);
            }
            return "";
        }
        catch (MeasurementException e)
        {
            await progress.WriteLineAsync(e.Message, cancel);
            return e.Message;
        }
    }
}
