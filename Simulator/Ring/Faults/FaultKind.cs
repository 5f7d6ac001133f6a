namespace Connect.Simulator.Ring;

/// <summary>
/// One way in which a ring can fail. <see cref="FaultKinds"/> lists all kinds. A kind must work in any state of the node, because another
/// fault may have come first.
/// </summary>
/// <param name="Name">The name in stories: lower case with hyphens, starting with a verb.</param>
/// <param name="Begin">Starts the fault.</param>
internal sealed record FaultKind(string Name, Action<SimulatedRing, Fault> Begin)
{
    /// <summary>How often it is drawn, relative to the others; 0 if it occurs only in written stories.</summary>
    public int Weight { get; init; } = 1;

    /// <summary>It affects a second node.</summary>
    public bool OnTwo { get; init; }

    /// <summary>The longest drawn duration; zero if it has none.</summary>
    public TimeSpan Longest { get; init; }

    /// <summary>The highest drawn number; 0 if it has none.</summary>
    public int Most { get; init; }

    /// <summary>Ends the fault, after its duration or when everything is repaired. It is called once. Null if the fault does not end by
    /// itself.</summary>
    public Action<SimulatedRing, Fault>? End { get; init; }

    /// <summary>Additional steps when everything is repaired, besides resuming and starting all processes; null if there are
    /// none.</summary>
    public Action<SimulatedRing, Fault>? Recover { get; init; }
}
