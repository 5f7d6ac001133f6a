using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing.Undoing;

/// <summary>A service for a property with <see cref="Undo.Plain"/> whose writer has further rules, such as that a name is free.</summary>
public sealed record UndoWriter(string Property, Func<UndoWork, Reversal, Task<Outcome>> WriteAsync);

/// <summary>The rule for all kinds whose declaration says enough: <see cref="Undo.Plain"/> and <see cref="Undo.Needless"/>.</summary>
public sealed class PlainUndo(IEnumerable<UndoWriter> writers) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel) =>
        [
            .. scope.With(Undo.Needless).Select(entry => UndoStep.OfRecords([entry])),
            .. from found in await scope.ReverseAsync(scope.With(Undo.Plain), cancel)
            let reversal = found.OrInitially()
            select reversal.ToStep(work => PlanAsync(work, reversal)),
        ];

    private Task PlanAsync(UndoWork work, Reversal reversal)
    {
        if (reversal.Question is { } question)
            work.AddsRights(question.ToText());
        if (writers.FirstOrDefault(writer => writer.Property == reversal.Property) is { } own)
            work.Calls.Add(() => own.WriteAsync(work, reversal));
        else
            work.Plan.Changes.Add(reversal.ToChange());
        return Task.CompletedTask;
    }
}
