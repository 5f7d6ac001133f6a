using System.Text.Json.Serialization;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Api;

/// <summary>A page of search results.</summary>
/// <remarks>Generated clients know the schema by this name, which is that of a <see cref="Listing{T}"/>.</remarks>
/// <param name="Items">The posts.</param>
/// <param name="Next">The cursor of the next page of posts; null at the end.</param>
/// <param name="Others">The results that are no posts, by kind.</param>
public sealed record ListingOfSearchItem(IReadOnlyList<SearchItem> Items, string? Next, IReadOnlyList<FoundItems> Others)
{
    /// <summary>The channels, people and pages with such a name. Only the first page of a search without filters has some.</summary>
    public IReadOnlyList<FoundName> Names { get; init; } = [];

    /// <summary>With <c>order=best</c>: true if a search without words has left older posts out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Partial { get; init; }

    /// <summary>With <c>match=some</c>: the words that find nothing, each with those that were searched for too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Correction>? Corrections { get; init; }

    /// <summary>If the search has too many words: those that were not used.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? LeftOut { get; init; }

    /// <summary>If words look like filters that do not exist: those words. They were searched for as text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? UnknownFilters { get; init; }
}
