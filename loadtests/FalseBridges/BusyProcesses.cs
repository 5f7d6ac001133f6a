using System.Diagnostics;

namespace Connect.LoadTests.FalseBridges;

/// <summary>Processes that keep the processor busy. They end when this is disposed, and after a time limit if this process is
/// killed.</summary>
internal sealed class BusyProcesses : IDisposable
{
    private readonly List<Process> _processes = [];

    /// <param name="count">One per core saturates the machine.</param>
    /// <param name="longest">The time limit after which they end by themselves.</param>
    public BusyProcesses(int count, TimeSpan longest)
    {
        string[] arguments = ["--signal=KILL", $"{Math.Ceiling(longest.TotalSeconds)}", "sh", "-c", "while :; do :; done"];
        for (var i = 0; i < count; i++)
            _processes.Add(Process.Start("timeout", arguments));
    }

    /// <summary>The number of processes that still run. If some have ended, the machine was not as busy as intended.</summary>
    public int Running => _processes.Count(p => !p.HasExited);

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            try
            {
                if (!process.HasExited)
                    process.Kill(entireProcessTree: true);
                process.WaitForExit(5000);
            }
            catch (InvalidOperationException)
            {
                // The process has already ended.
            }
            process.Dispose();
        }
    }
}

/// <summary>The share of the machine's processor time that was used, from /proc/stat.</summary>
internal sealed class ProcessorUse
{
    private readonly (long Busy, long All) _began = Read();

    /// <summary>The share since this object was created, 0 to 1.</summary>
    public double Share()
    {
        var now = Read();
        return now.All > _began.All ? (double)(now.Busy - _began.Busy) / (now.All - _began.All) : 0;
    }

    private static (long Busy, long All) Read()
    {
        // Fields: user nice system idle iowait irq softirq steal guest guest_nice. User and nice already include the guests' time.
        var times = File.ReadLines("/proc/stat")
            .First()
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Skip(1)
            .Take(8)
            .Select(long.Parse)
            .ToArray();
        return (times.Sum() - times[3] - times[4], times.Sum());
    }
}
