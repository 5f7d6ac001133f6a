using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>Appoints and dismisses the owners of a group, for administrators. Owners can only step down. Repeating a call changes
/// nothing.</summary>
public sealed class OwnerWriter(GroupDirectory groups, PeopleList people, MemberWriter members, WriteBatcher writes)
{
    /// <summary>Each is told about each request.</summary>
    public const int MaxOwners = 50;

    /// <summary>New owners also become members. Dismissed ones stay members.</summary>
    public async Task<Outcome> ChangeAsync(ClaimsPrincipal user, Guid id, GroupMembersBody wanted, CancellationToken cancel)
    {
        var (table, me) = (await groups.CurrentAsync(cancel), Identity.AccountOf(user)!.Value);
        if (MemberWriter.WhyNotManage(user, table, id) is { } forbidden)
            return forbidden;
        if (table.Find(id) is not { } group)
            return Refusal.NotFound(T["Groups.NotFound"]);
        if (wanted.Add?.Count > MaxOwners || wanted.Remove?.Count > MaxOwners)
            return Refusal.Invalid("add", T["Groups.TooManyOwners", MaxOwners]);
        var (added, notAdded) = await people.FindAsync(wanted.Add ?? [], _ => false, cancel);
        var (removed, notRemoved) = await people.FindAsync(wanted.Remove ?? [], group.Appointments.ContainsKey, cancel);
        if (!user.May(Right.AppointOwners) && (added.Count > 0 || removed.Any(account => account != me)))
            return Refusal.Forbidden(T["Groups.OwnersByAdministrators"]);
        List<Guid> before = [.. group.Appointments.Keys.Where(account => table.IsOwner(group, account))];
        List<Guid> after = [.. before.Union(added).Except(removed)];
        List<Guid> appointed = [.. after.Except(before)];
        var refusal = Refusal.OfFields(
            ("add", notAdded ?? (appointed.Count == 0 ? null : WhyNoMore(group, after.Count))),
            ("remove", notRemoved ?? (added.Overlaps(removed) ? T["Groups.AddedAndRemoved"] : null)),
            ("reason", PostRules.Reason(wanted.Reason))
        );
        if (refusal is not null)
            return refusal;
        if (appointed.Count > 0)
        {
            await members.WriteAsync(id, appointed, [], me, wanted.Reason);
            await groups.CurrentAsync(cancel);
        }
        var latest = appointed.Select(account => table.MembershipOf(id, account).Id).DefaultIfEmpty().Max();
        return await writes.WriteAsync(new(next => [.. Rows(next)]) { After = latest });

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            foreach (var (property, value) in NamedPeople.Changes(before, after, GroupProperty.OfOwners))
            {
                var decision = new NewDecision(next(), id, property, value, me, wanted.Reason ?? "");
                yield return decision;
                if (value[0] == NamedPeople.Added && NamedPeople.AccountOf(value) is { } owner && owner != me)
                    yield return GroupNotices.Row(next(), GroupNotices.Appointed, decision.Id, id, owner);
            }
        }
    }

    private static string? WhyNoMore(Group group, int owners)
    {
        if (group.Visibility == Audience.Moderators || group.MemberList == Audience.Moderators)
            return T["Groups.OwnersNeedList"];
        return owners > MaxOwners ? T["Groups.TooManyOwners", MaxOwners] : null;
    }
}
