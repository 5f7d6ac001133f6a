using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Languages;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Creates the emails with a link that somebody has requested. Links begin with the address in the settings, never with the host
/// of a request, which its sender chooses.</summary>
public sealed class LinkMails(MailComposer mail, MailTokens tokens)
{
    /// <summary>The email that asks to confirm an address.</summary>
    /// <param name="language">That of the request, which counts unless the account has one.</param>
    public Task<LinkMail> ConfirmationAsync(AccountView account, string address, string language, CancellationToken cancel) =>
        MakeAsync(
            account,
            address,
            language,
            () =>
                new(T["ConfirmMailSubject"], T["ConfirmLinkMail", account.Name, mail.BoardName])
                {
                    Action = new(T["ConfirmMine"], $"/mail/confirm?token={tokens.ForConfirming(account, address)}"),
                    Because = T["ConfirmLinkMailEnd", mail.BoardName],
                },
            cancel
        );

    /// <summary>The email that resets a password.</summary>
    public Task<LinkMail> ResetAsync(AccountView account, string address, string code, string language, CancellationToken cancel) =>
        MakeAsync(
            account,
            address,
            language,
            () =>
                new(T["ResetMailSubject"], T["ResetLinkMail", account.Name, mail.BoardName])
                {
                    Action = new(T["Letter.NewPassword"], $"/reset?code={code}"),
                    Because = FixedText.Of(() => T["ResetLinkMailEnd"]),
                },
            cancel
        );

    /// <param name="letter">It runs in the language of the account.</param>
    public async Task<LinkMail> MakeAsync(
        AccountView account,
        string address,
        string? language,
        Func<Letter> letter,
        CancellationToken cancel
    )
    {
        var own = await mail.LanguageOfAsync(account.Id, language, cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (own, own);
        return new(account.Id, await mail.MakeAsync(letter(), account.Name, address));
    }
}

/// <summary>An email for the <see cref="Outbox"/>.</summary>
public sealed record LinkMail(Guid Account, MimeMessage Message);
