using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>The rules of the board, whose text is in no decision.</summary>
internal sealed class RulesUndoing(BoardRules rules) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        if (scope.With(Undo.Rules) is not { Count: > 0 } entries)
            return [];
        var versions = await scope.Database.ReadAsync(c => PostRevisions.OfRules(c, BoardSettings.Subject), cancel);
        var values = versions.Select(version => scope.ValueOf(Ids.Of(version.Id), Ids.Of(version.By), version.Text ?? ""));
        return Reversal.Of(BoardSettings.Subject, DecisionProperty.BoardRules, values) is { } undo
            ? [(undo with { Entries = entries }).ToStep(work => PlanAsync(work, undo.Before))]
            : [];
    }

    private Task PlanAsync(UndoWork work, string text)
    {
        work.Calls.Add(async () => await rules.SaveAsync(work.User, text));
        return Task.CompletedTask;
    }
}
