using System.Text;

namespace Connect.Node.Files;

/// <summary>Everyday formats that keep their ending if their content fits it. They are stored as <see cref="FileKind.Other"/>.
/// None is a program or a web page, or a picture or video with its location.</summary>
/// <param name="Endings">In lower case, with spaces between them.</param>
/// <param name="Beginnings">The first bytes of such a content, in Latin-1.</param>
public sealed record OrdinaryFile(string Endings, params string[] Beginnings)
{
    /// <summary>Microsoft's compound file holds its older formats, and the newer ones when they have a password.</summary>
    private const string Compound = "\u00D0\u00CF\u0011\u00E0\u00A1\u00B1\u001A\u00E1",
        Zip = "PK\u0003\u0004";

    private static readonly OrdinaryFile[] All =
    [
        new("doc dot xls xlt rtf", Compound, Zip) { CanBeText = true }, // many programs export text under these endings
        new("ppt pps pot pub vsd msg wps ppsx potx dotx xltx xlsb vsdx docm xlsm pptm ppsm", Compound, Zip),
        new("docx xlsx pptx", Compound),
        new("odg odf odb odm ott ots otp otg pages numbers key xps oxps kmz 3mf cbz mscz mxl", Zip),
        new("vcf vcard ics ical vcs eml gpx kml tcx geojson srt vtt tex bib rst adoc markdown ged pgn fodt fods fodp") { CanBeText = true },
        new("djvu", "AT&TFORM"),
        new("mobi", "BOOKMOBI", "TEXtREAd") { Offset = 60 },
        new("tar", "ustar") { Offset = 257 },
        new("wpd", "\u00FFWPC"),
        new("7z", "7z\u00BC\u00AF"),
        new("rar cbr", "Rar!"),
        new("xz", "\u00FD7zXZ"),
        new("bz2", "BZh"),
        new("wma", "0&\u00B2u") { IsSound = true },
        new("caf", "caff") { IsSound = true },
        new("wav", "RIFF", "RF64", "BW64") { IsSound = true },
        new("flac", "fLaC", "ID3") { IsSound = true },
        new("aif aiff aifc", "FORM") { IsSound = true },
        new("aac", "\u00FF\u00F1", "\u00FF\u00F9", "ID3") { IsSound = true },
        new("amr", "#!AMR") { IsSound = true },
        new("mid midi", "MThd") { IsSound = true },
    ];

    /// <summary>So many bytes of any value come before the beginning.</summary>
    public int Offset { get; init; }

    public bool CanBeText { get; init; }

    /// <summary>Otherwise it is a document.</summary>
    public bool IsSound { get; init; }

    /// <summary>The format that the ending of a name stands for; null if it is none of these.</summary>
    public static OrdinaryFile? Named(string? name)
    {
        var ending = Path.GetExtension(name ?? "").TrimStart('.').ToLowerInvariant();
        return Array.Find(All, format => format.Endings.Split(' ').Contains(ending));
    }

    /// <summary>True if name and content belong to one of these formats.</summary>
    /// <param name="found">From <see cref="FileKind.Of"/>.</param>
    /// <param name="bytes">The content, or its beginning.</param>
    public static bool Is(string? name, FileKind? found, ReadOnlySpan<byte> bytes)
    {
        if (found is { IsPicture: true } or { HasBoxes: true } || Named(name) is not { } format)
            return false;
        foreach (var beginning in format.Beginnings)
            if (bytes.Length > format.Offset && bytes[format.Offset..].StartsWith(Encoding.Latin1.GetBytes(beginning)))
                return true;
        // WordPad ends RTF with a zero, so that it does not count as text.
        return format.CanBeText && (found?.Type.StartsWith("text/", StringComparison.Ordinal) == true || bytes.StartsWith(@"{\rtf"u8));
    }
}
