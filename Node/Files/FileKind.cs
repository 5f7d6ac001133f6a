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

    /// <summary>Only a logo is decoded as this kind. <see cref="Of"/> never finds it, and it is not in <see cref="All"/>.</summary>
    public static readonly FileKind Svg = new("image/svg+xml", true, ["svg"]);

    /// <summary>Includes HTML, SVG and scripts. They are served as plain text, with an ending that no program executes.</summary>
    public static readonly FileKind Text = new(
        "text/plain; charset=utf-8",
        false,
        ["txt", "md", "csv", "tsv", "log", "json", "diff", "patch", "yaml", "yml", "toml", "ini", "cs", "sql"]
    );

    /// <summary>Text as spreadsheets and Windows programs save it. Windows-1252 includes Latin-1.</summary>
    public static readonly FileKind WesternText = Text with { Type = "text/plain; charset=windows-1252" },
        Utf16Text = Text with { Type = "text/plain; charset=utf-16" },
        Utf16LittleEndianText = Text with { Type = "text/plain; charset=utf-16le" },
        Utf16BigEndianText = Text with { Type = "text/plain; charset=utf-16be" };

    /// <summary>Text in an encoding that its bytes do not tell, such as Windows-1251 or Shift JIS.</summary>
    public static readonly FileKind OtherText = Text with { Type = "text/plain" };

    /// <summary>The endings of all kinds of pictures.</summary>
    public static readonly IReadOnlyList<string> PictureEndings = ["jpg", "jpeg", "png", "gif", "webp", .. Heic.Endings];

    public static readonly IReadOnlyList<FileKind> All =
    [
        Jpeg,
        Png,
        Gif,
        WebP,
        Pdf,
        Zip,
        Gzip,
        Text,
        WesternText,
        Utf16Text,
        Utf16LittleEndianText,
        Utf16BigEndianText,
        OtherText,
    ];

    /// <summary>Western words have at most this many letters in a row that are not ASCII. Words of other scripts have more.</summary>
    private const int MaxWesternRun = 3;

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
            [0xFF, 0xFE, ..] => IsUtf16(bytes, bigEndian: false) ? Utf16Text : null,
            [0xFE, 0xFF, ..] => IsUtf16(bytes, bigEndian: true) ? Utf16Text : null,
            _ when !HasOnlyText(bytes) => Utf16WithoutMark(bytes),
            _ when Utf8.IsValid(bytes) => Text,
            _ => IsWestern(bytes) ? WesternText : OtherText,
        };

    /// <summary>For a content that <see cref="Of"/> does not allow: true if it begins like text in UTF-16 or UTF-32.</summary>
    public static bool IsTextInOtherEncoding(ReadOnlySpan<byte> bytes) =>
        bytes is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, 0, 0xFE, 0xFF, ..];

    /// <summary>Videos and AVIF start with the same box, but list other brands in it.</summary>
    private static bool HasHeicBrand(ReadOnlySpan<byte> bytes, int boxSize)
    {
        for (var at = 8; at < Math.Min(boxSize, bytes.Length); at += 4)
            if (bytes[at..].StartsWith("heic"u8) || bytes[at..].StartsWith("heix"u8))
                return true;
        return false;
    }

    private static bool HasOnlyText(ReadOnlySpan<byte> bytes)
    {
        foreach (var b in bytes)
            if (!IsText(b))
                return false;
        return true;
    }

    /// <summary>No control character, except those of terminals' logs (bell, backspace, colors) and the end mark of DOS files.</summary>
    private static bool IsText(int character) => character is >= 0x20 or (>= 0x07 and <= '\r') or 0x1A or 0x1B;

    private static bool IsWestern(ReadOnlySpan<byte> bytes)
    {
        var (run, inRuns, all) = (0, 0, 0);
        foreach (var b in bytes)
        {
            run = b < 0x80 ? 0 : run + 1;
            all += b < 0x80 ? 0 : 1;
            inRuns += run > MaxWesternRun ? 1 : 0;
        }
        return inRuns * 10 < all; // a few lines of dashes or dots do not count
    }

    /// <summary>Without a byte order mark, UTF-16 is known by its ASCII characters, of which one byte is zero.</summary>
    private static FileKind? Utf16WithoutMark(ReadOnlySpan<byte> bytes)
    {
        var (first, second) = (0, 0);
        for (var i = 0; i + 1 < bytes.Length; i += 2)
            (first, second) = (first + (bytes[i] == 0 ? 1 : 0), second + (bytes[i + 1] == 0 ? 1 : 0));
        if (Math.Max(first, second) * 8 < bytes.Length || !IsUtf16(bytes, bigEndian: first > second))
            return null;
        return first > second ? Utf16BigEndianText : Utf16LittleEndianText;
    }

    private static bool IsUtf16(ReadOnlySpan<byte> bytes, bool bigEndian)
    {
        for (var i = 0; i + 1 < bytes.Length; i += 2)
            if (!IsText(bigEndian ? (bytes[i] << 8) | bytes[i + 1] : (bytes[i + 1] << 8) | bytes[i]))
                return false;
        return bytes.Length % 2 == 0;
    }
}
