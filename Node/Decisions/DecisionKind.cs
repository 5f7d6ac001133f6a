namespace Connect.Node.Decisions;

/// <summary>The declaration of a kind of decision. Writing, repair, import, erasure, the log and rewinds work from it
/// (docs/internals/decisions.md).</summary>
/// <param name="Name">The stored property. With a final hyphen, the beginning of many, such as one for each reader of a channel.</param>
/// <param name="Right">What its author needs.</param>
public sealed record DecisionKind(string Name, Right Right, Values Values)
{
    /// <summary>Its sentence in the moderation log; null for a value that it does not know.</summary>
    public required Func<Decided, Line?> Log { get; init; }

    /// <summary>Its sentence in a notification, from the name of who decided and the value; null if the board has its own.</summary>
    public Func<string, string, Line>? Notice { get; init; }

    /// <summary>Its notification is also sent by email and push while it is unseen, unless the topic is muted.</summary>
    public bool CallsBack { get; init; }

    public required Undo Undo { get; init; }

    /// <summary>What a rewind says about <see cref="Undo.Never"/>; null for the usual sentence.</summary>
    public Line? WhyFinal { get; init; }

    /// <summary>What a rewind asks before it returns to this value, if that allows more; null if it does not ask.</summary>
    public Func<string, Line>? Question { get; init; }

    /// <summary>The readers of its subject see the value, which is a text or a name. An undoing asks before further readers get an earlier
    /// one.</summary>
    public bool IsShown { get; init; }

    /// <summary>Whether moderators can undo a single decision with this value in the log.</summary>
    public Func<string, bool> IsUndoneInLog { get; init; } = _ => false;

    /// <summary>How an erasure changes the value; null if it has no content of anybody.</summary>
    public ErasedValue? Erasure { get; init; }

    /// <summary>The schema step that all members need first; 0 if every supported release knows the kind.</summary>
    public int Step { get; init; }

    /// <summary>If it names a person or group: the property with the audience in which that counts.</summary>
    public string? NamesFor { get; init; }
}

/// <summary>A decision, as far as its line in the log depends on it.</summary>
public sealed record Decided(Guid Subject, string Property, string Value, Guid Author)
{
    /// <summary>The group that the value names; null if it names none.</summary>
    public (string Address, string Name)? Group { get; init; }

    public bool IsEmpty => Value.Length == 0;

    public bool IsYes => Value == Values.Yes;
}

/// <param name="With">The kind of erased subject: a constant of <see cref="ErasureKinds"/>.</param>
/// <param name="Leaves">The SQL expression that replaces <c>x.value</c>. It never changes, because all nodes must get equal rows.</param>
public sealed record ErasedValue(string With, string Leaves = "''");
