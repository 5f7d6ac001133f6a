using System.Diagnostics;

namespace Connect.LoadTests.Load;

/// <summary>The clock of all measurements. It is monotonic and the same for all processes of this machine (CLOCK_MONOTONIC).</summary>
public static class Clock
{
    /// <summary>A time stamp in <see cref="Stopwatch"/> ticks.</summary>
    public static long Now => Stopwatch.GetTimestamp();

    /// <summary>Milliseconds from one time stamp to another.</summary>
    public static double Milliseconds(long from, long to) => (to - from) * 1000.0 / Stopwatch.Frequency;

    public static long After(long from, TimeSpan span) => from + (long)(span.TotalSeconds * Stopwatch.Frequency);
}
