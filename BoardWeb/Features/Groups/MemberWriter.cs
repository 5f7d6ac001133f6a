using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Groups;

/// <param name="Add">Names or ids of accounts.</param>
/// <param name="Remove">Names or ids of accounts.</param>
public sealed record GroupMembersBody(IReadOnlyList<string?>? Add = null, IReadOnlyList<string?>? Remove = null, string? Reason = null);

/// <param name="Added">The number of people who were not in the group before.</param>
/// <param name="Removed">The number of people who were.</param>
public sealed record MembersWritten(int Added, int Removed, WriteResult Write);

/// <summary>Adds people to groups, and removes them. Repeating a call changes nothing. Its methods throw <see cref="NodeBusyException"/>
/// if the node accepts no writes.</summary>
public sealed class MemberWriter(GroupDirectory groups, PeopleList people, MoreReaders readers, WriteBatcher writes) : IClosingStep
{
    /// <summary>In one request and one transaction. So many ids fit into <see cref="Web.RequestLimits.Bytes"/>.</summary>
    public const int MaxAtOnce = 5000;

    /// <summary>Null for administrators and the owners of the group. Others get the same answer whether it exists or not.</summary>
    public static Refusal? WhyNotManage(ClaimsPrincipal user, GroupTable table, Guid id)
    {
        if (user.May(Right.RunGroup))
            return null;
        if (table.Find(id) is not { } group || !table.ActsAsOwner(user, group))
            return Refusal.Forbidden(T["Groups.OnlyOwners"]);
        return user.WhyBarred(Right.RunGroup) is { } why ? Refusal.Forbidden(why) : null;
    }

    /// <summary>For administrators and owners. If a name is wrong, nothing changes. People who have asked to join are told.</summary>
    /// <returns>Either the result or a refusal.</returns>
    public async Task<(MembersWritten? Result, Refusal? Refusal)> ChangeAsync(
        ClaimsPrincipal user,
        Guid id,
        GroupMembersBody wanted,
        CancellationToken cancel
    )
    {
        var table = await groups.CurrentAsync(cancel);
        if (WhyNotManage(user, table, id) is { } forbidden)
            return (null, forbidden);
        if (table.Find(id) is not { } group)
            return (null, Refusal.NotFound(T["Groups.NotFound"]));
        if ((wanted.Add?.Count ?? 0) + (wanted.Remove?.Count ?? 0) is > MaxAtOnce and var count)
            return (null, Refusal.Invalid("add", T["Groups.TooManyAtOnce", MaxAtOnce, count]));
        var (added, notAdded) = await people.FindAsync(wanted.Add ?? [], _ => false, cancel);
        var (removed, notRemoved) = await people.FindAsync(wanted.Remove ?? [], a => groups.Known.MembershipOf(id, a).IsPresent, cancel);
        if (!user.May(Right.AppointOwners) && removed.Any(a => a != Identity.AccountOf(user) && table.IsOwner(group, a)))
            return (null, Refusal.Forbidden(T["Groups.OwnersByAdministrators"]));
        if (added.Count > 0 && !user.May(Right.AppointModerators) && await readers.ModeratedByAsync(id, cancel) is not null)
            return (null, Refusal.Forbidden(T["ChannelModerators.AddedByAdministrators"]));
        var refusal = Refusal.OfFields(
            ("add", notAdded),
            ("remove", notRemoved ?? (added.Overlaps(removed) ? T["Groups.AddedAndRemoved"] : null)),
            ("reason", PostRules.Reason(wanted.Reason))
        );
        return refusal is null
            ? (await WriteAsync(id, added, removed, Identity.AccountOf(user)!.Value, wanted.Reason), null)
            : (null, refusal);
    }

    /// <summary>Null if the user cannot see the group, also if they are in it.</summary>
    public async Task<MembersWritten?> LeaveAsync(ClaimsPrincipal user, Guid id, CancellationToken cancel)
    {
        var (table, me) = (await groups.CurrentAsync(cancel), Identity.AccountOf(user)!.Value);
        return table.Find(id) is { } group && table.MaySee(user, group) ? await WriteAsync(id, [], [me], me, null) : null;
    }

    /// <summary>Closed accounts leave all groups.</summary>
    async Task IClosingStep.RunAsync(IReadOnlyCollection<Guid> accounts, CancellationToken cancel)
    {
        var table = await groups.CurrentAsync(cancel);
        foreach (var group in table.All)
        foreach (var account in accounts.Where(a => table.MembershipOf(group.Id, a).IsPresent))
            await WriteAsync(group.Id, [], [account], account, DecisionProperty.AccountClosed);
    }

    /// <summary>The caller has checked who can do this.</summary>
    internal async Task<MembersWritten> WriteAsync(Guid group, IEnumerable<Guid> added, IEnumerable<Guid> removed, Guid by, string? reason)
    {
        var rows = added
            .Select(account => (Account: account, IsPresent: true))
            .Concat(removed.Select(account => (Account: account, IsPresent: false)))
            .Where(row => groups.Known.MembershipOf(group, row.Account).IsPresent != row.IsPresent)
            .ToList();
        if (rows.Count == 0)
            return new(0, 0, await writes.WriteAsync(Write.Nothing));
        var joined = rows.Count(row => row.IsPresent);
        var logged = $"{joined} {rows.Count - joined}{(rows is [var only] ? $" {only.Account}" : "")}";
        var known = groups.Known.Find(group);
        var told = rows.Select(row => row.Account).Where(a => a != by && known is not null && groups.Known.HasAsked(known, a)).ToHashSet();
        // Requests and appointments count only until the next row about their account.
        var latest = rows.Max(row =>
            new[] { known?.Requests.GetValueOrDefault(row.Account), known?.Appointments.GetValueOrDefault(row.Account) }.Max()
        );
        var result = await writes.WriteAsync(new(next => [.. Rows(next)]) { After = latest ?? Guid.Empty });
        return new(joined, rows.Count - joined, result);

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            foreach (var (account, isPresent) in rows)
            {
                var membership = new NewRow(next(), CoreTables.GroupMember, [group, account, isPresent, by]);
                yield return membership;
                if (told.Contains(account))
                    yield return GroupNotices.Row(next(), GroupNotices.Accepted, membership.Id, group, account);
            }
            yield return new NewDecision(next(), group, GroupProperty.Members, logged, by, reason ?? "");
        }
    }
}
