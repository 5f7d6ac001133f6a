using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>Who still gets a <see cref="Mailing"/>: members with a confirmed address that is not paused, who want this kind of email and
/// have not got this one. Applicants and banned, closed or merged accounts are no members. The announcement of a move goes to
/// the members among the <see cref="MoveRecipients"/>.</summary>
public sealed class MailingRecipients(
    BoardDatabase database,
    AccountReader accounts,
    GroupDirectory groups,
    PausedAddresses paused,
    MoveRecipients moved,
    TimeProvider time
)
{
    private const int ReadAtOnce = 500;

    /// <summary>Their accounts, in the order of the ids. <see cref="FindAsync"/> checks each again when it is its turn.</summary>
    public async Task<List<Guid>> AllAsync(Mailing mailing, CancellationToken cancel)
    {
        if (mailing.IsOfMove)
            return await MovedAsync(mailing, cancel);
        var all = new List<Guid>();
        for (var after = Guid.Empty; await ReadAsync(mailing, ">", after, cancel) is [.., var last] page; after = last.Account)
            all.AddRange((await CheckAsync(mailing, page, cancel)).Select(recipient => recipient.Account.Id));
        return all;
    }

    /// <summary>Null unless the account is a recipient now.</summary>
    public async Task<Recipient?> FindAsync(Mailing mailing, Guid account, CancellationToken cancel)
    {
        var rows = mailing.IsOfMove ? await moved.OfAsync(mailing.Id, account, cancel) : await ReadAsync(mailing, "=", account, cancel);
        return await CheckAsync(mailing, rows, cancel) is [var only] ? only : null;
    }

    /// <summary>One account for each address.</summary>
    private async Task<List<Guid>> MovedAsync(Mailing mailing, CancellationToken cancel)
    {
        var (all, addresses) = (new List<Guid>(), new HashSet<string>(StringComparer.OrdinalIgnoreCase));
        foreach (var page in (await moved.AllAsync(mailing.Id, cancel)).Chunk(ReadAtOnce))
            all.AddRange((await CheckAsync(mailing, [.. page], cancel)).Where(to => addresses.Add(to.Address)).Select(to => to.Account.Id));
        return all;
    }

    /// <param name="comparison">How the accounts compare with <paramref name="account"/> in SQL: a constant, never input.</param>
    private Task<List<AccountAddress>> ReadAsync(Mailing mailing, string comparison, Guid account, CancellationToken cancel)
    {
        var sql = $"""
            SELECT m.account_id, m.address, {ErasureSql.Exists("mail_pause p WHERE p.account_id = m.account_id")}
            FROM mail_address m
            WHERE m.account_id {comparison} @account AND {MailAddresses.IsInUse()}
              AND {MailSubscriptions.IsOn("m.account_id", mailing.Subscription)}
              AND NOT {ErasureSql.Exists("mailing_sent x WHERE x.account_id = m.account_id AND x.mailing_id = @mailing")}
            ORDER BY m.account_id LIMIT {ReadAtOnce}
            """;
        var parameters = new { account = Ids.Bytes(account), mailing = Ids.Bytes(mailing.Id) };
        return database.ReadAsync(
            c =>
                c.Query<(byte[] Account, string Address, long HasBounced)>(sql, parameters)
                    .Select(r => new AccountAddress(Ids.Of(r.Account), r.Address, r.HasBounced != 0))
                    .ToList(),
            cancel
        );
    }

    private async Task<List<Recipient>> CheckAsync(Mailing mailing, List<AccountAddress> rows, CancellationToken cancel)
    {
        var known = await groups.DecidedAsync(cancel);
        var addresses = rows.Where(row => MailRules.Fault(row.Address) is null)
            .Where(row => mailing.Group is not { } group || known.Of(row.Account).Exists(own => own.Group.Id == group))
            .ToDictionary(row => row.Account);
        var found = new List<Recipient>();
        if (addresses.Count == 0)
            return found;
        foreach (var account in (await accounts.FindAsync(addresses.Keys, cancel)).OrderBy(a => a.Id))
        {
            var (_, address, hasBounced) = addresses[account.Id];
            if (Standings.Of(account, time.GetUtcNow()).IsMember() && !(hasBounced && await paused.IsPausedAsync(account.Id, cancel)))
                found.Add(new(account, address));
        }
        return found;
    }
}
