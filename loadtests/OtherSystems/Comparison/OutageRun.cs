using Connect.LoadTests.Failures.Failover;
using Connect.LoadTests.Failures.FarApart;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>Breaks the second of three nodes while one client writes on each node.</summary>
public static class OutageRun
{
    /// <summary>The measured seconds before the fault.</summary>
    public const int Before = 3;

    /// <summary>A client sends a write at this interval, but only after the answer to the last one. No system is saturated by that, so
    /// pauses come from the fault. 20 ms.</summary>
    public static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(20);

    /// <summary>The first writes open connections and compile code.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    /// <param name="cluster">Three running nodes. The second one stays broken.</param>
    /// <param name="signal">Sent to all processes of the node.</param>
    /// <param name="after">The measured seconds after the fault.</param>
    /// <param name="cut">If given, the node first loses this link, so that the others get no sign of its end.</param>
    /// <exception cref="MeasurementException">The cluster did not work before the fault.</exception>
    public static async Task<Outage> RunAsync(Cluster cluster, KillSignal signal, int after, DelayedLink? cut, CancellationToken cancel)
    {
        var (predecessor, victim, successor) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        using var reader = new ProbeReader(successor.OpenDatabase(), predecessor.Topic);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        reader.Start();
        var clients = cluster.Nodes.Select(node => WriteAsync(node, stop.Token)).ToArray();
        await Task.Delay(WarmUp + TimeSpan.FromSeconds(Before), cancel);
        var failedAt = Clock.Now;
        if (cut is not null)
            await cut.CutAsync(1, cancel);
        victim.Send(signal);
        stop.CancelAfter(TimeSpan.FromSeconds(after));
        var answers = await Task.WhenAll(clients);
        cancel.ThrowIfCancellationRequested();

        double Seconds(long at) => Clock.Milliseconds(failedAt, at) / 1000;
        double[][] accepted = [.. answers.Select(all => all.Where(a => a.Accepted).Select(a => Seconds(a.At)).ToArray())];
        double[] arrived = [.. reader.Seen().Select(s => Seconds(s.SeenAt))];
        if (!accepted.Append(arrived).All(times => times.Any(t => t is > -Before and < 0)))
            throw new MeasurementException("Before the fault, a node accepted no writes, or no rows arrived.");
        return new(Before, after, [accepted[0], accepted[2]], arrived, answers[0].Concat(answers[2]).Count(a => !a.Accepted));
    }

    private static async Task<List<(long At, bool Accepted)>> WriteAsync(ClusterNode node, CancellationToken stop)
    {
        var answers = new List<(long, bool)>();
        using var timer = new PeriodicTimer(Pace);
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
            {
                var response = await node.WriteAsync().WaitAsync(stop);
                answers.Add((Clock.Now, response.Outcome == Outcome.Ok));
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The end of the measurement. A frozen node never answers the last write.
        }
        return answers;
    }
}
