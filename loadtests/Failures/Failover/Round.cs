namespace Connect.LoadTests.Failures.Failover;

/// <summary>One kill and its consequences. Times are in milliseconds from just before the first signal.</summary>
public sealed record Round
{
    public required int Number { get; init; }

    /// <summary>The node that was broken.</summary>
    public required string Victim { get; init; }

    /// <summary>The node on which probe rows were written.</summary>
    public required string Predecessor { get; init; }

    /// <summary>The node on which probe rows were read.</summary>
    public required string Successor { get; init; }

    /// <summary>The time of the kill, by the wall clock.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The same time as a <see cref="Load.Clock"/> time stamp.</summary>
    public required long KilledAt { get; init; }

    /// <summary>When the successor first had a row that was sent to the predecessor after the kill. Null if this took too long.</summary>
    public double? FlowMs { get; init; }

    /// <summary>The time from sending that row to reading it.</summary>
    public double? RowTravelMs { get; init; }

    /// <summary>When HAProxy stopped sending traffic to the victim. Null if this took too long.</summary>
    public double? BalancerMs { get; init; }

    /// <summary>The failover time: the later of <see cref="FlowMs"/> and <see cref="BalancerMs"/>. Null if one is missing.</summary>
    public double? ResultMs => FlowMs is { } flow && BalancerMs is { } balancer ? Math.Max(flow, balancer) : null;

    /// <summary>When the successor's daemon started to change its source. From the wall clock of its audit log, so exact to 1 or 2
    /// ms.</summary>
    public double? DetectedMs { get; init; }

    /// <summary>The duration of that change, from the same entry.</summary>
    public double? RepointMs { get; init; }

    /// <summary>Whether the successor's source, read after the row arrived, was the predecessor. If not, the row may have come another way
    /// and the round is void.</summary>
    public required bool SourceProven { get; init; }

    /// <summary>Whether the victim got traffic at the last check before the kill. If not, <see cref="BalancerMs"/> means nothing and the
    /// round is void.</summary>
    public required bool ServedBefore { get; init; }

    public required int ProbesWritten { get; init; }

    public required int ProbesFailed { get; init; }

    /// <summary>Seconds from <c>./connect start</c> to a healthy ring; null if it never was.</summary>
    public double? HealedSeconds { get; init; }
}
