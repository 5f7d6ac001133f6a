using System.Globalization;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>How the keys of pictures are made, spelled and sorted.</summary>
public static class PictureKeys
{
    /// <summary>The length of a key without an addition like <c> (12)</c> or <c> (3fa9c107)</c>.</summary>
    private const int MaxStem = DocumentRules.MaxKey - 13;

    /// <summary>A longer text is no key in any spelling, because a letter has at most four parts.</summary>
    private const int MaxSpelled = 4 * DocumentRules.MaxKey;

    /// <summary>The spelling of new keys. A key that would become too long stays as it is.</summary>
    public static string Composed(string key) =>
        key.Length <= MaxSpelled && key == UserText.ForXml(key) && NormalForms.Composed(key) is { Length: <= DocumentRules.MaxKey } composed
            ? composed
            : key;

    /// <summary>The valid keys under which a picture with this key can be stored. The exact one is first, because earlier releases can have
    /// stored several.</summary>
    public static IEnumerable<string> Spellings(string key) =>
        key.Length > MaxSpelled || key != UserText.ForXml(key)
            ? []
            : new[] { key, NormalForms.Composed(key), NormalForms.Decomposed(key) }
                .Distinct()
                .Where(k => DocumentRules.KeyFault(k) is null);

    /// <summary>A valid key for a file with any name.</summary>
    public static string OfFile(string? name)
    {
        var stem = Path.GetFileNameWithoutExtension((name ?? "").Replace('\\', '/'));
        var text = UserText.ForXml(Shortened(stem, MaxSpelled)).Replace("%2F", "-", StringComparison.OrdinalIgnoreCase);
        var key = Shortened(NormalForms.Composed(string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c))), DocumentRules.MaxKey);
        return DocumentRules.KeyFault(key) is null ? key : "picture";
    }

    /// <summary><c>image</c>, <c>image (2)</c>, <c>image (3)</c>.</summary>
    public static string Numbered(string key, int number) => number == 1 ? key : With(key, number.ToString(CultureInfo.InvariantCulture));

    /// <summary>The key that all nodes choose for a picture that has lost its key.</summary>
    public static string OfDisplaced(string key, Guid file) => With(key, file.ToString("N")[^8..]);

    /// <summary>A text whose ordinal order is the natural order of the keys: without case and accents, and with numbers by their value.
    /// Different keys have different texts.</summary>
    public static string SortText(string key)
    {
        var (folded, text) = (Folded(key), new StringBuilder());
        for (var rest = folded.AsSpan(); !rest.IsEmpty; )
        {
            var digits = rest.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : rest.Length;
            if (digits == 0)
                text.Append(rest[0]);
            else
                text.Append('0').Append((char)rest[..digits].TrimStart('0').Length).Append(rest[..digits].TrimStart('0'));
            rest = rest[Math.Max(digits, 1)..];
        }
        return text.Append('\0').Append(key).ToString();
    }

    private static string Folded(string key)
    {
        var folded = new StringBuilder();
        foreach (var rune in NormalForms.Composed(key).EnumerateRunes())
            if (!FoldedLetters.IsAccent(rune))
                folded.Append(FoldedLetters.Of(rune, out var lower) ?? lower.ToString());
        return folded.ToString();
    }

    private static string With(string key, string addition) => $"{Shortened(key, MaxStem)} ({addition})";

    private static string Shortened(string text, int length) =>
        (text.Length <= length ? text : text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)]).Trim();
}
