using System.Runtime.InteropServices;

namespace Connect.LoadTests.Harness;

/// <summary>User and system time in ms. The kernel counts it in nanoseconds, but /proc shows only ticks of 10 ms.</summary>
public static class ProcessorClock
{
    private const int ThisThread = 3; // CLOCK_THREAD_CPUTIME_ID

    public static double OfThisThread() => Read(ThisThread)!.Value;

    /// <summary>Of all its threads, also those that have ended. Null if the process does not exist.</summary>
    public static double? Of(int pid) => clock_getcpuclockid(pid, out var clock) == 0 ? Read(clock) : null;

    private static double? Read(int clock)
    {
        var time = new long[2]; // seconds and nanoseconds
        return clock_gettime(clock, time) == 0 ? (time[0] * 1e3) + (time[1] / 1e6) : null;
    }

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int clock_getcpuclockid(int pid, out int clock);

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int clock_gettime(int clock, [Out] long[] time);
}
