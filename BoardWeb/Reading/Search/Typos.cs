namespace Connect.BoardWeb.Reading.Search;

/// <summary>Gives each word of a search that finds nothing its nearest neighbours. Both steps count only what the reader can see.</summary>
/// <param name="gone">The rows of posts that were changed after they were indexed.</param>
internal sealed class Typos(IndexReader index, SearchScope scope, HashSet<long> gone)
{
    /// <summary>Shorter words have too many neighbours.</summary>
    private const int MinLength = 4;

    /// <summary>The neighbours of a word that are added. Each must be in at least half as many topics as the commonest one.</summary>
    private const int MaxAdded = 3;

    /// <summary>Neighbours in more topics count as equally common, so that they need not be read to their end.</summary>
    private const int MaxCounted = 200;

    /// <summary>So many letters are tried as an ending, if the board has the right word only without it.</summary>
    private const int MaxEnding = 3;

    /// <summary>For each typed word that finds something, and for each neighbour that does, one post with it. A repair can have taken
    /// rows away, so the caller must check that these can still be read.</summary>
    public List<IndexEntry> Witnesses { get; } = [];

    public SearchQuery Mended(SearchQuery query) => query with { Wanted = [.. query.Wanted.Select(Mended)] };

    private SearchTerm Mended(SearchTerm term)
    {
        if (term is not { Forms: { } forms, Words: [{ Length: >= MinLength } word] } || !SearchVocabulary.Lists(word))
            return term;
        if (word.Any(char.IsSurrogate) || IsFound(term))
            return term;
        var stems = forms.Stems.Keys.Where(stem => stem != word && stem.Length > MinLength && stem.Length + MaxEnding >= word.Length);
        var added = CommonestNear([word]) is [_, ..] nearest ? nearest : CommonestNear(stems);
        var others = added.Select(other => new SearchTerm([other], false, false) { Forms = forms.For(other) });
        return term with { Corrections = added, Alternatives = [.. term.Alternatives, .. others] };
    }

    /// <summary>Most words are found whole, so their parts need not be looked up.</summary>
    private bool IsFound(SearchTerm term) => TopicsWith(term with { Parts = null }, limit: 1) > 0 || TopicsWith(term, limit: 1) > 0;

    private List<string> CommonestNear(IEnumerable<string> words)
    {
        var found = words
            .SelectMany(new SearchVocabulary(index.Statements).NeighboursOf)
            .Distinct()
            .Select(word => (Word: word, Topics: TopicsWith(new([word], false, false) { Forms = null }, MaxCounted)))
            .Where(neighbour => neighbour.Topics > 0)
            .OrderByDescending(neighbour => neighbour.Topics)
            .ThenBy(neighbour => neighbour.Word, StringComparer.Ordinal)
            .ToList();
        return [.. found.Where(neighbour => 2 * neighbour.Topics >= found[0].Topics).Take(MaxAdded).Select(neighbour => neighbour.Word)];
    }

    private int TopicsWith(SearchTerm term, int limit)
    {
        var matches = new TermMatches(index, [IndexExpression.VariantsOf(term, index)], scope, null);
        var topics = new HashSet<Guid>();
        foreach (var (row, _, _) in IndexPart.All.SelectMany(matches.In))
        {
            var topic = index.Slots.TopicOf(row);
            if (topics.Contains(topic) || gone.Contains(IndexRow.PostOf(row)) || scope.TopicOf(topic) is null)
                continue;
            var post = index.EntryOf(row);
            if (!scope.Admits(post))
                continue;
            if (topics.Count == 0)
                Witnesses.Add(post);
            topics.Add(topic);
            if (topics.Count == limit)
                break;
        }
        return topics.Count;
    }
}
