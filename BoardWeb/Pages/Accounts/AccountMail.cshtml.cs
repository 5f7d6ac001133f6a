using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Reading.Notifications;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The user's email address, and which emails they get.</summary>
[Authorize]
public sealed class AccountMailModel(
    AccountReader accounts,
    Passwords passwords,
    MailAddresses addresses,
    PausedAddresses paused,
    MailChoices choices,
    MailSubscriptions subscriptions,
    ChannelLevels levels,
    SignUpRules signUp,
    RequestedMails requestedMails
) : BoardPage
{
    private AccountView _account = null!;

    public MailPreferences Choice { get; private set; } = null!;

    /// <summary>The user gets an email for each message, mention and reply.</summary>
    public bool GetsNotifications { get; private set; }

    public bool IsPaused { get; private set; }

    /// <summary>Those of <see cref="Subscription.All"/> that the user gets.</summary>
    public IReadOnlyCollection<string> Subscribed { get; private set; } = [];

    /// <summary>The user wants every post of the channels that they follow, but follows none.</summary>
    public bool LacksChannels { get; private set; }

    /// <summary>Why the address was refused.</summary>
    public string? Fault { get; private set; }

    public bool IsSetUp => requestedMails.IsSetUp;

    /// <summary>The user is no member before they confirm an address.</summary>
    public bool AwaitsAddress => Standings.AwaitsAddress(_account);

    /// <summary>The board has stopped requiring an address since the user signed up, or cannot send mail any more.</summary>
    public bool MayContinue => AwaitsAddress && (Choice.Confirmed || !signUp.NeedsAddress);

    public bool HasPassword => _account.PasswordHash is not null;

    [BindProperty]
    public string? Address { get; set; }

    [BindProperty]
    public string? Password { get; set; }

    [BindProperty]
    public string? Digest { get; set; }

    protected override bool AllowsReadOnlyUsers => true;

    public async Task<IActionResult> OnPostAddressAsync(CancellationToken cancel)
    {
        // With an address, somebody can reset the password.
        if (!HasPassword && RequiresRecentSignInAttribute.Redirect(HttpContext) is { } again)
            return again;
        if (MailRules.Fault(Address) is { } address)
            ModelState.AddModelError(nameof(Address), address);
        else if (HasPassword && !await passwords.VerifyAsync(_account.PasswordHash, Password ?? "", Request, cancel))
            ModelState.AddModelError(nameof(Password), T["NotYourPassword"]);
        if (!ModelState.IsValid)
            return FormWithErrors();
        (var result, Fault) = await requestedMails.GiveAsync(_account, Address!, cancel);
        return result is null ? FormWithErrors(StatusCodes.Status409Conflict) : Written("/account/mail", result);
    }

    /// <summary>Sends the confirmation link again.</summary>
    public async Task<IActionResult> OnPostAgainAsync(CancellationToken cancel)
    {
        if (Choice.Awaited is not { } awaited)
            return LocalRedirect("/account/mail");
        (var result, Fault) = await requestedMails.GiveAsync(_account, awaited, cancel);
        return result is null ? FormWithErrors(StatusCodes.Status409Conflict) : Written("/account/mail", result, Confirmation.MailSent);
    }

    public async Task<IActionResult> OnPostContinueAsync([FromServices] Admission admission, CancellationToken cancel) =>
        MayContinue ? Written("/", await admission.EndWaitAsync(_account.Id, _ => [], cancel)) : LocalRedirect("/account/mail");

    public async Task<IActionResult> OnPostResumeAsync(CancellationToken cancel) =>
        Written("/account/mail", await paused.ResumeAsync(Me!.Value, cancel));

    /// <param name="requested">Removes only the address that waits to replace the confirmed one.</param>
    public async Task<IActionResult> OnPostRemoveAsync(bool requested, CancellationToken cancel) =>
        Written("/account/mail", await (requested ? addresses.WithdrawAsync(Me!.Value, cancel) : addresses.RemoveAsync(Me!.Value, cancel)));

    public async Task<IActionResult> OnPostChooseAsync(CancellationToken cancel)
    {
        if (!DigestFrequency.All.Contains(Digest))
            ModelState.AddModelError(
                nameof(Digest),
                T["DigestFrequencyUnknown", string.Join(", ", DigestFrequency.All.Select(DigestFrequency.Words))]
            );
        return ModelState.IsValid ? Written("/account/mail", await addresses.ChooseAsync(Me!.Value, Digest!, cancel)) : FormWithErrors();
    }

    public async Task<IActionResult> OnPostNotificationsAsync(bool enabled, CancellationToken cancel) =>
        Written("/account/mail", await choices.ChooseAsync(Me!.Value, enabled, cancel));

    public async Task<IActionResult> OnPostSubscribeAsync(string kind, bool enabled, CancellationToken cancel) =>
        Subscription.All.Contains(kind)
            ? Written("/account/mail", await subscriptions.ChooseAsync(Me!.Value, [(kind, enabled)], cancel))
            : BadRequest();

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(Me!.Value, cancel) is not { } account)
            return false;
        (_account, Choice) = (account, await addresses.OfAsync(account.Id, cancel));
        IsPaused = await paused.IsPausedAsync(account.Id, cancel);
        GetsNotifications = (await choices.OfAsync(account.Id, cancel)).Enabled;
        Subscribed = (await subscriptions.OfAsync(account.Id, cancel)).Keys;
        LacksChannels = Subscribed.Contains(Subscription.Posts) && (await levels.OfAsync(account.Id, cancel)).Followed.Count == 0;
        return true;
    }
}
