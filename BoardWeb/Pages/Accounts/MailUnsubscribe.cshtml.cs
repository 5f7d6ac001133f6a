using Connect.BoardWeb.Integrations.Mail;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>
/// Unsubscribes from one kind of email, with a form or with one click in an email program (RFC 8058). These send neither cookies nor
/// antiforgery tokens. The token in the URL protects the request instead, because other sites cannot create it.
/// </summary>
[IgnoreAntiforgeryToken]
public sealed class MailUnsubscribeModel(MailAddresses addresses, MailChoices choices, MailSubscriptions subscriptions, MailTokens tokens)
    : BoardPage
{
    [BindProperty(SupportsGet = true)]
    public string? Token { get; set; }

    /// <summary>Null if the link is not valid.</summary>
    public Unsubscribing? Link { get; private set; }

    public bool Done { get; private set; }

    protected override bool AllowsReadOnlyUsers => true;
    protected override bool AllowsGuests => true;

    public IActionResult OnGet() => Link is not null ? Page() : FormWithErrors(StatusCodes.Status400BadRequest);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (Link is null)
            return FormWithErrors(StatusCodes.Status400BadRequest);
        if (Link.IsOfNotifications)
            await choices.ChooseAsync(Link.Account, false, cancel);
        else if (Link.Subscription is { } kind)
            await subscriptions.ChooseAsync(Link.Account, [(kind, false)], cancel);
        else
            await addresses.ChooseAsync(Link.Account, DigestFrequency.Never, cancel);
        Done = true;
        return Page();
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Link = await tokens.OfUnsubscribingAsync(Token, cancel);
        return true;
    }
}
