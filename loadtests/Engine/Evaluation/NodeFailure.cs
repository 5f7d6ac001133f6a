using System.Net.Sockets;
using System.Text.Json.Serialization;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Evaluation;

/// <summary>The traffic of each node while one of them fails.</summary>
/// <param name="Seconds">One entry for each second. The keys are the names of the nodes.</param>
/// <param name="Before">The number of entries before the failure.</param>
/// <param name="TakeOver">Seconds from the failure until the load balancer sent all requests to the other nodes; null if the run ended
/// before.</param>
public sealed record NodeFailure(IReadOnlyList<IReadOnlyDictionary<string, NodeTraffic>> Seconds, int Before, double? TakeOver)
{
    /// <summary>The last node of a ring of three. It is the next one to be removed, so no later load finds it cold.</summary>
    public const string Victim = "n3";

    /// <summary>When the node was killed, as a time stamp of <see cref="Clock"/>; null if the run ended before.</summary>
    [JsonIgnore]
    public long? KilledAt { get; init; }

    /// <summary>The node with the most requests before the failure, and its share of them in percent. NaN if there were none.</summary>
    public double Busiest
    {
        get
        {
            double[] requests = [.. Seconds.Take(Before).SelectMany(s => s).GroupBy(n => n.Key).Select(n => n.Sum(t => t.Value.Requests))];
            return requests.Length == 0 ? double.NaN : requests.Max() / requests.Sum() * 100;
        }
    }

    /// <summary>Kills the victim after some time, as soon as it gets traffic, and reads HAProxy's counters until the load has
    /// ended.</summary>
    public static async Task<NodeFailure> RunAsync(RingUnderTest ring, TimeSpan before, Task load)
    {
        var balancer = new BalancerSocket(ring.BalancerSocket);
        using var watch = new BalancerWatch(balancer, Victim);
        watch.Start();
        var seconds = new List<IReadOnlyDictionary<string, NodeTraffic>>();
        var (began, killed, entriesBefore) = (Clock.Now, 0L, 0);
        var (lastAt, last) = (began, balancer.Traffic());
        while (await Task.WhenAny(load, Task.Delay(TimeSpan.FromSeconds(1))) != load)
        {
            IReadOnlyDictionary<string, NodeTraffic> traffic;
            try
            {
                traffic = balancer.Traffic();
            }
            catch (SocketException)
            {
                continue; // HAProxy did not answer this time
            }
            var at = Clock.Now;
            var elapsed = Clock.Milliseconds(lastAt, at) / 1000;
            seconds.Add(ring.Nodes.ToDictionary(n => n.Name, n => traffic[n.Name].Since(last[n.Name], elapsed)));
            (lastAt, last) = (at, traffic);
            if (killed != 0 || at < Clock.After(began, before) || !watch.ServedBefore)
                continue;
            (killed, entriesBefore) = (Clock.Now, seconds.Count);
            watch.Killed(killed);
            foreach (var process in ring[Victim].Processes)
                process.Send(KillSignal.Kill);
        }
        return new(
            seconds,
            killed == 0 ? seconds.Count : entriesBefore,
            killed == 0 || watch.OutSince == 0 ? null : Clock.Milliseconds(killed, watch.OutSince) / 1000
        )
        {
            KilledAt = killed == 0 ? null : killed,
        };
    }
}
