using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Groups;

/// <param name="Since">When the account was last added.</param>
/// <param name="Owner">It is an owner of the group.</param>
public sealed record GroupMemberItem(Guid Account, string Name, DateTimeOffset Since, bool Owner);

/// <param name="At">When the account asked to join.</param>
public sealed record JoinRequestItem(Guid Account, string Name, DateTimeOffset At);

/// <param name="Acts">False while it cannot use its rights, such as during a ban.</param>
public sealed record GroupOwner(Guid Account, string Name, bool Acts);

/// <summary>Reads the members, owners and requests of groups. The caller checks who can see them.</summary>
public sealed class MemberReader(GroupDirectory groups, AccountReader accounts, TimeProvider time)
{
    /// <summary>The number of requests that a list shows. Answering them makes room for the next.</summary>
    public const int MaxRequests = 100;

    /// <summary>The names for a row or a cell.</summary>
    public static string NamesOf(IEnumerable<GroupOwner> owners) =>
        string.Join(", ", owners.Select(o => o.Acts ? o.Name : T["Groups.OwnerInactive", o.Name]).DefaultIfEmpty(T["Groups.NoOwners"]));

    /// <summary>By group, the earliest account first.</summary>
    public async Task<ILookup<Guid, GroupOwner>> OwnersAsync(IReadOnlyList<Group> wanted, CancellationToken cancel)
    {
        var (table, now) = (groups.Known, time.GetUtcNow());
        var found = await FindAsync(wanted, g => g.Appointments.Keys.Where(id => table.IsOwner(g, id)).Order(), cancel);
        return found.ToLookup(row => row.Group.Id, row => new GroupOwner(row.Account.Id, row.Account.Name, Acts(row.Group, row.Account)));

        bool Acts(Group group, AccountView account) =>
            Standings.Of(account, now) == Standing.Member && table.ActsAsOwner(Identity.Of(account, "owner", now), group);
    }

    /// <summary>By group, the oldest first. Those of banned, merged and closed accounts are left out.</summary>
    public async Task<ILookup<Guid, JoinRequestItem>> RequestsAsync(IReadOnlyList<Group> wanted, CancellationToken cancel)
    {
        var found = await FindAsync(wanted, g => g.Requests.Keys.Where(id => groups.Known.HasAsked(g, id)), cancel);
        return found
            .Where(row => Standings.Of(row.Account, time.GetUtcNow()).IsMember())
            .OrderBy(row => row.Group.Requests[row.Account.Id])
            .ToLookup(
                row => row.Group.Id,
                row => new JoinRequestItem(row.Account.Id, row.Account.Name, Uuid7.TimeOf(row.Group.Requests[row.Account.Id]))
            );
    }

    /// <summary>A page of members, the latest first, and the cursor of the next page. Only moderators get removed people.</summary>
    public async Task<(List<GroupMemberItem> Items, Guid? Next)> PageAsync(
        Group group,
        Viewer viewer,
        Guid? before,
        int limit,
        CancellationToken cancel
    )
    {
        var rest = groups.Known.MembersOf(group.Id).Where(row => before is null || row.Id < before);
        var page = rest.OrderByDescending(row => row.Id).Take(limit + 1).ToList();
        var found = (await accounts.FindAsync([.. page.Take(limit).Select(row => row.Account)], cancel)).ToDictionary(a => a.Id);
        var owners = group.Appointments.Keys.Where(id => groups.Known.IsOwner(group, id)).ToHashSet();
        var items =
            from row in page.Take(limit)
            let account = found.GetValueOrDefault(row.Account)
            where viewer.May(Right.ReadRemoved) || account?.IsRemovedAt(time.GetUtcNow()) != true
            let name = AccountName.DisplayName(account?.Name, row.Account)
            select new GroupMemberItem(row.Account, name, Uuid7.TimeOf(row.Id), owners.Contains(row.Account));
        return ([.. items], page.Count > limit ? page[limit - 1].Id : null);
    }

    private async Task<List<(Group Group, AccountView Account)>> FindAsync(
        IReadOnlyList<Group> wanted,
        Func<Group, IEnumerable<Guid>> peopleOf,
        CancellationToken cancel
    )
    {
        var rows = wanted.SelectMany(peopleOf, (of, account) => (Group: of, Account: account)).ToList();
        if (rows.Count == 0)
            return [];
        var found = await accounts.FindAsync([.. rows.Select(row => row.Account).Distinct()], cancel);
        return [.. rows.Join(found, row => row.Account, account => account.Id, (row, account) => (row.Group, account))];
    }
}
