using Connect.Importers.Dumps;
using Connect.Importers.Markup;

namespace Connect.Importers.Forums.NodeBb;

/// <summary>Reads a dump of NodeBB's database: PostgreSQL, or MongoDB in the same tables.</summary>
internal sealed class NodeBbForum : IOldForum
{
    public static readonly DumpLayout Layout = new("NodeBB", ["legacy_hash", "legacy_zset", "legacy_set"], []);

    private readonly Dump _dump;
    private readonly NodeBbStore _store;
    private readonly NodeBbRights _rights;
    private readonly NodeBbCategories _categories;
    private readonly NodeBbPeople _people;
    private readonly NodeBbTopics _topics;
    private readonly NodeBbChats _chats;
    private readonly ShownTexts _shown = new(HiddenWords.None, hasEmoji: true);
    private List<OldRest>? _rest;

    public NodeBbForum(Dump dump)
    {
        _dump = dump;
        _store = new(dump);
        _rights = new(_store);
        _categories = new(_store, _rights);
        _people = new(_store, _rights, _categories);
        _topics = new(_store, _people, _categories);
        _chats = new(_store, _rights);

        // The installation creates both groups, which can be neither deleted nor renamed.
        Identity = $"{Created(NodeBbRights.Administrators)} {Created(NodeBbRights.Registered)}";

        // The address is in config.json. The database has it only in that of the logo for mails.
        var logo = _store.Config["brand:emailLogo"];
        var root = logo[..Math.Max(0, logo.IndexOf("/assets/uploads/", StringComparison.Ordinal))];
        Address = Uri.TryCreate(root, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : null;

        long Created(string group) => _store.Find("group:", group)?.Number("createtime") ?? 0;
    }

    public string Program => "nodebb";

    public string Description => _store.Config["title"] is { Length: > 0 } title ? $"NodeBB, \"{title}\"" : "NodeBB";

    public string Identity { get; }

    public Uri? Address { get; }

    public DateTimeOffset? LastActivity =>
        _store.All("user:").SelectMany(user => new[] { user.Time("lastonline"), user.Time("lastposttime") }).Max();

    /// <summary>Early versions had the approval among the types of registration.</summary>
    public OldSignUp SignUp =>
        (_store.Config["registrationType"], _store.Config["registrationApprovalType"]) switch
        {
            ("" or "normal", "" or "normal") => OldSignUp.Everybody,
            ("" or "normal" or "admin-approval" or "admin-approval-ip", _) => OldSignUp.Approval,
            _ => OldSignUp.Invitation,
        };

    public IEnumerable<OldPerson> People() => _people.All().Select(_shown.Of);

    public IEnumerable<OldGroup> Groups() => _rights.Groups(UsedGroups());

    public IEnumerable<OldChannel> Channels() => _categories.All.Concat(_chats.Channels).Select(_shown.Of);

    public IEnumerable<OldTopic> Topics() => _topics.All().Concat(_chats.All()).Select(_shown.Of);

    public IEnumerable<OldSubscription> Subscriptions() => NodeBbSubscriptions.All(_store);

    public IEnumerable<OldRest> Rest() =>
        _rest ??= [
            .. _topics
                .Rest()
                .Concat(_chats.Rest())
                .Append(new(OldKind.Person, _store.Count("user:") - _rights.Accounts.Count, "remains of deleted accounts"))
                .Append(new(OldKind.Person, _store.Sorted("registration:queue").Count(), "waiting for approval"))
                .Append(new(OldKind.Group, _store.Count("group:") - Groups().Count(), "automatic groups"))
                .Append(new(OldKind.Channel, _store.Count("category:") - _categories.All.Count, "links to other pages"))
                .Where(rest => rest.Count > 0),
        ];

    public IEnumerable<OldTable> Tables() => NodeBbLeftovers.Of(_dump);

    public IEnumerable<OldLoss> Losses() =>
        NodeBbLeftovers.Losses(_store, _people.Knows, People().Count(person => person.About is not null));

    public IEnumerable<string> Notes()
    {
        foreach (var note in _categories.Notes.Concat(_people.Notes()).Concat(_topics.Notes()).Concat(_chats.Notes()))
            yield return note;
        if (UsedGroups().Overlaps([NodeBbRights.Verified, NodeBbRights.Unverified]))
            yield return "Verified and unverified users become groups with their present members. Nobody joins them automatically.";
    }

    private HashSet<string> UsedGroups() =>
        [.. Channels().SelectMany(c => new[] { c.Readers, c.Openers, c.Writers, c.Moderators }).SelectMany(who => who?.Groups ?? [])];
}
