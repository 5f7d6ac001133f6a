using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Finds other spellings of a word in a query: "e-mail" and "email", "Müller" and "Mueller".</summary>
internal static partial class Spellings
{
    /// <summary>Shorter words often become different words without their "e": poet and pot.</summary>
    private const int MinLengthWithUmlaut = 6;

    /// <param name="typed">The word as the user wrote it.</param>
    public static IEnumerable<string> Of(string typed)
    {
        var word = typed.ToLowerInvariant();
        var isSentence = word.Length > TermParts.MaxSplitLetters; // each of its many terms would get the other spellings
        string[] all =
        [
            Hyphen().Replace(word, ""),
            word is ['e', not '-', _, _, _, ..] ? word.Insert(1, "-") : word,
            Umlaut().Replace(word, "$0e"), // the dots are removed later, as all accents are
            word.Length >= MinLengthWithUmlaut ? UmlautE().Replace(word, "") : word,
            isSentence ? word : LongVowel().Replace(word, ""),
            isSentence ? word : WithoutLongVowel().Replace(word, "ー"),
        ];
        return all.Where(other => other != word);
    }

    [GeneratedRegex(@"(?<=\p{L})-(?=\p{L})", RegexOptions.CultureInvariant)]
    private static partial Regex Hyphen();

    [GeneratedRegex("[äöü]", RegexOptions.CultureInvariant)]
    private static partial Regex Umlaut();

    [GeneratedRegex("(?<=(?<![aeq])[aou])e(?=..)", RegexOptions.CultureInvariant)]
    private static partial Regex UmlautE();

    /// <summary>At the end of a long word in Katakana, this mark is optional: ユーザー and ユーザ.</summary>
    [GeneratedRegex("(?<=[ァ-ヺー]{3})ー(?![ァ-ヺー])", RegexOptions.CultureInvariant)]
    private static partial Regex LongVowel();

    /// <summary>At the end of a term, a word is found with the mark anyway.</summary>
    [GeneratedRegex("(?<=[ァ-ヺー]{2}[ァ-ヺ])(?=[^ァ-ヺー])", RegexOptions.CultureInvariant)]
    private static partial Regex WithoutLongVowel();
}
