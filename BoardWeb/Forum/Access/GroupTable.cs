using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>All groups and their members in memory, so that no check needs a query, whatever the size of a group. About 200 bytes for each
/// membership. Thread-safe, without I/O.</summary>
public sealed class GroupTable
{
    private readonly Lock _gate = new();
    private Dictionary<Guid, Group> _groups = [];
    private Dictionary<string, Group> _byKey = [];
    private Memberships _memberships = new();

    /// <summary>Also the deleted ones, by name.</summary>
    public IReadOnlyList<Group> All { get; private set; } = [];

    /// <summary>Any group has a <see cref="Group.Title"/>.</summary>
    public bool HasTitles { get; private set; }

    public Group? Find(Guid id)
    {
        lock (_gate)
            return _groups.GetValueOrDefault(id);
    }

    /// <summary>The group with this name, in any spelling of <see cref="AccountName.KeyOf"/>. Deleted groups have none.</summary>
    public Group? Named(string name)
    {
        lock (_gate)
            return _byKey.GetValueOrDefault(AccountName.KeyOf(name));
    }

    /// <summary>The same, if the reader can see it.</summary>
    public Group? Named(string name, Viewer viewer) => Named(name) is { } group && MaySee(viewer, group) ? group : null;

    public bool MaySee(Viewer viewer, Group group) => group.IsDeleted ? viewer.IsModerator : Includes(group.Visibility, group, viewer);

    public bool MaySeeMembers(Viewer viewer, Group group) => MaySee(viewer, group) && Includes(group.MemberList, group, viewer);

    public bool MayMention(Viewer viewer, Group group) =>
        !group.IsDeleted && MaySee(viewer, group) && Includes(group.Mention, group, viewer);

    /// <summary>A conversation shows its people to each other. So the writer and the members must be allowed to see the members.</summary>
    public bool MayWriteTo(Viewer viewer, Group group) =>
        group is { IsDeleted: false, Visibility: < Audience.Moderators, MemberList: < Audience.Moderators }
        && MaySeeMembers(viewer, group)
        && Includes(group.Messages, group, viewer);

    /// <summary>An appointment ends with the membership, and does not come back with a later one.</summary>
    public bool IsOwner(Group group, Guid account) =>
        group.Appointments.TryGetValue(account, out var appointed)
        && MembershipOf(group.Id, account) is { IsPresent: true } membership
        && RowOrder.IsAfter(appointed, membership.Id);

    /// <summary>The reader has the rights of an owner now. They show no list that is hidden from members of the group.</summary>
    public bool ActsAsOwner(Viewer viewer, Group group) =>
        viewer is { IsMember: true, Account: { } account } && !group.IsDeleted && IsOwner(group, account) && MaySeeMembers(viewer, group);

    /// <summary>The account waits for an answer. Adding it, in any way, answers its request.</summary>
    public bool HasAsked(Group group, Guid account) =>
        group.Requests.TryGetValue(account, out var asked)
        && MembershipOf(group.Id, account) is { IsPresent: false } membership
        && RowOrder.IsAfter(asked, membership.Id);

    /// <summary>The latest row about the account, also in a deleted group; the default if there is none.</summary>
    public Membership MembershipOf(Guid group, Guid account)
    {
        lock (_gate)
            return _memberships.Of(group, account);
    }

    /// <summary>The groups of an account that are not deleted, and from which id on it has belonged to each without a break.</summary>
    public List<(Group Group, Guid Since)> Of(Guid account)
    {
        lock (_gate)
            return
            [
                .. from id in _memberships.GroupsOf(account)
                let found = _groups.GetValueOrDefault(id)
                where found is { IsDeleted: false }
                orderby id
                select (found, new[] { _memberships.Of(id, account).Id, found.RestoredAt }.Max()),
            ];
    }

    /// <summary>True if the account is in a group that has one of these ids, and is not deleted.</summary>
    public bool IsInAny(Guid account, IReadOnlySet<Guid> named)
    {
        lock (_gate)
            foreach (var id in _memberships.GroupsOf(account))
                if (named.Contains(id) && _groups.GetValueOrDefault(id) is { IsDeleted: false })
                    return true;
        return false;
    }

    /// <summary>The number of members, also of a deleted group.</summary>
    public int CountOf(Guid group)
    {
        lock (_gate)
            return _memberships.Counts.GetValueOrDefault(group);
    }

    /// <summary>The members, also of a deleted group, in no order.</summary>
    public List<Membership> MembersOf(Guid group)
    {
        lock (_gate)
            return [.. _memberships.Rows.GetValueOrDefault(group)?.Values.Where(row => row.IsPresent) ?? []];
    }

    internal void SetGroups(IEnumerable<Group> groups)
    {
        var byId = groups.ToDictionary(group => group.Id);
        var byKey = new Dictionary<string, Group>();
        foreach (var group in byId.Values.Where(group => !group.IsDeleted))
        {
            byKey.TryAdd(AccountName.KeyOf(group.Name), group);
            byKey.TryAdd(AccountName.KeyOf(group.UniqueName), group);
        }
        List<Group> all = [.. byId.Values.OrderBy(group => group.Name, StringComparer.OrdinalIgnoreCase).ThenBy(group => group.Id)];
        lock (_gate)
            (_groups, _byKey, All) = (byId, byKey, all);
        HasTitles = all.Exists(group => group.Title.Length > 0);
    }

    /// <summary>Rows can come in any order, and twice.</summary>
    internal void Add(IEnumerable<Membership> rows)
    {
        foreach (var row in rows)
            lock (_gate)
                _memberships.Add(row);
    }

    /// <summary>Replaces all members at once, so that no check sees a row without the later one that undoes it.</summary>
    internal void SetMembers(IEnumerable<Membership> rows)
    {
        var all = new Memberships();
        foreach (var row in rows)
            all.Add(row);
        lock (_gate)
            _memberships = all;
    }

    private bool Includes(Audience audience, Group group, Viewer viewer) =>
        audience.Includes(viewer)
        || (audience == Audience.People && viewer is { IsMember: true, Account: { } account } && MembershipOf(group.Id, account).IsPresent);

    private sealed class Memberships
    {
        private readonly Dictionary<Guid, Guid[]> _byAccount = [];

        /// <summary>The latest row, by group and account.</summary>
        public Dictionary<Guid, Dictionary<Guid, Membership>> Rows { get; } = [];

        public Dictionary<Guid, int> Counts { get; } = [];

        public Membership Of(Guid group, Guid account) => Rows.GetValueOrDefault(group)?.GetValueOrDefault(account) ?? default;

        public Guid[] GroupsOf(Guid account) => _byAccount.GetValueOrDefault(account) ?? [];

        public void Add(Membership row)
        {
            var before = Of(row.Group, row.Account);
            if (!RowOrder.IsAfter(row.Id, before.Id))
                return;
            if (!Rows.TryGetValue(row.Group, out var members))
                Rows[row.Group] = members = [];
            members[row.Account] = row;
            if (row.IsPresent == before.IsPresent)
                return;
            Counts[row.Group] = Counts.GetValueOrDefault(row.Group) + (row.IsPresent ? 1 : -1);
            var groups = GroupsOf(row.Account);
            _byAccount[row.Account] = row.IsPresent ? [.. groups, row.Group] : Array.FindAll(groups, id => id != row.Group);
        }
    }
}
