using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Publishing;

/// <summary>Converts between the names that users enter and the <see cref="NamedPeople"/> of a channel.</summary>
public sealed class ChannelPeople(AccountReader accounts, GroupDirectory groups)
{
    /// <summary>The names in a field of a form, which are separated by commas.</summary>
    public static string[] Split(string? names) =>
        (names ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>The text for the field of a form.</summary>
    public async Task<string> NamesAsync(ChannelRight right, CancellationToken cancel) =>
        string.Join(", ", (await accounts.FindAsync(right.Named, cancel)).Select(a => a.UniqueName).Order(StringComparer.CurrentCulture));

    /// <summary>The names of the accounts and groups that moderate a channel itself; empty if it has none. For staff.</summary>
    public Task<string> ModeratorsAsync(ChannelRules rules, CancellationToken cancel) => WithGroupsAsync(rules.Moderators, cancel);

    /// <summary>The names of these groups and accounts, also of hidden groups. For staff.</summary>
    public async Task<string> WithGroupsAsync(IReadOnlySet<Guid> ids, CancellationToken cancel)
    {
        if (ids.Count == 0)
            return "";
        var named = groups.Known.All.Where(group => !group.IsDeleted && ids.Contains(group.Id)).Select(group => group.Name);
        var people = await NamesAsync(new(Audience.People, ids), cancel);
        return string.Join(", ", people.Length == 0 ? named : named.Append(people));
    }

    /// <summary>The accounts with these names or ids, or an error.</summary>
    /// <param name="names">Null if the people stay the same. Then the result has neither.</param>
    public async Task<(IReadOnlyCollection<Guid>? People, string? Fault)> FindAsync(IReadOnlyList<string?>? names, CancellationToken cancel)
    {
        if (names is null)
            return (null, null);
        if (names.Count > NamedPeople.Max)
            return (null, T["ChannelPeopleTooMany", NamedPeople.Max]);
        var people = new HashSet<Guid>();
        foreach (var name in names.Select(n => (n ?? "").TrimStart('@')))
        {
            var found = Guid.TryParse(name, out var id) ? await accounts.FindAsync([id], cancel) : await accounts.NamedAsync(name, cancel);
            if (found is not [{ IsUnclaimed: false } person, ..])
                return (null, T["Ideas.NoPerson", name]);
            people.Add(person.Id);
        }
        return (people, null);
    }

    /// <summary>An error if one of the names is also that of a group which the user can see.</summary>
    /// <param name="named">Who has the right already. Forms send their names again.</param>
    public async Task<string?> WhyAmbiguousAsync(
        IReadOnlyList<string?>? names,
        IReadOnlySet<Guid> named,
        GroupTable groups,
        Viewer viewer,
        CancellationToken cancel
    )
    {
        foreach (var name in (names ?? []).Select(n => (n ?? "").TrimStart('@')))
            if (
                groups.Named(name, viewer) is { } group
                && await accounts.NamedAsync(name, cancel) is [var person, ..]
                && !named.Contains(person.Id)
            )
                return T["Groups.AmbiguousReader", group.Name, group.NameOfNamesake(person.Id)];
        return null;
    }
}
