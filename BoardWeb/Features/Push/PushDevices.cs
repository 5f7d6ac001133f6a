using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Tables;
using Microsoft.AspNetCore.DataProtection;

namespace Connect.BoardWeb.Features.Push;

/// <summary>A browser that gets pushes.</summary>
/// <param name="Row">The id of the row that turned them on.</param>
/// <param name="Session">The start of the session with which they end.</param>
/// <param name="Language">That of the page on which they were turned on, which counts unless the account has one.</param>
/// <param name="Key">Push services accept only the key for which the browser has subscribed, also after a rotation.</param>
public sealed record PushDevice(Guid Id, Guid Row, DateTimeOffset Session, string Language, PushAddress Address, VapidKey Key)
{
    public DateTimeOffset CreatedAt => Uuid7.TimeOf(Row);
}

/// <summary>Reads subscriptions. The latest row of a device counts, also after a partition and if another person has written it.</summary>
public sealed class PushDevices(LatestRows rows, Sessions sessions, IDataProtectionProvider protection, TimeProvider time)
{
    /// <summary>For one account. Each notification is a request for each of them.</summary>
    public const int MaxDevices = 20;

    /// <summary>The maximum number of rows that are read, including those of sessions that have ended.</summary>
    private const int MaxRows = 200;

    private static readonly RowOrder Order = new(CoreTables.PushDevice);

    private IDataProtector Protector => protection.CreateProtector("push-subscription");

    /// <summary>The devices whose session has not ended, the latest first.</summary>
    public async Task<List<PushDevice>> OfAsync(AccountView account, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var (first, last) = ((now - Sessions.MaxAge).ToUnixTimeMilliseconds(), Uuid7.LatestTime.ToUnixTimeMilliseconds());
        var found = await rows.ReadAsync<Row>(Order, new { account = account.Id }, cancel, new("x.subscription <> ''", MaxRows));
        var devices = new List<PushDevice>();
        foreach (var row in found.Where(row => row.BeganAt >= first && row.BeganAt <= last).TakeWhile(_ => devices.Count < MaxDevices))
        {
            var began = DateTimeOffset.FromUnixTimeMilliseconds(row.BeganAt);
            if (
                Identity.AccountOf(await sessions.RefreshAsync(Identity.Of(account, "push", now, began), cancel)) is not null
                && Protector.DecryptStored(row.Subscription)?.Split(' ') is [var endpoint, var p256dh, var auth, var key, var secret]
            )
                devices.Add(new(row.Device, row.Id, began, row.Language, new(endpoint, p256dh, auth), new(key, secret)));
        }
        return devices;
    }

    /// <summary>The content of the column <c>subscription</c>. Anyone who has it in plain text can send pushes to the device.</summary>
    public string Encrypt(PushAddress address, VapidKey key) =>
        Protector.Protect(string.Join(' ', address.Endpoint, address.P256dh, address.Auth, key.Public, key.Private));

    /// <summary>Reads the latest row of a device, of any account, so that the next one replaces it.</summary>
    public Task PrepareChangeAsync(Guid device, CancellationToken cancel) => rows.FindAsync<Row>(Order, new { device }, cancel);

    private sealed record Row(Guid Id, Guid Device, long BeganAt, string Language, string Subscription);
}
