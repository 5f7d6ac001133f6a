using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Dapper;

namespace Connect.LoadTests.Operations.Idle;

/// <summary>The resources that one process used in an idle ring.</summary>
/// <param name="CpuTicks">User and system time of all its threads, in clock ticks.</param>
/// <param name="CpuPercent">Percent of one core.</param>
/// <param name="ResidentMegabytes">VmRSS at the end (10^6 bytes).</param>
/// <param name="PeakMegabytes">VmHWM: the largest resident size since its start (10^6 bytes).</param>
/// <param name="ProportionalMegabytes">Pss: memory that n processes share counts as 1/n for each (10^6 bytes).</param>
/// <param name="PrivateMegabytes">Memory that only this process uses (10^6 bytes).</param>
public sealed record IdleUse(
    string Node,
    string Part,
    int Pid,
    long CpuTicks,
    double CpuPercent,
    double ResidentMegabytes,
    double PeakMegabytes,
    double ProportionalMegabytes,
    double PrivateMegabytes
);

/// <summary>The resources that an idle ring uses.</summary>
/// <param name="LogMegabytesPerDay">The binary logs that each server would write in a day (10^6 bytes).</param>
public sealed record IdleNumbers(
    double SettledSeconds,
    double MeasuredSeconds,
    long TicksPerSecond,
    IReadOnlyList<IdleUse> Processes,
    IReadOnlyDictionary<string, double> LogMegabytesPerDay,
    HeartbeatNumbers Heartbeats
)
{
    private IEnumerable<IdleUse> Daemons => Processes.Where(p => p.Part == "daemon");

    /// <summary>Uses the highest values of all daemons.</summary>
    public IReadOnlyList<Verdict> Verdicts =>
        [
            new("processor time of a daemon, % of a core (maximum)", 1, Daemons.Any() ? Daemons.Max(d => d.CpuPercent) : null),
            new("resident memory of a daemon, MB (maximum)", 80, Daemons.Any() ? Daemons.Max(d => d.ResidentMegabytes) : null),
            new("processor time of heartbeats for each node, % of a core", 0.5, Heartbeats.Percent),
            new("binary logs of a server in a day, MB (maximum)", 100, LogMegabytesPerDay.Values.Max()),
        ];

    public string Body() =>
        $"""
            A ring without users: {SettledSeconds:0} s of warm-up, then {MeasuredSeconds:0.0} s measured.
            One tick is {1000 / TicksPerSecond} ms.

            {MarkdownTable.Of(Processes, "node | process | % of a core | ticks | resident MB | peak | proportional | private", Row)}
            Resident memory includes shared files in full for each process; proportional memory (Pss) divides them between the processes;
            private memory is used by this process only.

            Binary logs in a day: {string.Join(", ", LogMegabytesPerDay.Select(log => $"{log.Key} {log.Value:0.0} MB"))}.
            In an idle ring, they contain only heartbeats.

            The processor time of heartbeats was measured with {Heartbeats.Sent} additional ones.
            """;

    private static string Row(IdleUse p) =>
        $"{p.Node} | {p.Part} | {p.CpuPercent:0.00} | {p.CpuTicks} | {p.ResidentMegabytes:0.0} | {p.PeakMegabytes:0.0} "
        + $"| {p.ProportionalMegabytes:0.0} | {p.PrivateMegabytes:0.0}";
}

/// <summary>Measures the processes of an idle ring through /proc.</summary>
public static class IdleRun
{
    private const double SecondsPerDay = 86_400;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);
    private static readonly string[] Parts = ["daemon", "web", "mysql"];

    public static async Task<IdleNumbers> RunAsync(RingUnderTest ring, TimeSpan settle, TimeSpan measure, CancellationToken cancel)
    {
        using (var daemons = new DaemonApi(ring))
            await daemons.HealthyAsync(TimeSpan.FromSeconds(60), cancel);
        await Task.Delay(settle, cancel);
        var logs = await LogBytesAsync(ring, cancel);
        var processes = ring
            .Nodes.SelectMany(n => Parts.Select(part => (n.Name, Part: part, Process: n.Process(part))))
            .Select(p => (p.Name, p.Part, p.Process?.Pid, Before: p.Process is { } process ? ProcessUsage.TryRead(process.Pid) : null))
            .ToArray();
        var began = Clock.Now;
        await Task.Delay(measure, cancel);
        var seconds = Clock.Milliseconds(began, Clock.Now) / 1000;
        var uses = new List<IdleUse>();
        foreach (var (name, part, pid, before) in processes)
        {
            if (pid is null || before is null || ProcessUsage.TryRead(pid.Value) is not { } after || after.StartTicks != before.StartTicks)
                throw new MeasurementException($"{part} of {name} did not run during the whole measurement.");
            var ticks = after.CpuTicks - before.CpuTicks;
            uses.Add(
                new(
                    name,
                    part,
                    pid.Value,
                    ticks,
                    100.0 * ticks / ProcessUsage.TicksPerSecond / seconds,
                    ProcessUsage.MegabytesOf(pid.Value, "status", "VmRSS"),
                    ProcessUsage.MegabytesOf(pid.Value, "status", "VmHWM"),
                    ProcessUsage.MegabytesOf(pid.Value, "smaps_rollup", "Pss"),
                    ProcessUsage.PrivateMegabytesOf(pid.Value)
                )
            );
        }
        var grown = (await LogBytesAsync(ring, cancel)).ToDictionary(
            log => log.Key,
            log => Math.Round((log.Value - logs[log.Key]) / seconds * SecondsPerDay / 1e6, 1)
        );
        var heartbeats = await HeartbeatCost.RunAsync(
            ring,
            measure,
            () => uses.Sum(u => ProcessUsage.TryRead(u.Pid)?.CpuTicks ?? 0) / (double)ProcessUsage.TicksPerSecond,
            uses.Sum(u => u.CpuPercent),
            cancel
        );
        return new(settle.TotalSeconds, seconds, ProcessUsage.TicksPerSecond, uses, grown, heartbeats);
    }

    /// <summary>The size of the binary logs of each server. None is deleted during a measurement.</summary>
    private static async Task<Dictionary<string, long>> LogBytesAsync(RingUnderTest ring, CancellationToken cancel)
    {
        var sizes = new Dictionary<string, long>();
        foreach (var node in ring.Nodes)
        {
            using var database = node.OpenDatabase(accounts => accounts.Daemon);
            sizes[node.Name] = await database.RunAsync(
                connection =>
                    connection.Query("SHOW BINARY LOGS").Cast<IDictionary<string, object>>().Sum(log => Convert.ToInt64(log["File_size"])),
                Deadline,
                cancel
            );
        }
        return sizes;
    }
}
