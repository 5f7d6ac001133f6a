using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Integrations.Inbox;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Sets and removes the mailbox of the ring, and the addresses of channels.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class InboxModel(ChannelReader channels, ChannelAddresses addresses, WriteBatcher writes) : GuardedPage
{
    public const string Address = "/admin/inbox";

    private InboxForm? _typed;

    /// <summary>What was typed, or else the ring's settings.</summary>
    public InboxForm Fields => _typed ??= StoredForm();

    public MailPreset? Preset => MailPreset.Find(RingSettings.Inbox, Request.Query["preset"]);

    public bool IsStored => !Shared.ValuesOf(RingSettings.Inbox).IsEmpty;

    public bool CanBeTested => IsStored && !Shared.ValuesOf(RingSettings.Mail).IsEmpty;

    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    /// <summary>The form for the address of a channel, if it was refused.</summary>
    public (Guid Channel, string? Address) TypedAddress { get; private set; }

    public Task<IActionResult> OnPostSetAsync(InboxForm typed, CancellationToken cancel)
    {
        _typed = typed;
        typed.Tidy();
        AddError(nameof(Fields), writes.Closed);
        foreach (var fault in typed.Faults(Shared.ValuesOf(RingSettings.Inbox)))
            AddError(nameof(Fields), fault);
        var logged = (SettingKinds.Mailbox, $"{typed.Address} ({typed.Host})");
        return ChangeAsync(RingSettings.Inbox, new(typed.Values()), logged, Confirmation.SettingsSaved, cancel);
    }

    public Task<IActionResult> OnPostRemoveAsync(CancellationToken cancel) =>
        RemoveAsync(RingSettings.Inbox, (SettingKinds.Mailbox, ""), cancel);

    public async Task<IActionResult> OnPostAddressAsync(Guid channel, string? channelAddress, CancellationToken cancel)
    {
        TypedAddress = (channel, channelAddress);
        return Written(Address, await addresses.SetAsync(User, channel, MailServerForm.AddressIn(channelAddress), cancel));
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Channels = await channels.AllAsync(User, cancel);
        return await base.FindAsync(cancel);
    }

    private InboxForm StoredForm()
    {
        var form = InboxForm.Of(Shared.ValuesOf(RingSettings.Inbox));
        if (Preset?.Imap is { } server)
            form.Use(server);
        return form;
    }
}
