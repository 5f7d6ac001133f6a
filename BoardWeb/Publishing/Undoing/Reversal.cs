using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing.Undoing;

/// <summary>A value that a thing has had.</summary>
/// <param name="IsRewound">The rewind covers the row that gave it.</param>
public readonly record struct PastValue(Guid Row, Guid By, string Value, bool IsRewound);

/// <summary>What one thing would be without the person's decisions. If somebody else decided in between, that decision counts.</summary>
/// <param name="Earlier">The value to return to; null if nothing was decided before.</param>
/// <param name="LaterBy">Who has decided after the person; null if nobody has.</param>
public sealed record Reversal(Guid Subject, string Property, string? Earlier, string Current, Guid? LaterBy)
{
    public IReadOnlyList<Decision> Entries { get; init; } = [];

    /// <summary>The rows that are undone: the one that replaced <see cref="Earlier"/>, and the person's last.</summary>
    public (Guid First, Guid Last) Rows { get; init; }

    public string Before => Earlier ?? "";

    public string Target => $"{Subject} {Property} {Before}";

    /// <summary>For a kind of decision: the earlier value allows something that the current one does not.</summary>
    public bool Grants => DecisionKinds.EffectOf(Property, Current, Before).HasFlag(Effect.Grants);

    /// <summary>What its kind asks first; null if nothing.</summary>
    public Line? Question => Grants ? DecisionKinds.Of(Property)?.Question?.Invoke(Before) : null;

    public UndoState State =>
        this switch
        {
            _ when Current == Before => UndoState.Unchanged,
            { LaterBy: null } => UndoState.Possible,
            _ => UndoState.Replaced,
        };

    /// <summary>Null if the rewind covers none of the values.</summary>
    /// <param name="history">Oldest first.</param>
    public static Reversal? Of(Guid subject, string property, IEnumerable<PastValue> history)
    {
        var all = history.ToList();
        var last = all.FindLastIndex(value => value.IsRewound);
        if (last < 0)
            return null;
        var kept = all.FindLastIndex(last, value => !value.IsRewound);
        return new(subject, property, kept < 0 ? null : all[kept].Value, all[^1].Value, last == all.Count - 1 ? null : all[^1].By)
        {
            Rows = (all[kept + 1].Row, all[last].Row),
        };
    }

    /// <param name="initial">The value without any decision; null for the one that its kind declares.</param>
    public Reversal OrInitially(string? initial = null) =>
        this with
        {
            Earlier = Earlier ?? initial ?? DecisionKinds.ValuesOf(Property).Initial(Entries[0].Value),
        };

    public Change ToChange() => new(Subject, Property, Before);

    /// <param name="plan">It is used only if the step is possible.</param>
    /// <param name="whyNot">Why the value cannot be changed; null if it can.</param>
    public UndoStep ToStep(Func<UndoWork, Task> plan, string? whyNot = null) =>
        State == UndoState.Possible && whyNot is not null
            ? new(UndoState.Impossible, Target, Entries) { Note = whyNot }
            : new(State, Target, Entries)
            {
                LaterBy = LaterBy,
                Latest = Rows.Last,
                Plan = plan,
            };
}
