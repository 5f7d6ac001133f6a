using System.Buffers;
using System.Text;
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

    /// <summary>Recorders give sound the brands of video, and phones mix MP4 and MOV.</summary>
    public static readonly FileKind Mp4 = new("video/mp4", false, ["mp4", "m4v", "m4a", "m4b", "mov"]),
        Mov = new("video/quicktime", false, ["mov", "mp4"]),
        M4a = new("audio/mp4", false, ["m4a", "m4b"]);
    public static readonly FileKind WebM = new("video/webm", false, ["webm"]);
    public static readonly FileKind Mp3 = new("audio/mpeg", false, ["mp3"]);
    public static readonly FileKind Ogg = new("audio/ogg", false, ["ogg", "oga", "opus", "ogv"]);

    /// <summary>Any other content, for download. <see cref="Of"/> never finds it. It keeps the ending that it was sent with.</summary>
    public static readonly FileKind Other = new("application/octet-stream", false, ["bin"]);

    /// <summary>They are never stored as they are, so they are not in <see cref="All"/>.</summary>
    public static readonly FileKind Heic = new("image/heic", true, ["heic", "heif", "hif"]),
        Avif = new("image/avif", true, ["avif"]);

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
        Utf16Text = Text with { Type = "text/plain; charset=utf-16" };

    /// <summary>UTF-16 without a byte order mark. Stored files have these kinds, but <see cref="Of"/> never finds them.</summary>
    public static readonly FileKind Utf16LittleEndianText = Text with { Type = "text/plain; charset=utf-16le" },
        Utf16BigEndianText = Text with { Type = "text/plain; charset=utf-16be" };

    /// <summary>Text in another encoding, such as Windows-1251 or Shift JIS.</summary>
    public static readonly FileKind OtherText = Text with { Type = "text/plain" };

    /// <summary>The endings of all kinds of pictures.</summary>
    public static readonly IReadOnlyList<string> PictureEndings = ["jpg", "jpeg", "png", "gif", "webp", .. Heic.Endings, .. Avif.Endings];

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
        Mp4,
        Mov,
        WebM,
        Mp3,
        M4a,
        Ogg,
        Other,
    ];

    public bool IsVideo => Type.StartsWith("video/", StringComparison.Ordinal);

    public bool IsSound => Type.StartsWith("audio/", StringComparison.Ordinal);

    public bool IsPlayed => IsVideo || IsSound;

    /// <summary>It must pass through <see cref="Mp4Locations"/>.</summary>
    public bool HasBoxes => this == Mp4 || this == Mov || this == M4a;

    public static bool IsVideoName(string name) => Path.GetExtension(name) is ".mp4" or ".m4v" or ".mov" or ".webm";

    public static bool IsSoundName(string name) => Path.GetExtension(name) is ".mp3" or ".m4a" or ".m4b" or ".ogg" or ".oga" or ".opus";

    /// <summary>The kind with this media type; null if there is none.</summary>
    public static FileKind? Named(string type) => All.FirstOrDefault(k => k.Type == type);

    /// <summary>Detects the type of a content; null if it is unknown.</summary>
    public static FileKind? Of(ReadOnlySpan<byte> bytes) =>
        bytes switch
        {
            [0xFF, 0xD8, 0xFF, ..] => Jpeg,
            [0x89, (byte)'P', (byte)'N', (byte)'G', 0x0D, 0x0A, 0x1A, 0x0A, ..] => Png,
            [(byte)'G', (byte)'I', (byte)'F', (byte)'8', (byte)'7' or (byte)'9', (byte)'a', ..] => Gif,
            [(byte)'R', (byte)'I', (byte)'F', (byte)'F', _, _, _, _, (byte)'W', (byte)'E', (byte)'B', (byte)'P', ..] => WebP,
            [0, 0, 0, var size and >= 12, (byte)'f', (byte)'t', (byte)'y', (byte)'p', _, _, _, _, ..] => OfBrands(
                bytes[8..Math.Min(size, bytes.Length)]
            ),
            [0x1A, 0x45, 0xDF, 0xA3, ..] => bytes[..Math.Min(64, bytes.Length)].IndexOf("webm"u8) > 0 ? WebM : null,
            [(byte)'I', (byte)'D', (byte)'3', >= 2 and <= 4, 0, ..] or [0xFF, 0xFB or 0xFA or 0xF3 or 0xF2 or 0xE3 or 0xE2, ..] => Mp3,
            [(byte)'O', (byte)'g', (byte)'g', (byte)'S', 0, ..] => Ogg,
            [(byte)'%', (byte)'P', (byte)'D', (byte)'F', (byte)'-', ..] => Pdf,
            [(byte)'P', (byte)'K', 3, 4, ..] => Zip,
            [0x1F, 0x8B, 8, ..] => Gzip,
            _ when IsOldMov(bytes) => Mov,
            [0xFF, 0xFE, ..] => IsUtf16(bytes, bigEndian: false) ? Utf16Text : null,
            [0xFE, 0xFF, ..] => IsUtf16(bytes, bigEndian: true) ? Utf16Text : null,
            _ when !HasOnlyText(bytes) => null,
            _ when Utf8.IsValid(bytes) => Text,
            _ => IsWestern(bytes) ? WesternText : OtherText,
        };

    /// <summary>As <see cref="Of"/>, for the first bytes of a longer content. Their last character can be cut.</summary>
    public static FileKind? OfBeginning(ReadOnlySpan<byte> bytes)
    {
        var kind = Of(bytes);
        var isCut = Rune.DecodeLastFromUtf8(bytes, out _, out var length) == OperationStatus.NeedMoreData;
        return isCut && (kind == WesternText || kind == OtherText) && Utf8.IsValid(bytes[..^length]) ? Text : kind;
    }

    /// <summary>For a content that <see cref="Of"/> does not know: true if it begins like text in UTF-16 or UTF-32.</summary>
    public static bool IsTextInOtherEncoding(ReadOnlySpan<byte> bytes) =>
        bytes is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, 0, 0xFE, 0xFF, ..];

    /// <summary>Many formats begin with the same box. Its first brand is the main one. Raw photos of Canon name that of MP4 too.</summary>
    private static FileKind? OfBrands(ReadOnlySpan<byte> box)
    {
        string[] brands = [.. Encoding.Latin1.GetString(box).Chunk(4).Select(brand => new string(brand))];
        return brands[0] switch
        {
            _ when brands.Any(brand => brand is "heic" or "heix") => Heic,
            _ when brands.Any(brand => brand is "avif" or "avis") => Avif,
            "qt  " => Mov,
            "M4A " or "M4B " => M4a,
            "crx " or "mif1" or "msf1" or "heim" or "heis" or "hevc" or "hevx" => null,
            _ => Mp4, // makers of cameras have brands of their own
        };
    }

    /// <summary>QuickTime needs no box with brands.</summary>
    private static bool IsOldMov(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= 8
        && Encoding.Latin1.GetString(bytes[4..8]) is "wide" or "moov" or "mdat" or "free" or "skip" or "pnot"
        && !HasOnlyText(bytes);

    private static bool HasOnlyText(ReadOnlySpan<byte> bytes)
    {
        foreach (var b in bytes)
            if (!IsText(b))
                return false;
        return true;
    }

    /// <summary>No control character, except those of terminals' logs (bell, backspace, colors) and the end mark of DOS files.</summary>
    private static bool IsText(int character) => character is >= 0x20 or (>= 0x07 and <= '\r') or 0x1A or 0x1B;

    /// <summary>For a text with few accents, the detector names any charset that has them at the same places.</summary>
    private static bool IsWestern(ReadOnlySpan<byte> bytes) =>
        TextBytes.EncodingOf(bytes).GetString(bytes) == Encoding.GetEncoding(TextBytes.Western).GetString(bytes);

    private static bool IsUtf16(ReadOnlySpan<byte> bytes, bool bigEndian)
    {
        for (var i = 0; i + 1 < bytes.Length; i += 2)
            if (!IsText(bigEndian ? (bytes[i] << 8) | bytes[i + 1] : (bytes[i + 1] << 8) | bytes[i]))
                return false;
        return bytes.Length % 2 == 0;
    }
}
