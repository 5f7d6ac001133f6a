namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// Recognizes the compounds that have a word as a part, such as "Kettensäge" for "Säge". Only the two words decide that. A dictionary
/// made of the board's words would let hidden posts change an answer.
/// </summary>
internal sealed class Compounds
{
    /// <summary>The minimum length of a compound.</summary>
    public const int MinLength = 2 * MinPart;

    /// <summary>The bits of the languages that write their compounds as one word.</summary>
    public static readonly int Languages = SearchLanguage
        .All.Where(language => language.Code is "da" or "de" or "fi" or "hu" or "nl" or "no" or "sv")
        .Sum(language => language.Bit);

    /// <summary>The minimum length of a part, as in "Radweg".</summary>
    private const int MinPart = 3;

    /// <summary>A part of this length is rarely inside another word by chance. So it counts in posts of all languages.</summary>
    private const int LongPart = 6;

    /// <summary>So many letters can be an ending, or a short first part as in "Ölwechsel".</summary>
    private const int MaxAffix = 2;

    /// <summary>A word keeps at least so many letters when it loses its ending.</summary>
    private const int MinRoot = 4;

    private readonly string _word;
    private readonly int _languages;

    private Compounds(string word, WordForms forms, int languages)
    {
        (_word, _languages) = (word, languages & Languages);
        var stemmed = forms.Stems.Keys.Select(stem => word.AsSpan().CommonPrefixLength(stem)).Append(word.Length).Min();
        Root = word[..Math.Min(word.Length, Math.Max(stemmed, Math.Max(MinRoot, word.Length - MaxAffix)))];
    }

    /// <summary>The word without its ending. All its compounds contain it: "Schulbus" has the root of "Schule".</summary>
    public string Root { get; }

    /// <summary>The bits of the languages in which the word can have any compounds.</summary>
    public int PossibleLanguages => _word.Length >= LongPart ? SearchLanguage.Any : _languages;

    /// <summary>Null if the word can be no part of a compound.</summary>
    /// <param name="word">A folded word.</param>
    /// <param name="languages">The bits of those that the question can have.</param>
    public static Compounds? Of(string word, WordForms forms, int languages) =>
        word.Length >= MinPart && IsSupported(word) && new Compounds(word, forms, languages) is { PossibleLanguages: not 0 } compounds
            ? compounds
            : null;

    /// <summary>Only words in Latin letters have parts.</summary>
    public static bool IsSupported(string word) => char.IsAsciiLetter(word[0]) && SearchVocabulary.Lists(word);

    /// <summary>The bits of the languages in which another folded word is such a compound; 0 if it is none.</summary>
    public int LanguagesOf(string other)
    {
        var languages = 0;
        for (var before = IndexIn(0); before >= 0; before = IndexIn(before + 1))
        {
            var length = other.AsSpan(before).CommonPrefixLength(_word);
            var after = other.Length - before - length;
            var isLong = length >= LongPart && length == _word.Length;
            var hasOtherPart = before == 0 ? after >= MinPart : before >= (isLong ? MaxAffix : MinPart);
            // Letters are often there by chance: "Transportweg" has no "Ort", "Kartoffel" no "Karte", and "entschuldigen" no "Schule".
            var isChance =
                length < _word.Length
                    ? after > 0 && (before > 0 || length == MinRoot)
                    : length == MinPart && before > 0 && after > MaxAffix;
            if (hasOtherPart && !isChance)
                languages |= isLong ? SearchLanguage.Any : _languages;
        }
        return languages != 0 && IsSupported(other) ? languages : 0;

        int IndexIn(int from) => other.IndexOf(Root, from, StringComparison.Ordinal);
    }
}
