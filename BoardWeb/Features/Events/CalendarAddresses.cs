using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;
using Microsoft.AspNetCore.DataProtection;

namespace Connect.BoardWeb.Features.Events;

/// <summary>An address of a person's calendar that is not revoked.</summary>
public sealed record CalendarAddress(Guid Id, Guid Account, string Key)
{
    public const string Route = "/calendar.ics";

    /// <summary>The key is in the query, which error messages and many logs leave out.</summary>
    public string Path => $"{Route}?key={Key}";
}

/// <summary>Creates, finds and revokes personal addresses of the calendar. A person has one, except after a partition.</summary>
public sealed class CalendarAddresses(BoardDatabase database, WriteBatcher writes, IDataProtectionProvider protection) : IFurtherTokens
{
    /// <summary>In hexadecimal digits: 160 random bits.</summary>
    private const int KeyLength = 40;

    private static readonly string Usable = $"""
        SELECT x.id, x.account_id, x.sealed_key FROM calendar_address x
        WHERE x.usable AND {ValidId.Is("x.id")} AND {new RowOrder(CoreTables.CalendarAddress).IsLatest("x")}
        """;

    private readonly IDataProtector _protector = protection.CreateProtector("calendar-address");

    /// <summary>The oldest first.</summary>
    public Task<List<CalendarAddress>> OfAsync(Guid account, CancellationToken cancel) =>
        ReadAsync("x.account_id = @account ORDER BY x.id", new { account = Ids.Bytes(account) }, cancel);

    /// <summary>Null if the key is unknown or revoked.</summary>
    public async Task<CalendarAddress?> FindAsync(string? key, CancellationToken cancel) =>
        key is { Length: KeyLength } ? (await ReadAsync("x.key_hash = @hash", new { hash = HashOf(key) }, cancel)).FirstOrDefault() : null;

    /// <summary>Nothing is written if the person has one. It waits for all nodes, because a program asks one of them at once.</summary>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<WriteResult> CreateAsync(Guid account, CancellationToken cancel)
    {
        if (await OfAsync(account, cancel) is [_, ..])
            return await writes.WriteAsync(Write.Nothing);
        var key = RandomNumberGenerator.GetHexString(KeyLength, lowercase: true);
        object?[] values = [account, HashOf(key), _protector.Protect(key), true];
        return await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.CalendarAddress, values)]) { Everywhere = true });
    }

    /// <summary>Revokes all of the person.</summary>
    public async Task<WriteResult> RevokeAsync(Guid account, CancellationToken cancel) =>
        await writes.WriteAsync(
            await RevocationsAsync(account, cancel) is [_, ..] rows
                ? new(next => rows.ConvertAll(row => row(next()))) { Everywhere = true }
                : Write.Nothing
        );

    public async Task<List<Func<Guid, NewRow>>> RevocationsAsync(Guid account, CancellationToken cancel) =>
        (await OfAsync(account, cancel)).ConvertAll<Func<Guid, NewRow>>(address =>
            id => new(id, CoreTables.CalendarAddress, [account, HashOf(address.Key), "", false])
        );

    private static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    private async Task<List<CalendarAddress>> ReadAsync(string which, object values, CancellationToken cancel)
    {
        var rows = await database.ReadAsync(
            c => c.Query<(byte[] Id, byte[] Account, string Sealed)>($"{Usable} AND {which}", values),
            cancel
        );
        return
        [
            .. from row in rows
            let key = KeyIn(row.Sealed)
            where key is not null
            select new CalendarAddress(Ids.Of(row.Id), Ids.Of(row.Account), key),
        ];
    }

    /// <summary>Null for an imported row, and after a node was locked out: it knows the old keys, and so the addresses.</summary>
    private string? KeyIn(string stored)
    {
        try
        {
            return _protector.Unprotect(stored);
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            return null;
        }
    }
}
