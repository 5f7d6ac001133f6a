using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Mail;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>
/// Stops emails to an address that does not take them, because providers distrust a sender who keeps trying. A pause belongs to one
/// confirmation of an address. So it ends when its owner resumes it, or confirms an address.
/// </summary>
public sealed class PausedAddresses(BoardDatabase database, WriteBatcher writes, AccountReader accounts, MailIds ids, TimeProvider time)
{
    /// <summary>Unclear bounces on this many days within <see cref="SoftPeriod"/> pause an address. One outage causes many on one day.
    /// </summary>
    public const int MaxSoftDays = 3;

    public static readonly NoticeKind Notice = new("mail-pause", () => T["Mail"], () => T["MailPause.Notice"], (_, _) => "/account/mail");

    private const string Soft = "soft",
        Paused = "paused",
        Resumed = "resumed";

    /// <summary>The number of latest rows that are read. There is at most one soft bounce a day.</summary>
    private const int MaxRows = 100;

    private static readonly TimeSpan SoftPeriod = TimeSpan.FromDays(14);

    public async Task<bool> IsPausedAsync(Guid account, CancellationToken cancel) => (await StateAsync(account, cancel))?.IsPaused == true;

    /// <summary>It counts only if it is about the mailbox and names the id of an email to this recipient, and only once.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task NoteAsync(Bounce bounce, CancellationToken cancel)
    {
        var isGone = bounce.IsPermanent && DeliveryStatus.MeansNoMailbox(bounce.Status);
        if (!isGone && !DeliveryStatus.MayBeAboutMailbox(bounce.Status))
            return;
        if (ids.NameIn(bounce.OriginalId, bounce.Recipient) is not { } name)
            return;
        var mail = Ids.Of(SHA256.HashData(Encoding.UTF8.GetBytes(name))[..16]);
        foreach (var account in await accounts.WithAddressAsync(bounce.Recipient, cancel))
            await AddAsync(account.Id, bounce.Recipient, mail, isGone, cancel);
    }

    /// <summary>The mail server has refused this recipient for good. Nothing happens unless it is the account's confirmed address.
    /// </summary>
    public Task PauseAsync(Guid account, string address, CancellationToken cancel) =>
        AddAsync(account, address, null, isGone: true, cancel);

    public async Task<WriteResult> ResumeAsync(Guid account, CancellationToken cancel) =>
        await writes.WriteAsync(
            await StateAsync(account, cancel) is { IsPaused: true } state
                ? new(next => [new NewRow(next(), CoreTables.MailPause, [account, state.Row, Guid.Empty, Resumed])])
                : Write.Nothing
        );

    private async Task AddAsync(Guid account, string address, Guid? mail, bool isGone, CancellationToken cancel)
    {
        if (
            await StateAsync(account, cancel) is not { IsPaused: false } state
            || !string.Equals(state.Address, address, StringComparison.OrdinalIgnoreCase)
            || state.Events.Exists(e => e.Mail == mail && (e.What != Soft || !isGone))
        )
            return;
        var now = time.GetUtcNow();
        var soft = state.Events.TakeWhile(e => e.What == Soft && e.At > now - SoftPeriod).ToList();
        if (!isGone && soft.Exists(e => e.At > now.AddDays(-1)))
            return;
        var pauses = isGone || soft.Count + 1 >= MaxSoftDays;
        await writes.WriteAsync(new(next => [.. Rows(next)]));

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            var id = next();
            yield return new NewRow(id, CoreTables.MailPause, [account, state.Row, mail ?? Guid.Empty, pauses ? Paused : Soft]);
            if (pauses)
                yield return Notice.For(next(), account, id);
        }
    }

    /// <summary>Null if the account has no confirmed address.</summary>
    private async Task<State?> StateAsync(Guid account, CancellationToken cancel)
    {
        var sql = $"""
            SELECT m.id, m.address, p.id, p.mail_id, p.what FROM mail_address m
              LEFT JOIN mail_pause p ON p.account_id = m.account_id AND p.address_id = m.id AND {ValidId.Is("p.id")}
            WHERE m.account_id = @account AND m.confirmed AND {RowOrder.MailAddresses.IsLatest("m")}
            ORDER BY {RowOrder.LatestFirst("p.id")} LIMIT {MaxRows}
            """;
        var rows = await database.ReadAsync(
            c =>
                c.Query<(byte[] Row, string Address, byte[]? Id, byte[]? Mail, string? What)>(sql, new { account = Ids.Bytes(account) })
                    .ToList(),
            cancel
        );
        var events = rows.Where(r => r.Id is not null).Select(r => new Entry(Uuid7.TimeOf(Ids.Of(r.Id!)), Ids.Of(r.Mail!), r.What!));
        return rows.Count == 0 ? null : new(Ids.Of(rows[0].Row), rows[0].Address, [.. events]);
    }

    private sealed record Entry(DateTimeOffset At, Guid Mail, string What);

    /// <param name="Row">The id of the row that confirmed the address.</param>
    /// <param name="Events">The latest first.</param>
    private sealed record State(Guid Row, string Address, List<Entry> Events)
    {
        /// <summary>A soft bounce on the other side of a partition does not end a pause.</summary>
        public bool IsPaused => Events.Find(e => e.What != Soft)?.What == Paused;
    }
}
