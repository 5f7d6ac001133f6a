using System.Text;
using System.Text.RegularExpressions;
using Connect.Node.Files;

namespace Connect.BoardWeb.Languages;

/// <summary>An entry of a PO file.</summary>
/// <param name="Context">Its <c>msgctxt</c>; null if it has none.</param>
/// <param name="Forms">Its translations, at least one.</param>
/// <param name="Lines">Its lines without comments, and their numbers from 1.</param>
internal sealed record PoEntry(
    string? Context,
    string Id,
    string? Plural,
    IReadOnlyList<string> Forms,
    bool IsFuzzy,
    IReadOnlyList<(int Number, string Text)> Lines
)
{
    public bool IsHeader => Context is null && Id.Length == 0;

    /// <summary>A field of the header; null if it lacks the field, or if that is empty.</summary>
    public string? ValueOf(string field) =>
        Forms[0]
            .Split('\n')
            .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
            .FirstOrDefault(parts => parts is [var name, not ""] && name.Equals(field, StringComparison.OrdinalIgnoreCase))
            ?[1];

    /// <summary>The number of its first line that begins with this text; else that of its first line.</summary>
    public int LineOf(string start) =>
        Lines.FirstOrDefault(line => line.Text.TrimStart('"').StartsWith(start, StringComparison.OrdinalIgnoreCase), Lines[0]).Number;
}

/// <summary>Reads the entries of a gettext PO file, without the obsolete ones.</summary>
internal static partial class PoReader
{
    /// <exception cref="FormatException">With the line and the cause, as a message for the user.</exception>
    public static List<PoEntry> Read(byte[] file)
    {
        var (entries, lines) = (new List<PoEntry>(), new List<(int Number, string Text)>());
        var (isFuzzy, hasTranslation) = (false, false);
        foreach (var (index, untrimmed) in LineEnd().Split(Decode(file)).Index())
        {
            // Joined files have further byte order marks, and DOS ends a file with Ctrl-Z.
            var line = untrimmed.Trim('\uFEFF', '\u001A').Trim();
            if (hasTranslation && EntryStart().IsMatch(line))
            {
                entries.Add(Parse(lines, isFuzzy));
                (lines, isFuzzy, hasTranslation) = ([], false, false);
            }
            if (line.StartsWith("#~", StringComparison.Ordinal))
                isFuzzy = false;
            else if (line.StartsWith('#'))
                isFuzzy |= FuzzyFlag().IsMatch(line);
            else if (line.Length > 0)
                lines.Add((index + 1, line));
            hasTranslation |= line.StartsWith("msgstr", StringComparison.Ordinal);
        }
        if (lines.Count > 0)
            entries.Add(Parse(lines, isFuzzy));
        return entries;
    }

    private static PoEntry Parse(List<(int Number, string Text)> lines, bool isFuzzy)
    {
        var (fields, current) = (new Dictionary<string, StringBuilder>(), (StringBuilder?)null);
        foreach (var (number, line) in lines)
        {
            var match = Field().Match(line);
            // A line without a keyword continues the text above it.
            if (match.Groups["keyword"].Success)
            {
                current = new();
                if (!fields.TryAdd(match.Groups["keyword"].Value, current))
                    throw SyntaxError(number);
            }
            if (!match.Success || current is null)
                throw SyntaxError(number);
            current.Append(Escape().Replace(match.Groups["text"].Value, Unescaped));
        }
        var count = fields.Keys.Count(keyword => keyword.StartsWith("msgstr", StringComparison.Ordinal));
        string?[] forms = fields.ContainsKey("msgstr") ? [TextOf("msgstr")] : [.. Enumerable.Range(0, count).Select(FormOf)];
        if (TextOf("msgid") is not { } id || count == 0 || forms.Length != count || Array.Exists(forms, form => form is null))
            throw SyntaxError(lines[0].Number);
        return new(TextOf("msgctxt"), id, TextOf("msgid_plural"), [.. forms.OfType<string>()], isFuzzy, lines);

        string? TextOf(string keyword) => fields.GetValueOrDefault(keyword)?.ToString();

        string? FormOf(int index) => TextOf($"msgstr[{index}]");
    }

    private static string Unescaped(Match escape) =>
        escape.Value[1] switch
        {
            'n' or 'r' or 'f' or 'v' => "\n",
            't' => "\t",
            'a' or 'b' => "",
            var sign => sign.ToString(),
        };

    private static FormatException SyntaxError(int line) => new(T["Po.Line", line, T["Po.Syntax"]]);

    /// <summary>Editors change the encoding of a file but not its header. So the header counts only if the bytes do not tell.</summary>
    private static string Decode(byte[] file)
    {
        if (System.Text.Unicode.Utf8.IsValid(file))
            return TextBytes.Decode(file);
        var charset = Charset().Match(Encoding.Latin1.GetString(file)) is { Success: true } named ? named.Groups[1].Value : "UTF-8";
        var text = TextBytes.Decode(file, charset);
        var damage = text.IndexOf('\uFFFD', StringComparison.Ordinal);
        return damage < 0
            ? text
            : throw new FormatException(T["Po.Line", LineEnd().Count(text.AsSpan(0, damage)) + 1, T["Po.Encoding", charset]]);
    }

    [GeneratedRegex(@"\r?\n|\r")]
    private static partial Regex LineEnd();

    [GeneratedRegex(@"^(#|msgctxt\b|msgid\b)")]
    private static partial Regex EntryStart();

    [GeneratedRegex(@"^#,.*\bfuzzy\b")]
    private static partial Regex FuzzyFlag();

    [GeneratedRegex("""^(?<keyword>msgctxt|msgid|msgid_plural|msgstr(\[[0-9]\])?)?\s*"(?<text>(?>[^"\\]+|\\[ntrabfv"'?\\])*)"\z""")]
    private static partial Regex Field();

    [GeneratedRegex(@"\\.")]
    private static partial Regex Escape();

    [GeneratedRegex("charset *= *([A-Za-z0-9_-]{1,30})", RegexOptions.IgnoreCase)]
    private static partial Regex Charset();
}
