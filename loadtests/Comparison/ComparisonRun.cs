using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Comparison;

/// <summary>The load and the faults, which are the same for all systems. Times are in seconds.</summary>
/// <param name="Clients">The number of clients while the throughput is measured.</param>
/// <param name="WarmUp">The time of that load before it is measured.</param>
/// <param name="ConnectWarmUp">The time of a light load on each new ring of Connect, whose programs optimize their code while they
/// run.</param>
/// <param name="During">The time in which the throughput is measured.</param>
/// <param name="Faults">Keys of <see cref="Signals"/>. Each fault gets a new cluster.</param>
/// <param name="After">The measured time after a fault.</param>
public sealed record ComparisonOptions(int Clients, int WarmUp, int ConnectWarmUp, int During, IReadOnlyList<string> Faults, int After)
{
    /// <summary>The names of the faults, and their signals.</summary>
    public static IReadOnlyDictionary<string, KillSignal> Signals { get; } =
        new Dictionary<string, KillSignal> { ["kill"] = KillSignal.Kill, ["freeze"] = KillSignal.Stop };
}

/// <summary>The results of one cluster.</summary>
/// <param name="Version">Of its database servers.</param>
/// <param name="Throughput">Null if it was measured on an earlier cluster of this system.</param>
/// <param name="Fault">Null if no node was broken.</param>
/// <param name="Outage">Null if no node was broken.</param>
/// <param name="Acknowledged">The number of acknowledged writes, also those of the broken node.</param>
/// <param name="Lost">How many of them a working node lacks at the end.</param>
public sealed record ClusterNumbers(string Version, Throughput? Throughput, string? Fault, Outage? Outage, int Acknowledged, int Lost);

/// <summary>The results of one system.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Title">Its name in the report.</param>
/// <param name="Clusters">Without those that could not be measured.</param>
public sealed record SystemNumbers(string Name, string Title, IReadOnlyList<ClusterNumbers> Clusters);

/// <summary>Measures systems one after the other, so that each has the whole machine.</summary>
/// <param name="options">The load and the faults.</param>
/// <param name="port">All systems use the ports of a local ring with this port.</param>
/// <param name="series">Collects the runs that failed.</param>
/// <param name="progress">Gets each result.</param>
public sealed class ComparisonRun(ComparisonOptions options, int port, RunSeries series, TextWriter progress)
{
    public async Task<SystemNumbers> RunAsync(ComparedSystem system, CancellationToken cancel)
    {
        var clusters = new List<ClusterNumbers>();
        foreach (var fault in options.Faults.Where(_ => system.Replicated).DefaultIfEmpty())
        {
            var name = fault is null ? system.Title : $"{system.Title}, {fault}";
            if (await series.RunAsync(name, () => MeasureAsync(system, clusters.Count == 0, fault, cancel), cancel) is { } numbers)
                clusters.Add(numbers);
        }
        return new(system.Name, system.Title, clusters);
    }

    private async Task<ClusterNumbers> MeasureAsync(ComparedSystem system, bool withThroughput, string? fault, CancellationToken cancel)
    {
        await using var cluster = system.Create(port);
        await cluster.StartAsync(cancel);
        var version = await cluster.VersionAsync(cancel);
        if (cluster is ConnectCluster connect)
            await connect.WarmUpAsync(TimeSpan.FromSeconds(options.ConnectWarmUp), cancel);
        Throughput? throughput = null;
        if (withThroughput)
        {
            await progress.WriteLineAsync($"  {options.Clients} clients write");
            var warmUp = TimeSpan.FromSeconds(options.WarmUp);
            var during = TimeSpan.FromSeconds(options.During);
            throughput = await Throughput.MeasureAsync(cluster, options.Clients, warmUp, during, cancel);
            await progress.WriteLineAsync($"  {throughput.Rate:0} writes per second");
        }
        Outage? outage = null;
        var working = cluster.Nodes;
        if (fault is not null)
        {
            outage = await OutageRun.RunAsync(cluster, ComparisonOptions.Signals[fault], options.After, cancel);
            working = [cluster.Nodes[0], cluster.Nodes[2]];
            await progress.WriteLineAsync($"  no write for {outage.BothNodes} s, no data flow for {outage.DataFlow} s");
        }
        var lost = await cluster.LostAsync(working, cancel);
        return new(version, throughput, fault, outage, cluster.Ledger.Acknowledged.Count, lost);
    }
}
