using System.Text.RegularExpressions;
using Connect.Importers.Forums;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using static Connect.Node.Tables.BoardLimits;

namespace Connect.Importers.Moving;

/// <summary>A group as the import creates it.</summary>
/// <param name="Visibility">Who can see it unless it has <see cref="ListedFor"/>, as the board names it.</param>
/// <param name="Members">The keys of its people.</param>
internal sealed record MovedGroup(Guid Id, string Name, string About, string Visibility, IReadOnlySet<string> Members)
{
    /// <summary>Empty for none.</summary>
    public string Title { get; init; } = "";

    /// <summary>Who else can see its members, and so its title; null for nobody.</summary>
    public string? ListedFor { get; init; }
}

/// <summary>The groups of a forum, and those that the import adds for rights that need one.</summary>
internal sealed partial class MovedGroups
{
    private readonly ForumIds _ids;
    private readonly Dictionary<string, MovedGroup> _old = [];
    private readonly List<MovedGroup> _all = [];
    private readonly Dictionary<string, int> _names = [];
    private readonly Dictionary<Guid, string> _present;

    public MovedGroups(IOldForum forum, ForumIds ids, PresentBoard board, MoveTally tally)
    {
        _ids = ids;
        // The ids of an import are old, so its groups would take the names of the board's own.
        List<OldGroup> groups = [.. forum.Groups().OrderBy(g => g.IsHidden)];
        var own = groups.Select(g => ids.Group(g.Key)).ToHashSet();
        _present = board.Groups.DistinctBy(g => g.Id).ToDictionary(g => g.Id, g => g.Name);
        foreach (var (_, name) in board.Groups.Where(g => !own.Contains(g.Id)))
            _names.TryAdd(NameKeys.Of(name), 1);
        // People and groups share one set of names. A group of an earlier dump keeps its name.
        var ofPeople = forum.People().Select(person => NameKeys.Of(person.Name)).Concat(board.Accounts.SelectMany(a => a.Keys));
        foreach (var key in ofPeople.Except(_present.Values.Select(NameKeys.Of)))
            _names.TryAdd(key, 1);
        foreach (var group in groups)
        {
            var name = OldText.Unique(NameOf(group.Name), ' ', MaxName, _names);
            if (name != group.Name)
                tally.Renamed.Add(
                    (OldKind.Group, group.Name, name, name == NameOf(group.Name) ? "not possible as a name here" : "the name is in use")
                );
            HashSet<string> members = [.. group.Members.Where(key => ids.Account(key) is not null)];
            var title = OldText.Line(group.Title, MaxGroupTitle);
            var listedFor = title.Length == 0 ? null : ListedFor(group);
            var visibility = group.IsHidden ? "group" : "members";
            _all.Add(
                _old[group.Key] = new(ids.Group(group.Key), name, OldText.Line(group.About, MaxValue), visibility, members)
                {
                    Title = title,
                    ListedFor = listedFor,
                }
            );
            tally.Import(OldKind.Group);
        }
    }

    public MovedGroup? Find(string key) => _old.GetValueOrDefault(key);

    public IEnumerable<string> MembersOf(string key) => Find(key) is { } group ? group.Members.AsEnumerable() : [];

    public Guid IdOfHidden(string key) => _ids.Group($"\n{key}");

    /// <summary>Adds a group that only moderators see.</summary>
    /// <param name="key">Stable between dumps.</param>
    public MovedGroup AddHidden(string key, string name, IReadOnlySet<string> members)
    {
        var id = IdOfHidden(key);
        var free = _present.GetValueOrDefault(id) ?? OldText.Unique(NameOf(name), ' ', MaxName, _names);
        _all.Add(new(id, free, "The people who had this right in the old forum.", "moderators", members));
        return _all[^1];
    }

    public IEnumerable<MovedObject> Objects()
    {
        foreach (var group in _all)
        {
            var inside = group.Visibility == "moderators" ? "moderators" : "group";
            yield return Audience(GroupKinds.Visibility, group.Visibility);
            yield return Audience(GroupKinds.MemberList, inside);
            yield return Decision(GroupKinds.Mention, inside);
            yield return Decision(GroupKinds.Name, group.Name);
            if (group.About.Length > 0)
                yield return Decision(GroupKinds.About, group.About);
            if (group.Title.Length > 0)
                yield return Decision(GroupKinds.Title, group.Title);
            foreach (var account in group.Members.Select(key => _ids.Account(key)!.Value))
                yield return MovedObject.About(
                    group.Id,
                    "groupMember",
                    $"{account:N}",
                    new()
                    {
                        ["group"] = group.Id,
                        ["account"] = account,
                        ["present"] = true,
                        ["author"] = _ids.Forum,
                    }
                );

            MovedObject Decision(string property, string value) => MovedObject.Decision(group.Id, property, value, _ids.Forum);

            MovedObject Audience(string property, string unlisted) =>
                Decision(property, group.ListedFor ?? unlisted) with
                {
                    WhileClosed = unlisted,
                };
        }
    }

    private static string? ListedFor(OldGroup group) =>
        group switch
        {
            { IsHidden: false, ListedFor.Level: OldLevel.Everybody } => "everybody",
            { IsHidden: false, ListedFor: { Level: OldLevel.Members, Except.Count: 0 } } => "members",
            _ => null,
        };

    /// <summary>A group can be mentioned only if its name has the signs of a username.</summary>
    private static string NameOf(string name) =>
        OldText.Line(
            OldText.Cut(OldText.Line(OtherSigns().Replace(name, " "), 2 * MaxName), MaxName).Trim(' ', '-', '_', '.'),
            MaxName,
            "Group"
        );

    [GeneratedRegex(@"[^\p{L}\p{M}\p{Nd}._-]")]
    private static partial Regex OtherSigns();
}
