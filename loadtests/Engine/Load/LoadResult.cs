using System.Text.Json.Serialization;

namespace Connect.LoadTests.Load;

/// <summary>One second of a run. Requests belong to the second in which they were <em>due</em>.</summary>
/// <param name="Second">Counted from the end of the warm-up.</param>
/// <param name="Due">The number of requests due in this second.</param>
/// <param name="P50">Median latency, ms.</param>
/// <param name="P99">99th percentile of the latency, ms.</param>
/// <param name="Max">Longest latency, ms.</param>
public sealed record SecondOfRun(
    int Second,
    int Due,
    int Ok,
    int Pending,
    int Rejected,
    int Failed,
    int Wrong,
    double P50,
    double P99,
    double Max
);

/// <summary>The results of a run, without the warm-up.</summary>
public sealed record LoadResult
{
    public required string Scenario { get; init; }

    /// <summary><c>open</c>, <c>closed</c> or <c>mixed</c>. The latencies of a closed run leave out the requests that were delayed by
    /// slow ones.</summary>
    public required string Model { get; init; }

    public required double WarmUpSeconds { get; init; }

    /// <summary>From the end of the warm-up to the last due time.</summary>
    public required double Seconds { get; init; }

    /// <summary>Requests that were not sent because too many were open.</summary>
    public required int Overflow { get; init; }

    public required IReadOnlyDictionary<Outcome, int> Outcomes { get; init; }

    /// <summary>From the due time to completion, in ms.</summary>
    public required Summary Latency { get; init; }

    /// <summary>From sending to completion, in ms.</summary>
    public required Summary ServiceTime { get; init; }

    /// <summary>From the due time to sending, in ms.</summary>
    public required Summary Lateness { get; init; }

    /// <summary>The number of occurrences of each failure.</summary>
    public required IReadOnlyDictionary<string, int> Failures { get; init; }

    /// <summary>The duration of each step, in ms.</summary>
    public required IReadOnlyDictionary<string, Summary> Steps { get; init; }

    /// <summary>How often the scenario was run. It is the number of requests, unless each run sends several.</summary>
    public int Iterations { get; init; }

    /// <summary>In the order of their first requests.</summary>
    public IReadOnlyList<GroupFigures> ByStep { get; init; } = [];

    /// <summary>For each node that answered, and for <see cref="GroupFigures.NoNode"/>.</summary>
    public IReadOnlyList<GroupFigures> ByNode { get; init; } = [];

    public required IReadOnlyList<SecondOfRun> PerSecond { get; init; }

    /// <summary>Reasons why the results are not valid; empty if they are.</summary>
    public required IReadOnlyList<string> Void { get; init; }

    public IReadOnlyList<ThresholdResult> Thresholds { get; init; } = [];

    /// <summary>All latencies in ms, in the order of their due times, separated by spaces.</summary>
    public string RawLatencies => string.Join(' ', Samples.Select(s => s.Latency.ToString("0.##")));

    [JsonIgnore]
    public IReadOnlyList<Sample> Samples { get; init; } = [];

    [JsonIgnore]
    public bool Passed => Void.Count == 0 && Thresholds.All(t => t.Passed);

    public double Share(Outcome outcome) => Samples.Count == 0 ? 0 : (double)Outcomes[outcome] / Samples.Count;
}
