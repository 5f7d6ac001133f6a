using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Pages;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>All groups with their owners and open requests, for administrators.</summary>
[Needs(nameof(Right.ChangeGroup))]
public sealed class AdminGroupsModel(GroupDirectory groups, MemberReader reader) : BoardPage
{
    public GroupTable Table => groups.Known;

    public ILookup<Guid, GroupOwner> Owners { get; private set; } = null!;

    public ILookup<Guid, JoinRequestItem> Requests { get; private set; } = null!;

    public async Task OnGetAsync(CancellationToken cancel)
    {
        var all = (await groups.CurrentAsync(cancel)).All;
        Owners = await reader.OwnersAsync(all, cancel);
        Requests = await reader.RequestsAsync(all, cancel);
    }
}
