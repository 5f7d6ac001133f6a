using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>The figures of all nodes over a period: the answer to <c>GET /v1/console/history</c>.</summary>
/// <param name="From">The start of the first step, in seconds since 1970.</param>
/// <param name="StepSeconds">The length of a step.</param>
/// <param name="Steps">The number of steps; 0 for <see cref="HistoryRange.Now"/>.</param>
/// <param name="Nodes">Sorted by name.</param>
public sealed record HistoryReport(long From, int StepSeconds, int Steps, IReadOnlyList<NodeFigures> Nodes);

/// <summary>The figures of one node.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Now">Its newest sample; null if that is too old to describe the present.</param>
/// <param name="Samples">Oldest first. Steps in which the node recorded nothing are left out.</param>
public sealed record NodeFigures(string Node, Sample? Now, IReadOnlyList<Sample> Samples);

/// <summary>The period of a <see cref="HistoryReport"/>.</summary>
public enum HistoryRange
{
    /// <summary>Only the newest sample of each node.</summary>
    Now,
    Hour,
    Day,
}

/// <summary>The figures of one node for one step of time. A figure is null if it was not measured.</summary>
/// <param name="At">The start of the step, in seconds since 1970 by the node's clock.</param>
/// <param name="Count">The number of measurements in it, at least 1.</param>
public sealed record Sample(long At, int Count = 1)
{
    /// <summary>Seconds between two measurements. 10: a failure is visible in a chart of one hour, and an idle node stays idle.</summary>
    public const int EverySeconds = 10;

    /// <summary>Posts a second that were written through this node; the mean.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Posts { get; init; }

    /// <summary>Requests a second for pages and for reading calls of the API; the mean.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Reads { get; init; }

    /// <summary>The 99th percentile of the time for a read in milliseconds; the highest measurement. Null without reads.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Latency { get; init; }

    /// <summary><see cref="NodeStatus.LagSeconds"/>; the highest measurement.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Lag { get; init; }

    /// <summary>Responses a minute with status 500 or above; the mean.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Errors { get; init; }

    /// <summary>Open live streams of readers; the highest measurement.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Connections { get; init; }

    /// <summary>Free space in the data folder, in GB (10^9 bytes); the lowest measurement.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Disk { get; init; }

    /// <summary>The time until a clock that shows <paramref name="now"/> is <paramref name="offset"/> past the start of a step.</summary>
    /// <returns>Between half a step and one and a half steps, so a timer that ends early does not measure twice.</returns>
    public static TimeSpan UntilNext(DateTimeOffset now, TimeSpan offset)
    {
        const long Step = EverySeconds * 1000;
        var left = Step - ((now - offset).ToUnixTimeMilliseconds() % Step);
        return TimeSpan.FromMilliseconds(left < Step / 2 ? left + Step : left);
    }

    /// <summary>One sample for a longer step. Percentiles have no meaningful mean, so the worst one is kept.</summary>
    public static Sample Combine(long at, IReadOnlyCollection<Sample> parts)
    {
        return new(at, parts.Sum(p => p.Count))
        {
            Posts = Mean(p => p.Posts),
            Reads = Mean(p => p.Reads),
            Latency = parts.Max(p => p.Latency),
            Lag = parts.Max(p => p.Lag),
            Errors = Mean(p => p.Errors),
            Connections = parts.Max(p => p.Connections),
            Disk = parts.Min(p => p.Disk),
        };

        double? Mean(Func<Sample, double?> figure) =>
            parts.Where(p => figure(p) is not null).Sum(p => p.Count) is > 0 and var count
                ? Math.Round(parts.Sum(p => (figure(p) ?? 0) * p.Count) / count, 3)
                : null;
    }
}
