using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Pages.Administration;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>The requests to join that no owner can answer.</summary>
internal sealed class OpenRequests(GroupDirectory groups, MemberReader reader, MoreReaders readers) : IOpenWork
{
    public async Task<OpenItem?> FindAsync(CancellationToken cancel)
    {
        var asked = (await groups.CurrentAsync(cancel)).All.Where(group => group.Requests.Count > 0).ToList();
        var owners = await reader.OwnersAsync(asked, cancel);
        List<JoinRequestItem> open = [];
        foreach (var requests in await reader.RequestsAsync(asked, cancel))
            if (!owners[requests.Key].Any(owner => owner.Acts) || await readers.ModeratedByAsync(requests.Key, cancel) is not null)
                open.AddRange(requests);
        return open.Count == 0 ? null : new(T.Count("Groups.OpenRequests", open.Count), open.Min(request => request.At), "/admin/groups");
    }
}
