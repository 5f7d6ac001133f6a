namespace Connect.LoadTests.Results;

/// <summary>How busy the whole machine is.</summary>
internal sealed class ProcessorUse
{
    private readonly (long Busy, long All) _began = Ticks();

    /// <summary>That of the last minute.</summary>
    public static double LoadAverage() => double.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[0]);

    /// <summary>The share of the processor time that was used since this object was created, 0 to 1.</summary>
    public double Share()
    {
        var now = Ticks();
        return (double)(now.Busy - _began.Busy) / Math.Max(1, now.All - _began.All);
    }

    /// <summary>The first line of /proc/stat has the ticks of user, nice, system, idle, iowait, irq and softirq.</summary>
    private static (long Busy, long All) Ticks()
    {
        long[] ticks = [.. File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..8].Select(long.Parse)];
        return (ticks.Sum() - ticks[3] - ticks[4], ticks.Sum());
    }
}
