using System.Security.Claims;
using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Finds the names of the <see cref="INameSource"/>s. Outside of quotes, the beginning of a word is enough.</summary>
public sealed class NameSearch(IEnumerable<INameSource> sources, ChangeFeed feed)
{
    /// <summary>More names would push the posts out of view.</summary>
    private const int MaxOfKind = 6,
        MaxFound = 12;

    /// <summary>Whole words come before begun ones, and then the names with the fewest words. Filters ask for posts, so a search with
    /// one finds no names.</summary>
    public async Task<List<FoundName>> FindAsync(SearchQuery query, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (query is not { Wanted.Count: > 0, Filters.IsEmpty: true })
            return [];
        await feed.CurrentAsync(cancel);
        var candidates = new List<FoundName>();
        foreach (var source in sources)
            candidates.AddRange(await source.CandidatesAsync(query, user, cancel));
        var found = Matching(query, candidates);
        var whole = Exactly(query, found).ToHashSet();
        var best = found.OrderByDescending(whole.Contains).ThenBy(name => SearchWords.Of(name.Name).Count).ToList();
        return [.. best.Intersect(best.GroupBy(name => name.Kind).SelectMany(kind => kind.Take(MaxOfKind))).Take(MaxFound)];
    }

    /// <summary>Those that the query finds, in the same order.</summary>
    public static List<FoundName> Matching(SearchQuery query, List<FoundName> names) => Exactly(Widened(query), names);

    /// <summary>The name as safe HTML, with the matching words in <c>mark</c> elements.</summary>
    public static string Marked(SearchQuery query, FoundName found) =>
        SearchExcerpt.OfPlainText(Widened(query), found.Name, inAnyLanguage: true);

    private static List<FoundName> Exactly(SearchQuery query, List<FoundName> names)
    {
        var texts = new ShortTexts();
        foreach (var name in names)
            texts.Set(name.Url, Guid.Empty, Guid.Empty, [name.Name, name.Slug]);
        var matches = texts.Find(query, SearchScope.Everything, null).Select(match => match.Key).ToHashSet();
        return names.FindAll(name => matches.Contains(name.Url));
    }

    private static SearchQuery Widened(SearchQuery query) =>
        query with
        {
            Wanted = [.. query.Wanted.Select(term => term.IsExact ? term : term.OrBegun())],
        };
}
