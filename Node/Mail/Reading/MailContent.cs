using System.Text;
using MimeKit;

namespace Connect.Node.Mail;

/// <summary>The whole text of an email in both forms, and its files. A picture in the text is a line with a mark.</summary>
internal sealed class MailContent
{
    public const string MarkStart = "[inline-picture-";

    /// <summary>Larger pictures are screenshots or photos. Bytes in Base64.</summary>
    private const int MaxLogo = 30_000;

    /// <summary>The characters of each form that are read. An answer is near the start, or below a quote of one post.</summary>
    private const int MaxText = 1 << 20;

    /// <summary>Attached emails that are read.</summary>
    private const int MaxForwarded = 10;

    private readonly List<MimePart> _files;

    /// <summary>The pictures that HTML shows. They are no attachments, so they are left out with a quote or signature.</summary>
    private readonly HashSet<MimePart> _embedded = [];
    private readonly HashSet<string> _logos = [];
    private readonly List<string> _forwarded = [];

    public MailContent(MimeMessage mail)
    {
        var parts = MailParts.Of(mail, prefersHtml: true);
        _files = [.. parts.OfType<MimePart>().Where(IsFile)];
        Rich = TextOf(parts);
        var plain = MailParts.Of(mail);
        if (parts.Any(IsHtml) && !plain.Any(IsHtml) && TextOf(plain) is var text && !string.IsNullOrWhiteSpace(text.Text))
            Plain = text;
        foreach (var attached in parts.OfType<MessagePart>().Select(part => part.Message).OfType<MimeMessage>().Take(MaxForwarded))
            AddForwarded(attached);
    }

    /// <summary>The text from HTML, if the email has any.</summary>
    public MailText.Part Rich { get; }

    /// <summary>Null unless the email has both forms.</summary>
    public MailText.Part? Plain { get; }

    /// <summary>The marks of small pictures.</summary>
    public IReadOnlySet<string> Logos => _logos;

    /// <summary>The attached emails as quotes.</summary>
    public IReadOnlyList<string> Forwarded => _forwarded;

    /// <summary>Plain text is closer to what was typed, but can lack pictures, line breaks, and marks of signatures and quotes.</summary>
    /// <param name="own">The person's part of <see cref="Rich"/>.</param>
    public bool NeedsHtml(string own) =>
        _files.Exists(file => own.Contains(MarkOf(file), StringComparison.Ordinal))
        || Rich.Text.Contains($"\n{Signature.Start}", StringComparison.Ordinal)
        || (HasQuote(Rich.Text) && !HasQuote(Plain?.Text ?? ""))
        || JoinedLines.AreIn(Plain?.Text ?? "", Rich.Text);

    /// <summary>The attachments, and the pictures that are still in the text.</summary>
    public List<WrittenFile> FilesOf(string markdown) =>
        [
            .. _files
                .Select(file => new WrittenFile(
                    NameOf(file),
                    file,
                    MarkOf(file) is var mark && markdown.Contains(mark, StringComparison.Ordinal) ? mark : null
                ))
                .Where(file => file.Mark is not null || !_embedded.Contains(file.Part)),
        ];

    /// <summary>For a text that is shown without its pictures.</summary>
    public string WithNamesOfPictures(string text) =>
        text.Contains(MarkStart, StringComparison.Ordinal)
            ? _files.Aggregate(text, (all, file) => all.Replace(MarkOf(file), NameOf(file), StringComparison.Ordinal))
            : text;

    private static bool HasQuote(string text) => text.StartsWith('>') || text.Contains("\n>", StringComparison.Ordinal);

    private static bool IsHtml(MimeEntity part) => part is TextPart { IsHtml: true } && MailParts.IsText(part);

    /// <summary>Programs add signatures, keys and the metadata of macOS by themselves.</summary>
    private static bool IsFile(MimePart part) =>
        !MailParts.IsText(part)
        && part.Content is not null
        && !MailParts.IsSignature(part.ContentType)
        && part.ContentType.MimeType.ToLowerInvariant() is not ("application/pgp-keys" or "application/applefile")
        && part.FileName is not ("smime.p7s" or "signature.asc" or "OpenPGP_signature" or "OpenPGP_signature.asc");

    private static string NameOf(MimePart file)
    {
        if (MailLine.Of(file.FileName) is { Length: > 0 } name)
            return name;
        return MimeTypes.TryGetExtension(file.ContentType.MimeType, out var extension) ? $"file{extension}" : "file";
    }

    private string MarkOf(MimePart file) => $"{MarkStart}{_files.IndexOf(file) + 1}]";

    private string? MarkOfEmbedded(string address)
    {
        var id = address.StartsWith("cid:", StringComparison.OrdinalIgnoreCase) ? Uri.UnescapeDataString(address[4..]) : null;
        if (id is null || _files.Find(file => file.ContentId == id) is not { } picture)
            return null;
        _embedded.Add(picture);
        if (picture.Content?.Stream is { CanSeek: true, Length: <= MaxLogo })
            _logos.Add(MarkOf(picture));
        return MarkOf(picture);
    }

    private MailText.Part TextOf(IReadOnlyList<MimeEntity> parts)
    {
        var (text, isFlowed) = (new StringBuilder(), false);
        for (var i = 0; i < parts.Count && text.Length < MaxText; i++)
        {
            if (MailParts.IsText(parts[i]))
            {
                var part = parts[i] is TextPart { IsHtml: true } html
                    ? new(HtmlText.Of(MailLine.Cut(MailText.Decoded(html), MaxText), new(MarkOfEmbedded)), true, false)
                    : MailText.Of(parts[i]);
                isFlowed |= part.IsFlowed;
                text.Append(part.Text).Append("\n\n");
            }
            // Apple Mail splits the text at each picture.
            else if (parts[i] is MimePart { IsAttachment: false } file && IsBetweenTexts(file, parts.Skip(i)))
                text.Append(MarkOf(file)).Append("\n\n");
        }
        return new(MailLine.Cut(text.ToString(), MaxText), isFlowed, false);
    }

    private bool IsBetweenTexts(MimePart file, IEnumerable<MimeEntity> following) =>
        file.ContentType.IsMimeType("image", "*") && _files.Contains(file) && !_embedded.Contains(file) && following.Any(MailParts.IsText);

    private void AddForwarded(MimeMessage mail)
    {
        var parts = MailParts.Of(mail);
        _files.AddRange(parts.OfType<MimePart>().Where(IsFile));
        var text = string.Join("\n\n", parts.Where(MailParts.IsText).Select(part => MailText.Of(part).Text));
        var headers = mail.Headers.Where(header => header.Id is HeaderId.From or HeaderId.Date or HeaderId.Subject).Take(3);
        string[] lines =
        [
            .. headers.Select(header => $"{header.Field}: {MailLine.Of(MailCharset.Text(mail.Headers, header))}"),
            "",
            .. ReplyLine.Trimmed(BoardFooter.Without(ReplyLine.In(MailLine.Cut(text, MaxText)))).Select(line => line.Source),
        ];
        _forwarded.Add(string.Join('\n', lines.Select(line => $"> {line}")));
    }
}
