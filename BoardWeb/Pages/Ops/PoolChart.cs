using System.Globalization;
using Connect.Node.Pools;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>A chart of the last 30 minutes of the pools.</summary>
/// <param name="Id">Its name in the markup.</param>
/// <param name="Title">With the unit, in the reader's language.</param>
public sealed record PoolChart(string Id, string Title, params PoolLine[] Lines)
{
    public static IReadOnlyList<PoolChart> All =>
        [
            new(
                "nodes",
                T["Pools.Chart.Nodes"],
                new(T["Pools.Nodes.Cache"], s => s.CacheReady ?? s.CacheNodes),
                new(T["Pools.Nodes.Board"], s => s.BoardsReady ?? s.BoardNodes)
            ),
            new("misses", T["Pools.Chart.Misses"], new(T["Pools.Misses"], s => s.MissRate), new(T["Pools.Hits"], s => 100 - s.MissRate)),
            new("lookups", T["Pools.Chart.Lookups"], new PoolLine(T["Pools.Nodes.Cache"], s => s.PerMinute(s.Usage.Lookups))),
            new("items", T["Pools.Chart.Items"], new PoolLine(T["Pools.Nodes.Cache"], s => s.Items)),
            new("bytes", T["Pools.Chart.Bytes"], new PoolLine(T["Pools.Nodes.Cache"], s => Megabytes(s.Bytes))),
            new("reads", T["Pools.Chart.Reads"], new PoolLine(T["Pools.Nodes.Board"], s => s.PerMinute(s.Usage.Reads))),
        ];

    public static double Megabytes(long bytes) => bytes / (double)(1 << 20);

    /// <summary>The time of the first step, in seconds since 1970.</summary>
    public static long From(IReadOnlyList<PoolSample> history) =>
        (history.Count > 0 ? history[^1].At : DateTimeOffset.UtcNow.ToUnixTimeSeconds())
        - ((PoolSample.Kept - 1) * PoolSample.EverySeconds);
}

/// <summary>A line of a <see cref="PoolChart"/>.</summary>
public sealed record PoolLine(string Name, Func<PoolSample, double?> Of)
{
    public string Now(IReadOnlyList<PoolSample> history) => Figure.Format(history.Count > 0 ? Of(history[^1]) : null);

    /// <summary>As <see cref="ChartData.Points"/>.</summary>
    public string Points(IReadOnlyList<PoolSample> history)
    {
        var (points, from) = (new string?[PoolSample.Kept], PoolChart.From(history));
        foreach (var sample in history.Where(s => s.At >= from))
            points[(sample.At - from) / PoolSample.EverySeconds] = Of(sample)?.ToString("0.##", CultureInfo.InvariantCulture);
        return string.Join(',', points);
    }
}
