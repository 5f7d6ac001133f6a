using System.Text.RegularExpressions;
using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Flarum;

/// <summary>Reads Flarum 1 and 2, and the tables that Nitro Porter makes of other forums.</summary>
internal sealed partial class FlarumForum : IOldForum
{
    /// <summary>So many posts with links are enough to find the forum's address.</summary>
    private const int PostsWithLinks = 2000;

    public static readonly DumpLayout Layout = new(
        "Flarum",
        ["users", "discussions", "posts"],
        [
            "settings",
            "groups",
            "group_user",
            "group_permission",
            "tags",
            "discussion_tag",
            "discussion_user",
            "tag_user",
            "post_likes",
            "post_reactions",
            "recipients",
            "dialogs",
            "dialog_user",
            "dialog_messages",
            "polls",
            "poll_options",
            "poll_votes",
            "fof_upload_files",
        ]
    );

    private static readonly string[] KnownExtensions = ["fof-upload", "fof-polls", "fof-byobu", "fof-best-answer", "fof-user-bio"];

    private readonly Dump _dump;
    private readonly Dictionary<string, string> _settings;
    private readonly FlarumPeople _people;
    private readonly FlarumChannels _channels;
    private readonly FlarumTopics _topics;
    private readonly int _otherwisePrivate;

    public FlarumForum(Dump dump)
    {
        _dump = dump;
        _settings = dump.Settings("settings", "key", "value");
        if (!dump.Has("posts", "created_at"))
            throw new DumpException("The posts in this dump are not those of Flarum 1 or 2. Upgrade Flarum, and make a new dump.");
        dump.Index("posts", "discussion_id", "created_at", "id");
        dump.Index("discussions", "id");
        dump.Index("users", "id");
        _people = new(dump);
        _channels = new(dump, _people, _settings);
        _topics = new(dump, _people, _channels);
        // This pass also finds the channels for combinations of tags.
        _otherwisePrivate = _topics.Discussions().Count(topic => topic.State == OldState.Unapproved);
        Address = GuessAddress();
    }

    public string Program => "flarum";

    public string Description =>
        $"Flarum {_settings.GetValueOrDefault("version")}, {_settings.GetValueOrDefault("forum_title")}".Trim(' ', ',');

    /// <summary>Flarum stores nothing random, but its first administrator cannot be deleted.</summary>
    public string Identity =>
        _dump
            .Query("SELECT * FROM users ORDER BY id LIMIT 1")
            .Select(user => $"{user.Key("id")} {user.Time("joined_at")?.ToUnixTimeSeconds()}")
            .FirstOrDefault("");

    public Uri? Address { get; }

    public DateTimeOffset? LastActivity => _dump.Latest("users", "joined_at", "last_seen_at");

    /// <summary>The extension Doorman asks new people for a code.</summary>
    public OldSignUp SignUp =>
        _settings.GetValueOrDefault("allow_sign_up") is "0" or "" || Extensions.Contains("fof-doorman")
            ? OldSignUp.Invitation
            : OldSignUp.Everybody;

    private IEnumerable<string> Extensions =>
        _settings.GetValueOrDefault("extensions_enabled", "").Split('"').Where((_, index) => index % 2 == 1);

    public IEnumerable<OldPerson> People() => _people.All();

    public IEnumerable<OldGroup> Groups() => _people.Groups;

    public IEnumerable<OldChannel> Channels() => _channels.All;

    public IEnumerable<OldTopic> Topics() => _topics.Discussions().Concat(_topics.Dialogs());

    public IEnumerable<OldSubscription> Subscriptions() => FlarumSubscriptions.All(_dump, Channels().Select(c => c.Key).ToHashSet());

    public IEnumerable<OldRest> Rest() => _people.Rest().Concat(_topics.Rest()).Where(rest => rest.Count > 0);

    public IEnumerable<OldTable> Tables() => FlarumLeftovers.Tables.Of(_dump);

    public IEnumerable<OldLoss> Losses() => FlarumLeftovers.Losses(_dump, People().Count(person => person.About is not null));

    public IEnumerable<string> Notes()
    {
        if (_people.IsClosed)
        {
            yield return "The dump does not say who could read what, as after a conversion with Nitro Porter. "
                + "Only staff can read the channels. Choose the readers of each in its settings.";
        }
        foreach (var note in _channels.Notes)
            yield return note;
        if (_otherwisePrivate > 0)
            yield return $"Discussions that wait for approval, or that an extension made private, are left out: {_otherwisePrivate}.";
        if (Address is not null)
            yield return $"Flarum's database does not have its address. The links in posts suggest {Address}.";
        var unknown = Extensions.Except(KnownExtensions).Where(name => !name.StartsWith("flarum-", StringComparison.Ordinal));
        if (string.Join(", ", unknown) is { Length: > 0 } names)
            yield return $"If one of these extensions hid discussions or parts of posts, these are not hidden here: {names}.";
    }

    [GeneratedRegex(" url=\"(https?://[^\"?#]*?/)d/([0-9]+)-([^\"/?#]+)", RegexOptions.NonBacktracking)]
    private static partial Regex DiscussionLink();

    /// <summary>The address with which most links to the forum's own discussions begin. A title can have grown or shrunk since.</summary>
    private Uri? GuessAddress()
    {
        var links = _dump
            .Query("SELECT content FROM posts WHERE content LIKE '% url=\"http%' AND content LIKE '%/d/%'")
            .Take(PostsWithLinks)
            .Select(post => DiscussionLink().Match(post.Key("content")))
            .Where(link => link.Success && IsOwn(link.Groups[2].Value, link.Groups[3].Value));
        var most = links.CountBy(link => link.Groups[1].Value).OrderByDescending(count => count.Value).FirstOrDefault().Key;
        return Uri.TryCreate(most, UriKind.Absolute, out var address) ? address : null;

        bool IsOwn(string id, string slug) =>
            _dump.Query("SELECT * FROM discussions WHERE id = $1", id).Select(row => row.Key("slug")).FirstOrDefault()
                is { Length: > 0 } own
            && (own.StartsWith(slug, StringComparison.Ordinal) || slug.StartsWith(own, StringComparison.Ordinal));
    }
}
