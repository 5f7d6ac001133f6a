using System.Diagnostics;

namespace Connect.LoadTests.Failures.FalseBridges;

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
            process.Kill(entireProcessTree: true);
            process.WaitForExit(5000);
            process.Dispose();
        }
    }
}
