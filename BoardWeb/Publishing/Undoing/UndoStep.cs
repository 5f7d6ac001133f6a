using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Publishing.Undoing;

/// <summary>How a rewind treats one kind of decision. The core and features register them as services. An entry of the log that no rule
/// puts into a step is named as one that cannot be undone. Most kinds need none but <see cref="PlainUndo"/>.</summary>
public interface IUndoRule
{
    /// <summary>It only reads, and finds the same things when the same rewind is repeated.</summary>
    Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel);
}

/// <summary>In the order in which the preview shows them.</summary>
public enum UndoState
{
    Impossible,

    /// <summary>It stays, because of a later decision.</summary>
    Replaced,
    Possible,

    /// <summary>It is as it was before.</summary>
    Unchanged,
}

/// <summary>One thing that the person has changed, and what a rewind does with it.</summary>
/// <param name="Target">Names the thing and its earlier state, whatever its present one is. It ties a rewind to its preview.</param>
/// <param name="Entries">The person's entries in the log about it, oldest first.</param>
public sealed record UndoStep(UndoState State, string Target, IReadOnlyList<Decision> Entries)
{
    /// <summary>A sentence that says what the entries do not.</summary>
    public string? Note { get; init; }

    /// <summary>Who decided later.</summary>
    public Guid? LaterBy { get; init; }

    /// <summary>The person's last row about it, if the log has no entry for that.</summary>
    public Guid Latest { get; init; }

    /// <summary>Prepares the undoing, and writes nothing. It runs once, also if several steps share it.</summary>
    public Func<UndoWork, Task>? Plan { get; init; }

    public static UndoStep Impossible(IReadOnlyList<Decision> entries, string why) => new(UndoState.Impossible, "", entries) { Note = why };

    /// <summary>For entries that only record what others do.</summary>
    public static UndoStep OfRecords(IReadOnlyList<Decision> entries) => new(UndoState.Unchanged, "", entries);
}
