using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>A group as one user sees it.</summary>
/// <param name="Visibility">Who can see the group: <c>everybody</c>, <c>members</c>, <c>group</c> or <c>moderators</c>.</param>
/// <param name="MemberList">Who of them can see its members.</param>
/// <param name="Mention">Who of them can mention it.</param>
/// <param name="Members">Their number; null if the user cannot see them.</param>
/// <param name="Member">The user is in it.</param>
/// <param name="Joining"><c>closed</c>, <c>request</c> or <c>open</c>.</param>
/// <param name="Messages">Who of those who can see its members can send it a private message.</param>
/// <param name="Title">What stands beside the names of its members; empty for nothing.</param>
/// <param name="Owner">The user has the rights of its owners.</param>
/// <param name="Asked">The user has asked to join, and waits for an answer.</param>
public sealed record GroupItem(
    Guid Id,
    string Name,
    string Description,
    string Visibility,
    string MemberList,
    string Mention,
    bool Deleted,
    int? Members,
    bool Member,
    string Joining,
    string Messages,
    string Title,
    bool Owner,
    bool Asked
)
{
    /// <summary>The groups that the user can see, by name; deleted ones last.</summary>
    public static List<GroupItem> AllOf(GroupTable table, Viewer viewer) =>
        [.. table.All.Where(g => table.MaySee(viewer, g)).OrderBy(g => g.IsDeleted).Select(g => Of(g, table, viewer))];

    public static GroupItem Of(Group group, GroupTable table, Viewer viewer) =>
        new(
            group.Id,
            group.Name,
            group.Description,
            Group.NameOf(group.Visibility),
            Group.NameOf(group.MemberList),
            Group.NameOf(group.Mention),
            group.IsDeleted,
            table.MaySeeMembers(viewer, group) ? table.CountOf(group.Id) : null,
            viewer.Account is { } me && table.MembershipOf(group.Id, me).IsPresent,
            Group.NameOf(group.Admission),
            Group.NameOf(group.Messages),
            group.Title,
            table.ActsAsOwner(viewer, group),
            viewer.Account is { } asker && table.HasAsked(group, asker)
        );
}
