using System.Text.RegularExpressions;
using Connect.Node.Files;
using MimeKit;
using MimeKit.Utils;

namespace Connect.Node.Mail;

/// <summary>A report that an email has not reached a recipient. Anybody can write one, so check <paramref name="OriginalId"/>.</summary>
/// <param name="Recipient">The address to which the email was sent.</param>
/// <param name="IsPermanent">False for a delay, and if the server gave up after temporary errors.</param>
/// <param name="Status">See <see cref="DeliveryStatus.Of"/>.</param>
/// <param name="OriginalId">The <see cref="IdHeader"/> of the email, or else its Message-ID, without brackets.</param>
public sealed partial record Bounce(string Recipient, bool IsPermanent, string Status, string? OriginalId)
{
    /// <summary>The header with the board's id of an email. Relays like Amazon SES replace the Message-ID.</summary>
    public const string IdHeader = "X-Connect-Id";

    /// <summary>The board writes to one recipient at a time.</summary>
    private const int MaxRecipients = 20;

    /// <summary>The characters of a report that are read: its explanation, and the headers of the email.</summary>
    private const int MaxText = 64 << 10;

    private const string AddressPattern = @"(?<address>[\w.+=%'#&/-]{1,64}@[\w-]{1,63}(?:\.[\w-]{1,63}){0,8})";

    private const RegexOptions AnyCase = RegexOptions.CultureInvariant | RegexOptions.IgnoreCase | RegexOptions.Multiline;

    /// <summary>One bounce for each recipient; none if the email is no such report.</summary>
    public static IReadOnlyList<Bounce> In(MimeMessage mail)
    {
        var parts = MailParts.Of(mail);
        var report = parts.OfType<MimePart>().FirstOrDefault(IsReport);
        if (report is null && !IsFromServer(mail))
            return [];
        var text = string.Join('\n', parts.Where(MailParts.IsText).Select(part => MailLine.Cut(MailText.Of(part).Text, MaxText)));
        text = MailLine.Cut(text, MaxText).ReplaceLineEndings("\n");
        var id = IdOf(mail, parts, text);
        var fields = report is null ? text : Content(report);
        var found = Action().IsMatch(fields) && RecipientField().IsMatch(fields) ? Reported(fields, id) : Explained(mail, text, id);
        return [.. found.DistinctBy(bounce => bounce.Recipient, StringComparer.OrdinalIgnoreCase).Take(MaxRecipients)];
    }

    private static bool IsReport(MimePart part) =>
        part.ContentType.IsMimeType("message", "delivery-status") || part.ContentType.IsMimeType("message", "global-delivery-status");

    /// <summary>People and absence notes also write from "postmaster" or without a return path, so the subject must fit too.</summary>
    private static bool IsFromServer(MimeMessage mail)
    {
        var from = mail.Headers[HeaderId.From] ?? "";
        return mail.Headers.Contains("X-Failed-Recipients")
            || from.Contains("mailer-daemon", StringComparison.OrdinalIgnoreCase)
            || (
                (from.Contains("postmaster", StringComparison.OrdinalIgnoreCase) || mail.Headers[HeaderId.ReturnPath]?.Trim() == "<>")
                && FailureSubject().IsMatch(mail.Subject ?? "")
            );
    }

    private static string Content(MimePart part)
    {
        using var bytes = new MemoryStream();
        part.Content?.DecodeTo(bytes);
        return MailLine.Cut(TextBytes.Decode(bytes.ToArray()), MaxText).ReplaceLineEndings("\n");
    }

    /// <summary>A report in the standard form (RFC 3464) has a paragraph of fields for each recipient.</summary>
    private static IEnumerable<Bounce> Reported(string fields, string? id)
    {
        foreach (var group in fields.Split("\n\n"))
        {
            var action = Action().Match(group).Groups[1].Value.ToLowerInvariant();
            // If the email was passed on, only the original recipient is known to the board.
            var recipient = RecipientField().Matches(group).OrderBy(field => field.Groups["final"].Success).FirstOrDefault();
            if (recipient is not null && action is "failed" or "failure" or "delayed" or "expired")
                yield return Of(recipient.Groups["address"].Value, StatusField().Match(group).Value + group, action == "delayed", id);
        }
    }

    /// <summary>Exim, qmail and others list the addresses in a text, each followed by its error.</summary>
    private static IEnumerable<Bounce> Explained(MimeMessage mail, string text, string? id)
    {
        var explanation = Copy().Match(text) is { Success: true } copy ? text[..copy.Index] : text;
        var isDelay = Delay().IsMatch($"{mail.Subject}\n{explanation}");
        var listed = Listed().Matches(explanation).Take(MaxRecipients).ToList();
        var failed = Address().Matches(MailLine.Of(mail.Headers["X-Failed-Recipients"])).Select(address => address.Value).ToList();
        var recipients = failed.Count > 0 ? failed : listed.ConvertAll(line => line.Groups["address"].Value);
        foreach (var recipient in recipients)
        {
            var start = listed.Find(line => line.Groups["address"].Value == recipient)?.Index ?? 0;
            yield return Of(recipient, explanation[start..], isDelay, id);
        }
    }

    private static Bounce Of(string recipient, string error, bool isDelay, string? id)
    {
        var kind = isDelay ? '4' : '5';
        if (!isDelay && ReplyCode().Match(error) is { Success: true } reply)
            kind = reply.Value[0];
        var status = DeliveryStatus.Of(error, kind);
        return new(recipient, !isDelay && status[0] == '5', status, id);
    }

    private static string? IdOf(MimeMessage mail, IReadOnlyList<MimeEntity> parts, string text)
    {
        var messages = parts.OfType<MessagePart>().Select(part => part.Message).OfType<MimeMessage>();
        if (messages.Select(IdOf).FirstOrDefault(id => id is not null) is { } attached)
            return attached;
        var copies = parts.OfType<MimePart>().Where(part => !MailParts.IsText(part) && part.ContentType.MediaType is "text" or "message");
        var fields = copies.Select(Content).Append(text).SelectMany(copy => IdField().Matches(copy));
        var header = fields.OrderByDescending(found => found.Groups["own"].Success).FirstOrDefault();
        var ids = header?.Groups[1].Value ?? mail.Headers[HeaderId.InReplyTo] ?? mail.Headers[HeaderId.References] ?? "";
        return MimeUtils.EnumerateReferences(ids).LastOrDefault();
    }

    private static string? IdOf(MimeMessage copy) =>
        MimeUtils.EnumerateReferences(copy.Headers[IdHeader] ?? "").FirstOrDefault() ?? copy.MessageId;

    [GeneratedRegex(AddressPattern, AnyCase)]
    private static partial Regex Address();

    [GeneratedRegex(@"^(?:original|(?<final>final))-recipient: {0,9}(?:[\w-]{1,20} ?;)?\s{0,20}<?" + AddressPattern, AnyCase)]
    private static partial Regex RecipientField();

    [GeneratedRegex(@"^action: {0,9}(\w+)", AnyCase)]
    private static partial Regex Action();

    [GeneratedRegex(@"^status:.*\n?", AnyCase)]
    private static partial Regex StatusField();

    [GeneratedRegex(@"^[ \t]{0,9}(?:message-id|(?<own>" + IdHeader + @")):\s{0,20}(<[^<>\s]{1,500}>)", AnyCase)]
    private static partial Regex IdField();

    /// <summary>An address at the start of a line, or in a link of Exchange, or after the words of a server.</summary>
    [GeneratedRegex(
        @"(?:^[ \t*-]{0,20}[<""]?|<mailto:|(?:delivering your mail|wasn't delivered|be delivered) to:? <?)" + AddressPattern,
        AnyCase
    )]
    private static partial Regex Listed();

    [GeneratedRegex(@"(?<![\w.=-])[45][0-7]\d(?=[ -])", RegexOptions.CultureInvariant)]
    private static partial Regex ReplyCode();

    /// <summary>The start of the copy of the email, whose text must not be read as the report.</summary>
    [GeneratedRegex(
        @"^(?:[ -]{0,20}(?:this is a copy|below this line|below is a copy|original message|the header of the original)"
            + @"|(?:received|return-path|dkim-signature|message-id):)",
        AnyCase
    )]
    private static partial Regex Copy();

    [GeneratedRegex(
        @"\(delay\)|^(?:warning: |delivery (?:is )?delayed|delayed mail|zustellung verzögert)|(?:has been|is) delayed"
            + @"|not yet been delivered|warning (?:message )?only|only a (?:temporary failure )?warning"
            + @"|will (?:be retried|keep trying|continue to try|retry)",
        AnyCase
    )]
    private static partial Regex Delay();

    [GeneratedRegex(
        @"^(?:undeliver|unzustellbar|returned mail|failure notice|(?:mail )?delivery (?:status|fail|has failed|delayed)|non remis)",
        AnyCase
    )]
    private static partial Regex FailureSubject();
}
