using Connect.BoardWeb.Data;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Dapper;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Changed texts and uploaded languages. All texts of a language with the same outcome are one step.</summary>
internal sealed class TextUndoing(TextChanges texts) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var steps = new List<UndoStep>();
        var logged = scope.With(Undo.Texts);
        foreach (var entries in logged.GroupBy(entry => entry.Value.Split(' ')[0]))
        {
            var all = await ReverseAsync(scope, entries.Key, cancel);
            var target = $"{entries.Key} {string.Join(' ', all.Select(undo => undo.Target))}";
            steps.AddRange(
                all.GroupBy(undo => (undo.State, By: undo.State == UndoState.Replaced ? undo.LaterBy : null))
                    .Select(same => new UndoStep(same.Key.State, target, [.. entries])
                    {
                        LaterBy = same.Key.By,
                        Latest = same.Max(undo => undo.Rows.Last),
                        Note = T["Rewind.Texts", same.Count()],
                        Plan = work => PlanAsync(work, entries.Key, same.ToDictionary(undo => undo.Property, undo => undo.Before)),
                    })
            );
        }
        return steps;
    }

    /// <summary>The property of each is the key of its text.</summary>
    private static async Task<List<Reversal>> ReverseAsync(UndoScope scope, string tag, CancellationToken cancel)
    {
        var sql = $"""
            SELECT x.id, x.author_id, x.name, x.body FROM board_text x WHERE x.language = @tag AND {ValidId.Is("x.id")} ORDER BY x.id
            """;
        var rows = await scope.Database.ReadAsync(
            c => c.Query<(byte[] Id, byte[] By, string Key, string Body)>(sql, new { tag }).AsList(),
            cancel
        );
        var histories = rows.GroupBy(row => row.Key, row => scope.ValueOf(Ids.Of(row.Id), Ids.Of(row.By), row.Body));
        return [.. histories.Select(history => Reversal.Of(Guid.Empty, history.Key, history)).OfType<Reversal>()];
    }

    private Task PlanAsync(UndoWork work, string tag, Dictionary<string, string> earlier)
    {
        work.Calls.Add(async () => await texts.ReturnAsync(work.User, tag, earlier));
        return Task.CompletedTask;
    }
}
