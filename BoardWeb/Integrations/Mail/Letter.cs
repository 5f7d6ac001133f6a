using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>What an email says, in the reader's language. <see cref="MailComposer"/> gives it the look of the board. All texts are plain,
/// and addresses can be paths.</summary>
/// <param name="Lead">The first paragraph. Its line breaks are removed, because it often contains what users wrote.</param>
public sealed record Letter(string Subject, string Lead)
{
    /// <summary>Further paragraphs, treated like the first.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    public IReadOnlyList<LetterItem> Items { get; init; } = [];

    /// <summary>Lines that are shown as they are. They must contain no text of a user.</summary>
    public string? Report { get; init; }

    /// <summary>The button.</summary>
    public LetterLink? Action { get; init; }

    /// <summary>Why the reader gets this email.</summary>
    public string? Because { get; init; }

    /// <summary>The address that ends this kind of email with one click (RFC 8058).</summary>
    public string? Unsubscribe { get; init; }

    /// <summary>The email says that an answer to it becomes a post.</summary>
    public bool TakesReplies { get; init; }

    public IReadOnlyList<LetterFile> Files { get; init; } = [];
}

/// <param name="Markdown">The whole text of a post. If it were cut, a spoiler could lose its end and be shown.</param>
public sealed record LetterItem(string? Title, string? Address, string? Byline, string? Markdown)
{
    /// <summary>The text is the board's own, so it is not marked as a quote.</summary>
    public bool IsOfBoard { get; init; }
}

public sealed record LetterLink(string Text, string Address);

/// <summary>An attachment.</summary>
/// <param name="Type">The media type.</param>
public sealed record LetterFile(string Name, string Type, byte[] Bytes)
{
    /// <summary>In base64, so that no mail server changes the line endings of a text.</summary>
    public MimePart ToPart() =>
        new(ContentType.TryParse(Type, out var type) ? type : new("application", "octet-stream"))
        {
            Content = new MimeContent(new MemoryStream(Bytes, writable: false)),
            ContentDisposition = new(ContentDisposition.Attachment),
            ContentTransferEncoding = ContentEncoding.Base64,
            FileName = Name,
        };
}
