using System.Text;
using System.Text.Unicode;
using MimeKit;
using UtfUnknown;

namespace Connect.Node.Files;

/// <summary>Turns the bytes of files, emails and web pages into text. UTF.Unknown finds a charset that is not declared.</summary>
public static class TextBytes
{
    /// <summary>The code page Windows-1252.</summary>
    public const int Western = 1252;

    /// <summary>The detector reads this many bytes before and after the first that is not ASCII. It needs about 0.1 s for 1 MiB.</summary>
    private const int Sample = 32 << 10;

    static TextBytes() => Register();

    /// <summary>
    /// Makes all encodings available. A program calls this when it starts: MimeKit looks them up only once, at its first use, and would
    /// not find them later.
    /// </summary>
    public static void Register() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    /// <summary>The text without its byte order mark, which counts more than the charset. Bytes that are not valid become U+FFFD.</summary>
    /// <param name="charset">The declared charset. Null, an unknown name and ASCII declare none.</param>
    public static string Decode(byte[] bytes, string? charset = null)
    {
        using var reader = new StreamReader(new MemoryStream(bytes), EncodingOf(bytes, charset), detectEncodingFromByteOrderMarks: true);
        return reader.ReadToEnd();
    }

    /// <summary>Valid UTF-8 is UTF-8, also if a single-byte charset is declared: old programs call all bytes Latin-1.</summary>
    public static Encoding EncodingOf(ReadOnlySpan<byte> bytes, string? charset = null)
    {
        var declared = Named(charset);
        // ISO-2022-JP consists of ASCII, so only its escapes tell it from UTF-8.
        var isUtf8 = Ascii.IsValid(bytes) ? bytes.IndexOf("\e$"u8) < 0 : Utf8.IsValid(bytes);
        if (isUtf8 && declared is not { IsSingleByte: false })
            return Encoding.UTF8;
        return declared ?? Named(Detect(bytes)) ?? Encoding.GetEncoding(Western);
    }

    /// <summary>As in browsers, some names mean a larger encoding (encoding.spec.whatwg.org). Null for ASCII and unknown names.</summary>
    public static Encoding? Named(string? charset)
    {
        var name = new ContentType("text", "plain") { Charset = charset }
            .CharsetEncoding
            ?.WebName switch
        {
            null or "us-ascii" => null,
            "iso-8859-1" => "windows-1252",
            "iso-8859-9" => "windows-1254",
            "euc-kr" => "ks_c_5601-1987",
            var other => other,
        };
        return name is null ? null : Encoding.GetEncoding(name, EncoderFallback.ReplacementFallback, Encoding.UTF8.DecoderFallback);
    }

    private static string? Detect(ReadOnlySpan<byte> bytes)
    {
        var first = bytes.IndexOfAnyExceptInRange((byte)0, (byte)0x7F);
        var sample = bytes[Math.Max(0, first - Sample)..Math.Min(bytes.Length, first + Sample)];
        var name = CharsetDetector.DetectFromBytes(sample.ToArray()).Detected?.EncodingName;
        // The detector often takes the quotes of Windows-1252 for letters of these rare charsets.
        return name is "x-mac-ce" or "ibm850" or "ibm852" ? null : name;
    }
}
