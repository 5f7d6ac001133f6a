using MimeKit;
using MimeKit.Tnef;

namespace Connect.Node.Mail;

/// <summary>Finds the texts and attachments of an email. Of several forms of a text it takes one, and it opens winmail.dat.</summary>
public static class MailParts
{
    /// <summary>Limits for malformed emails. Mail programs nest about five levels.</summary>
    private const int MaxDepth = 20,
        MaxParts = 100;

    /// <param name="prefersHtml">Takes HTML with its pictures instead of plain text.</param>
    /// <returns>In their order: texts (<see cref="IsText"/>), attached emails (<see cref="MessagePart"/>) and files.</returns>
    public static IReadOnlyList<MimeEntity> Of(MimeMessage mail, bool prefersHtml = false)
    {
        var found = new List<MimeEntity>();
        Collect(mail.Body, found, prefersHtml, 0);
        return found;
    }

    public static bool IsText(MimeEntity entity) =>
        entity is Multipart
        || (
            entity is TextPart { IsAttachment: false } text
            && string.IsNullOrEmpty(text.FileName)
            && (text.IsPlain || text.IsHtml || text.IsFlowed || text.IsEnriched)
        );

    /// <summary>Digital signatures are not kept, because they would not match the converted text.</summary>
    public static bool IsSignature(ContentType type) =>
        type.IsMimeType("application", "pgp-signature")
        || type.IsMimeType("application", "pkcs7-signature")
        || type.IsMimeType("application", "x-pkcs7-signature");

    private static void Collect(MimeEntity? entity, List<MimeEntity> found, bool prefersHtml, int depth)
    {
        if (depth > MaxDepth || found.Count >= MaxParts)
            return;
        switch (entity)
        {
            case MultipartAlternative alternative when Alternative(alternative, prefersHtml, depth) is { } best:
                Collect(best, found, prefersHtml, depth + 1);
                break;
            case MultipartRelated { Root: { } root } when !prefersHtml:
                Collect(root, found, prefersHtml, depth + 1); // the other parts are images of the HTML text
                break;
            case Multipart { Count: 0 } parts: // the boundary is missing or wrong
                if (!string.IsNullOrWhiteSpace(parts.Preamble))
                    found.Add(parts);
                break;
            case Multipart parts:
                foreach (var part in parts)
                    Collect(part, found, prefersHtml, depth + 1);
                break;
            case TnefPart outlook when WinmailParts.Of(outlook, withText: !found.Exists(IsText)) is { } inner:
                foreach (var part in inner)
                    Collect(part, found, prefersHtml, depth + 1);
                break;
            case MessagePart or MimePart:
                found.Add(entity);
                break;
        }
    }

    /// <summary>The preferred form of a text, else the other one, else the last part.</summary>
    private static MimeEntity? Alternative(MultipartAlternative parts, bool prefersHtml, int depth) =>
        parts.FirstOrDefault(p => Holds(p, t => prefersHtml ? t.IsHtml : t.IsPlain, depth))
        ?? parts.FirstOrDefault(p => Holds(p, t => t.IsPlain || t.IsHtml, depth))
        ?? parts.LastOrDefault();

    private static bool Holds(MimeEntity entity, Func<TextPart, bool> text, int depth) =>
        depth <= MaxDepth
        && entity switch
        {
            TextPart part => text(part),
            Multipart parts => parts.Any(p => Holds(p, text, depth + 1)),
            _ => false,
        };
}
