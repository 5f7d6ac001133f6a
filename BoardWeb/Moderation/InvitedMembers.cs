using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation;

/// <summary>What an invitation offers to somebody who has an account.</summary>
/// <param name="Group">The group that they are in, or can join; otherwise null, because it can be hidden.</param>
/// <param name="WhyNot">Why they cannot join; null if there is a group.</param>
public sealed record GroupOffer(Group? Group, bool IsInGroup, string? WhyNot);

/// <summary>Lets members join the group of an invitation.</summary>
public sealed class InvitedMembers(InvitationUses uses, GroupDirectory groups, LatestRows rows, WriteBatcher writes)
{
    private static readonly RowOrder Memberships = new(CoreTables.GroupMember);

    /// <param name="invitation">Null if the code names none.</param>
    public async Task<GroupOffer> OfferAsync(ClaimsPrincipal user, Invitation? invitation, CancellationToken cancel)
    {
        if (invitation?.AddsTo is not { } id || (await groups.CurrentAsync(cancel)).Find(id) is not { } group)
            return new(null, false, T["Invitations.OnlyForNew"]);
        var me = Identity.AccountOf(user)!.Value;
        var last = await rows.FindAsync<MemberRow>(Memberships, new { group = id, account = me }, cancel);
        if (last is { Present: true } && Identity.IsMember(user))
            return new(group, true, null);
        var wasRemoved = last is { Present: false } && last.Author != me && RowOrder.IsAfter(last.Id, invitation.Stored.Id);
        var whyNot = invitation switch
        {
            { IsOpen: false } => T["InvitationInvalid"],
            _ when wasRemoved => T["Invitations.Removed"],
            _ => user.WhyBarred(Right.JoinGroup),
        };
        return new(whyNot is null ? group : null, false, whyNot);
    }

    /// <summary>Repeating it changes nothing, and takes no further use.</summary>
    public Task<Outcome> JoinAsync(ClaimsPrincipal user, string code, CancellationToken cancel) =>
        uses.InTurnAsync<Outcome>(code, async invitation =>
        {
            var (offer, me) = (await OfferAsync(user, invitation, cancel), Identity.AccountOf(user)!.Value);
            if (offer.WhyNot is { } why)
                return Refusal.Conflict(why);
            if (offer.IsInGroup)
                return await writes.WriteAsync(Write.Nothing);
            var result = await writes.WriteAsync(new(next => [.. InvitationUses.Rows(next, invitation!, me)]) { Everywhere = true });
            if (!await uses.IsTooLateAsync(invitation!, me))
                return result;
            await writes.WriteAsync(new(next => [.. InvitationUses.GroupRows(next, invitation!, me, isPresent: false)]));
            return Refusal.Conflict(T["InvitationInvalid"]);
        });

    private sealed record MemberRow(Guid Id, bool Present, Guid Author);
}
