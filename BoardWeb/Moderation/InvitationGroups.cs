using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Moderation;

/// <summary>Administrators invite people to any group, and other moderators to those that they own.</summary>
public sealed class InvitationGroups(GroupDirectory groups) : IInvitationGroups
{
    /// <summary>The groups to which the user can add people.</summary>
    public async Task<List<Group>> OfAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var table = await groups.CurrentAsync(cancel);
        return [.. table.All.Where(group => MayAdd(table, user, group))];
    }

    public async Task<bool> MayAddAsync(ClaimsPrincipal user, Guid group, CancellationToken cancel)
    {
        var table = await groups.DecidedAsync(cancel);
        return table.Find(group) is { } found && MayAdd(table, user, found);
    }

    private static bool MayAdd(GroupTable table, ClaimsPrincipal user, Group group) =>
        !group.IsDeleted && (user.May(Right.RunGroup) || table.ActsAsOwner(user, group));
}
