using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Moderation.People;

public sealed record MemberAddress(string Address, bool IsConfirmed)
{
    /// <summary>Only the first letter and the domain.</summary>
    public static string Masked(string address) =>
        address.LastIndexOf('@') is >= 0 and var at ? $"{address[..(at > 2 ? 1 : 0)]}…{address[at..]}" : "…";
}

/// <summary>Gives administrators the email addresses of members. Each method that reveals one saves an entry of the log first.</summary>
public sealed class MemberAddresses(BoardDatabase database, DecisionWriter decisions)
{
    /// <summary>The maximum number of accounts that one address finds.</summary>
    private const int MaxFound = 50;

    /// <summary>Only the first letter and the domain. Null if there is no address, or if the user is no administrator.</summary>
    public async Task<MemberAddress?> MaskedAsync(ClaimsPrincipal user, AccountView account, CancellationToken cancel) =>
        await OfAsync(user, account, cancel) is { } found ? found with { Address = MemberAddress.Masked(found.Address) } : null;

    /// <summary>Null as in <see cref="MaskedAsync"/>.</summary>
    public async Task<MemberAddress?> ShowAsync(ClaimsPrincipal user, AccountView account, CancellationToken cancel)
    {
        var found = await OfAsync(user, account, cancel);
        if (found is not null)
            await LogAsync(user, StaffProperty.AddressShown, [account.Id]);
        return found;
    }

    /// <summary>The open accounts that have this address, confirmed or not, and the author of imported emails from it.</summary>
    /// <param name="address">A valid one, in any case.</param>
    public async Task<List<Guid>> SearchAsync(ClaimsPrincipal user, string address, CancellationToken cancel)
    {
        var values = new DynamicParameters(new { author = Ids.Bytes(NamedId.OfMailAuthor(address)) });
        var sql = $"""
            SELECT m.account_id AS id FROM mail_address m FORCE INDEX (by_address)
            WHERE {AnyCase.Is("m.address", address, values)} AND {RowOrder.MailAddresses.IsLatest("m")}
              AND {NameQueries.IsOpen("m.account_id")}
            UNION SELECT a.id FROM account a WHERE a.id = @author AND {NameQueries.IsOpen("a.id")}
            ORDER BY id LIMIT {MaxFound}
            """;
        var found = await database.ReadAsync(c => c.Query<byte[]>(sql, values).Select(Ids.Of).ToList(), cancel);
        if (found.Count == 0)
            await LogAsync(user, StaffProperty.AddressSearched, [Identity.AccountOf(user)!.Value]);
        else
            await LogAsync(user, StaffProperty.AddressShown, found);
        return found;
    }

    /// <returns>What reads the addresses of some accounts for this export.</returns>
    public async Task<Func<List<Guid>, Task<Dictionary<Guid, MemberAddress>>>> BeginExportAsync(
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        await LogAsync(user, StaffProperty.AddressesExported, [Identity.AccountOf(user)!.Value]);
        return accounts => ReadAsync(accounts, cancel);
    }

    private async Task LogAsync(ClaimsPrincipal user, string property, List<Guid> subjects)
    {
        if (!user.May(Right.ReadAddresses))
            throw new InvalidOperationException("Only administrators get addresses.");
        await decisions.DecideAsync(user, null, subjects.ConvertAll(subject => new Change(subject, property, "")));
    }

    private async Task<MemberAddress?> OfAsync(ClaimsPrincipal user, AccountView account, CancellationToken cancel) =>
        user.May(Right.ReadAddresses) && !account.IsClosed ? (await ReadAsync([account.Id], cancel)).GetValueOrDefault(account.Id) : null;

    private Task<Dictionary<Guid, MemberAddress>> ReadAsync(List<Guid> accounts, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.Query<(byte[] Account, string Address, bool Confirmed)>(
                        $"""
                        SELECT m.account_id, m.address, m.confirmed FROM mail_address m
                        WHERE m.account_id IN @accounts AND m.address <> '' AND {RowOrder.MailAddresses.IsLatest("m")}
                        """,
                        new { accounts = accounts.ConvertAll(Ids.Bytes) }
                    )
                    .ToDictionary(row => Ids.Of(row.Account), row => new MemberAddress(row.Address, row.Confirmed)),
            cancel
        );
}
