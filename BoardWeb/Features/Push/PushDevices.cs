using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;
using Microsoft.AspNetCore.DataProtection;

namespace Connect.BoardWeb.Features.Push;

/// <summary>A browser that gets pushes.</summary>
/// <param name="Row">The id of the row that turned them on.</param>
/// <param name="Session">The start of the session with which they end.</param>
/// <param name="Language">Null for that of the board.</param>
/// <param name="Key">Push services accept only the key for which the browser has subscribed, also after a rotation.</param>
public sealed record PushDevice(Guid Id, Guid Row, DateTimeOffset Session, CultureInfo? Language, PushAddress Address, VapidKey Key)
{
    public DateTimeOffset CreatedAt => Uuid7.TimeOf(Row);
}

/// <summary>Reads subscriptions. The latest row of a device counts, also after a partition and if another person has written it.</summary>
public sealed class PushDevices(
    BoardDatabase database,
    ChangeFeed feed,
    Sessions sessions,
    IDataProtectionProvider protection,
    TimeProvider time
)
{
    /// <summary>For one account. Each notification is a request for each of them.</summary>
    public const int MaxDevices = 20;

    /// <summary>The maximum number of rows that are read, including those of sessions that have ended.</summary>
    private const int MaxRows = 200;

    private IDataProtector Protector => protection.CreateProtector("push-subscription");

    /// <summary>The devices whose session has not ended, the latest first.</summary>
    public async Task<List<PushDevice>> OfAsync(AccountView account, CancellationToken cancel)
    {
        if (!feed.Has(CoreTables.PushDevice))
            return [];
        var now = time.GetUtcNow();
        var rows = await database.ReadAsync(
            c =>
                c.Query<(byte[] Id, byte[] Device, long Began, string Language, string Subscription)>(
                    $"""
                    SELECT d.id, d.device_id, d.began_at, d.language, d.subscription FROM push_device d
                    WHERE d.account_id = @account AND d.subscription <> '' AND d.began_at BETWEEN @first AND @last
                      AND {Folding.IsLatest("push_device", "d", "device_id")}
                    ORDER BY d.id DESC LIMIT {MaxRows}
                    """,
                    new
                    {
                        account = Ids.Bytes(account.Id),
                        first = (now - Sessions.MaxAge).ToUnixTimeMilliseconds(),
                        last = (now + ValidId.MaxAhead).ToUnixTimeMilliseconds(),
                    }
                ),
            cancel
        );
        var devices = new List<PushDevice>();
        foreach (var row in rows.TakeWhile(_ => devices.Count < MaxDevices))
        {
            var began = DateTimeOffset.FromUnixTimeMilliseconds(row.Began);
            if (
                Identity.AccountOf(await sessions.RefreshAsync(Identity.Of(account, "push", now, began), cancel)) is not null
                && Protector.DecryptStored(row.Subscription)?.Split(' ') is [var endpoint, var p256dh, var auth, var key, var secret]
            )
                devices.Add(
                    new(
                        Ids.Of(row.Device),
                        Ids.Of(row.Id),
                        began,
                        Language.Named(row.Language),
                        new(endpoint, p256dh, auth),
                        new(key, secret)
                    )
                );
        }
        return devices;
    }

    /// <summary>The content of the column <c>subscription</c>. Anyone who has it in plain text can send pushes to the device.</summary>
    public string Encrypt(PushAddress address, VapidKey key) =>
        Protector.Protect(string.Join(' ', address.Endpoint, address.P256dh, address.Auth, key.Public, key.Private));

    /// <summary>The latest row of a device, of any account; the empty id if there is none.</summary>
    public Task<Guid> LatestRowAsync(Guid device, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                Ids.OrNull(
                    c.ExecuteScalar<byte[]?>(
                        $"SELECT MAX(id) FROM push_device WHERE device_id = @device AND {ValidId.Is("id")}",
                        new { device = Ids.Bytes(device) }
                    )
                ) ?? Guid.Empty,
            cancel
        );
}
