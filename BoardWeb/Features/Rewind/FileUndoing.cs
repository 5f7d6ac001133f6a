using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Deleted and restored files of other people.</summary>
internal sealed class FileUndoing(FileReader files, FileDeletion deletion, ReturningFiles returning) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var (steps, entries) = (new List<UndoStep>(), scope.With(Undo.File).ToLookup(entry => entry.Subject));
        foreach (var some in entries.Select(of => of.Key).Chunk(UndoScope.ReadAtOnce))
        {
            var found = (await files.FindAsync(some, cancel)).ToDictionary(file => file.Id);
            foreach (var undo in await scope.ReverseAsync(found.Keys.SelectMany(id => entries[id]), cancel))
                steps.Add(undo.ToStep(work => PlanAsync(work, found[undo.Subject], undo), WhyNot(found[undo.Subject], scope.Person)));
        }
        return steps;
    }

    private static string? WhyNot(StoredFile file, Guid person) =>
        file switch
        {
            { IsErased: true } => T["Rewind.Not.Erased"],
            _ when file.BelongsTo(person) => T["Rewind.Not.Own"],
            _ => null,
        };

    /// <summary>A removal of all that its owner wrote is a decision of its own, and stays in force.</summary>
    private async Task PlanAsync(UndoWork work, StoredFile file, Reversal undo)
    {
        work.Stage = UndoStage.Posts;
        work.Calls.Add(() => deletion.SetAsync(work.User, file with { IsRemoved = false }, undo.Before.Length > 0, work.Reason));
        if (undo.Before.Length == 0 && !work.IsAllowed)
            work.Plan.Ask(await returning.QuestionAsync(file.Id, CancellationToken.None));
    }
}
