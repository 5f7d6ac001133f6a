namespace Connect.LoadTests.Load;

/// <summary>Exact percentiles by nearest rank: the p-th percentile of n sorted values is the value at rank ⌈p/100 · n⌉, counted
/// from 1. It is always a measured value. With fewer than 100 values the 99th percentile is the largest one. Percentiles of several runs
/// are computed from all their samples, never averaged.</summary>
public sealed class Percentiles
{
    private readonly double[] _sorted;

    public Percentiles(IEnumerable<double> values)
    {
        _sorted = [.. values];
        Array.Sort(_sorted);
    }

    public int Count => _sorted.Length;

    /// <summary>The percentile; NaN if there are no values.</summary>
    /// <param name="percent">More than 0, up to 100.</param>
    public double this[double percent]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(percent, 0);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(percent, 100);
            if (_sorted.Length == 0)
                return double.NaN;
            // In binary, 0.999 * 1000 is slightly more than 999. Without the correction the rank would be one too high.
            var rank = (int)Math.Ceiling(percent / 100 * _sorted.Length - 1e-9);
            return _sorted[Math.Clamp(rank, 1, _sorted.Length) - 1];
        }
    }

    public Summary Summarise() =>
        Count == 0
            ? Summary.None
            : new(Count, _sorted[0], _sorted.Average(), this[50], this[75], this[90], this[95], this[99], this[99.9], _sorted[^1]);
}

/// <summary>Statistics of a set of values in their unit, usually milliseconds. All are 0 if there are no values.</summary>
public sealed record Summary(
    int Count,
    double Min,
    double Mean,
    double P50,
    double P75,
    double P90,
    double P95,
    double P99,
    double P999,
    double Max
)
{
    public static Summary None { get; } = new(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    public static Summary Of(IEnumerable<double> values) => new Percentiles(values).Summarise();
}
