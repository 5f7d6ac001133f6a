using System.Globalization;
using System.Runtime.InteropServices;
using Connect.LoadTests.Load;

namespace Connect.LoadTests.Ring;

/// <summary>Signals with their numbers on Linux.</summary>
public enum KillSignal
{
    Kill = 9,
    Term = 15,
    Continue = 18,
    Stop = 19,
}

/// <summary>A process of the ring. Its start time distinguishes it from a later process with the same id.</summary>
public sealed record RingProcess(int Pid, ulong StartTicks)
{
    /// <summary>The process named in a file of <c>./connect up</c> (<c>PID START BOOT</c>); null if there is none or it has
    /// ended.</summary>
    public static RingProcess? Find(string file)
    {
        if (!File.Exists(file))
            return null;
        var fields = File.ReadAllText(file).Split(' ', StringSplitOptions.TrimEntries);
        if (fields.Length < 2 || !int.TryParse(fields[0], out var pid) || !ulong.TryParse(fields[1], out var started))
            return null;
        var process = new RingProcess(pid, started);
        return process.IsAlive ? process : null;
    }

    public bool IsAlive => ProcessUsage.TryRead(Pid) is { State: not ('Z' or 'X') } usage && usage.StartTicks == StartTicks;

    /// <summary>When the kernel started it, as a time stamp of <see cref="Clock"/>.</summary>
    public long StartedAt
    {
        get
        {
            var (now, uptime) = (Clock.Now, double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture));
            return Clock.After(now, -TimeSpan.FromSeconds(uptime - (double)StartTicks / ProcessUsage.TicksPerSecond));
        }
    }

    /// <summary>Sends a signal without any checks, so that the caller can read the clock just before.</summary>
    /// <returns>Whether the kernel accepted the signal.</returns>
    public bool Send(KillSignal signal) => kill(Pid, (int)signal) == 0;

    [DllImport("libc", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int kill(int pid, int signal);
}
