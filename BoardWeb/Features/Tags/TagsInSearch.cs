using System.Security.Claims;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>The tag whose whole name was typed. A board can have too many tags to compare all for each key press.</summary>
internal sealed class TagsInSearch(TagDirectory tags) : INameSource
{
    public async Task<IEnumerable<FoundName>> CandidatesAsync(SearchQuery query, ClaimsPrincipal user, CancellationToken cancel) =>
        TagName.Of(query.Text) is { } name && (await tags.VisibleAsync(user, cancel)).FindPresent(name.Id) is { } tag
            ? [new("tag", tag.Name.Text, tag.Name.Address, T["SearchIs.Tag"])]
            : [];
}
