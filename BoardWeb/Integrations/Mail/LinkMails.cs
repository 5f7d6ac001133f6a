using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Languages;
using Connect.Node.Settings;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Creates the emails with a link that somebody has requested. Links begin with the address in the settings, never with the host
/// of a request, which its sender chooses.</summary>
public sealed class LinkMails(MailComposer mail, MailTokens tokens, BoardSettingsReader board, NodeSettings settings)
{
    /// <inheritdoc cref="MailComposer.LanguageOfAsync"/>
    public ValueTask<Wording> LanguageOfAsync(Guid account, string? otherwise, CancellationToken cancel) =>
        mail.LanguageOfAsync(account, otherwise, cancel);

    /// <summary>The email that asks to confirm an address.</summary>
    public MimeMessage Confirmation(AccountView account, string address, CultureInfo language) => Language.RunIn(language, () =>
        {
            var (name, link) = (board.Current.Title, $"/mail/confirm?token={tokens.ForConfirming(account.Id, address)}");
            var text = Text(T["ConfirmLinkMail", account.Name, name], link, T["ConfirmLinkMailEnd", name]);
            return mail.Plain(account.Name, address, T["ConfirmMailSubject"], text);
        });

    /// <summary>The email that resets a password.</summary>
    public MimeMessage Reset(AccountView account, string address, string code, CultureInfo language) => Language.RunIn(language, () =>
        {
            var text = Text(T["ResetLinkMail", account.Name, board.Current.Title], $"/reset?code={code}", T["ResetLinkMailEnd"]);
            return mail.Plain(account.Name, address, T["ResetMailSubject"], text);
        });

    private string Text(string beginning, string link, string end) => $"{beginning}\n\n{settings.MailLinksBegin()}{link}\n\n{end}\n";
}
