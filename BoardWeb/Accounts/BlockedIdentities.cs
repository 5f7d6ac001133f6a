using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Mail;
using Connect.Node.Tables;
using Dapper;
using Microsoft.AspNetCore.DataProtection;

namespace Connect.BoardWeb.Accounts;

/// <summary>Keeps the names and email addresses of banned people from others while the ban lasts. Closing an account erases them, so it
/// leaves keyed digests. Their key is encrypted with the ring's keys for secrets, which outlast a rotation of the cluster key.</summary>
public sealed class BlockedIdentities(
    BoardDatabase database,
    AccountReader accounts,
    DecisionReader decisions,
    MergedAccounts merged,
    IDataProtectionProvider protection,
    TimeProvider time
)
{
    /// <summary>In hexadecimal digits: 256 bits.</summary>
    private const int KeyLength = 64;

    private readonly IDataProtector _protector = protection.CreateProtector("blocked-identity");

    /// <summary>The banned person whose closed account had this name, or one that looks like it; null if there is none.</summary>
    public async Task<Guid?> HolderOfNameAsync(string name, CancellationToken cancel)
    {
        var holders = new List<Guid>();
        foreach (var spelling in AccountName.SpellingsOf(name))
            holders.AddRange(await HoldersAsync(OfName(spelling), cancel));
        return await BannedAmongAsync(holders, cancel);
    }

    /// <summary>True if the address is that of another person who is banned.</summary>
    public async Task<bool> HasAddressAsync(string address, Guid except, CancellationToken cancel)
    {
        if (!MailAddressForm.IsValid(address))
            return false;
        var holders = await HoldersAsync(OfAddress(address), cancel);
        foreach (var spelling in new[] { address, WithoutTag(address), MailboxOf(address) }.Distinct(StringComparer.OrdinalIgnoreCase))
        {
            var values = new DynamicParameters();
            var sql = $"""
                SELECT DISTINCT m.account_id FROM mail_address m FORCE INDEX (by_address)
                WHERE {AnyCase.Is("m.address", spelling, values)} AND m.confirmed
                """;
            holders.AddRange(await database.ReadAsync(c => c.Query<byte[]>(sql, values).Select(Ids.Of).ToList(), cancel));
        }
        return await BannedAmongAsync([.. holders.Distinct().Where(id => id != except)], cancel) is not null;
    }

    /// <summary>The rows that go with the closing of an account, and of those that were merged into it. None if no ban covers
    /// them.</summary>
    public async Task<Func<Func<Guid>, IEnumerable<NewRow>>> OfClosingAsync(AccountView account, CancellationToken cancel)
    {
        var remaining = await accounts.FindAsync(merged.Resolve(account.Id), cancel) ?? account;
        var blocked = new HashSet<(Guid Holder, string Text)>();
        foreach (var closed in (await accounts.FindAsync(merged.PartsOf(account.Id), cancel)).Prepend(account))
        foreach (var holder in new[] { closed, remaining }.DistinctBy(a => a.Id).Where(IsBanned))
            blocked.UnionWith((await TextsAsync(closed, holder.State[DecisionProperty.Banned]!, cancel)).Select(text => (holder.Id, text)));
        if (blocked.Count == 0)
            return _ => [];
        var key = (await KeysAsync(cancel)).Find(IsCurrent) ?? _protector.Protect(RandomNumberGenerator.GetHexString(KeyLength));
        var digests = blocked.Select(each => (each.Holder, Digest: DigestOf(each.Text, _protector.Unprotect(key)))).ToList();
        return next => [.. digests.Select(each => new NewRow(next(), CoreTables.BlockedIdentity, [each.Holder, each.Digest, key]))];
    }

    private static string OfName(string name) => $"name {AccountName.KeyOf(name)}";

    private static string OfAddress(string address) => $"address {MailboxOf(address)}";

    /// <summary>Most mail servers ignore upper case and what follows a plus sign.</summary>
    private static string WithoutTag(string address)
    {
        var parts = address.ToLowerInvariant().Split('@', 2);
        return $"{parts[0].Split('+')[0]}@{parts[^1]}";
    }

    /// <summary>Gmail also ignores dots.</summary>
    private static string MailboxOf(string address) =>
        WithoutTag(address).Split('@') is [var mailbox, "gmail.com" or "googlemail.com"]
            ? $"{mailbox.Replace(".", "", StringComparison.Ordinal)}@gmail.com"
            : WithoutTag(address);

    private static byte[] DigestOf(string text, string key) =>
        HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(text));

    private bool IsBanned(AccountView account) => account.BlockedUntil > time.GetUtcNow();

    /// <summary>A node that was locked out knows the revoked keys, so new digests do not use them.</summary>
    private bool IsCurrent(string sealedKey)
    {
        try
        {
            return _protector.Unprotect(sealedKey).Length == KeyLength;
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            return false;
        }
    }

    /// <summary>All names and confirmed addresses. Of the unconfirmed ones only the last before the ban counts, so that a banned person
    /// cannot block the addresses of others.</summary>
    private async Task<IEnumerable<string>> TextsAsync(AccountView account, Decision ban, CancellationToken cancel)
    {
        var names = await decisions.HistoryAsync(account.Id, DecisionProperty.Name, cancel);
        var addresses = await database.ReadAsync(
            c =>
                c.Query<(byte[] Id, string Address, bool IsConfirmed)>(
                        "SELECT id, address, confirmed FROM mail_address WHERE account_id = @id AND address <> '' ORDER BY id",
                        new { id = Ids.Bytes(account.Id) }
                    )
                    .AsList(),
            cancel
        );
        var beforeBan = addresses.Where(row => RowOrder.IsAfter(ban.Id, Ids.Of(row.Id))).TakeLast(1);
        return names
            .Select(name => NameQueries.NameIn(name.Value))
            .Prepend(account.FirstName)
            .Select(OfName)
            .Concat(addresses.Where(row => row.IsConfirmed).Concat(beforeBan).Select(row => OfAddress(row.Address)));
    }

    /// <summary>There are few: a new one is made only after a lock-out, or by two nodes that both had none.</summary>
    private Task<List<string>> KeysAsync(CancellationToken cancel) =>
        database.ReadAsync(c => c.Query<string>("SELECT DISTINCT sealed_key FROM blocked_identity").AsList(), cancel);

    private async Task<List<Guid>> HoldersAsync(string text, CancellationToken cancel)
    {
        const string Sql = "SELECT DISTINCT person_id FROM blocked_identity WHERE digest IN @digests";
        var keys = (await KeysAsync(cancel)).Select(key => _protector.DecryptStored(key)).OfType<string>();
        var digests = keys.Select(key => DigestOf(text, key)).ToList();
        if (digests.Count == 0)
            return [];
        return await database.ReadAsync(c => c.Query<byte[]>(Sql, new { digests }).Select(Ids.Of).ToList(), cancel);
    }

    private async Task<Guid?> BannedAmongAsync(List<Guid> holders, CancellationToken cancel) =>
        (await accounts.FindAsync(holders, cancel)).FirstOrDefault(IsBanned)?.Id;
}
