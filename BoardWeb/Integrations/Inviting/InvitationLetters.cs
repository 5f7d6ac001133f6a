using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Languages;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <summary>Writes the email of an invitation. It does not name the group, because the address can be wrong.</summary>
public sealed class InvitationLetters(
    InvitationTable table,
    Invitations invitations,
    MailedInvitations mailed,
    InvitedAddresses addresses,
    AccountCache accounts,
    MailComposer composer,
    MailIds ids
)
{
    /// <summary>False also while its creator lacks the right to invite, which can return.</summary>
    public async Task<bool> HasEndedAsync(InvitationMail mail, CancellationToken cancel) =>
        MailRules.Fault(mail.Address) is not null
        || (
            await table.FindAsync(mail.Invitation, cancel) is { } stored
            && await invitations.ViewAsync(stored, cancel) is { State: not (InvitationState.Open or InvitationState.CreatorGone) }
        );

    /// <summary>Null if the invitation does not work.</summary>
    public async Task<MimeMessage?> MakeAsync(InvitationMail mail, CancellationToken cancel)
    {
        if (
            MailRules.Fault(mail.Address) is not null
            || await table.FindAsync(mail.Invitation, cancel) is not { } stored
            || await invitations.ViewAsync(stored, cancel) is not { IsOpen: true } invitation
            || await accounts.FindAsync(stored.Creator, cancel) is not { } creator
        )
            return null;
        var text = await mailed.TextOfAsync(mail, cancel);
        var language = await composer.LanguageOfAsync(Guid.Empty, mail.Language, cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        var letter = new Letter(T["InviteList.Subject", composer.BoardName], T["InviteList.Letter", creator.Name, composer.BoardName])
        {
            Notes = stored.ExpiresAt is { } end ? [T["InviteList.LetterEnd", Times.Format(end)]] : [],
            Items = text.Length == 0 ? [] : [new LetterItem(null, null, null, text) { IsOfBoard = true }],
            Action = new(T["InviteList.Accept"], $"/invite/{invitation.Code}?{InvitedAddresses.Parameter}={addresses.ProofOf(mail)}"),
            Because = T["InviteList.Because"],
        };
        var message = await composer.MakeAsync(letter, "", mail.Address);
        // Every node gives it the same id, so that mail programs can drop a repetition.
        message.MessageId = ids.Of($"invitation-{stored.Id:N}", mail.Address);
        return message;
    }
}
