using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Database;
using Connect.Node.Mail;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>Decides who has written an email and what it becomes. It knows no mailbox and sends nothing.</summary>
public sealed class MailIntake(
    Senders senders,
    ChannelAddresses addresses,
    MailPosting posting,
    TopicConfirmations confirmations,
    PausedAddresses paused,
    AccountLanguages languages,
    NodeSettings settings,
    TimeProvider time
)
{
    /// <summary>How long a reply waits for the post that it answers, which can be on the other side of a partition.</summary>
    private static readonly TimeSpan PostArrives = TimeSpan.FromDays(1);

    /// <exception cref="DatabaseUnavailableException">The server did not answer in time. The email can be handled again.</exception>
    public Task<Handled> TakeAsync(IncomingMail mail, InboxSettings inbox, CancellationToken cancel) =>
        FromKnownAsync(mail, inbox, known => PostAsync(mail, inbox, known, cancel), cancel);

    /// <summary>Refuses an email whose content cannot be used.</summary>
    /// <param name="cause">Runs in the language of the sender.</param>
    public Task<Handled> RefuseAsync(IncomingMail mail, InboxSettings inbox, string outcome, Func<string> cause, CancellationToken cancel)
    {
        return FromKnownAsync(mail, inbox, known => Task.FromResult(Refuse(known[0])), cancel);

        Handled Refuse(Sender sender) => InboxAnswers.Refusal(mail, outcome, cause()) with { Sender = sender };
    }

    /// <summary>Posts the topic whose link the sender has used.</summary>
    public Task<Handled> ConfirmAsync(IncomingMail mail, AskedTopic asked, Sender sender, CancellationToken cancel) =>
        OpenAsync(mail, sender, [asked.Address], isProven: true, cancel);

    /// <summary>The name of the channel that would get the topic; null if the sender can see none with its address.</summary>
    public async Task<string?> ChannelOfAsync(AskedTopic asked, Sender sender, CancellationToken cancel)
    {
        var user = await senders.UserOfAsync(await senders.AuthorOfAsync(sender, cancel), cancel);
        return (await addresses.FindAsync([asked.Address], user, cancel))?.FullTitle;
    }

    private async Task<Handled> FromKnownAsync(
        IncomingMail mail,
        InboxSettings inbox,
        Func<List<Sender>, Task<Handled>> handle,
        CancellationToken cancel
    )
    {
        var bounces = Bounce.In(mail.Message);
        foreach (var bounce in bounces)
            await paused.NoteAsync(bounce, cancel);
        if (bounces.Count > 0)
            return new(MailResult.Bounced) { Kind = MailKind.Bounce };
        var kind = mail.LooksLikeReply || mail.SecretInAddress is not null ? MailKind.Reply : MailKind.Topic;
        if (AutomaticMail.Is(mail.Message) || Same(mail.From, inbox.Address) || Same(mail.From, settings.Mail.From))
            return new(MailResult.Automatic) { Kind = kind };
        if (await senders.WithAddressAsync(mail.From, cancel) is not [var first, ..] known)
            return new(MailResult.UnknownSender) { Kind = kind };
        var language = await languages.OfAsync(first.Account.Id, null, cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        return (await handle(known)).OfKind(kind);
    }

    private async Task<Handled> PostAsync(IncomingMail mail, InboxSettings inbox, List<Sender> known, CancellationToken cancel)
    {
        var first = known[0];
        // A reply that has lost its secret can be meant for a private conversation, so it must not become a topic.
        var isToInbox = mail.Named.Exists(address => Same(address, inbox.Address) || Same(address, settings.Mail.From));
        var answered = AnsweredMail.Of(mail);
        if (answered is null && isToInbox && mail.LooksLikeReply)
            return InboxAnswers.Refusal(mail, MailResult.NoSecret, T["Inbox.NoPlace"]) with { Sender = first };
        var user = await senders.UserOfAsync(await senders.AuthorOfAsync(first, cancel), cancel);
        var named = await addresses.FindAsync(mail.Named, user, cancel);
        // People also begin a new email by replying to an old one and changing its recipient.
        if (answered is not null && (named is null || isToInbox || mail.SecretInAddress is not null))
            return await ReplyAsync(mail, inbox, known, answered, cancel);
        // A signature proves nothing about a recipient that the email does not name: anybody can send a signed email on.
        var isProven =
            named is not null
            && answered is null
            && mail.IsPlainlyTo(ChannelAddresses.Of(named))
            && known.Count(sender => senders.CanWrite(sender.Account)) <= 1
            && inbox.AuthServer.Length > 0
            && SenderVerdict.Passes(mail.Message, inbox.AuthServer);
        return await OpenAsync(mail, first, mail.Recipients, isProven, cancel) with { Sender = first, IsProven = isProven };
    }

    private async Task<Handled> ReplyAsync(
        IncomingMail mail,
        InboxSettings inbox,
        List<Sender> known,
        AnsweredMail answered,
        CancellationToken cancel
    )
    {
        var secret = answered.Secret;
        if (known.Find(sender => secret.IsValid(inbox.Key, sender.Account.Id, sender.State)) is { } holder)
            return await ReplyAsync(mail, holder, answered, cancel) with { Sender = holder, IsProven = true };
        if (known.Find(sender => secret.IsFor(inbox.Key, sender.Account.Id)) is not { } former)
            return InboxAnswers.Refusal(mail, MailResult.WrongSender, T["Inbox.WrongSender"]) with { Sender = known[0] };
        var cause = Standings.WhyNotWrite(former.Account, time.GetUtcNow()) ?? T["Inbox.EndedSecret"];
        return InboxAnswers.Refusal(mail, MailResult.EndedSecret, cause) with { Sender = former };
    }

    private async Task<Handled> ReplyAsync(IncomingMail mail, Sender sender, AnsweredMail answered, CancellationToken cancel)
    {
        var author = await senders.AuthorOfAsync(sender, cancel);
        var user = await senders.UserOfAsync(author, cancel);
        using var acting = Actors.OfMail(user).Begin();
        if (await posting.FindAsync(mail, user, isTopic: false, cancel) is { } earlier)
            return earlier;
        if (user.WhyBarred(Right.Post) is { } why)
            return InboxAnswers.Refusal(mail, MailResult.NotAllowed, why);
        // The secret of a merged account says nothing about bans of the remaining one.
        if (author.Id != sender.Account.Id && author.State[DecisionProperty.Banned]?.At >= Uuid7.TimeOf(answered.Secret.Subject))
            return InboxAnswers.Refusal(mail, MailResult.EndedSecret, T["Inbox.EndedSecret"]);
        if (await posting.ReplyAsync(mail, sender, user, answered, cancel) is { } handled)
            return handled;
        return time.GetUtcNow() - mail.Arrived.At < PostArrives
            ? throw new NotArrivedException()
            : InboxAnswers.Refusal(mail, MailResult.NotAllowed, T["TopicNotFound"]);
    }

    private async Task<Handled> OpenAsync(IncomingMail mail, Sender sender, List<string> to, bool isProven, CancellationToken cancel)
    {
        var author = await senders.AuthorOfAsync(sender, cancel);
        var user = await senders.UserOfAsync(author, cancel);
        using var acting = Actors.OfMail(user).Begin();
        if (await posting.FindAsync(mail, user, isTopic: true, cancel) is { } earlier)
            return earlier;
        // A channel that the sender cannot see gets the same answer as an unknown address.
        if (await addresses.FindAsync(to, user, cancel) is not { } channel)
            return InboxAnswers.Refusal(mail, MailResult.NoSecret, T["Inbox.NoPlace"]);
        var kind = channel.Audience == Audience.Everybody ? MailKind.PublicTopic : MailKind.Topic;
        if ((user.WhyBarred(Right.Post) ?? TopicRules.ClosedReason(channel, user)) is { } why)
            return InboxAnswers.Refusal(mail, MailResult.NotAllowed, why).OfKind(kind);
        if (isProven)
            return (await posting.OpenAsync(mail, user, channel, cancel)).OfKind(kind);
        var asked = AskedTopic.Of(mail, sender, ChannelAddresses.Of(channel) ?? "");
        var question = InboxAnswers.Question(mail, author.Name, asked.Address, confirmations.LinkTo(asked));
        return new(MailResult.Asked) { Kind = kind, Answer = question };
    }

    private static bool Same(string address, string own) => own.Length > 0 && address.Equals(own, StringComparison.OrdinalIgnoreCase);
}
