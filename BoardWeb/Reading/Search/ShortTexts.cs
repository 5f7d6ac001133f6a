using System.Buffers;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// Searches short texts in memory, with the rules of <see cref="SearchIndex"/>. A search reads the words of all texts. They are too short
/// to tell their language, so word forms of all languages match. Not thread-safe.
/// </summary>
public sealed class ShortTexts
{
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _vocabulary = new(StringComparer.Ordinal);

    /// <summary>Adds or replaces the texts of a key.</summary>
    /// <param name="id">It gives the time and the order.</param>
    /// <param name="texts">A phrase must be within one of them.</param>
    public void Set(string key, Guid id, Guid author, IEnumerable<string> texts)
    {
        var words = texts.Select(SearchWords.Of).ToList();
        _entries[key] = new(id, author, string.Join('|', words.Select(text => $" {SearchWords.Joined(text)} ")));
        _vocabulary.UnionWith(words.SelectMany(text => text, (_, word) => word.Text).Where(word => !word.Any(char.IsAsciiDigit)));
    }

    public void Remove(string key) => _entries.Remove(key);

    /// <summary>The matches with ids below a cursor, in any order. Of the scope, only <see cref="SearchScope.Has"/> counts.</summary>
    public List<(Guid Id, string Key)> Find(SearchQuery query, SearchScope scope, Guid? before)
    {
        var (wanted, unwanted) = (query.Wanted.Select(PatternsOf).ToArray(), query.Unwanted.Select(PatternsOf).ToArray());
        var matches = new List<(Guid Id, string Key)>();
        foreach (var (key, entry) in _entries)
            if (Matches(entry.Words, wanted, unwanted) && (before is null || entry.Id < before.Value) && scope.Has(entry.Id, entry.Author))
                matches.Add((entry.Id, key));
        return matches;
    }

    /// <summary>The texts with any of the wanted terms, and none of the unwanted. Bit i of <c>Terms</c> is set for wanted term i.</summary>
    public IEnumerable<(Guid Id, int Terms, int Words)> WithAnyTerm(SearchQuery query)
    {
        var (wanted, unwanted) = (query.Wanted.Select(PatternsOf).ToArray(), query.Unwanted.Select(PatternsOf).ToArray());
        foreach (var entry in _entries.Values)
        {
            var terms = 0;
            for (var i = 0; i < wanted.Length; i++)
                terms |= entry.Words.AsSpan().ContainsAny(wanted[i]) ? 1 << i : 0;
            if (terms != 0 && Matches(entry.Words, [], unwanted))
                yield return (entry.Id, terms, entry.Words.AsSpan().Count(' ') - 1);
        }
    }

    private static bool Matches(ReadOnlySpan<char> words, SearchValues<string>[] wanted, SearchValues<string>[] unwanted)
    {
        foreach (var term in wanted)
            if (!words.ContainsAny(term))
                return false;
        foreach (var term in unwanted)
            if (words.ContainsAny(term))
                return false;
        return true;
    }

    private SearchValues<string> PatternsOf(SearchTerm term)
    {
        var candidates = term.Forms?.Beginnings.SelectMany(start => _vocabulary.GetViewBetween(start, start + char.MaxValue));
        string[] patterns =
        [
            .. term.Alternatives.Prepend(term).Select(t => $" {string.Join(' ', t.Words)}{(t.IsBeginning ? "" : " ")}"),
            .. term.Forms?.Among(candidates!).Select(found => $" {found.Form} ") ?? [],
        ];
        return SearchValues.Create(patterns, StringComparison.Ordinal);
    }

    /// <param name="Words">The folded words, each between spaces.</param>
    private readonly record struct Entry(Guid Id, Guid Author, string Words);
}
