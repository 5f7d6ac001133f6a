using System.Security.Claims;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Adds the results of the <see cref="ISearchSource"/>s to a search.</summary>
public sealed class ItemSearch(IEnumerable<ISearchSource> sources, TopicDirectory directory)
{
    /// <summary>The number of items of each kind on the first page of posts. More would push the posts out of view.</summary>
    private const int Preview = 4;

    /// <summary>The maximum number of items in a page of one kind. Each needs its own queries.</summary>
    private const int MaxPage = 50;

    /// <summary>The error in the parameter <c>kind</c>; null if it is empty or known.</summary>
    public string? KindFault(string? kind) =>
        string.IsNullOrEmpty(kind) || sources.Any(source => source.Kind == kind)
            ? null
            : T["SearchKindUnknown", string.Join(", ", sources.Select(source => source.Kind))];

    /// <summary>The results of each kind that has some, or may have.</summary>
    /// <param name="page">Without a kind, <c>Before</c> is a cursor of posts, and only their first page has items.</param>
    public async Task<List<FoundItems>> FindAsync(
        SearchQuery query,
        SearchScope scope,
        (string? Kind, Guid? Before, int Limit) page,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var (isPreview, found) = (string.IsNullOrEmpty(page.Kind), new List<FoundItems>());
        if (scope is not { Topic: null, Topics: null, Conversations: null, InTitles: false } || (isPreview && page.Before is not null))
            return found;
        scope = scope with { Gate = new(directory, Viewer.Of(user) with { OnlyPublished = true }) };
        var limit = Math.Min(page.Limit, isPreview ? Preview : MaxPage);
        foreach (var source in sources.Where(source => isPreview || source.Kind == page.Kind))
            found.Add(await source.FindAsync(query, scope, page.Before, limit, user, cancel));
        return found.FindAll(kind => kind is not { Items.Count: 0, Next: null, Complete: true });
    }
}
