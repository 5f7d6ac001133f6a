using Connect.Importers.Dumps;
using Connect.Importers.Markup;

namespace Connect.Importers.Forums.Discourse;

/// <summary>The categories of a Discourse site, and who could read and write in them.</summary>
internal sealed class DiscourseCategories
{
    /// <summary>Types of permission. Each includes those with a higher number.</summary>
    private const int Create = 1,
        Reply = 2,
        See = 3;

    /// <summary>Ids of automatic groups.</summary>
    private const string Everyone = "0",
        Guests = "4",
        SignedIn = "5",
        TrustLevel0 = "10";

    private readonly DiscourseSite _site;
    private readonly DiscoursePeople _people;
    private readonly ILookup<string, (string Group, long Type)> _grants;
    private readonly ILookup<string, string> _moderators;
    private readonly HashSet<string> _groups;
    private readonly Dictionary<string, OldChannel> _channels = [];
    private readonly List<string> _notes = [];

    public DiscourseCategories(DiscourseSite site, DiscoursePeople people)
    {
        (_site, _people) = (site, people);
        _groups = [.. site.Rows("groups").Select(row => row.Key("id"))];
        _grants = site.Rows("category_groups").ToLookup(row => row.Key("category_id"), row => (row.Key("group_id"), TypeOf(row)));
        // The column stays filled for a time after the table has replaced it.
        _moderators = site.Defines("category_moderation_groups")
            ? site.Rows("category_moderation_groups").ToLookup(row => row.Key("category_id"), row => row.Key("group_id"))
            : site.Rows("categories").ToLookup(row => row.Key("id"), row => row.Key("reviewable_by_group_id"));
        var limited = site.Rows("category_custom_fields")
            .Where(row => row.Key("name") is "private_topics_enabled" or "lockdown_enabled" && DiscourseSite.IsTrue(row.Text("value")))
            .Select(row => row.Key("category_id"))
            .ToHashSet();
        var listed = site.Rows("categories")
            .Select(row => (Position: row.Number("position"), Id: row.Number("id"), Channel: Channel(row, limited.Contains(row.Key("id")))))
            .OrderBy(entry => (entry.Position, entry.Id))
            .Select(entry => entry.Channel)
            .DistinctBy(channel => channel.Key)
            .ToList();
        Inherit(listed);
        All = [.. listed.Select(channel => _channels[channel.Key])];
        UsedGroups = All.SelectMany(c => new[] { c.Readers, c.Openers, c.Writers, c.Moderators })
            .SelectMany(who => who?.Groups ?? [])
            .ToHashSet();

        if (UsedGroups.Overlaps(["11", "12", "13", "14"]))
            _notes.Add("Trust levels that categories name become groups with their present members. Nobody joins them automatically.");
    }

    public IReadOnlyList<OldChannel> All { get; }

    public IReadOnlySet<string> UsedGroups { get; }

    public IEnumerable<string> Notes => _notes;

    public OldChannel? Find(string key) => _channels.GetValueOrDefault(key);

    private static long TypeOf(DumpRow grant) => grant.IsNull("permission_type") ? Create : grant.Number("permission_type");

    private OldChannel Channel(DumpRow row, bool isLimitedByPlugin)
    {
        var key = row.Key("id");
        var isRestricted = row.Flag("read_restricted");
        var readers = isRestricted ? Granted(key, See, true) : new(_site.NeedsSignIn ? OldLevel.Members : OldLevel.Everybody);
        if (isLimitedByPlugin)
        {
            readers = new(OldLevel.Named) { People = _people.Administrators };
            _notes.Add($"A plugin limited who reads the topics in \"{row.Key("name")}\". Only administrators can read this channel.");
        }

        return new(key, row.Key("name"), readers)
        {
            Slug = row.Text("slug") is { Length: > 0 } slug ? Uri.UnescapeDataString(slug) : null,
            Parent = row.Text("parent_category_id"),
            Description = PlainText.OfHtml(row.Key("description")),
            Template = row.Text("topic_template") is { Length: > 0 } text ? DiscourseMarkup.Convert(text, false, new NoLinks()) : "",
            Openers = Writers(Create),
            Writers = Writers(Reply),
            Moderators = _site.IsOn("enable_category_group_moderation") ? ModeratorsOf(key) : null,
        };

        OldAudience? Writers(int type) =>
            _grants.Contains(key) && Granted(key, type, isRestricted) is { Level: OldLevel.Named } named ? named : null;
    }

    /// <summary>The ids up to that of trust level 0 stand for all people, or for the staff, who have roles.</summary>
    private OldAudience ModeratorsOf(string category) =>
        new(OldLevel.Named)
        {
            Groups = [.. _moderators[category].Intersect(_groups).Where(group => group is not ({ Length: 1 } or TrustLevel0))],
        };

    private OldAudience Granted(string category, int type, bool isRestricted)
    {
        var groups = _grants[category].Where(grant => grant.Type >= Create && grant.Type <= type).Select(grant => grant.Group).ToList();

        // "Everyone" has no members, so it opens no restricted category.
        if (groups.Any(group => group is SignedIn or TrustLevel0 || (group == Everyone && !isRestricted)))
            return new(OldLevel.Members);
        return new(OldLevel.Named)
        {
            Groups = [.. groups.Where(group => group is not (Everyone or Guests) && _groups.Contains(group)).Distinct()],
            People = type == See && _site.IsOn("suppress_secured_categories_from_admin") ? [] : _people.Administrators,
        };
    }

    /// <summary>Discourse refuses a subcategory with more readers than its parent, but older sites can have one.</summary>
    private void Inherit(List<OldChannel> listed)
    {
        var children = listed.ToLookup(channel => channel.Parent);
        var waiting = new Queue<OldChannel>(children[null]);
        while (waiting.TryDequeue(out var channel))
        {
            var readers = channel.Parent is null
                ? channel.Readers
                : CommonAudience.Of(channel.Readers, _channels[channel.Parent].Readers, _people.MembersOf);
            if (!ReferenceEquals(readers, channel.Readers))
                _notes.Add($"\"{channel.Title}\" had more readers than its parent category. Only readers of both can read it.");
            _channels[channel.Key] = channel with { Readers = readers };
            foreach (var child in children[channel.Key])
                waiting.Enqueue(child);
        }

        foreach (var channel in listed.Where(channel => !_channels.ContainsKey(channel.Key)))
        {
            _notes.Add($"The parent category of \"{channel.Title}\" is missing. Only administrators can read this channel.");
            _channels[channel.Key] = channel with
            {
                Parent = null,
                Readers = new(OldLevel.Named) { People = _people.Administrators },
            };
        }
    }
}
