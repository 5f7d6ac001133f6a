using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation.Providers;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Warns of a suspension by email, also people who get no notifications that way: they may use only a token or a feed.</summary>
public sealed class SuspensionMails(
    AccountReader accounts,
    MailAddresses addresses,
    LinkMails mails,
    MailComposer composer,
    MailSender sender,
    SignInProviders providers,
    TimeProvider time
)
{
    /// <summary>Null if the person gets no email.</summary>
    public async Task<MailOutcome?> WarnAsync(ProviderCheck check, CancellationToken cancel)
    {
        var id = check.Account;
        if (
            !sender.IsSetUp
            || await addresses.InUseAsync(id, cancel) is not { } address
            || MailRules.Fault(address) is not null
            || await accounts.FindAsync(id, cancel) is not { } account
            || !Standings.Of(account, time.GetUtcNow()).IsMember()
        )
            return null;
        using var message = (await mails.MakeAsync(account, address, null, LetterOf, cancel)).Message;
        return await sender.SendAsync(message, MailKind.Notification, id, cancel);

        Letter LetterOf() => new($"[{composer.BoardName}] {T["Ours.WarningTitle"]}", Lead()) { Action = new(T["SignIn"], "/signin") };

        string Lead() =>
            check.GroupsOf.Length == 0
                ? T["Ours.SignInBy", Times.Format(check.End)]
                : T["Ours.GroupsBy", Times.Format(check.End), providers.Named(check.GroupsOf)?.Title ?? check.GroupsOf];
    }
}
