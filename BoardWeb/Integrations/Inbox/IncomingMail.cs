using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.Node.Mail;
using Connect.Node.Tables;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>An email from the mailbox, and what its headers say.</summary>
public sealed record IncomingMail(MimeMessage Message, ArrivedMail Arrived)
{
    /// <summary>The beginning of the Message-ID and of the last reference of the board's answers.</summary>
    public const string AnswerPrefix = "answer-";

    private static readonly string[] OfIdentity = ["Message-ID", "Date", "From", "To", "Cc", "Subject"],
        OfDelivery = ["Delivered-To", "X-Original-To", "Envelope-To"];

    /// <summary>The same on every node, and for a second delivery of the same email. Some programs use a Message-ID twice, or none, so the
    /// content counts too.</summary>
    public string Key => field ??= KeyOf(Message);

    /// <summary>In lower case; empty unless the email names exactly one author.</summary>
    public string From => CountOf(HeaderId.From) == 1 && AddressesIn(Message.From) is [var only] ? only : "";

    /// <summary>The addresses in <c>To</c> and <c>Cc</c>, in lower case.</summary>
    public List<string> Named => [.. AddressesIn(Message.To), .. AddressesIn(Message.Cc)];

    /// <summary><see cref="Named"/>, and the addresses to which servers have delivered it.</summary>
    public List<string> Recipients =>
        [
            .. Named,
            .. Message
                .Headers.Where(header => OfDelivery.Contains(header.Field, StringComparer.OrdinalIgnoreCase))
                .Select(header => header.Value.Trim(' ', '<', '>').ToLowerInvariant()),
        ];

    public ReplySecret? SecretInAddress => Recipients.Select(ReplySecret.In).FirstOrDefault(secret => secret is not null);

    /// <summary>That of the board's nearest email in the thread.</summary>
    public ReplySecret? SecretInThread => Parents.Select(ReplySecret.In).FirstOrDefault(secret => secret is not null);

    public IEnumerable<ReplyMark> MarksInThread => Parents.SelectMany(ReplyMark.In);

    /// <summary>The id of the email that it answers; null if it names none.</summary>
    public string? InReplyTo => IdsIn(HeaderId.InReplyTo).FirstOrDefault();

    /// <summary>Also if its program has dropped the headers of the thread.</summary>
    public bool LooksLikeReply =>
        Parents.Any() || (MailSubject.Of(Title).IsReply && !MailSubject.IsForward(Title)) || MailSubject.WithoutR(Title) is not null;

    /// <summary>The nearest id can be that of a relay.</summary>
    public bool RepliesToAnswer => Parents.Distinct().Take(2).Any(id => id.StartsWith(AnswerPrefix, StringComparison.Ordinal));

    /// <summary>The subject, to tell the sender which email is meant.</summary>
    public string Title => UserText.Cut(UserText.OneLine(ReplySecret.RemoveFrom(Message.Subject ?? "")), BoardLimits.MaxTitle);

    private IEnumerable<string> Parents => IdsIn(HeaderId.InReplyTo).Concat(IdsIn(HeaderId.References).Reverse());

    /// <summary>Whether the only <c>To</c> has this address. Whoever got a signed email can often add <c>Cc</c>, or a second <c>To</c> or
    /// <c>Subject</c>, without breaking its signature.</summary>
    public bool IsPlainlyTo(string? address) =>
        CountOf(HeaderId.To) == 1 && CountOf(HeaderId.Subject) <= 1 && AddressesIn(Message.To).Exists(to => to == address);

    /// <summary>Programs write long ids as encoded words, or fold them. MimeKit finds no ids in those, but decodes the header.</summary>
    private IEnumerable<string> IdsIn(HeaderId name) =>
        Message.Headers.Where(header => header.Id == name).SelectMany(header => IdsOf(header.Value)).Where(id => id.Length > 0);

    private static IEnumerable<string> IdsOf(string text) =>
        text.Contains('<', StringComparison.Ordinal)
            ? text.Split('<').Skip(1).Select(rest => string.Concat(rest.TakeWhile(c => c != '>').Where(c => !char.IsWhiteSpace(c))))
            : text.Split().Where(word => word.Contains('@', StringComparison.Ordinal));

    private int CountOf(HeaderId id) => Message.Headers.Count(header => header.Id == id);

    private static List<string> AddressesIn(InternetAddressList list) =>
        [.. list.Mailboxes.Select(mailbox => mailbox.GetAddress(idnEncode: true).ToLowerInvariant())];

    private static string KeyOf(MimeMessage message)
    {
        using var hash = SHA256.Create();
        using (var stream = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
        {
            stream.Write(Encoding.UTF8.GetBytes(string.Join('\n', OfIdentity.Select(name => message.Headers[name]?.Trim()))));
            foreach (var part in message.BodyParts)
                part.WriteTo(stream, contentOnly: true);
        }
        return Convert.ToHexStringLower(hash.Hash!);
    }
}
