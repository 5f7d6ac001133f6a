using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Languages;

/// <summary>The result of <see cref="TextRules.Check"/>.</summary>
/// <param name="Body">The text as it is stored; empty if there is none, or if it has a fault.</param>
/// <param name="Fault">A message for the user.</param>
/// <param name="Form">The form that has the fault.</param>
public sealed record CheckedText(string Body, string? Fault = null, int Form = 0)
{
    /// <summary>Its only fault is that some forms are empty.</summary>
    public bool IsIncomplete { get; init; }
}

/// <summary>What a changed text may contain: the placeholders and tags of the English one, and no others. Each text is checked before it
/// is stored, and again when it is read, because imports and other releases also write rows.</summary>
public static partial class TextRules
{
    /// <summary>In characters, with all forms. The longest English text has about 500.</summary>
    public const int MaxLength = 4000;

    /// <summary>A form for so few numbers can name them in words, like "one post".</summary>
    private const int MaxNumbersInWords = 2;

    /// <param name="typed">One form, or those of a counted text. If all are empty, so is the result.</param>
    public static CheckedText Check(OriginalText original, IEnumerable<string> typed, PluralRule rule)
    {
        string[] forms = [.. typed.Select(form => Clean(original.Key, form))];
        if (Array.FindLast(forms, form => form.Length > 0) is not { } last)
            return new("");
        var needed = original.Plural is null ? 1 : rule.Count;
        if (forms.Length != needed)
            return new("", T["Wording.FormCount", needed, forms.Length]);
        var body = string.Join(Wording.FormSeparator, forms.Select(form => form.Length > 0 ? form : last));
        if (body.Length > MaxLength)
            return new("", T["Wording.TooLong", MaxLength, body.Length]);
        foreach (var (index, form) in forms.Index().Where(form => form.Item.Length > 0))
        {
            var mayOmitNumber = original.Plural is not null && !rule.NumbersOf(index).Skip(MaxNumbersInWords).Any();
            if (Fault(original, form, mayOmitNumber) is { } fault)
                return new("", fault, index);
        }
        var isIncomplete = forms.Index().Any(form => form.Item.Length == 0 && rule.NumbersOf(form.Index).Any());
        return isIncomplete ? new("", T["Wording.FormEmpty"]) { IsIncomplete = true } : new(body);
    }

    public static bool HasPlaceholders(OriginalText text) => Placeholder().IsMatch(text.Plural ?? text.English);

    /// <summary>Encodes quotes and brackets outside of tags, so that a text cannot end an attribute.</summary>
    internal static string AsHtml(string text) =>
        TagOrSign().Replace(text, found => found.Length > 1 ? found.Value : $"&#{(int)found.Value[0]};");

    /// <summary>A text is one line. Editors and browsers add line breaks, which would end the header of a mail.</summary>
    private static string Clean(string key, string text) => TextFormats.Clean(key, Break().Replace(text, " "));

    private static string? Fault(OriginalText original, string text, bool mayOmitNumber)
    {
        if (original.Plural is null && text == original.English)
            return null;
        if (text.Any(c => char.IsControl(c) || c is '\uFFFD' or '\uFFFE' or '\uFFFF'))
            return T["Wording.Control"];
        var english = original.Plural ?? original.English;
        return MarkupFault(english, text)
            ?? PlaceholderFault(Words($"{original.English} {original.Plural}"), Words(text), mayOmitNumber)
            ?? AddressFault(Words(english), Words(text))
            ?? TextFormats.Fault(original.Key, text);
    }

    /// <summary>A tag must be the same letter by letter, so its attributes and the target of a link stay.</summary>
    private static string? MarkupFault(string english, string text)
    {
        var unused = Found(Tag(), english);
        foreach (var tag in Found(Tag(), text))
            if (!unused.Remove(tag))
                return T["Wording.MarkupAdded", tag];
        if (TagStart().Match(Words(text)) is { Success: true } start)
            return T["Wording.MarkupAdded", start.Value];
        if (unused.Count > 0)
            return T["Wording.MarkupMissing", string.Join(' ', unused)];
        return IsNested(text) || !IsNested(english) ? null : T["Wording.MarkupOrder"];
    }

    private static bool IsNested(string text)
    {
        var open = new Stack<string>();
        foreach (Match tag in Tag().Matches(text))
            if (tag.Value[1] != '/')
                open.Push(tag.Groups[1].Value);
            else if (!open.TryPop(out var name) || name != tag.Groups[1].Value)
                return false;
        return open.Count == 0;
    }

    private static string? PlaceholderFault(string english, string text, bool mayOmitNumber)
    {
        var (offered, used) = (Found(Placeholder(), english), Found(Placeholder(), text));
        var stray = StrayBrace().Match(Placeholder().Replace(text, " "));
        if ((used.Except(offered).FirstOrDefault() ?? (stray.Success ? stray.Value : null)) is { } wrong)
            return offered.Count == 0
                ? T["Wording.PlaceholderNone", wrong]
                : T["Wording.PlaceholderWrong", wrong, string.Join(' ', offered.Distinct())];
        // The English singular and plural can have different formats for one value.
        var missing = offered.ExceptBy(used.Select(IndexOf), IndexOf).FirstOrDefault(other => !mayOmitNumber || IndexOf(other) != "0");
        return missing is null ? null : T["Wording.PlaceholderMissing", missing];
    }

    /// <summary>Mail programs turn addresses into links, which could pass on a secret in a placeholder. English texts have addresses only
    /// as examples on pages.</summary>
    private static string? AddressFault(string english, string text) =>
        Address().Match(text) is { Success: true } address && !Address().IsMatch(english) ? T["Wording.Address", address.Value] : null;

    private static string IndexOf(string placeholder) => placeholder[1..^1].Split(':')[0];

    private static string Words(string text) => Tag().Replace(text, " ");

    private static List<string> Found(Regex pattern, string text) => [.. pattern.Matches(text).Select(match => match.Value)];

    [GeneratedRegex("</?([a-zA-Z][a-zA-Z0-9]*)[^<>]*>")]
    private static partial Regex Tag();

    [GeneratedRegex("""</?[a-zA-Z][^<>]*>|["'<>]""")]
    private static partial Regex TagOrSign();

    [GeneratedRegex(@"<[a-zA-Z/!?{]\S{0,20}")]
    private static partial Regex TagStart();

    [GeneratedRegex(@"\{[0-9]+(:[^{}]*)?\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\{[^{}]{0,20}\}|[{}]")]
    private static partial Regex StrayBrace();

    [GeneratedRegex(
        """
            ( [a-z]{0,10}:// | \bwww\. | \bmailto:
            | ([\w-]{1,60}\.[a-z][a-z0-9-]{1,19} | ([0-9]{1,3}\.){3}[0-9]{1,3}) \.? (:[0-9]+)? [/?\#] (?=\S)
            ) \S*
            """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Address();

    [GeneratedRegex(@"[\t\r\n\u0085\u2028\u2029]+")]
    private static partial Regex Break();
}
