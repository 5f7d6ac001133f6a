using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Discourse;

/// <summary>Reads a backup of Discourse.</summary>
internal sealed class DiscourseForum : IOldForum
{
    public static readonly DumpLayout Layout = new(
        "Discourse",
        ["users", "groups", "group_users", "categories", "category_groups", "topics", "topic_allowed_users", "posts", "site_settings"],
        [
            "anonymous_users",
            "backup_metadata",
            "category_custom_fields",
            "category_moderation_groups",
            "chat_messages",
            "discourse_solved_solved_topics",
            "discourse_solved_topic_answers",
            "permalinks",
            "poll_options",
            "poll_votes",
            "polls",
            "post_actions",
            DiscourseComments.Table,
            "reviewables",
            "shared_drafts",
            "tag_group_memberships",
            "tag_group_permissions",
            "tags",
            "topic_allowed_groups",
            "topic_custom_fields",
            "topic_tags",
            "uploads",
            "user_emails",
            "user_histories",
            "user_options",
            "user_passwords",
            "user_profiles",
            "user_second_factors",
            "user_stats",
            DiscourseWords.Table,
            .. DiscourseIdeas.Tables,
            .. DiscourseSignIns.Tables,
            .. DiscourseSubscriptions.Tables,
        ]
    );

    private readonly Dump _dump;
    private readonly DiscourseSite _site;
    private readonly DiscoursePeople _people;
    private readonly DiscourseCategories _categories;
    private readonly DiscourseTopics _topics;
    private readonly DiscourseIdeas _ideas;
    private readonly DiscourseWords _words;
    private readonly ShownTexts _shown;

    public DiscourseForum(Dump dump)
    {
        _dump = dump;
        _site = new(dump);
        var uploads = new DiscourseUploads(_site);
        _people = new(_site, uploads);
        _categories = new(_site, _people);
        _ideas = new(_site, _categories);
        _words = new(_site);
        _shown = new(_words.Hidden, hasEmoji: true);
        _topics = new(_site, _people, _categories, new DiscoursePosts(_site, _people, uploads, _words.Hidden));

        // The installation creates the system user, which cannot be deleted.
        Identity = dump.Value("SELECT created_at FROM users ORDER BY id <> -1, id LIMIT 1") ?? "";
        Address = Uri.TryCreate(_site.Metadata("base_url"), UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : null;
    }

    public string Program => "discourse";

    public string Description => _site.Setting("title") is { Length: > 0 } title ? $"Discourse, \"{title}\"" : "Discourse";

    public string Identity { get; }

    /// <summary>A site with single sign-on can have no password at all.</summary>
    public string? Secret => _site.Setting("vapid_private_key") is { Length: > 0 } key ? key : null;

    public Uri? Address { get; }

    public DateTimeOffset? LastActivity =>
        _site.Rows("users").SelectMany(user => new[] { user.Time("last_seen_at"), user.Time("last_posted_at") }).Max();

    public OldSignUp SignUp => _site.SignUp;

    public IEnumerable<OldTable> Tables() => DiscourseLeftovers.Tables.Of(_dump);

    public IEnumerable<OldLoss> Losses() => DiscourseLeftovers.Losses(_dump, People().Count(person => person.About is not null));

    public IEnumerable<OldPerson> People() => _people.All();

    public IEnumerable<OldGroup> Groups() => _people.Groups(_categories.UsedGroups);

    public IEnumerable<OldChannel> Channels() => _categories.All.Select(_ideas.Of).Select(_shown.Of);

    public IEnumerable<OldTopic> Topics() => _topics.All().Select(_ideas.Of).Select(_shown.Of);

    public IEnumerable<OldSubscription> Subscriptions() => new DiscourseSubscriptions(_site, _topics.PublicTags).All();

    public IEnumerable<OldReply> SavedReplies() => DiscourseTemplates.All(_site, _categories.All, Topics());

    public IEnumerable<OldRest> Rest() =>
        _people.Rest(_categories.UsedGroups).Concat(_topics.Rest()).Concat(_ideas.Rest(Topics())).Where(rest => rest.Count > 0);

    public IEnumerable<string> Notes() =>
        [.. _categories.Notes, .. _people.Notes(), .. _topics.Notes(), .. _ideas.Notes(), .. _words.Notes];
}
