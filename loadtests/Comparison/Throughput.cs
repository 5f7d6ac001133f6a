using Connect.LoadTests.Load;

namespace Connect.LoadTests.Comparison;

/// <summary>The writes of clients that send one after the other, to the nodes in turn.</summary>
/// <param name="Parts">Accepted writes per second in each third of the measured time.</param>
/// <param name="Latency">Of all writes, in ms.</param>
/// <param name="NotAccepted">Writes that failed, or whose copy was pending.</param>
/// <param name="CatchUpSeconds">From the last answer until all nodes had all rows, including the time to count them.</param>
/// <param name="GeneratorPercent">The share of the machine's processor time that the clients used.</param>
public sealed record Throughput(
    IReadOnlyList<double> Parts,
    Summary Latency,
    int NotAccepted,
    double CatchUpSeconds,
    double GeneratorPercent
)
{
    /// <summary>Each client can need a connection and a thread for each server.</summary>
    public const int MaxClients = 512;

    private const int PartCount = 3;

    /// <summary>Accepted writes per second: the median of the parts.</summary>
    public double Rate => Summary.Of(Parts).P50;

    public static async Task<Throughput> MeasureAsync(
        Cluster cluster,
        int clients,
        TimeSpan warmUp,
        TimeSpan during,
        CancellationToken cancel
    )
    {
        var (began, usedBefore) = (Clock.Now, Environment.CpuUsage.TotalTime);
        var load = await LoadRunner.RunAsync(
            cluster.Writes.WithWarmUp(warmUp).WithLoad(LoadSimulation.KeepConstant(clients, warmUp + during)),
            cancel
        );
        cancel.ThrowIfCancellationRequested();
        var (ended, used) = (Clock.Now, Environment.CpuUsage.TotalTime - usedBefore);
        await cluster.CaughtUpAsync(cancel);
        var catchUp = Clock.Milliseconds(ended, Clock.Now) / 1000;

        var part = during / PartCount;
        var accepted = load
            .Samples.Where(s => s.Outcome == Outcome.Ok)
            .ToLookup(s => (int)(Clock.Milliseconds(Clock.After(began, warmUp), s.Completed) / part.TotalMilliseconds));
        return new(
            [.. Enumerable.Range(0, PartCount).Select(i => accepted[i].Count() / part.TotalSeconds)],
            load.Latency,
            load.Samples.Count - load.Outcomes[Outcome.Ok],
            catchUp,
            100 * used.TotalMilliseconds / Clock.Milliseconds(began, ended) / Environment.ProcessorCount
        );
    }
}
