using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Publishing.Undoing;

/// <summary>The rule for properties whose latest decision is their whole state: the earlier value is decided again.</summary>
public sealed class PlainUndo(Func<Decision, bool> covers) : IUndoRule
{
    public PlainUndo(params string[] properties)
        : this(entry => properties.Contains(entry.Property)) { }

    /// <summary>The value without any decision. It gets the person's first entry.</summary>
    public Func<Decision, string> Initial { get; init; } = _ => "";

    /// <summary>The question if the earlier value adds readers or rights; else null.</summary>
    public Func<Reversal, string?> Question { get; init; } = _ => null;

    /// <summary>The <see cref="Change.Restricts"/> of values that are not empty.</summary>
    public string? Restricts { get; init; }

    /// <summary>The writer that has the rules for the property; null if <see cref="DecisionWriter"/> is enough.</summary>
    public Func<UndoWork, Reversal, Task<Outcome>>? Writer { get; init; }

    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel) =>
        [
            .. from found in await scope.ReverseAsync(scope.Entries.Where(covers), cancel)
            let reversal = found.OrInitially(Initial(found.Entries[0]))
            select reversal.ToStep(work => PlanAsync(work, reversal)),
        ];

    private Task PlanAsync(UndoWork work, Reversal reversal)
    {
        if (Question(reversal) is { } question)
            work.AddsRights(question);
        var change = new Change(reversal.Subject, reversal.Property, reversal.Before);
        if (Writer is { } write)
            work.Calls.Add(() => write(work, reversal));
        else
            work.Plan.Changes.Add(change with { Restricts = change.Value.Length > 0 ? Restricts : null });
        return Task.CompletedTask;
    }
}

/// <summary>The rule for properties that only record what other decisions do.</summary>
public sealed class NothingToUndo(params string[] properties) : IUndoRule
{
    public Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel) =>
        Task.FromResult(scope.With(properties).ConvertAll(entry => UndoStep.OfRecords([entry])));
}
