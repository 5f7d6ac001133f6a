using System.Runtime.InteropServices;

namespace Connect.LoadTests.Ring;

/// <summary>The resources used by a process, from /proc.</summary>
/// <param name="State">R, S, D, T, Z, ...</param>
/// <param name="CpuTicks">User and system time, in ticks of <see cref="TicksPerSecond"/>, of all its threads.</param>
/// <param name="StartTicks">When it started, in ticks since boot.</param>
public sealed record ProcessUsage(char State, long CpuTicks, ulong StartTicks)
{
    private const int ClockTicks = 2; // _SC_CLK_TCK

    public static long TicksPerSecond { get; } = sysconf(ClockTicks) is > 0 and var ticks ? ticks : 100;

    /// <summary>The id of its parent.</summary>
    public int Parent { get; init; }

    /// <summary>Null if the process does not exist.</summary>
    public static ProcessUsage? TryRead(int pid)
    {
        try
        {
            return Parse(File.ReadAllText($"/proc/{pid}/stat"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Parses /proc/PID/stat. The name in parentheses can contain spaces and parentheses, so fields are counted after the last
    /// parenthesis.</summary>
    public static ProcessUsage Parse(string stat)
    {
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        var (state, threads) = (fields[0][0], int.Parse(fields[17]));
        // The letter is that of the first thread. Ports and locks stay taken until the last thread has ended.
        return new(state == 'Z' && threads > 1 ? 'R' : state, long.Parse(fields[11]) + long.Parse(fields[12]), ulong.Parse(fields[19]))
        {
            Parent = int.Parse(fields[1]),
        };
    }

    /// <summary>A value in kB from /proc/PID/status, like VmRSS (resident now) or VmHWM (its peak), or from smaps_rollup; 0 if it is
    /// missing.</summary>
    public static long KilobytesOf(int pid, string file, string line)
    {
        try
        {
            return
                File.ReadLines($"/proc/{pid}/{file}").FirstOrDefault(l => l.StartsWith(line + ":", StringComparison.Ordinal)) is { } found
                ? long.Parse(found[(line.Length + 1)..].Replace("kB", "", StringComparison.Ordinal).Trim())
                : 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <summary>The same in 10^6 bytes.</summary>
    public static double MegabytesOf(int pid, string file, string line) => KilobytesOf(pid, file, line) * 1024 / 1e6;

    /// <summary>The memory that only this process uses.</summary>
    public static double PrivateMegabytesOf(int pid) =>
        MegabytesOf(pid, "smaps_rollup", "Private_Clean") + MegabytesOf(pid, "smaps_rollup", "Private_Dirty");

    [DllImport("libc", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern long sysconf(int name);
}
