using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Sets, tests and removes the mail server of the ring.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class MailServerModel : GuardedPage
{
    private MailServerForm? _typed;

    /// <summary>What was typed, or else the ring's settings.</summary>
    public MailServerForm Fields => _typed ??= StoredForm();

    public MailPreset? Preset => MailPreset.Find(RingSettings.Mail, Request.Query["preset"]);

    public bool IsStored => !Shared.ValuesOf(RingSettings.Mail).IsEmpty;

    public bool HasPassword => Shared.ValuesOf(RingSettings.Mail).ContainsKey("password");

    public bool UsesOAuth => Shared.ValuesOf(RingSettings.Mail).ContainsKey("tokenUrl");

    /// <summary>This node uses a mail server from its own settings.</summary>
    public bool IsOverridden => Settings.Mail.IsSetUp && Settings.Mail.Host != Shared.ValuesOf(RingSettings.Mail).GetValueOrDefault("host");

    public string? Recipient { get; private set; }

    public Task<IActionResult> OnPostSetAsync(MailServerForm typed, CancellationToken cancel)
    {
        _typed = typed;
        typed.Tidy();
        foreach (var fault in typed.Faults(Shared.ValuesOf(RingSettings.Mail)))
            AddError(nameof(Fields), fault);
        return ChangeAsync(
            RingSettings.Mail,
            new(typed.Values(Settings.Web.LinksBegin), null, typed.TestTo),
            (SettingKinds.MailServer, $"{typed.Host}:{typed.Port} ({typed.BoardUrl ?? Settings.Web.LinksBegin})"),
            SkipTest ? Confirmation.SettingsSaved : Confirmation.MailServerSet,
            cancel
        );
    }

    public Task<IActionResult> OnPostTestAsync(string? testTo, CancellationToken cancel)
    {
        Recipient = MailServerForm.AddressIn(testTo) ?? Settings.Mail.From;
        if (!OptionalSettings.IsAddress(Recipient))
            AddError(nameof(Recipient), T["Relay.TestToFault"]);
        return TestAsync(new(null, null, Recipient), T["Relay.Tested", Recipient], cancel);
    }

    public Task<IActionResult> OnPostRemoveAsync(CancellationToken cancel) =>
        RemoveAsync(RingSettings.Mail, (SettingKinds.MailServer, ""), cancel);

    private MailServerForm StoredForm()
    {
        var form = MailServerForm.Of(Shared.ValuesOf(RingSettings.Mail));
        if (Preset is { } preset)
            form.Use(preset.Smtp);
        // A local ring does not know the address under which a proxy or a tunnel shows it.
        var isLocal = Uri.TryCreate(Settings.Web.LinksBegin, UriKind.Absolute, out var url) && url.IsLoopback;
        var seen = $"{Request.Scheme}://{Request.Host}";
        var isSeenElsewhere = Uri.TryCreate(seen, UriKind.Absolute, out var origin) && !origin.IsLoopback;
        form.BoardUrl ??= isLocal && isSeenElsewhere ? seen : Settings.Web.LinksBegin;
        return form;
    }
}
