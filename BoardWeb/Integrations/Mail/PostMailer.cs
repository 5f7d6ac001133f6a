using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.Node.Settings;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Sends posts or a notice as one email, in the current language. Mail programs show those of one topic as a thread.</summary>
public sealed class PostMailer(
    MailComposer composer,
    MailSender sender,
    MailThread thread,
    MailTokens tokens,
    MailSubscriptions subscriptions,
    NodeSettings settings
)
{
    /// <param name="call">With a <see cref="CallbackMessage.List"/>, it is sent as from a mailing list.</param>
    public async Task<MailOutcome> SendAsync(AccountView account, string address, CallbackMessage call, CancellationToken cancel)
    {
        using var message = await MakeAsync(account, address, call, settings.Inbox(), cancel);
        return await sender.SendAsync(message, MailKind.Notification, account.Id, cancel);
    }

    /// <summary>The email, with what replies to this mailbox need.</summary>
    public async Task<MimeMessage> MakeAsync(
        AccountView account,
        string address,
        CallbackMessage call,
        InboxSettings inbox,
        CancellationToken cancel
    )
    {
        var letter = LetterOf(account.Id, address, call) with { TakesReplies = inbox.IsSetUp && call.Text.Length > 0 };
        var message = await composer.MakeAsync(letter, account.Name, address);
        if (call.List is var (channel, author))
            message.AddListHeaders(channel, T["PostMail.From", author, composer.BoardName], settings);
        await thread.JoinAsync(message, account, call, inbox, cancel);
        return message;
    }

    private Letter LetterOf(Guid account, string address, CallbackMessage call)
    {
        var letter = new Letter($"{(call.IsFirst ? "" : "Re: ")}[{composer.BoardName}] {call.Title}", call.What)
        {
            Items =
            [
                new LetterItem(call.Title, call.Address, null, call is { Posts: [], Text.Length: > 0 } ? call.Text : null),
                .. call.Posts.Select(post => new LetterItem(null, null, UserText.OneLine(post.Author), post.Text)),
            ],
            Action = new LetterLink(call.IsNotice ? T["PostMail.OpenNotice"] : T["PostMail.Open"], call.Address),
        };
        return call.List is { } list
            ? letter with
            {
                Because = T["PostMail.BecauseFollowed", list.Channel.Title, composer.BoardName],
                Unsubscribe = subscriptions.LinkToEnd(account, Subscription.Posts, address),
            }
            : letter with
            {
                Because = T["PostMail.BecauseUnseen", composer.BoardName],
                Unsubscribe = $"{settings.MailLinksBegin()}/mail/unsubscribe?token={tokens.ForEndingNotifications(account, address)}",
            };
    }
}
