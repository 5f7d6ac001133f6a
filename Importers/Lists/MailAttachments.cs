using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Importers.Moving;
using Connect.Importers.Transfer;
using Connect.Node.Files;
using Connect.Node.Mail;
using MimeKit;

namespace Connect.Importers.Lists;

/// <summary>
/// Converts the attachments of an email to files of the board. The ids depend only on the email, so repeated imports create the same
/// files.
/// </summary>
/// <param name="mail">The key of the email.</param>
/// <param name="time">The time of the email, which the files get too.</param>
/// <param name="author">The owner of the files.</param>
/// <param name="item">Creates an object from its type, id and fields.</param>
internal sealed class MailAttachments(
    string mail,
    DateTimeOffset time,
    Guid author,
    FileTerms terms,
    Func<string, Guid, Action<Utf8JsonWriter>, ArchiveItem> item
)
{
    /// <summary>The maximum number of files of an email, which is the number of images that a post can show.</summary>
    public const int MaxKept = 20;

    private readonly List<ImportedFile> _files = [];
    private int _seen;

    public int Kept => _files.Count;

    /// <summary>Why files were left out.</summary>
    public List<string> Refusals { get; } = [];

    /// <summary>The files. The content of each file comes before it.</summary>
    public IEnumerable<ArchiveItem> Items =>
        _files.SelectMany(file =>
        {
            var own = Item("file", file.Id, file.Fields!);
            return file.Contents.SelectMany(content => content.Parts(own, _ => null)).Append(own);
        });

    /// <returns>Imports an attachment and returns its Markdown for the post; null if it is not imported.</returns>
    public string? Keep(MimePart part)
    {
        var number = _seen++;
        if (Kept == MaxKept || MailParts.IsSignature(part.ContentType) || BytesOf(part) is not { } bytes)
            return null;
        var (kind, why) = terms.Check(part.FileName, bytes, bytes.Length);
        if (kind is null)
        {
            // Other types are too frequent for a note each.
            if (bytes.Length > 0 && FileKind.Of(bytes) is { } known)
                Refusals.Add($"The file {FileRules.Name(part.FileName, known)} was left out: {why}.");
            return null;
        }
        var id = DerivedId.Of(time, "file", $"{mail}\n{number}");
        var (file, fault) = ImportedFile.Of(id, author, part.FileName, OriginalFile.Of(kind, bytes), null);
        if (file is null)
        {
            Refusals.Add($"The picture {FileRules.Name(part.FileName, kind)} was left out: {fault}.");
            return null;
        }
        _files.Add(file);
        return file.Markdown;
    }

    private ArchiveItem Item(string type, Guid id, JsonObject fields) => item(type, id, json => ObjectLines.WriteFields(json, fields));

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
