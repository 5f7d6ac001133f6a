using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Operations.Scale;

/// <summary>What a ring without users needs, for each node.</summary>
/// <param name="GossipPackets">UDP packets that a daemon receives per second.</param>
/// <param name="Kilobytes">All traffic per second (10^3 bytes): gossip, health checks, heartbeats and SQL. It is that of the loopback
/// interface, so it includes other programs on this machine.</param>
/// <param name="ProcessorPercent">Of one core, for the three processes together.</param>
/// <param name="Megabytes">Proportional memory (Pss) of the three processes (10^6 bytes).</param>
/// <param name="DaemonMegabytes">Memory that only the daemon uses (10^6 bytes).</param>
public sealed record IdleCost(double GossipPackets, double Kilobytes, double ProcessorPercent, double Megabytes, double DaemonMegabytes)
{
    public static async Task<IdleCost> MeasureAsync(RingUnderTest ring, TimeSpan during, CancellationToken cancel)
    {
        using var http = PlainHttp.Connect(TimeSpan.FromSeconds(30));
        var processes = ring.Nodes.SelectMany(n => n.Processes).ToArray();
        long Ticks() => processes.Sum(p => ProcessUsage.TryRead(p.Pid)?.CpuTicks ?? 0);

        // The metrics are read outside of the other counters, because reading them causes work and traffic.
        var first = await Task.WhenAll(ring.Nodes.Select(node => PacketsAsync(http, node, cancel)));
        var (began, ticks, bytes) = (Clock.Now, Ticks(), LoopbackBytes());
        await Task.Delay(during, cancel);
        (ticks, bytes) = (Ticks() - ticks, LoopbackBytes() - bytes);
        var nodeSeconds = Clock.Milliseconds(began, Clock.Now) / 1000 * ring.Nodes.Count;
        var last = await Task.WhenAll(ring.Nodes.Select(node => PacketsAsync(http, node, cancel)));
        return new(
            first.Zip(last, (a, b) => (b.Packets - a.Packets) * 1000 / Clock.Milliseconds(a.At, b.At)).Average(),
            bytes / 1e3 / nodeSeconds,
            100.0 * ticks / ProcessUsage.TicksPerSecond / nodeSeconds,
            processes.Sum(p => MegabytesOf(p, "Pss")) / ring.Nodes.Count,
            ring.Nodes.Select(n => n.Process("daemon")).OfType<RingProcess>().Average(p => MegabytesOf(p, "Private_Dirty"))
        );
    }

    private static async Task<(double Packets, long At)> PacketsAsync(HttpClient http, RingMember node, CancellationToken cancel)
    {
        var metrics = await http.GetStringAsync(node.Settings.Daemon.Url + "/metrics", cancel);
        var name = $"connect_gossip_packets_total{{node=\"{node.Name}\",channel=\"udp\",fate=\"opened\"}} ";
        var line = metrics.Split('\n').FirstOrDefault(l => l.StartsWith(name, StringComparison.Ordinal))
            ?? throw new MeasurementException($"The metrics of {node.Name} do not count gossip packets.");
        return (double.Parse(line[name.Length..]), Clock.Now);
    }

    private static long LoopbackBytes() => long.Parse(File.ReadAllText("/sys/class/net/lo/statistics/rx_bytes"));

    private static double MegabytesOf(RingProcess process, string line) => ProcessUsage.MegabytesOf(process.Pid, "smaps_rollup", line);
}
