using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>A place that somebody looks for. Each of its words must be in the name, in one of the spellings that the search of posts
/// accepts: "Muenchen" finds "München Hbf", and "Essen" does not find "Gießen".</summary>
public sealed class TypedPlace(string? typed)
{
    private readonly List<HashSet<string>> _words = WordsOf(typed ?? "");

    /// <summary>It has no words, so it matches all places.</summary>
    public bool IsEmpty => _words.Count == 0;

    /// <param name="wholeWords">False to accept also the beginnings of words.</param>
    public bool IsIn(string place, bool wholeWords)
    {
        if (IsEmpty)
            return true;
        var known = WordsOf(place).SelectMany(spellings => spellings).ToList();
        return _words.TrueForAll(word =>
            known.Exists(k => wholeWords ? word.Contains(k) : word.Any(w => k.StartsWith(w, StringComparison.Ordinal)))
        );
    }

    private static List<HashSet<string>> WordsOf(string text) =>
        [
            .. from word in SearchWords.Of(text)
            let written = Composed(text[word.Start..word.End])
            select Spellings
                .Of(written)
                .Append(written.Replace("å", "aa", StringComparison.Ordinal).Replace("ø", "oe", StringComparison.Ordinal))
                .Select(other => string.Concat(SearchWords.Of(other).Select(part => part.Text)))
                .Append(word.Text)
                .ToHashSet(),
        ];

    /// <summary>In lower case, with one character for each umlaut. Some systems write its dots separately.</summary>
    private static string Composed(string word) =>
        word.ToLowerInvariant()
            .Replace("a\u0308", "ä", StringComparison.Ordinal)
            .Replace("o\u0308", "ö", StringComparison.Ordinal)
            .Replace("u\u0308", "ü", StringComparison.Ordinal);
}
