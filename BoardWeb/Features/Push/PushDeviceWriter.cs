using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Push;

/// <summary>Turns pushes to a device on and off. The page and the API share these rules.</summary>
/// <remarks>Both throw <see cref="NodeBusyException"/> if the node accepts no writes.</remarks>
public sealed class PushDeviceWriter(PushDevices devices, VapidKeys keys, WriteBatcher writes, NodeSettings settings, TimeProvider time)
{
    /// <param name="session">The start of the user's session; null for programs, whose subscription counts as a new session.</param>
    /// <param name="publicKey">The key for which the browser has subscribed; null for the current one.</param>
    public async Task<Outcome> AddAsync(
        AccountView account,
        DateTimeOffset? session,
        PushAddress address,
        string? publicKey,
        CancellationToken cancel
    )
    {
        ThrowIfNotWritable();
        var key = keys.Find(publicKey ?? keys.Current);
        if (
            Refusal.OfFields(
                ("endpoint", address.EndpointFault(PushAddress.Reach(settings))),
                ("keys", address.KeysFault()),
                ("applicationServerKey", key is null ? T["Push.KeyChanged"] : null)
            ) is
            { } invalid
        )
            return invalid;
        if ((await devices.OfAsync(account, cancel)).Count(d => d.Id != address.Device) >= PushDevices.MaxDevices)
            return Refusal.Conflict(T["Push.TooMany", PushDevices.MaxDevices]);

        var began = session ?? new[] { time.GetUtcNow(), account.SignedOutAt?.AddMilliseconds(1) }.Max()!.Value;
        var language = Language.OfPage;
        await devices.PrepareChangeAsync(address.Device, cancel);
        object[] values =
        [
            account.Id,
            address.Device,
            began.ToUnixTimeMilliseconds(),
            language,
            devices.Encrypt(address.Normalized(), key!),
        ];
        return await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.PushDevice, values)]));
    }

    /// <summary>Changes nothing if the account has no such device.</summary>
    public async Task<WriteResult> RemoveAsync(AccountView account, Guid device, CancellationToken cancel)
    {
        ThrowIfNotWritable();
        if (!(await devices.OfAsync(account, cancel)).Exists(d => d.Id == device))
            return await writes.WriteAsync(Write.Nothing);
        return await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.PushDevice, [account.Id, device, 0L, "", ""])]));
    }

    private void ThrowIfNotWritable()
    {
        if (writes.Closed is { } why)
            throw new NodeBusyException(why);
    }
}
