using System.Diagnostics;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>Runs <c>BoardWeb found</c>, and repeats it while the database server is only slow. Repeating it is harmless.</summary>
internal static class RingFounding
{
    /// <summary>For one step of setting up a ring. It takes seconds, but minutes on an overloaded machine.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <summary>The exit code if the database server did not answer in time.</summary>
    private const int ServerNotReady = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <param name="nodeRuns">False if the database server or the daemon has ended, so that waiting cannot help.</param>
    /// <returns>The output of the last attempt; null if the ring exists now.</returns>
    public static async Task<string?> RunAsync(
        string[] command,
        Func<Task<bool>> nodeRuns,
        CancellationToken cancel,
        IReadOnlyDictionary<string, string>? environment = null
    )
    {
        for (var began = Stopwatch.GetTimestamp(); ; await Task.Delay(Pause, cancel))
        {
            var result = await Tool.RunAsync(command, Patience, cancel, environment);
            if (result.ExitCode == 0)
                return null;
            if (result.ExitCode != ServerNotReady || Stopwatch.GetElapsedTime(began) > Patience || !await nodeRuns())
                return result.Output.Trim();
        }
    }
}
