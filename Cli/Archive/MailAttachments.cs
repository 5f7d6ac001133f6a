using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Connect.Node.Files;
using MimeKit;

namespace Connect.Cli.Archive;

/// <summary>
/// Converts the attachments of an email to files of the board, with the same checks as uploads: the type is detected from the content, and
/// images are encoded again. The ids depend only on the email, so repeated imports create the same files.
/// </summary>
/// <param name="mail">The key of the email.</param>
/// <param name="time">The time of the email, which the files get too.</param>
/// <param name="author">The owner of the files.</param>
/// <param name="item">Creates an object from its type, id and fields.</param>
internal sealed class MailAttachments(
    string mail,
    DateTimeOffset time,
    Guid author,
    Func<string, Guid, Action<Utf8JsonWriter>, ArchiveItem> item
)
{
    /// <summary>The maximum number of files of an email, which is the number of images that a post can show.</summary>
    public const int MaxKept = 20;

    private readonly List<ArchiveItem> _items = [];
    private int _seen;

    public int Kept { get; private set; }

    /// <summary>Why pictures were left out.</summary>
    public List<string> Refusals { get; } = [];

    /// <summary>The files. The content of each file comes before it.</summary>
    public IReadOnlyList<ArchiveItem> Items => _items;

    /// <returns>Imports an attachment and returns its Markdown for the post; null if it is not imported.</returns>
    public string? Keep(MimePart part)
    {
        var number = _seen++;
        if (
            Kept == MaxKept
            || IsSignature(part.ContentType)
            || BytesOf(part) is not { Length: > 0 } bytes
            || FileKind.Of(bytes) is not { } kind
        )
            return null;
        if (bytes.Length > (kind.IsPicture ? FileRules.MaxPictureBytes : FileRules.MaxBytes))
            return null;
        var picture = kind.IsPicture ? Draw(bytes, kind, part.FileName) : null;
        if (kind.IsPicture && picture is null)
            return null;
        var file = DerivedId.Of(time, "file", $"{mail}\n{number}");
        var name = FileRules.Name(part.FileName, picture?.Kind ?? kind);
        var content = picture is null ? Content(file, "whole", bytes) : Content(file, picture.Whole);
        Guid? shown = picture?.Shown is { } smaller ? Content(file, smaller) : null;
        _items.Add(item("file", file, json =>
            {
                json.WriteString("author", author);
                json.WriteString("name", name);
                json.WriteString("mediaType", (picture?.Kind ?? kind).Type);
                json.WriteBase64String("sourceHash", SHA256.HashData(bytes));
                json.WriteString("content", content);
                json.WriteNumber("size", picture?.Whole.Bytes.Length ?? bytes.Length);
                if (picture is null)
                    return;
                json.WriteNumber("width", picture.Whole.Width);
                json.WriteNumber("height", picture.Whole.Height);
                if (shown is not { } small)
                    return;
                json.WriteString("shown", small);
                json.WriteNumber("shownSize", picture.Shown!.Bytes.Length);
                json.WriteNumber("shownWidth", picture.Shown.Width);
                json.WriteNumber("shownHeight", picture.Shown.Height);
            }));
        Kept++;
        return FileAddress.Markdown(
            file,
            name,
            picture is null ? null : FileAddress.Sized(name, picture.InPosts.Width, picture.InPosts.Height)
        );
    }

    private CleanPicture? Draw(byte[] bytes, FileKind kind, string? name)
    {
        var result = Pictures.DrawAsync(bytes, kind).GetAwaiter().GetResult();
        var why = result switch
        {
            { Fault: PictureFault.None } => null,
            { MissingPackage: { } package } => $"this machine lacks the package {package}",
            { Fault: PictureFault.NoDecoder } => $"the picture decoder does not start ({result.Detail})",
            { Fault: PictureFault.Unreadable } => "it is damaged",
            _ => "it is too large",
        };
        if (why is not null)
            Refusals.Add($"The picture {FileRules.Name(name, kind)} was left out: {why}.");
        return result.Picture;
    }

    /// <summary>Another release encodes other bytes. A repeated import must not add them to the parts of the stored picture.</summary>
    private Guid Content(Guid file, Drawn picture) => Content(file, Convert.ToHexString(SHA256.HashData(picture.Bytes)), picture.Bytes);

    private Guid Content(Guid file, string which, byte[] bytes)
    {
        var content = DerivedId.Of(time, "content", $"{file:N} {which}");
        for (var i = 0; i < FileRules.PartsOf(bytes.Length); i++)
        {
            var number = i;
            _items.Add(item("file-part", DerivedId.Of(time, "file-part", $"{content:N} {number}"), json =>
                {
                    json.WriteString("content", content);
                    json.WriteNumber("number", number);
                    json.WriteBase64String("bytes", FileRules.Part(bytes, number));
                }));
        }
        return content;
    }

    /// <summary>Digital signatures are not imported, because they would not match the converted text.</summary>
    private static bool IsSignature(ContentType type) =>
        type.IsMimeType("application", "pgp-signature")
        || type.IsMimeType("application", "pkcs7-signature")
        || type.IsMimeType("application", "x-pkcs7-signature");

    /// <summary>The content, with text converted to UTF-8; null if it is empty.</summary>
    private static byte[]? BytesOf(MimePart part)
    {
        if (part is TextPart text)
            return Encoding.UTF8.GetBytes(MailText.Decoded(text));
        if (part.Content is null)
            return null;
        using var decoded = new MemoryStream();
        part.Content.DecodeTo(decoded);
        return decoded.ToArray();
    }
}
