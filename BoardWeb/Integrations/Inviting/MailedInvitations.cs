using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <summary>The email of an invitation.</summary>
/// <param name="Address">Empty once the account that used the invitation is closed, and after <see cref="UnusedAddresses"/>.</param>
/// <param name="State"><see cref="Due"/>, <see cref="Dropped"/>, or an outcome of <see cref="LoggedCallback"/>.</param>
public sealed record InvitationMail(Guid Id, Guid Invitation, string Address, string Language, string State)
{
    /// <summary>It waits; it was not sent, because its invitation had ended.</summary>
    public const string Due = "due",
        Dropped = "dropped";

    public bool WasSent => State is LoggedCallback.Sent or LoggedCallback.Unknown;

    public NewRow ToRow() => new(Id, CoreTables.InvitationMail, [Invitation, Address, Language, State]);
}

/// <summary>Reads which invitations go to which address, and what became of their emails.</summary>
public sealed class MailedInvitations(BoardDatabase database, InvitationTable table, Invitations invitations)
{
    private const int PageSize = 100;

    /// <summary>Both sides of a partition can have sent it. In the order of the alphabet, an email that left wins.</summary>
    private const string Outcome =
        $"(SELECT MAX(o.state) FROM invitation_mail o WHERE o.invitation_id = x.invitation_id AND o.state <> '{InvitationMail.Due}')";

    /// <summary>The next emails that wait, in their order.</summary>
    public Task<List<InvitationMail>> DueAsync(Guid after, CancellationToken cancel) =>
        ReadAsync($"x.id > @after AND {Outcome} IS NULL ORDER BY x.id LIMIT {PageSize}", new { after = Ids.Bytes(after) }, cancel);

    public Task<List<InvitationMail>> OfAsync(IEnumerable<Guid> invited, CancellationToken cancel) =>
        ReadAsync("x.invitation_id IN @ids", new { ids = invited.Select(Ids.Bytes) }, cancel);

    /// <summary>The Markdown that its sender has added; empty if there is none.</summary>
    public async Task<string> TextOfAsync(InvitationMail mail, CancellationToken cancel)
    {
        var sql = $"SELECT {ErasedContent.Value(CoreTables.InvitationText, "body")} FROM invitation_text x WHERE x.mail_id = @id LIMIT 1";
        return await database.ReadAsync(c => c.ExecuteScalar<string?>(sql, new { id = Ids.Bytes(mail.Id) }), cancel) ?? "";
    }

    /// <summary>Those of the addresses that have got, or will get, a working invitation with this group.</summary>
    public async Task<HashSet<string>> InvitedAmongAsync(List<string> addresses, Guid? group, CancellationToken cancel)
    {
        var mails = (await ReadAsync("x.address IN @addresses", new { addresses }, cancel))
            .Where(mail => mail.WasSent || mail.State == InvitationMail.Due)
            .ToLookup(mail => mail.Invitation, mail => mail.Address);
        var invited = new HashSet<string>();
        foreach (var stored in await table.FindAsync(mails.Select(mail => mail.Key), cancel))
            if ((group is null || stored.Group == group) && (await invitations.ViewAsync(stored, cancel)).IsOpen)
                invited.UnionWith(mails[stored.Id]);
        return invited;
    }

    /// <summary>The open accounts that have confirmed one of these addresses, or have used an invitation to it.</summary>
    public async Task<List<(string Address, Guid Account)>> AccountsAmongAsync(List<string> addresses, CancellationToken cancel)
    {
        var sql = $"""
            SELECT LOWER(m.address), m.account_id FROM mail_address m
            WHERE LOWER(m.address) IN @addresses AND m.confirmed AND {RowOrder.MailAddresses.IsLatest("m")}
              AND {NameQueries.IsOpen("m.account_id")}
            """;
        var confirmed = await database.ReadAsync(c => c.Query<(string Address, byte[] Account)>(sql, new { addresses }), cancel);
        var mails = await ReadAsync("x.address IN @addresses", new { addresses }, cancel);
        var users = await table.UsersAsync(mails.Select(mail => mail.Invitation), cancel);
        return
        [
            .. confirmed.Select(row => (row.Address, Ids.Of(row.Account))),
            .. mails.SelectMany(mail => users[mail.Invitation], (mail, user) => (mail.Address, user)),
        ];
    }

    /// <summary>True if one of the latest invitations was used, or works and lacks no email.</summary>
    public async Task<bool> AnyWorksAsync(CancellationToken cancel)
    {
        var latest = await table.PageAsync(null, PageSize, cancel);
        var unsent = (await OfAsync(latest.Select(stored => stored.Id), cancel)).FindAll(mail => !mail.WasSent);
        foreach (var stored in latest)
            if (
                stored.Uses > 0
                || (!unsent.Exists(mail => mail.Invitation == stored.Id) && (await invitations.ViewAsync(stored, cancel)).IsOpen)
            )
                return true;
        return false;
    }

    private async Task<List<InvitationMail>> ReadAsync(string which, object values, CancellationToken cancel)
    {
        var sql = $"""
            SELECT x.id, x.invitation_id, {ErasedContent.Value(CoreTables.InvitationMail, "address")}, x.language, {Outcome}
            FROM invitation_mail x WHERE x.state = '{InvitationMail.Due}' AND {ValidId.Is("x.id")} AND {which}
            """;
        var rows = await database.ReadAsync(
            c => c.Query<(byte[] Id, byte[] Of, string To, string Language, string? State)>(sql, values),
            cancel
        );
        return [.. rows.Select(r => new InvitationMail(Ids.Of(r.Id), Ids.Of(r.Of), r.To, r.Language, r.State ?? InvitationMail.Due))];
    }
}
