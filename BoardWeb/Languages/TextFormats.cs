using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Languages;

/// <summary>The rules for texts that programs read: formats of dates, separators of numbers, and lists of names.</summary>
public static partial class TextFormats
{
    private const string Point = "Format.Decimal",
        Thousands = "Format.Thousands",
        Time = "Format.Time";

    /// <summary>The letters that each format of a date needs.</summary>
    private static readonly Dictionary<string, string> Dates = new()
    {
        [Time] = "yMdHm",
        ["Format.Date"] = "yMd",
        ["Format.Day"] = "Md",
        ["Format.Month"] = "yM",
    };

    /// <summary>The parts that .NET and the script of the pages both know.</summary>
    private static readonly string[] DateParts = "d dd M MM MMM MMMM yy yyyy".Split(' ');

    private static readonly string[] TimeParts = [.. DateParts, .. "H HH h hh mm ss tt".Split(' ')];

    /// <summary>What a translator must know about a text; null for ordinary ones.</summary>
    public static string? NoteOf(string key) =>
        key switch
        {
            "LanguageName" => T["Wording.NoteName"],
            Point or Thousands => T["Wording.NoteSeparator"],
            _ when Dates.TryGetValue(key, out var letters) => T[
                "Wording.NoteDate",
                string.Join(' ', key == Time ? TimeParts : DateParts),
                string.Join(' ', letters.ToCharArray())
            ],
            _ when NamesIn(key) is { } count => T["Wording.NoteList", count],
            _ => null,
        };

    /// <summary>Removes spaces at the ends. In a list with commas, spaces within a name become non-breaking, because readers of the list
    /// split it at spaces.</summary>
    internal static string Clean(string key, string text)
    {
        if (key == Thousands && text == " ")
            return "\u00A0";
        if (NamesIn(key) is null)
            return key == Thousands ? text.Trim(' ') : text.Trim();
        var names = Comma().IsMatch(text) ? Comma().Split(text) : text.Split(' ');
        return string.Join(' ', names.Select(name => name.Trim().Replace(' ', '\u00A0')).Where(name => name.Length > 0));
    }

    internal static string? Fault(string key, string text)
    {
        var isValid = key switch
        {
            Point => text is "." or "," or "٫" or "·",
            Thousands => text is "." or "," or "٬" or "'" or "’" or "\u00A0" or "\u2009" or "\u202F",
            _ when Dates.TryGetValue(key, out var letters) => IsDate(text, letters, key == Time ? TimeParts : DateParts),
            _ => NamesIn(key) is not { } count || text.Split(' ').Length == count,
        };
        return isValid ? null : T["Wording.FormatWrong", NoteOf(key)];
    }

    private static bool IsDate(string format, string letters, string[] allowed)
    {
        var parts = DatePart().Matches(Quoted().Replace(format, " ")).Select(part => part.Value).ToList();
        return parts.TrueForAll(part => allowed.Contains(part))
            && letters.All(letter => parts.Exists(part => part[0] == letter || (part[0] == 'h' && letter == 'H')));
    }

    private static int? NamesIn(string key) =>
        key switch
        {
            "Format.Months" or "Format.ShortMonths" => 12,
            _ when key.EndsWith(".Weekdays", StringComparison.Ordinal) => 7,
            _ => null,
        };

    [GeneratedRegex("[,،、，]")]
    private static partial Regex Comma();

    [GeneratedRegex(@"'[^'\\]+'")]
    private static partial Regex Quoted();

    /// <summary>A run of one letter, or a sign with a meaning in .NET.</summary>
    [GeneratedRegex("""([a-zA-Z])\1*|['"%\\]""")]
    private static partial Regex DatePart();
}
