using System.Security.Claims;
using System.Text.Json.Serialization;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Something with a page of its own that the search has found by its name.</summary>
/// <param name="Kind"><c>channel</c>, <c>person</c>, <c>page</c>, <c>group</c>, <c>tag</c> or <c>help</c>. Ignore other kinds.</param>
/// <param name="Name">Plain text.</param>
/// <param name="Url">The path of its page.</param>
/// <param name="Details">Its kind for people, in their language.</param>
public sealed record FoundName(string Kind, string Name, string Url, string Details)
{
    /// <summary>The account whose picture stands beside the name; null for none.</summary>
    [JsonIgnore]
    public Guid? Face { get; init; }

    /// <summary>The color of a channel; null for other kinds.</summary>
    [JsonIgnore]
    public string? Hue { get; init; }

    /// <summary>The name in its address, which finds it too; empty for none.</summary>
    internal string Slug { get; init; } = "";
}

/// <summary>Things that the search finds by their names, before all posts. A feature registers it as a service.</summary>
public interface INameSource
{
    /// <summary>Only what the user can open. It may include names that do not match: <see cref="NameSearch"/> leaves them out.</summary>
    Task<IEnumerable<FoundName>> CandidatesAsync(SearchQuery query, ClaimsPrincipal user, CancellationToken cancel);
}
