using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Connect.Cli.Archive;

/// <summary>An email in a mailbox.</summary>
/// <param name="Offset">The position of its first line in bytes.</param>
/// <param name="Marker">The line before it, which starts with <c>From </c>.</param>
/// <param name="Bytes">The content without mbox quoting; at most <see cref="MboxReader.MaxMail"/>.</param>
/// <param name="IsCut">True if the email was longer.</param>
internal sealed record RawMail(long Offset, string Marker, ReadOnlyMemory<byte> Bytes, bool IsCut);

/// <summary>
/// Splits a mailbox into emails, with one in memory at a time. An email starts at a line like <c>From ann@example.org Mon Jan 5 10:00:00
/// 2004</c> after an empty line. A line without a time and a year is text, because many archives do not quote such lines. Quoted lines
/// (<c>&gt;From </c>, <c>&gt;&gt;From </c>) lose one mark.
/// </summary>
internal sealed partial class MboxReader(Stream stream)
{
    /// <summary>The maximum size of an email in bytes. 80 MiB, for the largest picture in Base64.</summary>
    public const int MaxMail = 80 << 20;

    /// <summary>
    /// The maximum size of a header, and of all headers, in bytes. The rest is ignored, because the parser's time grows with the square of
    /// the size.
    /// </summary>
    public const int MaxHeader = 64 << 10,
        MaxHeaders = 1 << 20;

    private const int MaxMarker = 1000;

    private readonly LineReader _lines = new(stream);

    /// <summary>The current position in bytes.</summary>
    public long Position => _lines.Position;

    /// <summary>The number of bytes before the first email, without empty lines. They are ignored.</summary>
    public long Before { get; private set; }

    public IEnumerable<RawMail> Read()
    {
        var mail = new ArrayBufferWriter<byte>(1 << 16);
        string? marker = null;
        var (offset, cut, atLineStart, afterBlank) = (0L, false, true, true);
        var (inHeaders, header) = (false, 0);
        while (true)
        {
            var at = Position;
            var line = _lines.Next();
            if (line.IsEmpty)
                break;
            if (atLineStart && afterBlank && IsMarker(line.Span))
            {
                if (marker is not null)
                    yield return new(offset, marker, mail.WrittenMemory.ToArray(), cut);
                (marker, offset, cut) = (Encoding.Latin1.GetString(line.Span).TrimEnd(), at, false);
                mail.ResetWrittenCount();
                (inHeaders, header) = (true, 0);
            }
            else if (marker is null)
            {
                Before += line.Span.Trim("\r\n\t "u8).IsEmpty ? 0 : line.Length;
            }
            else if (mail.WrittenCount + line.Length > MaxMail)
            {
                cut = true;
            }
            else if (inHeaders)
            {
                inHeaders = !(atLineStart && line.Span.Trim("\r\n"u8).IsEmpty);
                // A line that starts with white space continues the previous header.
                header = atLineStart && line.Span[0] is not ((byte)' ' or (byte)'\t') ? line.Length : header + line.Length;
                if (!inHeaders || (header <= MaxHeader && mail.WrittenCount + line.Length <= MaxHeaders))
                    mail.Write(line.Span);
            }
            else
            {
                mail.Write(atLineStart && IsQuotedMarker(line.Span) ? line.Span[1..] : line.Span);
            }
            afterBlank = atLineStart && line.Span.Trim("\r\n"u8).IsEmpty;
            atLineStart = line.Span[^1] == (byte)'\n';
        }
        if (marker is not null)
            yield return new(offset, marker, mail.WrittenMemory.ToArray(), cut);
    }

    /// <summary>The time of arrival in a marker line; null if it has none. A time without a zone is read as UTC.</summary>
    public static DateTimeOffset? TimeOf(string marker)
    {
        if (Date().Match(marker) is not { Success: true } found)
            return null;
        var text = $"{found.Groups["day"].Value} {found.Groups["month"].Value} {found.Groups["year"].Value} {found.Groups["time"].Value}";
        return DateTimeOffset.TryParseExact(
            text,
            ["d MMM yyyy H:mm:ss", "d MMM yyyy H:mm"],
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time
        )
            ? time
            : null;
    }

    private static bool IsMarker(ReadOnlySpan<byte> line)
    {
        if (line.Length > MaxMarker || !line.StartsWith("From "u8))
            return false;
        return Marker().IsMatch(Encoding.Latin1.GetString(line).TrimEnd());
    }

    private static bool IsQuotedMarker(ReadOnlySpan<byte> line) => line[0] == (byte)'>' && line.TrimStart((byte)'>').StartsWith("From "u8);

    /// <summary>Some programs write the date as in a header: <c>Mon, 5 Jan 2004 10:00:00 +0100</c>.</summary>
    [GeneratedRegex(
        @"^From (.*\d:\d\d.*\b(19|20)\d\d\b|\S+ +([A-Z][a-z]{2}, *)?\d{1,2} [A-Z][a-z]{2} (19|20)\d\d \d{1,2}:\d\d)",
        RegexOptions.CultureInvariant,
        1000
    )]
    private static partial Regex Marker();

    [GeneratedRegex(
        @"\b(?<month>[A-Z][a-z]{2}) +(?<day>\d{1,2}) +(?<time>\d{1,2}:\d\d(:\d\d)?)( +[A-Z+\-0-9]+)? +(?<year>\d{4})"
            + @"|\b(?<day>\d{1,2}) (?<month>[A-Z][a-z]{2}) (?<year>\d{4}) (?<time>\d{1,2}:\d\d(:\d\d)?)",
        RegexOptions.CultureInvariant,
        1000
    )]
    private static partial Regex Date();
}
