using System.Security.Cryptography;
using Connect.Importers.Transfer;
using Connect.Node.Mail;
using MimeKit;
using MimeKit.Utils;

namespace Connect.Importers.Lists;

/// <summary>The headers of an email that are needed for an import.</summary>
/// <param name="Key">The Message-ID, or a hash of the email if it has none.</param>
/// <param name="References">The earlier emails of its thread, the nearest last; at most <see cref="MaxReferences"/>.</param>
/// <param name="Subject">The decoded subject without line breaks; may be empty.</param>
/// <param name="KeyWithSender">The key if another email has the same Message-ID.</param>
/// <param name="Time">The time, between 1970 and now.</param>
/// <param name="TimeNote">Why the time differs from the Date header; null if it does not.</param>
internal sealed record MailHeaders(
    string Key,
    IReadOnlyList<string> References,
    string Subject,
    string KeyWithSender,
    MailSender Sender,
    DateTimeOffset Time,
    string? TimeNote
)
{
    /// <summary>The maximum number of references: the first one, which identifies the thread, and the nearest ones.</summary>
    public const int MaxReferences = 32;

    /// <summary>The start of the key of an email without a Message-ID.</summary>
    public const string HashPrefix = "sha256:";

    /// <summary>If the Date is later than the arrival by more than this, the sender's clock was wrong. One day.</summary>
    private static readonly TimeSpan ClockSlack = TimeSpan.FromDays(1);

    /// <summary>The addresses of lists that have sent the email on.</summary>
    public IReadOnlyList<string> Lists { get; private init; } = [];

    /// <summary>The addresses in To.</summary>
    public IReadOnlyList<string> Recipients { get; private init; } = [];

    /// <summary>What <see cref="KeyWithSender"/> can have been in an earlier import.</summary>
    public IReadOnlyList<string> EarlierKeys { get; private init; } = [];

    /// <summary>The subject without prefixes like "Re:", in lower case. It is used to match replies without references.</summary>
    public string BaseSubject => MailSubject.Of(Subject).Text.ToLowerInvariant();

    public bool IsReply => MailSubject.Of(Subject).IsReply;

    /// <summary>The subject without "R:", which Italian programs put before replies; null if it does not start with it.</summary>
    public string? PerhapsRepliesTo => MailSubject.WithoutR(Subject)?.ToLowerInvariant();

    /// <exception cref="FormatException">The headers are not valid.</exception>
    public static MailHeaders Of(RawMail mail, DateTimeOffset? previous, DateTimeOffset now, MailRules rules)
    {
        using var stream = Streams.Of(mail.Bytes);
        var headers = HeaderList.Load(MailParser.Options, stream);
        if (headers.Count == 0)
            throw new FormatException("The email has no headers.");
        if (!headers.Contains(HeaderId.From) && !headers.Contains(HeaderId.Date) && !headers.Contains(HeaderId.Subject))
            throw new FormatException("The email has no From, Date or Subject header.");
        var id = IdsIn(headers[HeaderId.MessageId]) is [var first, ..] ? first : null;
        if (rules == MailRules.First)
            id = MimeUtils.ParseMessageId(headers[HeaderId.MessageId]?.Trim() ?? "");
        // Some programs name several emails in In-Reply-To, or the address of the author before the id. The first known one counts.
        var references = IdsIn(headers[HeaderId.References]).Concat(IdsIn(headers[HeaderId.InReplyTo]).Take(3).Reverse()).ToList();
        if (references.Count > MaxReferences)
            references = [references[0], .. references[^(MaxReferences - 1)..]];
        var (time, note) = TimeOf(headers, mail, previous, now, rules == MailRules.First ? MailDate.Standard : MailDate.Of);
        var key = string.IsNullOrEmpty(id) ? HashOf(mail.Bytes.Span) : id;
        var sender = SenderInIds.Of(headers);
        return new(
            key,
            references,
            MailLine.Of(MailCharset.Header(headers, HeaderId.Subject)),
            KeyWith(sender),
            MailSender.Of(headers),
            time,
            note
        )
        {
            Lists = MailingList.AddressesIn(headers),
            Recipients = [.. MailSender.Written(headers, "To").Select(to => MailSender.PersonOf(to).Address)],
            EarlierKeys = [.. SenderInIds.EarlierForms(sender).Select(KeyWith)],
        };

        string KeyWith(string from) => $"{key} {MailThreads.Hash($"{from} {(note is null ? time.ToUnixTimeSeconds() : 0)}")}";
    }

    /// <summary>The key of an email without a Message-ID.</summary>
    public static string HashOf(ReadOnlySpan<byte> mail) => HashPrefix + Convert.ToHexString(SHA256.HashData(mail));

    /// <summary>The ids in a header. Without valid ones, all words with "@" count, because some programs omit the brackets.</summary>
    private static List<string> IdsIn(string? header)
    {
        if (string.IsNullOrWhiteSpace(header))
            return [];
        header = header.Trim();
        List<string> ids = [.. MimeUtils.EnumerateReferences(header).Where(id => id.Length > 0)];
        return ids.Count > 0
            ? ids
            :
            [
                .. header
                    .Split([' ', '\t', '\r', '\n', '<', '>', ','], StringSplitOptions.RemoveEmptyEntries)
                    .Where(word => word.Contains('@', StringComparison.Ordinal)),
            ];
    }

    /// <summary>A subject as a title of at most 200 characters.</summary>
    public static string Title(string subject) =>
        MailSubject.Of(subject).Text is { Length: > 0 } text ? MailLine.Cut(text, 200) : "(no subject)";

    /// <summary>
    /// The Date, unless it is before 1970, in the future, or much later than the arrival. Otherwise the arrival, else the time of the
    /// previous email, else 1970. The result does not depend on the time of the import, so repeated imports create the same ids.
    /// </summary>
    private static (DateTimeOffset Time, string? Note) TimeOf(
        HeaderList headers,
        RawMail mail,
        DateTimeOffset? previous,
        DateTimeOffset now,
        Func<string, DateTimeOffset?> dateOf
    )
    {
        var said = Parsed(headers[HeaderId.Date]);
        var received = headers[HeaderId.Received] ?? "";
        var arrived = Parsed(received[(received.LastIndexOf(';') + 1)..])
            ?? (MboxReader.TimeOf(mail.Marker) is { } told && IsPossible(told) ? told : null);
        if (said is { } sent && !(sent > arrived + ClockSlack))
            return (sent, null);
        arrived ??= mail.Stored <= now ? mail.Stored : null;
        var why = headers[HeaderId.Date] is { } wrong
            ? $"the Date header is not valid ({MailLine.Cut(MailLine.Of(wrong), 60)})"
            : "there is no Date header";
        return arrived is { } there ? (there, $"{why}, so the time of arrival is used")
            : previous is { } before ? (before, $"{why}, so the time of the previous email is used")
            : (DateTimeOffset.UnixEpoch, $"{why}, so 1970 is used");

        DateTimeOffset? Parsed(string? text) => dateOf(text?.Trim() ?? "") is { } time && IsPossible(time) ? time.ToUniversalTime() : null;

        bool IsPossible(DateTimeOffset time) => time >= DateTimeOffset.UnixEpoch && time <= now;
    }
}
