using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A search result.</summary>
/// <param name="Title">The title of the topic.</param>
/// <param name="Excerpt">The matching part of the text as safe HTML.</param>
public sealed record SearchHit(PostView Post, string Title, string Excerpt)
{
    /// <summary>The current channel of the topic.</summary>
    public Guid Channel { get; init; }

    /// <summary>In a <see cref="RankedSearch"/>, the number of further matching posts of the topic.</summary>
    public int More { get; init; }

    /// <summary>In a <see cref="RankedSearch"/>: the post begins its topic.</summary>
    public bool IsOpening { get; init; }

    /// <summary>Another post of the topic, with words that this one lacks; null if there is none.</summary>
    public SearchHit? Further { get; init; }

    /// <summary>The accepted answer of the topic; null if it has none, and unless the query is a ranked <see cref="Question"/>.</summary>
    public SearchHit? Answer { get; init; }

    /// <summary>This post, the further one and the answer, each once.</summary>
    public IEnumerable<SearchHit> Passages() => new[] { this, Further, Answer }.OfType<SearchHit>().DistinctBy(each => each.Post.Id);

    /// <summary>In a <see cref="RankedSearch"/>, that of the topic.</summary>
    internal int Score { get; init; }

    /// <summary>Bit i is set if the topic lacks wanted term i.</summary>
    internal uint Missing { get; init; }
}

/// <summary>A word that finds nothing, and the words that were searched for too.</summary>
public sealed record Correction(string Typed, IReadOnlyList<string> Added);

/// <summary>A page of results, or the reason why the search failed.</summary>
/// <param name="Next">The cursor of the next page; null at the end.</param>
public sealed record SearchResult(IReadOnlyList<SearchHit> Hits, Guid? Next, string? Fault)
{
    public static SearchResult Empty { get; } = new([], null, null);

    /// <summary>A <see cref="RankedSearch"/> has this instead of <see cref="Next"/>.</summary>
    public RankCursor? NextRank { get; init; }

    /// <summary>A <see cref="RankedSearch"/> without words has left older matches out.</summary>
    public bool IsPartial { get; init; }

    /// <summary>What was searched for, with the corrections of its typos.</summary>
    public SearchQuery Query { get; init; } = SearchQuery.Everything;

    public IReadOnlyList<Correction> Corrections =>
        [.. Query.Wanted.Where(term => term.Corrections.Count > 0).Select(term => new Correction(NameOf(term), term.Corrections))];

    /// <summary>The words that were too many for these results, or for those that are no posts.</summary>
    /// <param name="ofOthers">The query that has found such results; null if there are none.</param>
    public IReadOnlyList<string> LeftOutWith(SearchQuery? ofOthers) => [.. Query.LeftOut.Union(ofOthers?.LeftOut ?? [])];

    /// <summary>The words that the topic of a result lacks, as they were typed.</summary>
    public IReadOnlyList<string> MissingIn(SearchHit hit) =>
        [.. Query.Wanted.Where((_, i) => Lacks(hit, i) && !IsBetweenFoundWords(hit, i)).Select(NameOf)];

    /// <summary>The index has only folded words. This gives corrections the accents that they have in the results.</summary>
    internal SearchQuery WithAccents(SearchQuery query)
    {
        var wanted = query.Wanted.SelectMany(term => term.Corrections).ToHashSet();
        if (wanted.Count == 0)
            return query;
        var written = new Dictionary<string, string>();
        var texts = Hits.SelectMany(hit => new[] { hit.Title, hit.Post.Body, hit.Further?.Post.Body ?? "" });
        foreach (var text in texts.TakeWhile(_ => written.Count < wanted.Count))
        foreach (var word in SearchWords.Of(text).Where(word => wanted.Contains(word.Text)))
            written.TryAdd(word.Text, text[word.Start..word.End].ToLowerInvariant());
        return query with { Wanted = [.. query.Wanted.Select(term => term with { Corrections = [.. term.Corrections.Select(Written)] })] };

        string Written(string folded) => written.GetValueOrDefault(folded, folded);
    }

    private static bool Lacks(SearchHit hit, int term) => (hit.Missing & (1u << term)) != 0;

    /// <summary>A question without spaces is split into all pairs of letters. In 設定変更, the pair 定変 is no word.</summary>
    private bool IsBetweenFoundWords(SearchHit hit, int term) =>
        term > 0
        && term + 1 < Query.Wanted.Count
        && Query.Wanted[term].Words is [var first, var second]
        && Query.Wanted[term - 1].Words[^1] == first
        && Query.Wanted[term + 1].Words[0] == second
        && !Lacks(hit, term - 1)
        && !Lacks(hit, term + 1);

    /// <summary>Without the signs of the sentence around it. Those of ".NET", "C#" and "--force" stay.</summary>
    private static string NameOf(SearchTerm term) => term.Text.TrimStart([.. "¿¡(['‘（「"]).TrimEnd([.. "?!.,;:…)]'’？！。，、）」؟،।"]);
}
