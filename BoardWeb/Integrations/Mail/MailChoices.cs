using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Languages;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Whether a person gets an email for each message, mention and reply.</summary>
/// <param name="Id">That of the row; the empty id if they have never chosen.</param>
/// <param name="Language">That of the page on which they chose, which counts unless their account has one; may be empty.</param>
public sealed record MailChoice(Guid Id, bool Enabled, string Language);

/// <summary>Reads and saves <see cref="MailChoice"/>. The latest row counts. Without one no email is sent, so an upgrade surprises
/// nobody.</summary>
public sealed class MailChoices(BoardDatabase database, LatestRows rows, WriteBatcher writes) : ISignInListener
{
    private static readonly RowOrder Order = new(CoreTables.MailChoice);

    public async Task<MailChoice> OfAsync(Guid account, CancellationToken cancel) =>
        await rows.FindAsync<Row>(Order, new { account }, cancel) is { } row
            ? new(row.Id, row.Enabled, row.Language)
            : new(Guid.Empty, false, "");

    /// <summary>Nothing is written if this changes nothing.</summary>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<WriteResult> ChooseAsync(Guid account, bool enabled, CancellationToken cancel)
    {
        var latest = await OfAsync(account, cancel);
        if (latest.Id != Guid.Empty && latest.Enabled == enabled)
            return await writes.WriteAsync(Write.Nothing);
        var language = Language.OfPage;
        return await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.MailChoice, [account, enabled, language])]));
    }

    /// <summary>Call it before an address is saved as confirmed. The first turns the emails on, unless the person has chosen.</summary>
    public async Task WelcomeAsync(Guid account, CancellationToken cancel)
    {
        const string HadAddress = "SELECT EXISTS (SELECT 1 FROM mail_address WHERE account_id = @id AND confirmed)";
        if (
            (await OfAsync(account, cancel)).Id == Guid.Empty
            && !await database.ReadAsync(c => c.ExecuteScalar<bool>(HadAddress, new { id = Ids.Bytes(account) }), cancel)
        )
            await ChooseAsync(account, true, cancel);
    }

    /// <summary>For an imported address that the old forum still mailed, the first sign-in counts as its confirmation.</summary>
    public async Task SignedInAsync(Guid account, CancellationToken cancel)
    {
        var sql = $"""
            SELECT EXISTS (SELECT 1 FROM mail_address m WHERE m.account_id = @id AND m.node = {ImportedRow.Origin} AND m.confirmed
              AND {MailSubscriptions.IsOn("@id", Subscription.Announcements)}
              AND NOT EXISTS (SELECT 1 FROM mail_choice c WHERE c.account_id = @id)
              AND (SELECT COUNT(*) FROM begun_session b WHERE b.account_id = @id) = 1)
            """;
        if (await database.ReadAsync(c => c.ExecuteScalar<bool>(sql, new { id = Ids.Bytes(account) }), cancel))
            await ChooseAsync(account, true, cancel);
    }

    private sealed record Row(Guid Id, bool Enabled, string Language);
}
