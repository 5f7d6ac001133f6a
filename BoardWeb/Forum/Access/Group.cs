using System.Collections.Frozen;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>How people get into a group, besides being added.</summary>
public enum Joining
{
    Closed,
    Request,
    Open,
}

/// <summary>A group of people (docs/use/groups.md). In its audiences, <see cref="Audience.People"/> stands for its own members.</summary>
/// <param name="Name">It has a suffix if another group got the same name earlier.</param>
/// <param name="Visibility">Who can see that it exists.</param>
/// <param name="MemberList">Who of them can see its members.</param>
/// <param name="Mention">Who of them can mention it.</param>
public sealed record Group(Guid Id, string Name, string Description, Audience Visibility, Audience MemberList, Audience Mention)
{
    private const string OwnMembers = "group";

    /// <summary>It counts as empty, and only moderators see it. It can be restored.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>The decision that last deleted or restored it; the empty id if there is none.</summary>
    public Guid RestoredAt { get; init; }

    /// <summary>Who of those who can see its members can send it a private message.</summary>
    public Audience Messages { get; init; } = Audience.People;

    public Joining Joining { get; init; }

    /// <summary>Shown beside the names of its members; empty for none.</summary>
    public string Title { get; init; } = "";

    /// <summary>The decisions that appointed owners, by account. <see cref="GroupTable.IsOwner"/> says which still count.</summary>
    public IReadOnlyDictionary<Guid, Guid> Appointments { get; init; } = FrozenDictionary<Guid, Guid>.Empty;

    /// <summary>The decisions with which people asked to join, by account. <see cref="GroupTable.HasAsked"/> says which are open.</summary>
    public IReadOnlyDictionary<Guid, Guid> Requests { get; init; } = FrozenDictionary<Guid, Guid>.Empty;

    /// <summary>What applies now. Nobody joins a group that is deleted, or that members of the board cannot see.</summary>
    public Joining Admission => IsDeleted || Visibility > Audience.Members ? Joining.Closed : Joining;

    /// <summary>A name that means no person. A partition or an import can give a person the same <see cref="Name"/>.</summary>
    public string UniqueName => Name.Contains('~') ? Name : $"{Name}~{Ids.SuffixOf(Id)}";

    public string Address => AddressOf(Id);

    /// <summary>The name that means such a person.</summary>
    public string NameOfNamesake(Guid account) => $"{Name}~{Ids.SuffixOf(account)}";

    /// <summary><c>closed</c>, <c>request</c> or <c>open</c>.</summary>
    public static string NameOf(Joining joining) => joining.ToString().ToLowerInvariant();

    /// <summary>The choice in the reader's language.</summary>
    public static string TextOf(Joining joining) =>
        joining switch
        {
            Joining.Open => T["Groups.Open"],
            Joining.Request => T["Groups.OnRequest"],
            _ => T["Groups.Closed"],
        };

    /// <summary>The choice with this name; null if there is none.</summary>
    public static Joining? JoiningNamed(string? name) =>
        Enum.GetValues<Joining>().Where(j => NameOf(j) == name).Select(j => (Joining?)j).FirstOrDefault();

    public static string AddressOf(Guid group) => $"/g/{group}";

    /// <summary><c>everybody</c>, <c>members</c>, <c>group</c> or <c>moderators</c>.</summary>
    public static string NameOf(Audience audience) => audience == Audience.People ? OwnMembers : Audiences.NameOf(audience);

    /// <summary>The audience with this name; null if there is none.</summary>
    public static Audience? AudienceNamed(string? name) =>
        Enum.GetValues<Audience>().Where(a => NameOf(a) == name).Select(a => (Audience?)a).FirstOrDefault();

    /// <summary>The groups that these latest decisions describe. A missing or unknown audience counts as the smallest.</summary>
    internal static IEnumerable<Group> Of(IEnumerable<Decision> latest)
    {
        var keys = new HashSet<string>();
        var states = latest.GroupBy(d => d.Subject).Select(g => new SubjectState(g)).Where(s => s.Text(GroupProperty.Name) is not null);
        foreach (var state in states.OrderBy(s => s[GroupProperty.Name]!.Id))
        {
            var (named, isDeleted) = (state[GroupProperty.Name]!, state.Is(GroupProperty.Deleted));
            yield return new(
                named.Subject,
                isDeleted || keys.Add(AccountName.KeyOf(named.Value)) ? named.Value : $"{named.Value}~{Ids.SuffixOf(named.Subject)}",
                state.Text(GroupProperty.Description) ?? "",
                AudienceOf(GroupProperty.Visibility),
                AudienceOf(GroupProperty.MemberList),
                AudienceOf(GroupProperty.Mention)
            )
            {
                IsDeleted = isDeleted,
                RestoredAt = state[GroupProperty.Deleted]?.Id ?? Guid.Empty,
                Messages = state[GroupProperty.Messages] is null ? Audience.People : AudienceOf(GroupProperty.Messages),
                Joining = JoiningNamed(state.Text(GroupProperty.Joining)) ?? Joining.Closed,
                Title = state.Text(GroupProperty.Title) ?? "",
                Appointments = PeopleIn(state, GroupProperty.OfOwners),
                Requests = PeopleIn(state, GroupProperty.OfRequests),
            };

            Audience AudienceOf(string property) => AudienceNamed(state.Text(property)) ?? Audience.Moderators;
        }
    }

    private static Dictionary<Guid, Guid> PeopleIn(SubjectState state, string prefix)
    {
        var people = new Dictionary<Guid, Guid>();
        foreach (var decision in state.All.Where(d => NamedPeople.IsProperty(d.Property, prefix) && d.Value.StartsWith(NamedPeople.Added)))
            if (NamedPeople.AccountOf(decision.Value) is { } account)
                people[account] = decision.Id;
        return people;
    }
}

/// <summary>A row of <c>group_member</c>.</summary>
/// <param name="IsPresent">False if the account was removed, or has left.</param>
public readonly record struct Membership(Guid Id, Guid Group, Guid Account, bool IsPresent);
