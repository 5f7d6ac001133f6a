using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.Node.Mail;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>The addresses at which channels take new topics.</summary>
public sealed class ChannelAddresses(
    BoardDatabase database,
    DecisionReader decisions,
    DecisionWriter writer,
    ChannelReader channels,
    NodeSettings settings
)
{
    /// <summary>More than a board has channels.</summary>
    private const int MaxRead = 10_000;

    /// <summary>Null if the channel has none.</summary>
    public static string? Of(ChannelView channel) => channel.State.Text(DecisionProperty.ChannelAddress);

    /// <summary>The first of these addresses that belongs to a channel which the user can see. After a partition two channels can have one
    /// address. Then it belongs to none, so that no text reaches the wrong readers.</summary>
    public async Task<ChannelView?> FindAsync(IEnumerable<string> addresses, ClaimsPrincipal user, CancellationToken cancel)
    {
        var owners = await OwnersAsync(cancel);
        foreach (var address in addresses)
            if (owners[address].ToList() is [var only] && await channels.FindAsync(only, user, cancel) is { } channel)
                return channel;
        return null;
    }

    /// <param name="address">Null or empty removes it.</param>
    public async Task<Outcome> SetAsync(ClaimsPrincipal by, Guid channel, string? address, CancellationToken cancel)
    {
        if (!by.May(Right.ChangeChannel) || await channels.FindAsync(channel, by, cancel) is not { } target)
            return Refusal.Invalid("channel", T["ChannelNotFound"]);
        var wanted = (address ?? "").Trim().ToLowerInvariant();
        if (wanted.Length > 0 && await FaultAsync(target, wanted, cancel) is { } fault)
            return Refusal.Invalid("address", fault);
        return await writer.SaveAsync(by, null, DecisionWriter.Text(target.Id, DecisionProperty.ChannelAddress, Of(target) ?? "", wanted));
    }

    private async Task<string?> FaultAsync(ChannelView channel, string address, CancellationToken cancel)
    {
        if (!settings.Inbox().IsSetUp)
            return T["Inbox.SetUpFirst"];
        if (!MailAddressForm.IsValid(address))
            return T["MailAddressInvalid"];
        return (await OwnersAsync(cancel))[address].Any(owner => owner != channel.Id) ? T["Inbox.AddressInUse"] : null;
    }

    private Task<ILookup<string, Guid>> OwnersAsync(CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                decisions
                    .Latest(c, DecisionProperty.ChannelAddress, "", MaxRead)
                    .Where(d => d.Value.Length > 0)
                    .ToLookup(d => d.Value, d => d.Subject),
            cancel
        );
}
