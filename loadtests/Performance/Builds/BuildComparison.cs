using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>Gives the nodes of builds the same scenario. Their cost is measured at the same time, because the speed of a machine can
/// change within seconds. Capacity and latencies need the whole machine, so they are measured in alternating turns.</summary>
internal sealed class BuildComparison(IReadOnlyList<BuildNode> nodes) : IAsyncDisposable
{
    /// <summary>The ports of two rings do not overlap if they are so far apart.</summary>
    private const int PortsOfRing = 100;

    /// <summary>At rest, a node uses less than this share of a core.</summary>
    private const double RestingShare = 0.2;

    /// <summary>Each build gets its visits so much later than the one before it. Otherwise one would always be a moment earlier, and
    /// wake the processor or fill its caches for the other.</summary>
    private static readonly TimeSpan Shift = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(200),
        LongestFirstRest = TimeSpan.FromMinutes(2),
        LongestRest = TimeSpan.FromSeconds(10);

    private int _runs;

    public IReadOnlyList<BuildNode> Nodes => nodes;

    public async Task StartAsync(int port, CancellationToken cancel)
    {
        await Task.WhenAll(nodes.Select((node, i) => node.StartAsync(port + (i * PortsOfRing), cancel)));
        await RestAsync(LongestFirstRest, cancel);
    }

    /// <param name="scenario">The text of its file.</param>
    /// <returns>One result for each node.</returns>
    /// <exception cref="MeasurementException">The scenario has a mistake, its preparation failed, or a program has ended.</exception>
    public async Task<List<BuildResult>> RunAsync(string scenario, BuildPlan plan, CancellationToken cancel)
    {
        var run = _runs++;
        var files = nodes.Select(node => node.Board.Read(scenario, plan.People, node.Build, run)).ToList();
        var (rate, loads) = (RateOf(plan, files[0]), nodes.Zip(files, (node, file) => new BuildLoad(node, file)).ToList());
        try
        {
            Console.WriteLine($"{files[0].Name}: preparing the people");
            await Task.WhenAll(loads.Select(load => load.PrepareAsync(plan.Clients, cancel)));
            Console.WriteLine($"{files[0].Name}: warming up for {plan.WarmUp:0} s");
            // A rate for alternating turns can be too high for all builds at once.
            var warmUp = plan.Load(plan.Together.Turns > 0 ? rate : rate / loads.Count, TimeSpan.FromSeconds(plan.WarmUp), seed: -1);
            await Task.WhenAll(loads.Select(load => load.RunAsync([warmUp], TimeSpan.Zero, null, cancel)));
            if (plan.Together.Turns > 0)
                await TogetherAsync(loads, plan, rate, cancel);
            else
                loads.ForEach(load => load.EndTurns(null));
            await AlternateAsync(loads, plan, rate, cancel);
            foreach (var load in loads)
                await load.CheckPostsAsync(cancel);
            cancel.ThrowIfCancellationRequested();
            return loads.ConvertAll(load => load.Result);
        }
        finally
        {
            loads.ForEach(load => load.Dispose());
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));

    private static double RateOf(BuildPlan plan, ScenarioFile file) =>
        file.Load switch
        {
            _ when plan.Rate is { } given => given,
            _ when plan is { Together.Turns: 0, Clients: not null } => 0,
            [InjectSimulation even] => even.Rate,
            [InjectRandomSimulation random] => random.Rate,
            _ => throw new MeasurementException($"The load of {file.Name} is not one fixed rate. Name one with --rate."),
        };

    /// <summary>The load goes on from one turn to the next. Only the counters are read between them.</summary>
    private static async Task TogetherAsync(List<BuildLoad> loads, BuildPlan plan, double rate, CancellationToken cancel)
    {
        var (turns, length) = (plan.Together.Turns, TimeSpan.FromSeconds(plan.Together.Seconds));
        Console.WriteLine($"{turns} turns of {length.TotalSeconds} s at the same time, with {rate} visits per second for each build");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var (visits, began) = (LoadSimulation.InjectRandom(rate, BuildLoad.LeadIn + (turns * length), seed: -2), Clock.Now);
        var running = Task.WhenAll(
            loads.Select((load, i) => load.RunAsync([LoadSimulation.Pause(i * Shift), visits], BuildLoad.LeadIn, null, stop.Token))
        );
        try
        {
            var before = await ReadAsync(0);
            for (var turn = 1; turn <= turns; turn++)
            {
                var now = await ReadAsync(turn);
                foreach (var (i, load) in loads.Index())
                    load.Result.Together.Add(now[i].Since(before[i]));
                before = now;
            }
            foreach (var (load, result) in loads.Zip(await running))
                load.EndTogether(result);
        }
        finally
        {
            await stop.CancelAsync();
        }

        async Task<Work[]> ReadAsync(int afterTurn)
        {
            var left = Clock.Milliseconds(Clock.Now, Clock.After(began, BuildLoad.LeadIn + (afterTurn * length)));
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Max(0, left)), cancel);
            return await Task.WhenAll(loads.Select(load => load.WorkAsync(cancel)));
        }
    }

    private async Task AlternateAsync(List<BuildLoad> loads, BuildPlan plan, double firstRate, CancellationToken cancel)
    {
        var rounds = plan.Alternating.Turns;
        foreach (var (round, _, load) in loads.Interleave(plan.FindsLimit ? 2 * rounds : rounds))
        {
            var turns = load.Result.Alternating;
            var rate = plan.FindsLimit ? RateSearch.NextRate(firstRate, turns.ConvertAll(turn => turn.Holds)) : firstRate;
            if (plan.FindsLimit && round > 0 && (rate < RateSearch.MinRate || (round >= rounds && RateSearch.HasLimit(turns))))
                continue;
            await RestAsync(LongestRest, cancel);
            await load.TurnAsync(plan, rate, round, cancel);
        }
    }

    /// <summary>Waits until no node compiles code or indexes posts any more.</summary>
    private async Task RestAsync(TimeSpan longest, CancellationToken cancel)
    {
        if (!await Poll.WithinAsync(longest, TimeSpan.Zero, RestsAsync, cancel))
            Console.WriteLine("  A node is still busy without load, which slows the next turn.");

        async Task<bool> RestsAsync()
        {
            var before = nodes.Sum(node => node.ProcessorTime().Node);
            await Task.Delay(SampleInterval, cancel);
            return nodes.Sum(node => node.ProcessorTime().Node) - before < nodes.Count * SampleInterval.TotalMilliseconds * RestingShare;
        }
    }
}
