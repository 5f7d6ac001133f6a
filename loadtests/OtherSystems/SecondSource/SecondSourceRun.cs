using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Comparison;
using Connect.LoadTests.OtherSystems.Peers;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.OtherSystems.SecondSource;

/// <summary>The results of a ring of three plain servers. A value is null if replication failed before it was measured.</summary>
/// <param name="Sources">The number of sources of each server.</param>
public sealed record SourceNumbers(Engine Engine, int Sources)
{
    /// <summary>Of all servers for one row, at a constant rate.</summary>
    public double? ProcessorMicroseconds { get; init; }

    /// <summary>What all servers sent for one row, at that rate.</summary>
    public double? Bytes { get; init; }

    /// <summary>Rows per second under full load, until all servers had them.</summary>
    public double? Rate { get; init; }

    /// <summary>Also null with one source, where only a daemon could restore the data flow.</summary>
    public Outage? Freeze { get; init; }

    /// <summary>Acknowledged rows that a server lacks at the end.</summary>
    public int? Missing { get; init; }

    public int Acknowledged { get; init; }

    /// <summary>How replication failed; empty if it did not.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}

/// <summary>Measures what replication costs with one or two sources for each server (docs/adr/0045-second-source.md).</summary>
/// <param name="during">The length of each load.</param>
/// <param name="port">The port before that of the first server.</param>
public sealed class SecondSourceRun(TimeSpan during, int port)
{
    /// <summary>Rows per second while the cost of a row is measured. No server is saturated by that.</summary>
    public const int ConstantRate = 150;

    /// <summary>The number of clients under full load.</summary>
    public const int Clients = 64;

    private const int FrozenSeconds = 4;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);

    /// <exception cref="MeasurementException">The ring did not start.</exception>
    public async Task<SourceNumbers> RunAsync(Engine engine, int sources, CancellationToken cancel)
    {
        await using var cluster = new SqlCluster(engine, port, (servers, stop) => PlainRing.StartAsync(servers, sources, stop));
        await cluster.StartAsync(cancel);
        var (numbers, problems) = (new SourceNumbers(engine, sources), new List<string>());
        try
        {
            await LoadAsync(cluster, LoadSimulation.Inject(ConstantRate, WarmUp), cancel);
            var before = await UsageAsync(cluster.Servers, cancel);
            double rows = await LoadAsync(cluster, LoadSimulation.Inject(ConstantRate, during), cancel);
            var after = await UsageAsync(cluster.Servers, cancel);
            numbers = numbers with
            {
                ProcessorMicroseconds = 1e6 * (after.Ticks - before.Ticks) / ProcessUsage.TicksPerSecond / rows,
                Bytes = (after.Bytes - before.Bytes) / rows,
            };

            var began = Clock.Now;
            rows = await LoadAsync(cluster, LoadSimulation.KeepConstant(Clients, during), cancel);
            numbers = numbers with { Rate = rows * 1000 / Clock.Milliseconds(began, Clock.Now) };

            if (sources > 1)
                numbers = numbers with { Freeze = await OutageRun.RunAsync(cluster, KillSignal.Stop, FrozenSeconds, cut: null, cancel) };
            cluster.Nodes[1].Send(KillSignal.Continue); // it gets the rows that it missed from both sources at once
            await cluster.CaughtUpAsync(cancel);
            numbers = numbers with { Missing = await cluster.LostAsync(cluster.Nodes, cancel) };
        }
        catch (MeasurementException e)
        {
            cluster.Nodes[1].Send(KillSignal.Continue);
            problems.Add(e.Message);
            foreach (var (index, server) in cluster.Servers.All.Index())
                problems.Add($"Replication threads of n{index + 1}: {await PlainRing.ThreadsAsync(server, cancel)}");
        }
        foreach (var server in cluster.Servers.All)
            problems.AddRange(await PlainRing.StoppedAsync(engine, server, cancel));
        return numbers with { Acknowledged = cluster.Ledger.Acknowledged.Count, Problems = problems };
    }

    /// <summary>Writes on the servers in turn, and waits until all have the rows.</summary>
    /// <returns>The number of rows.</returns>
    private static async Task<int> LoadAsync(Cluster cluster, LoadSimulation simulation, CancellationToken cancel)
    {
        var load = await LoadRunner.RunAsync(cluster.Writes.WithLoad(simulation), cancel);
        await cluster.CaughtUpAsync(cancel);
        return load.Outcomes[Outcome.Ok];
    }

    private static async Task<(long Ticks, long Bytes)> UsageAsync(PlainServers servers, CancellationToken cancel) =>
        (
            servers.All.Sum(s => ProcessUsage.TryRead(s.Process.Pid)?.CpuTicks ?? 0),
            (await Task.WhenAll(servers.All.Select(s => s.StatusAsync("Bytes_sent", cancel)))).Sum(long.Parse)
        );
}
