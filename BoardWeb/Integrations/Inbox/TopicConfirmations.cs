using System.Security.Cryptography;
using System.Text.Encodings.Web;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Mail;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>A new topic that its sender must confirm. Its text stays in the mailbox, because anybody can have written it.</summary>
/// <param name="State">As in <see cref="Sender"/>.</param>
/// <param name="Address">That of the channel.</param>
/// <param name="Key">With <paramref name="At"/> and <paramref name="Size"/>, it finds the email.</param>
public sealed record AskedTopic(Guid Account, string State, string Address, string Title, string Key, DateTimeOffset At, long Size)
{
    /// <summary>In characters. They make the link longer.</summary>
    private const int MaxBeginning = 100;

    /// <summary>The first words as plain text, by which the sender knows the email.</summary>
    public string Beginning { get; init; } = "";

    public static AskedTopic Of(IncomingMail mail, Sender sender, string address) =>
        new(sender.Account.Id, sender.State, address, mail.Title, mail.Key, mail.Arrived.At, mail.Arrived.Size)
        {
            Beginning = BeginningOf(WrittenMail.Of(mail.Message, isReply: false)),
        };

    private static string BeginningOf(WrittenMail mail)
    {
        var marks = mail.Files.Select(file => file.Mark).OfType<string>();
        var text = marks.Aggregate(ReplySecret.RemoveFrom(mail.Markdown), (all, mark) => all.Replace(mark, "", StringComparison.Ordinal));
        return UserText.Cut(UserText.OneLine(MailedPost.Of(text, null, null).Text), MaxBeginning);
    }
}

/// <summary>The links that confirm new topics. Every node can check them, and nothing is stored.</summary>
public sealed class TopicConfirmations(ExpiringTokens tokens, Senders senders)
{
    public const int ValidDays = 3;

    /// <summary>In characters.</summary>
    private const int MaxToken = 4000;

    private static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly ExpiringTokens _tokens = tokens.For("mail-topic");

    public string LinkTo(AskedTopic topic) =>
        $"/mail/topic?token={_tokens.Protect(JsonSerializer.Serialize(topic, Json), TimeSpan.FromDays(ValidDays))}";

    /// <summary>Null if the token is not valid or has expired, or if <see cref="Sender.State"/> has changed.</summary>
    public async Task<(AskedTopic Topic, Sender Sender)?> FindAsync(string? token, CancellationToken cancel) =>
        Read(token) is { } topic && await senders.OfAsync(topic.Account, cancel) is { } sender && sender.State == topic.State
            ? (topic, sender)
            : null;

    private AskedTopic? Read(string? token)
    {
        try
        {
            return token is { Length: > 0 and <= MaxToken } ? JsonSerializer.Deserialize<AskedTopic>(_tokens.Unprotect(token), Json) : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
