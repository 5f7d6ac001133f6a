using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Sends <see cref="AccountNotices"/> by email, because somebody who takes over an account can mark them as seen.</summary>
public sealed class AccessMails(
    MailAddresses addresses,
    MailSender sender,
    LinkMails mail,
    Outbox outbox,
    AccountReader accounts,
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
            Letter Write() => LetterOf(() => AccountNotices.TextOf(property, actor.Name));
            if (!outbox.TryPost(async cancel => await mail.MakeAsync(owner, address, null, Write, cancel)))
                log.LogWarning("Account {Account} gets no email about access to it, because too many emails wait.", account);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogWarning("Account {Account} gets no email about access to it: {Reason}", account, e.Message);
        }
    }

    /// <param name="what">What has happened, as a sentence without a full stop.</param>
    internal static Letter LetterOf(Func<string> what) =>
        new(FixedText.Of(what), FixedText.Of(() => T["Letter.Access", what()])) { Action = new(T["YourAccount"], "/account") };
}
