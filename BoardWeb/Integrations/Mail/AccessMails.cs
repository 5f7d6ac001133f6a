using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Sends <see cref="AccountNotices"/> by email, because somebody who takes over an account can mark them as seen.</summary>
public sealed class AccessMails(
    MailAddresses addresses,
    MailSender sender,
    MailComposer mail,
    Outbox outbox,
    AccountReader accounts,
    NodeSettings settings,
    ILogger<AccessMails> log
)
{
    /// <summary>Call this before the access is handed out, while the address is still the owner's.</summary>
    /// <param name="property">The property of the decision in the log.</param>
    public async Task TellAsync(Guid account, string property, Guid by)
    {
        try
        {
            if (
                !sender.IsSetUp
                || await addresses.InUseAsync(account, CancellationToken.None) is not { } address
                || await accounts.FindAsync([account, by], CancellationToken.None) is not [var owner, var actor]
            )
                return;
            var message = Language.RunIn(await mail.LanguageOfAsync(account, null, CancellationToken.None), () =>
            {
                var what = AccountNotices.TextOf(property, actor.Name);
                return mail.Plain(owner.Name, address, what, T["AccessMail", what, settings.MailLinksBegin() + "/account"]);
            });
            if (!outbox.TryPost(_ => Task.FromResult<MimeKit.MimeMessage?>(message)))
                log.LogWarning("Account {Account} gets no email about access to it, because too many emails wait.", account);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or FormatException)
        {
            log.LogWarning("Account {Account} gets no email about access to it: {Reason}", account, e.Message);
        }
    }
}
