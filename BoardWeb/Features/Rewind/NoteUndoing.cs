using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Notes about people, which are not in the log. Those about the user are left out, because nobody may learn of them.</summary>
internal sealed class NoteUndoing(AccountReader accounts, PersonNotes notes) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var sql = $"""
            SELECT x.id, x.account_id, x.note_id, x.author_id, x.body FROM person_note x
            WHERE (x.account_id, x.note_id) IN (SELECT o.account_id, o.note_id FROM person_note o WHERE {scope.Covers("o")})
              AND {ValidId.Is("x.id")} ORDER BY x.id
            """;
        var rows = await scope.Database.ReadAsync(
            c => c.QueryOnce<(byte[] Id, byte[] Account, byte[] Note, byte[] By, string Body)>(sql),
            cancel
        );
        var (steps, about) = (new List<UndoStep>(), rows.ToLookup(row => Ids.Of(row.Account)));
        foreach (var some in about.Select(of => of.Key).Chunk(UndoScope.ReadAtOnce))
        foreach (var person in (await accounts.FindAsync(some, cancel)).Where(account => notes.MayUse(scope.User, account)))
        foreach (var note in about[person.Id].GroupBy(row => Ids.Of(row.Note)))
        {
            var history = note.Select(row => scope.ValueOf(Ids.Of(row.Id), Ids.Of(row.By), row.Body)).ToList();
            if (Reversal.Of(note.Key, CoreTables.PersonNote.Name, history) is not { } undo)
                continue;
            var words = undo.Before.Length == 0 ? T["Rewind.Noted", person.Name] : T["Rewind.NoteRemoved", person.Name];
            steps.Add(undo.ToStep(work => PlanAsync(work, person, undo, history[0].By)) with { Note = words });
        }
        return steps;
    }

    private Task PlanAsync(UndoWork work, AccountView person, Reversal undo, Guid author)
    {
        work.Calls.Add(() =>
            undo.Before.Length == 0
                ? notes.RemoveAsync(work.User, person, undo.Subject, CancellationToken.None)
                : notes.RestoreAsync(work.User, person, undo.Subject, author, undo.Before)
        );
        return Task.CompletedTask;
    }
}
