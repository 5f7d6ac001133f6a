using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation.People;

/// <param name="Account">The account that it was written about, which can have been merged since.</param>
/// <param name="By">The displayed name of its author.</param>
public sealed record PersonNote(Guid Id, Guid Account, Guid Author, string By, string Body)
{
    public DateTimeOffset At => Uuid7.TimeOf(Id);
}

/// <summary>What moderators note about a person. The person never gets it, whatever their role is.</summary>
public sealed class PersonNotes(BoardDatabase database, LatestRows rows, MergedAccounts merged, WriteBatcher writes)
{
    /// <summary>The number of notes about one person. All of them are shown.</summary>
    private const int MaxNotes = 200;

    private static readonly RowOrder Order = new(CoreTables.PersonNote);

    public static bool MayRemove(ClaimsPrincipal user, PersonNote note) =>
        user.May(Right.OverruleNotes) || Identity.AccountOf(user) == note.Author;

    /// <summary>Merged accounts are one person.</summary>
    public bool MayUse(ClaimsPrincipal user, AccountView person) =>
        user.May(Right.NotePerson)
        && !person.IsClosed
        && Identity.AccountOf(user) is { } me
        && merged.Resolve(me) != merged.Resolve(person.Id);

    /// <summary>The latest first. Empty unless the user <see cref="MayUse"/> them.</summary>
    public async Task<List<PersonNote>> OfAsync(ClaimsPrincipal user, AccountView person, CancellationToken cancel)
    {
        if (!MayUse(user, person))
            return [];
        var found = await rows.ReadAsync<NoteRow>(Order, new { account = merged.WithParts(person.Id) }, cancel, new("x.body <> ''"));
        if (found.Count == 0)
            return [];
        var names = await database.ReadAsync(c => NameQueries.Of(c, found.ConvertAll(row => row.Author)), cancel);
        return found.ConvertAll(row => new PersonNote(row.Note, row.Account, row.Author, By(row), row.Body));

        string By(NoteRow row) => AccountName.DisplayName(names.GetValueOrDefault(row.Author), row.Author);
    }

    /// <summary>Repeating a call changes nothing.</summary>
    public async Task<Outcome> AddAsync(ClaimsPrincipal user, AccountView person, string? text, CancellationToken cancel)
    {
        if (!MayUse(user, person))
            return Refusal.Forbidden(T["Panel.NoteNotAllowed"]);
        var (me, body) = (Identity.AccountOf(user)!.Value, (text ?? "").ReplaceLineEndings("\n").Trim());
        if (UserText.IsInvisible(body))
            return Refusal.Invalid("note", T["Panel.NoteMissing"]);
        if (body.Length > CoreTables.MaxPersonNote)
            return Refusal.Invalid("note", T["Panel.NoteTooLong", CoreTables.MaxPersonNote, body.Length]);
        var notes = await OfAsync(user, person, cancel);
        if (notes is [var latest, ..] && latest.Author == me && latest.Body == body)
            return await writes.WriteAsync(Write.Nothing);
        if (notes.Count >= MaxNotes)
            return Refusal.Invalid("note", T["Panel.TooManyNotes", MaxNotes]);
        return await WriteAsync(person.Id, null, me, body);
    }

    /// <summary>Repeating a call changes nothing.</summary>
    public async Task<Outcome> RemoveAsync(ClaimsPrincipal user, AccountView person, Guid id, CancellationToken cancel)
    {
        if (!MayUse(user, person))
            return Refusal.Forbidden(T["Panel.NoteNotAllowed"]);
        if ((await OfAsync(user, person, cancel)).Find(each => each.Id == id) is not { } note)
            return await writes.WriteAsync(Write.Nothing);
        if (!MayRemove(user, note))
            return Refusal.Forbidden(T["Panel.NoteOfOther"]);
        return await WriteAsync(note.Account, id, Identity.AccountOf(user)!.Value, "");
    }

    /// <summary>Brings a removed note back, under the name of its author. For administrators.</summary>
    public async Task<Outcome> RestoreAsync(ClaimsPrincipal user, AccountView person, Guid id, Guid author, string body)
    {
        if (!user.May(Right.OverruleNotes) || !MayUse(user, person))
            return Refusal.Forbidden(T["Panel.NoteNotAllowed"]);
        return await WriteAsync(person.Id, id, author, body);
    }

    /// <param name="note">Null for a new one.</param>
    private Task<WriteResult> WriteAsync(Guid person, Guid? note, Guid author, string body)
    {
        return writes.WriteAsync(new(next => [RowWith(next())]));

        NewRow RowWith(Guid id) => new(id, CoreTables.PersonNote, [person, note ?? id, author, body]);
    }

    private sealed record NoteRow(Guid Account, Guid Note, Guid Author, string Body);
}
