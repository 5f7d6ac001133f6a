using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Moderation;

/// <summary>Administrators invite people to any group, and other moderators to those that they own, unless these moderate a
/// channel.</summary>
public sealed class InvitationGroups(GroupDirectory groups, MoreReaders readers) : IInvitationGroups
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
        return table.Find(group) is { } found
            && MayAdd(table, user, found)
            && (user.May(Right.AppointModerators) || await readers.ModeratedByAsync(group, cancel) is null);
    }

    /// <summary>True if members can add themselves.</summary>
    public async Task<bool> IsOpenAsync(Guid group, CancellationToken cancel) =>
        groups.Known.Find(group)?.Admission == Joining.Open && await readers.ModeratedByAsync(group, cancel) is null;

    private static bool MayAdd(GroupTable table, ClaimsPrincipal user, Group group) =>
        !group.IsDeleted && (user.May(Right.RunGroup) || table.ActsAsOwner(user, group));
}
