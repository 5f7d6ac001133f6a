namespace Connect.Node.Ring;

/// <summary>The clock of a node: the answer to <c>GET /v1/clock</c>.</summary>
/// <param name="Name">The node.</param>
/// <param name="Now">The time that it uses, UTC.</param>
public sealed record ClockReport(string Name, DateTimeOffset Now)
{
    /// <summary>What its machine's clock shows. An answer without it is refused, because a default would count as a vote.</summary>
    public required DateTimeOffset Machine { get; init; }

    /// <summary>How long ago its daemon started, or last moved its time.</summary>
    public required double SteadySeconds { get; init; }
}
