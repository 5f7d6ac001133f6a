using Connect.Node.Decisions;
using Connect.Node.Moving;

namespace Connect.Importers.Moving.Newer;

/// <summary>A line of the report of a repeated import.</summary>
/// <param name="What">For example "posts deleted".</param>
/// <param name="WhyNot">Why these changes are not applied; null if they are.</param>
internal sealed record ChangeCount(string What, long Count, string? WhyNot);

/// <summary>Counts what a newer dump changes.</summary>
internal sealed class ChangeCounts
{
    public const string NotNewer = "the dump is not known to be newer; if it is, add --newest";

    private readonly Dictionary<(string What, string? WhyNot), long> _counts = [];

    /// <summary>What is applied comes first.</summary>
    public List<ChangeCount> All =>
        [
            .. _counts
                .Select(count => new ChangeCount(count.Key.What, count.Value, count.Key.WhyNot))
                .OrderBy(count => count.WhyNot is not null)
                .ThenBy(count => count.What, StringComparer.Ordinal),
        ];

    /// <summary>Null for what the report does not name.</summary>
    public static string? Of(OldPlace kind, string change) =>
        kind switch
        {
            OldPlace.Person => $"accounts {change}",
            OldPlace.Group or OldPlace.Channel or OldPlace.Topic or OldPlace.Post or OldPlace.File =>
                $"{OldAddress.NameOf(kind)}s {change}",
            OldPlace.PostPart => $"parts of long posts {change}",
            _ => null,
        };

    /// <param name="name">As <see cref="EarlierFact.Name"/>.</param>
    public static string Of(string type, string name, string change) =>
        (type, name.Split('-')[0]) switch
        {
            ("groupMember", _) => "group memberships",
            ("participant", _) => "people in conversations",
            ("mail-address", _) => "email addresses",
            ("reaction", _) => "likes",
            ("topic-tag", _) => "tags",
            ("accepted-answer", _) => "accepted answers",
            ("attention", _) => "subscriptions",
            ("subscription", _) => "people who get no announcements",
            ("idea-vote", _) => "votes for ideas",
            (not "decision", _) => $"{type}s",
            _ when name is SettingKinds.SavedReply => "templates",
            _ when MovedIdeas.NameOf(name) is { } ofIdeas => ofIdeas,
            (_, "role" or "refused") => "roles",
            (_, "banned" or "read") => "bans",
            (_, "audience" or "reader" or "topic") => "rights to read",
            (_, "planned") => "rights to read after the opening",
            (_, "board") => "settings of the board",
            (_, "openers" or "opener" or "writers" or "writer" or "archived") => "rights to write",
            (_, "mod") => "moderators of channels",
            (_, PostKinds.Review) => "notes for staff",
            (_, "locked") => "locks",
            (_, "pinned") => "pins",
            (_, "about" or "avatar") => "profiles",
            (_, "group") => "settings of groups",
            _ => "settings of channels",
        } + $" {change}";

    public void Add(string? what, string? whyNot = null)
    {
        if (what is not null)
            _counts[(what, whyNot)] = _counts.GetValueOrDefault((what, whyNot)) + 1;
    }
}
