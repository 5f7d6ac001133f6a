using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Peers;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>The load and the faults, which are the same for all systems. Times are in seconds.</summary>
/// <param name="Clients">The number of clients while the throughput is measured.</param>
/// <param name="WarmUp">The time of that load before it is measured.</param>
/// <param name="ConnectWarmUp">The time of a light load on a ring of Connect before that, because its programs optimize their code while
/// they run. A ring that is only broken gets half of it.</param>
/// <param name="During">The time in which the throughput is measured: all turns of one system together.</param>
/// <param name="Faults">Keys of <see cref="Signals"/>.</param>
/// <param name="After">The measured time after a fault.</param>
public sealed record ComparisonOptions(int Clients, int WarmUp, int ConnectWarmUp, int During, IReadOnlyList<string> Faults, int After)
{
    public const string Kill = "kill",
        Freeze = "freeze",
        Zone = "zone";

    public const int UsualTurns = 3;

    /// <summary>Over a minute, so that each turn includes the daemons' comparison of rows.</summary>
    public const int UsualTurnSeconds = 65;

    /// <summary>The names of the faults, and their signals. A lost zone first loses its network.</summary>
    public static IReadOnlyDictionary<string, KillSignal> Signals { get; } =
        new[] { Kill, Freeze, Zone }.ToDictionary(fault => fault, fault => fault == Freeze ? KillSignal.Stop : KillSignal.Kill);

    /// <summary>The defaults. Between zones, a client mostly waits, so there are more.</summary>
    public static ComparisonOptions Near { get; } = new(64, 30, 45, UsualTurns * UsualTurnSeconds, [Kill, Freeze], 12);
    public static ComparisonOptions Far { get; } = new(Throughput.MaxClients, 15, 45, UsualTurns * UsualTurnSeconds, [Zone], 20);

    /// <summary>The round trip between any two nodes in ms, half of it each way; 0 without zones.</summary>
    public int Distance { get; init; }

    public int Turns { get; init; } = UsualTurns;

    /// <summary>The number of posts that each ring of Connect has at the start.</summary>
    public int Posts { get; init; }

    public double TurnSeconds => (double)During / Turns;

    /// <summary>Why these options cannot be measured; null if they can.</summary>
    public string? Problem(bool isRoot) =>
        Distance switch
        {
            0 when Faults.Contains(Zone) => "The fault zone needs --distance.",
            > 0 when Distance % 2 != 0 => "--distance must be even: each way takes half of it, in whole milliseconds.",
            > 0 when !isRoot => "--distance needs root, because it creates network namespaces.",
            _ => null,
        };

    /// <summary>Whether pings confirm the distance. The link rounds each way to 1 ms, and a busy machine adds some time.</summary>
    public bool IsDistance(Summary pings) => pings.Count > 0 && pings.Min >= Distance - 2 && pings.P50 <= Distance * 1.25 + 2;
}

/// <summary>Between zones, in ms: the waits of a single client, and pings after the start and during the turns.</summary>
/// <param name="LinkPercent">The share of the machine's processor time that the delay itself has used in a turn: the median.</param>
public sealed record DistanceNumbers(Summary OneWrite, Summary RoundTrip, Summary LoadedRoundTrip, double LinkPercent = 0);

/// <summary>The results of one fault of a cluster, or of a cluster without faults.</summary>
/// <param name="Version">Of its database servers.</param>
/// <param name="Throughput">Null except in the first entry of a system.</param>
/// <param name="Fault">Null if no node was broken.</param>
/// <param name="Outage">Null if no node was broken, or if <see cref="People"/> were measured.</param>
/// <param name="Acknowledged">The number of acknowledged writes, also those of the broken node.</param>
/// <param name="Lost">How many of them a working node lacks at the end.</param>
public sealed record ClusterNumbers(string Version, Throughput? Throughput, string? Fault, Outage? Outage, int Acknowledged, int Lost)
{
    /// <summary>Null unless people posted through the load balancer during this fault.</summary>
    public PeopleNumbers? People { get; init; }
}

/// <summary>The results of one system.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Title">Its name in the report.</param>
/// <param name="Clusters">Without those that could not be measured.</param>
public sealed record SystemNumbers(string Name, string Title, IReadOnlyList<ClusterNumbers> Clusters, DistanceNumbers? Far = null)
{
    /// <summary>The wait for a write while nothing else happens, in ms; null without turns.</summary>
    public Summary? OneWrite { get; init; }

    /// <summary>The same for <see cref="FormReplies"/>, by kind of person; empty except for Connect.</summary>
    public IReadOnlyDictionary<string, Summary> Replies { get; init; } = new Dictionary<string, Summary>();

    /// <summary>The median wait of a newcomer ÷ that of a moderator.</summary>
    public double? NewcomerRatio =>
        Replies.GetValueOrDefault(FormReplies.Newcomer)?.P50 / Replies.GetValueOrDefault(FormReplies.Moderator)?.P50;
}

/// <summary>Measures the throughput of all systems in turns, so that a drift of the machine's speed affects them alike, and then their
/// faults. All systems but the measured one are suspended.</summary>
/// <param name="options">The load and the faults.</param>
/// <param name="port">The first port. See <see cref="ComparedSystem.PortOffset"/>.</param>
/// <param name="series">Collects the runs that failed.</param>
/// <param name="progress">Gets each result.</param>
public sealed class ComparisonRun(ComparisonOptions options, int port, RunSeries series, TextWriter progress)
{
    /// <summary>The pause after a kill is so short in Connect that a single one depends on chance.</summary>
    public const int ConnectKills = 3;

    /// <summary>The measured seconds after each further kill. Only its pause is used.</summary>
    private const int AfterFurtherKills = 2;

    /// <summary>Of every database server, in bytes: what a ring of Connect has chosen, if one was measured.</summary>
    public long BufferPool { get; private set; } = PlainServers.DefaultBufferPoolBytes;

    /// <returns>In the order of the systems.</returns>
    public async Task<IReadOnlyList<SystemNumbers>> RunAsync(IEnumerable<ComparedSystem> systems, CancellationToken cancel)
    {
        List<Contestant> all = [.. systems.Select(system => new Contestant(system, options, port))];
        try
        {
            await StartAsync(all, cancel);
            foreach (var (round, _, next) in all.Interleave(options.Turns).Where(turn => turn.Side.Cluster is not null))
                await StepAsync(next, $"turn {round + 1}", alone: true, () => next.TakeTurnAsync(cancel), cancel);
            foreach (var contestant in all)
            {
                if (contestant.System.Replicated)
                    await BreakAsync(contestant, cancel);
                await contestant.DisposeAsync();
            }
            return [.. all.Select(c => c.Numbers)];
        }
        finally
        {
            foreach (var contestant in all)
                await contestant.DisposeAsync();
        }
    }

    /// <summary>Nothing is measured yet, so the rings optimize their code while the other systems start and warm up.</summary>
    private async Task StartAsync(List<Contestant> all, CancellationToken cancel)
    {
        var (rings, others) = (all.FindAll(c => c.System.IsConnect), all.FindAll(c => !c.System.IsConnect));
        foreach (var ring in rings)
        {
            await PrepareAsync(ring, "start", () => ring.StartAsync(BufferPool, cancel));
            BufferPool = ring.Cluster is null ? BufferPool : await ring.Cluster.BufferPoolAsync(cancel);
        }
        await Task.WhenAll([
            .. rings.Where(c => c.Cluster is not null).Select(c => PrepareAsync(c, "light load", () => c.WarmUpAsync(1, cancel))),
            .. others.Select(c => PrepareAsync(c, "start", () => c.StartAsync(BufferPool, cancel))),
        ]);
        EndIfIncomplete();
        foreach (var c in rings.Concat(others).Where(c => c.Cluster is not null && options.WarmUp > 0))
            await PrepareAsync(c, "warm-up", () => WarmUpAsync(c.Cluster!));
        EndIfIncomplete();
        all.ForEach(contestant => contestant.Cluster?.Suspend());

        void EndIfIncomplete()
        {
            if (options.Distance > 0 && series.Void.Count > 0)
                throw new MeasurementException($"The zones could not be set up: {string.Join("; ", series.Void)}");
        }

        Task PrepareAsync(Contestant contestant, string step, Func<Task<string>> run) => StepAsync(contestant, step, false, run, cancel);

        async Task<string> WarmUpAsync(Cluster cluster) =>
            await cluster.LoadAsync(options.Clients, options.WarmUp, cancel) is var turn && turn.Lost == 0
                ? $"{turn.Log.Accepted.Count() / turn.Log.Seconds:0} writes per second"
                : throw new MeasurementException($"A node lacks {turn.Lost} acknowledged writes.");
    }

    /// <summary>Kills come last, because a node that is started again has lost its optimized code. Only the loss of a
    /// zone follows them, because it is not repaired.</summary>
    private async Task BreakAsync(Contestant c, CancellationToken cancel)
    {
        var hasTargets = c.System.Name == ComparedSystem.ConnectName && options.Distance == 0;
        foreach (var fault in options.Faults.OrderBy(f => (f == ComparisonOptions.Zone, f == ComparisonOptions.Kill)))
        {
            await RunAsync(fault, () => c.BreakAsync(fault, options.After, cancel));
            for (var kill = 2; hasTargets && fault == ComparisonOptions.Kill && kill <= ConnectKills; kill++)
                await RunAsync($"{fault} {kill}", () => c.BreakAsync(fault, AfterFurtherKills, cancel));
            if (hasTargets)
                await RunAsync($"{fault} while people post", () => c.BreakUnderPeopleAsync(fault, cancel));
        }

        Task RunAsync(string name, Func<Task<string>> measure) => StepAsync(c, name, !c.IsBroken, () => PreparedAsync(measure), cancel);

        async Task<string> PreparedAsync(Func<Task<string>> measure)
        {
            await c.PrepareAsync(BufferPool, cancel);
            return await measure();
        }
    }

    /// <summary>A cluster that fails a step is removed, so that it does not disturb the others.</summary>
    /// <param name="alone">False if servers of the comparison run before it, which would count as other programs.</param>
    private async Task StepAsync(Contestant c, string step, bool alone, Func<Task<string>> run, CancellationToken cancel)
    {
        var name = $"{c.System.Title}, {step}";
        if (await (alone ? series.RunAsync(name, run, cancel) : series.TryAsync(name, run, cancel)) is { } result)
            await progress.WriteLineAsync($"  {name}: {result}", cancel);
        else
            await c.DisposeAsync();
    }
}
