using System.Security.Claims;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A search result that is no post.</summary>
/// <param name="Id">Its id or key in its channel.</param>
/// <param name="Channel">The id of its channel.</param>
/// <param name="Url">The path of its page.</param>
/// <param name="Details">A short text for people, in their language; can be empty.</param>
/// <param name="Excerpt">The matching part of its text as safe HTML; can be empty.</param>
/// <param name="Thumbnail">The path of a small picture; null if it has none.</param>
/// <param name="ChangedAt">When it was added or last edited.</param>
public sealed record FoundItem(
    string Id,
    Guid Channel,
    string ChannelTitle,
    string Title,
    string Url,
    string Details,
    string Excerpt,
    string? Thumbnail,
    DateTimeOffset ChangedAt
);

/// <summary>A page of search results of one kind, newest first.</summary>
/// <param name="Title">The name of the kind in the reader's language.</param>
/// <param name="Next">The cursor of the next page of this kind; null at the end.</param>
/// <param name="Complete">False while this node is still reading the items, so that some can be missing.</param>
public sealed record FoundItems(string Kind, string Title, IReadOnlyList<FoundItem> Items, Guid? Next, bool Complete);

/// <summary>Items besides posts that the search finds. A feature registers it as a service (docs/use/search.md).</summary>
public interface ISearchSource
{
    /// <summary>The value of the parameter <c>kind</c>: a plural in lower case.</summary>
    string Kind { get; }

    /// <summary>The newest matching items that the user can read.</summary>
    /// <param name="scope">It is limited at most to channels, authors and times.</param>
    /// <param name="before">The <see cref="FoundItems.Next"/> of the previous page; null for the first page.</param>
    Task<FoundItems> FindAsync(
        SearchQuery query,
        SearchScope scope,
        Guid? before,
        int limit,
        ClaimsPrincipal user,
        CancellationToken cancel
    );
}
