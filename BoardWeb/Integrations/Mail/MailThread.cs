using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Inbox;
using Connect.Node.Mail;
using Connect.Node.Settings;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Makes the emails of a topic a thread. If the board reads a mailbox, each Message-ID has a <see cref="ReplySecret"/>, which a
/// reply brings back in <c>In-Reply-To</c>. So the mailbox needs no plus-addressing. Relays can replace that id, so the last
/// reference is the <see cref="ReplyMark"/> of the email itself.</summary>
public sealed class MailThread(Senders senders, TopicReader topics, MailIds ids, ExpectedReaders readers, NodeSettings settings)
{
    public bool TakesReplies => settings.Inbox().IsSetUp;

    /// <summary>Sets <c>Message-ID</c>, <c>References</c>, <c>In-Reply-To</c>, <c>Reply-To</c> and <c>List-Post</c>. Every node gives a
    /// post the same id, so that mail programs can drop a repetition.</summary>
    public async Task JoinAsync(
        MimeMessage message,
        AccountView account,
        CallbackMessage call,
        InboxSettings inbox,
        CancellationToken cancel
    )
    {
        var recipient = message.To.Mailboxes.First().GetAddress(idnEncode: true);
        var reader = inbox.IsSetUp && !call.IsNotice ? await senders.OfAsync(account, cancel) : null;
        message.MessageId = call.IsFirst ? IdOf("topic", call.Topic) : IdOf("post", call.Post);
        // The other ids change with the cluster key, the mailbox and the secret. This root never does, and old emails have it too.
        if (!call.IsNotice)
            message.References.Add($"topic-{call.Topic:N}-{account.Id:N}@{MailDomain.Of(settings)}");
        if (!call.IsFirst)
        {
            message.References.Add(IdOf("topic", call.Topic));
            if (call.RepliesTo is { } parent && parent != (await topics.OpeningAsync(call.Topic, cancel))?.Post)
                message.References.Add(IdOf("post", parent));
            message.InReplyTo = message.References[^1];
        }
        if (reader is null)
            return;
        var mark = new ReplyMark(
            reader.SecretFor(inbox, call.IsFirst ? call.Topic : call.Post),
            await readers.StampAsync(call.Topic, cancel)
        );
        message.References.Add($"{mark.Text}@{MailDomain.Of(settings)}");
        var address = inbox.PlusAddressing ? inbox.Address.Replace("@", $"+{mark.Secret.Text}@", StringComparison.Ordinal) : inbox.Address;
        message.ReplyTo.Add(new MailboxAddress("", address));
        message.Headers[HeaderId.ListPost] = $"<mailto:{address}>";

        string IdOf(string kind, Guid id) => ids.Of(reader?.SecretFor(inbox, id).Text ?? $"{kind}-{id:N}-{account.Id:N}", recipient);
    }
}
