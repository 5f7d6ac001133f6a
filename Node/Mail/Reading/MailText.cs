using System.Text;
using System.Text.RegularExpressions;
using Connect.Node.Files;
using MimeKit;
using MimeKit.Encodings;

namespace Connect.Node.Mail;

/// <summary>
/// Decodes the text of an email and converts it to Markdown. Quotes and signatures are kept, and paragraphs lose the line breaks of the
/// mail program. Characters that Markdown would hide are escaped.
/// </summary>
public static partial class MailText
{
    /// <summary>The number of characters of a text that are converted. 4 Mi: more than a long book, and over 100 posts.</summary>
    public const int MaxSource = 4 << 20;

    /// <summary>A shorter beginning of a longer text is no Base64. Characters.</summary>
    private const int MinBase64 = 12;

    /// <summary>The maximum quote level. The board shows texts with deeper quotes as plain text.</summary>
    private const int MaxQuotes = 20;

    /// <summary>The line before a signature, without the space at its end.</summary>
    private const string SignatureMark = "--";

    private const string Prompt = ">>>";

    /// <param name="IsFlowed">The lines are joined already.</param>
    /// <param name="IsCut">The text was longer than <see cref="MaxSource"/>.</param>
    public readonly record struct Part(string Text, bool IsFlowed, bool IsCut);

    /// <summary>The plain text of a part for which <see cref="MailParts.IsText"/> is true.</summary>
    public static Part Of(MimeEntity entity)
    {
        var source = entity is TextPart part ? Decoded(part) : (entity as Multipart)?.Preamble ?? "";
        var isFlowed = false;
        var text = entity is TextPart typed ? TextOf(typed, Start(source), out isFlowed) : Start(source);
        return new(text, isFlowed, source.Length > MaxSource);
    }

    /// <summary>The part of a text that is converted.</summary>
    public static string Start(string text) => MailLine.Cut(text, MaxSource);

    /// <param name="isFlowed">The lines of the text are joined already.</param>
    private static string TextOf(TextPart part, string text, out bool isFlowed)
    {
        isFlowed = false;
        if (part.IsHtml)
            return HtmlText.Of(text);
        if (part.IsEnriched)
            return Enriched().Replace(text, tag => tag.Value == "<<" ? "<" : "");
        // Some lists remove the spaces at the ends of lines, and then the lines are wrapped as in other texts.
        if (!part.IsFlowed || !text.ReplaceLineEndings("\n").Contains(" \n", StringComparison.Ordinal))
            return text;
        isFlowed = true;
        var deletes =
            part.ContentType.Parameters.TryGetValue("delsp", out string? delete)
            && delete.Equals("yes", StringComparison.OrdinalIgnoreCase);
        return Unflowed(text, deletes);
    }

    /// <summary>Decodes the text. If it has no declared encoding, HTML can name it, or the text starts with a byte order mark.</summary>
    public static string Decoded(TextPart part)
    {
        if (part.Content is null)
            return "";
        using var bytes = new MemoryStream();
        if (part.ContentTransferEncoding == ContentEncoding.Base64)
            DecodeBase64(part.Content, bytes);
        else
            part.Content.DecodeTo(bytes);
        return TextBytes.Decode(bytes.ToArray(), part.TryDetectEncoding(out var declared, out _) ? declared.WebName : null);
    }

    /// <summary>
    /// Some lists add their footer as plain text after a text in Base64, and some programs declare Base64 for plain text. Both would become
    /// random characters.
    /// </summary>
    private static void DecodeBase64(IMimeContent content, MemoryStream to)
    {
        using var raw = new MemoryStream();
        content.WriteTo(raw);
        var written = Encoding.Latin1.GetString(raw.GetBuffer(), 0, (int)raw.Length);
        var end = 0;
        for (var next = 0; next < written.Length; end = next)
        {
            next = written.IndexOf('\n', next) is >= 0 and var newLine ? newLine + 1 : written.Length;
            if (!IsBase64(written.AsSpan(end..next).Trim()))
                break;
        }
        // A greeting in plain text can look like Base64.
        if (end < MinBase64 && !written.AsSpan(end).Trim().IsEmpty)
            end = 0;
        var encoded = Encoding.Latin1.GetBytes(written[..end]);
        var decoder = new Base64Decoder();
        var decoded = new byte[decoder.EstimateOutputLength(encoded.Length)];
        to.Write(decoded, 0, decoder.Decode(encoded, 0, encoded.Length, decoded));
        if (written.AsSpan(end).Trim().IsEmpty)
            return;
        if (to.Length > 0)
            to.Write("\n\n"u8);
        to.Write(Encoding.Latin1.GetBytes(written[end..]));
    }

    /// <summary>A line in Base64, perhaps with a few damaged characters. Texts have spaces or more punctuation.</summary>
    private static bool IsBase64(ReadOnlySpan<char> line)
    {
        var others = 0;
        foreach (var c in line)
            if (!char.IsAsciiLetterOrDigit(c) && c is not ('+' or '/' or '='))
                others += c is ' ' or '\t' ? line.Length : 1;
        return others * 20 <= line.Length;
    }

    /// <summary>
    /// Joins the lines of a paragraph (format=flowed, RFC 3676): lines that end with a space continue if the next line has the same quote
    /// level.
    /// </summary>
    private static string Unflowed(string text, bool deleteSpace)
    {
        var joined = new StringBuilder();
        var (goesOn, depth) = (false, 0);
        foreach (var line in text.ReplaceLineEndings("\n").Split('\n'))
        {
            var quotes = line.Length - line.TrimStart('>').Length;
            var content = line[quotes..];
            if (content.StartsWith(' '))
                content = content[1..];
            var signature = content == "-- ";
            if (goesOn && quotes == depth && !signature)
                joined.Append(content);
            else
                joined.Append(joined.Length > 0 ? "\n" : "").Append('>', quotes).Append(quotes > 0 ? " " : "").Append(content);
            (goesOn, depth) = (content.EndsWith(' ') && !signature, quotes);
            if (goesOn && deleteSpace)
                joined.Length--;
        }
        return joined.ToString();
    }

    /// <summary>Converts plain text with quotes to Markdown. Patches, programs and printed tables become code blocks.</summary>
    /// <param name="isFlowed">The lines are joined already, except those in quotes.</param>
    public static string Markdown(string text, bool isFlowed = false)
    {
        List<Line> lines = [.. text.ReplaceLineEndings("\n").Split('\n').Select(line => LineOf(WithPlainIndent(line)))];
        RestorePrompts(lines);
        var written = new StringBuilder();
        var escaper = new MarkdownEscaper();
        var (depth, blank, signature) = (0, true, false);
        for (var i = 0; i < lines.Count; i++)
        {
            var (quotes, content) = lines[i];
            if (quotes != depth)
                escaper.EndBlock();
            if (content.Length == 0)
                escaper.EndParagraph();
            if (content.Length == 0 && quotes == 0)
            {
                if (!blank)
                    written.Append('\n');
                (blank, depth) = (true, 0);
                continue;
            }
            // In Markdown, a quote continues on the next line unless an empty line ends it.
            if (quotes < depth && !blank)
                written.Append('>', quotes).Append('\n');
            signature = content == SignatureMark || (signature && quotes == depth);
            (blank, depth) = (false, quotes);
            if (CodeAt(i, isIndentedCode: escaper.IsCode(content)) is { Count: > 0 } code)
            {
                foreach (var line in code.Text)
                    Write(quotes, line);
                i += code.Count - 1;
                escaper.EndBlock();
                continue;
            }
            if (content.Length == 0 || escaper.IsCode(content))
            {
                Write(quotes, PrintedTable.WithoutTabs(content));
                continue;
            }
            var end = i + 1;
            while (
                !signature
                && !(isFlowed && quotes == 0)
                && end < lines.Count
                && lines[end] is { Content: { Length: > 0 } and not SignatureMark } next
                && next.Quotes == quotes
                && CodeAt(end, isIndentedCode: false).Count == 0
            )
                end++;
            var joined = WrappedLines.Join([.. lines.GetRange(i, end - i).Select(l => l.Content)]).ToList();
            var later = lines.Skip(end).TakeWhile(l => l.Quotes == quotes).Select(l => l.Content);
            foreach (var (at, line) in joined.Index())
                Write(quotes, escaper.Line(line, joined.Skip(at + 1).Concat(later)));
            i = end - 1;
        }
        return written.ToString().Trim('\n');

        (int Count, IEnumerable<string> Text) CodeAt(int first, bool isIndentedCode)
        {
            var quotes = lines[first].Quotes;
            if (FencedCode.Length(Following) is > 0 and var fenced)
                return (fenced, lines.GetRange(first, fenced).Select(l => l.Content));
            if (UnifiedDiff.Length(Following) is > 0 and var patch)
                return (patch, Fenced("diff", lines.GetRange(first, patch).Select(l => l.Content)));
            if (!isIndentedCode && IndentedProgram.Length(Following) is > 0 and var program)
                return (program, Fenced("", lines.GetRange(first, program).Select(l => PrintedTable.WithoutTabs(l.Content))));
            if (PipeTable.Length(Following) is > 0 and var rows)
                return (rows, lines.GetRange(first, rows).Select(l => PipeTable.Escaped(l.Content)));
            if (PrintedTable.Length(Following) is > 0 and var table)
                return (table, Fenced("", lines.GetRange(first, table).Select(l => PrintedTable.WithoutTabs(l.Content))));
            return default;

            string? Following(int n) => first + n < lines.Count && lines[first + n].Quotes == quotes ? lines[first + n].Content : null;
        }

        void Write(int quotes, string content)
        {
            if (quotes > 0)
                written.Append('>', quotes).Append(content.Length > 0 ? " " : "");
            written.Append(content).Append('\n');
        }
    }

    /// <summary>The prompt of Python looks like three quote marks. It is one if a line with "..." continues its statement.</summary>
    private static void RestorePrompts(List<Line> lines)
    {
        for (var i = 1; i < lines.Count; i++)
        {
            var (quotes, content) = lines[i];
            var isContinued = lines[i - 1].Quotes == quotes + Prompt.Length && lines[i - 1].Content.EndsWith(':');
            if (!isContinued || !content.StartsWith("... ", StringComparison.Ordinal))
                continue;
            var first = i - 1;
            while (first > 0 && lines[first - 1].Quotes == quotes + Prompt.Length)
                first--;
            for (i = first; i < lines.Count && (lines[i].Content.Length > 0 || lines[i].Quotes > quotes); i++)
                if (lines[i].Quotes == quotes + Prompt.Length)
                    lines[i] = new(quotes, $"{Prompt} {lines[i].Content}".TrimEnd());
        }
    }

    internal static Line LineOf(string given)
    {
        var line = Clean(given);
        var marks = Quotes().Match(line);
        var quotes = Math.Min(MaxQuotes, marks.Value.Count(c => c == '>'));
        var content = (quotes == 0 ? line : line[marks.Length..]).TrimEnd();
        return new(quotes, quotes > 0 && content.StartsWith(' ') ? content[1..] : content);
    }

    /// <summary>Mail programs indent with no-break spaces, which Markdown does not count.</summary>
    private static string WithPlainIndent(string line)
    {
        var text = line.AsSpan().TrimStart("> \t\u00A0");
        return line.Contains('\u00A0') ? string.Concat(line[..^text.Length].Replace('\u00A0', ' '), text) : line;
    }

    /// <summary>A code block. Its fence is longer than any in the code.</summary>
    private static List<string> Fenced(string language, IEnumerable<string> code)
    {
        List<string> lines = [.. code];
        var fence = new string('`', Math.Max(3, 1 + lines.Max(l => Ticks().Matches(l).Select(m => m.Length).DefaultIfEmpty().Max())));
        return [fence + language, .. lines, fence];
    }

    /// <param name="Content">The text without quote marks.</param>
    internal readonly record struct Line(int Quotes, string Content);

    private static string Clean(string line)
    {
        if (line.All(c => c == '\t' || (!char.IsControl(c) && !char.IsSurrogate(c) && c != '\u2028')))
            return line;
        var clean = new StringBuilder(line.Length);
        foreach (var rune in TerminalSequence().Replace(line, "").EnumerateRunes())
            if (rune.Value == '\t' || !Rune.IsControl(rune))
                clean.Append(rune);
        return clean.ToString();
    }

    [GeneratedRegex(@"^( ?>)*", RegexOptions.CultureInvariant)]
    private static partial Regex Quotes();

    /// <summary>The tags of text/enriched (RFC 1896), with the parameters between them.</summary>
    [GeneratedRegex(@"<<|<param>[^<]*</param>|</?[A-Za-z0-9-]{1,60}>", RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex Enriched();

    /// <summary>A control sequence of terminals, such as a color (ECMA-48, 5.4).</summary>
    [GeneratedRegex(@"\e\[[0-9;:?]*[A-Za-z]", RegexOptions.CultureInvariant)]
    private static partial Regex TerminalSequence();

    [GeneratedRegex("`+", RegexOptions.CultureInvariant)]
    private static partial Regex Ticks();
}
