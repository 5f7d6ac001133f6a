namespace Connect.LoadTests.Load;

/// <summary>A condition for a run to pass.</summary>
/// <param name="Name">The name in reports.</param>
/// <param name="Limit">The largest value that passes.</param>
/// <param name="Measure">Computes the value from a result.</param>
public sealed record Threshold(string Name, double Limit, Func<LoadResult, double> Measure)
{
    /// <summary>True if the limit is the smallest value that passes.</summary>
    public bool AtLeast { get; init; }

    /// <summary>A percentile of the latency from the due time.</summary>
    public static Threshold Latency(double percent, TimeSpan limit) =>
        new($"p{percent:0.###} latency, ms", limit.TotalMilliseconds, r => new Percentiles(r.Samples.Select(s => s.Latency))[percent]);

    /// <summary>The share of failed requests, 0 to 1.</summary>
    public static Threshold Failed(double share) => new("share of failed requests", share, r => r.Share(Outcome.Failed));

    /// <summary>The number of wrong answers.</summary>
    public static Threshold Wrong(int limit = 0) => new("wrong answers", limit, r => r.Outcomes[Outcome.Wrong]);
}

/// <summary>A threshold and the value measured for it.</summary>
public sealed record ThresholdResult(string Name, double Limit, double Measured, bool Passed)
{
    /// <inheritdoc cref="Threshold.AtLeast"/>
    public bool AtLeast { get; init; }

    // Written this way so that NaN, which means no samples, does not pass.
    public static ThresholdResult Of(Threshold threshold, LoadResult result)
    {
        var measured = threshold.Measure(result);
        var passed = threshold.AtLeast ? measured >= threshold.Limit : measured <= threshold.Limit;
        return new(threshold.Name, threshold.Limit, double.IsNaN(measured) ? -1 : measured, passed) { AtLeast = threshold.AtLeast };
    }
}
