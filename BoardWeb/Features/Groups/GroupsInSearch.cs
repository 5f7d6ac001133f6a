using System.Security.Claims;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Groups;

internal sealed class GroupsInSearch(GroupDirectory groups) : INameSource
{
    public async Task<IEnumerable<FoundName>> CandidatesAsync(SearchQuery query, ClaimsPrincipal user, CancellationToken cancel)
    {
        var (table, viewer) = (await groups.CurrentAsync(cancel), Viewer.Of(user));
        return table
            .All.Where(group => !group.IsDeleted && table.MaySee(viewer, group))
            .Select(group => new FoundName("group", group.Name, $"/g/{group.Id}", T["SearchIs.Group"]));
    }
}
