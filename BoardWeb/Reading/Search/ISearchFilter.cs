using System.Security.Claims;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A filter <c>NAME:VALUE</c> that limits a search to some topics. A feature registers it as a service.</summary>
public interface ISearchFilter
{
    string Name { get; }

    /// <summary>Its only value, if filters share their name; else null.</summary>
    string? Value => null;

    /// <summary>One sentence about it for the search page, in the reader's language.</summary>
    string Hint { get; }

    /// <summary>The topics that can match. An unknown value has none.</summary>
    Task<IEnumerable<Guid>> TopicsAsync(string value, ClaimsPrincipal user, CancellationToken cancel);

    /// <summary>Those of a page of these topics that do not match after all. For filters that need a query to tell.</summary>
    Task<IEnumerable<Guid>> UnconfirmedAsync(IReadOnlyList<Guid> topics, CancellationToken cancel) =>
        Task.FromResult<IEnumerable<Guid>>([]);
}
