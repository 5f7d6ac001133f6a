using System.Text.Unicode;

namespace Connect.Node.Files;

/// <summary>The type of a file. It is detected from the content only, not from the name or the sender's media type.</summary>
/// <param name="Type">The media type with which the file is served.</param>
/// <param name="Endings">The accepted file name endings. Other names get the first one.</param>
public sealed record FileKind(string Type, bool IsPicture, IReadOnlyList<string> Endings)
{
    public static readonly FileKind Jpeg = new("image/jpeg", true, ["jpg", "jpeg"]);
    public static readonly FileKind Png = new("image/png", true, ["png"]);
    public static readonly FileKind Gif = new("image/gif", true, ["gif"]);
    public static readonly FileKind WebP = new("image/webp", true, ["webp"]);
    public static readonly FileKind Pdf = new("application/pdf", false, ["pdf"]);
    public static readonly FileKind Zip = new("application/zip", false, ["zip", "docx", "xlsx", "pptx", "odt", "ods", "odp", "epub"]);
    public static readonly FileKind Gzip = new("application/gzip", false, ["gz", "tgz"]);

    /// <summary>It is never stored as it is, so it is not in <see cref="All"/>.</summary>
    public static readonly FileKind Heic = new("image/heic", true, ["heic", "heif", "hif"]);

    /// <summary>Includes HTML, SVG and scripts. They are served as plain text, with an ending that no program executes.</summary>
    public static readonly FileKind Text = new(
        "text/plain; charset=utf-8",
        false,
        ["txt", "md", "csv", "log", "json", "diff", "patch", "yaml", "yml", "toml", "ini", "cs", "sql"]
    );

    /// <summary>The endings of all kinds of pictures.</summary>
    public static readonly IReadOnlyList<string> PictureEndings = ["jpg", "jpeg", "png", "gif", "webp", .. Heic.Endings];

    public static readonly IReadOnlyList<FileKind> All = [Jpeg, Png, Gif, WebP, Pdf, Zip, Gzip, Text];

    /// <summary>The kind with this media type; null if there is none.</summary>
    public static FileKind? Named(string type) => All.FirstOrDefault(k => k.Type == type);

    /// <summary>Detects the type of a content; null if it is not allowed.</summary>
    public static FileKind? Of(ReadOnlySpan<byte> bytes) =>
        bytes switch
        {
            [0xFF, 0xD8, 0xFF, ..] => Jpeg,
            [0x89, (byte)'P', (byte)'N', (byte)'G', 0x0D, 0x0A, 0x1A, 0x0A, ..] => Png,
            [(byte)'G', (byte)'I', (byte)'F', (byte)'8', (byte)'7' or (byte)'9', (byte)'a', ..] => Gif,
            [(byte)'R', (byte)'I', (byte)'F', (byte)'F', _, _, _, _, (byte)'W', (byte)'E', (byte)'B', (byte)'P', ..] => WebP,
            [0, 0, 0, var size, (byte)'f', (byte)'t', (byte)'y', (byte)'p', ..] when HasHeicBrand(bytes, size) => Heic,
            [(byte)'%', (byte)'P', (byte)'D', (byte)'F', (byte)'-', ..] => Pdf,
            [(byte)'P', (byte)'K', 3, 4, ..] => Zip,
            [0x1F, 0x8B, 8, ..] => Gzip,
            _ => HasOnlyText(bytes) && Utf8.IsValid(bytes) ? Text : null,
        };

    /// <summary>True for a content that <see cref="Of"/> does not allow because it is text in another encoding than UTF-8. Spreadsheets and
    /// Windows programs often save such files.</summary>
    public static bool IsTextInOtherEncoding(ReadOnlySpan<byte> bytes) =>
        bytes is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] || (HasOnlyText(bytes) && !Utf8.IsValid(bytes));

    /// <summary>Videos and AVIF start with the same box, but list other brands in it.</summary>
    private static bool HasHeicBrand(ReadOnlySpan<byte> bytes, int boxSize)
    {
        for (var at = 8; at < Math.Min(boxSize, bytes.Length); at += 4)
            if (bytes[at..].StartsWith("heic"u8) || bytes[at..].StartsWith("heix"u8))
                return true;
        return false;
    }

    /// <summary>There are no control characters, except those that logs of terminals contain: bell, backspace and colors.</summary>
    private static bool HasOnlyText(ReadOnlySpan<byte> bytes)
    {
        foreach (var b in bytes)
            if (b < 0x20 && b is not ((byte)'\t' or (byte)'\n' or (byte)'\r' or (byte)'\f' or 0x07 or 0x08 or 0x1B))
                return false;
        return true;
    }
}
