using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Discourse;

/// <summary>The topics and private conversations of a Discourse site.</summary>
internal sealed class DiscourseTopics
{
    /// <summary>The id of the bot that gives each new member a tutorial.</summary>
    private const int Discobot = -2;

    private readonly DiscourseSite _site;
    private readonly DiscoursePeople _people;
    private readonly DiscourseCategories _categories;
    private readonly DiscoursePosts _posts;
    private readonly DiscourseComments _comments;
    private readonly Dictionary<string, string> _publicTags = [];
    private readonly Func<string, IEnumerable<DumpRow>> _users,
        _groups,
        _tags,
        _fields,
        _drafts,
        _solved,
        _answers,
        _permalinks;

    private List<OldRest>? _rest;

    public DiscourseTopics(DiscourseSite site, DiscoursePeople people, DiscourseCategories categories, DiscoursePosts posts)
    {
        (_site, _people, _categories, _posts) = (site, people, categories, posts);
        _comments = new(site, people);
        _users = site.By("topic_allowed_users", "topic_id", "user_id");
        _groups = site.By("topic_allowed_groups", "topic_id", "group_id");
        _tags = site.By("topic_tags", "topic_id", "tag_id");
        _fields = site.By("topic_custom_fields", "topic_id");
        _drafts = site.By("shared_drafts", "topic_id");
        _solved = site.By("discourse_solved_solved_topics", "topic_id");
        _answers = site.By("discourse_solved_topic_answers", "solved_topic_id", "id");
        _permalinks = site.By("permalinks", "topic_id");

        var open = site.Rows("tag_group_permissions").Where(row => row.Key("group_id") == "0").Select(row => row.Key("tag_group_id"));
        var openGroups = open.ToHashSet();
        var closed = site.Rows("tag_group_memberships").Where(row => !openGroups.Contains(row.Key("tag_group_id")));
        var hidden = closed.Select(row => row.Key("tag_id")).ToHashSet();
        foreach (var tag in site.Rows("tags").Where(row => !hidden.Contains(row.Key("id")) && !site.IsOff("tagging_enabled")))
            _publicTags[tag.Key("id")] = tag.Key("name");
    }

    /// <summary>The names of the tags that all readers could see, by their ids.</summary>
    public IReadOnlyDictionary<string, string> PublicTags => _publicTags;

    public IEnumerable<OldTopic> All() => Rows().Where(row => WhyLeftOut(row) is null).Select(Topic);

    public IEnumerable<OldRest> Rest() =>
        _rest ??= [
            .. LeftOut()
                .AggregateBy(rest => (rest.Kind, rest.Why), 0L, (sum, rest) => sum + rest.Count)
                .Select(sum => new OldRest(sum.Key.Kind, sum.Value, sum.Key.Why)),
        ];

    public IEnumerable<string> Notes()
    {
        var unlisted = Rows().Count(row => !IsConversation(row) && !row.Flag("visible") && row.IsNull("deleted_at"));
        if (unlisted > 0)
            yield return $"Unlisted topics: {unlisted}. Only moderators can read them here.";
        if (_site.Setting("whispers_allowed_groups") is { Length: > 0 } whisperers && _site.Count("posts", "post_type = 4") > 0)
        {
            if (DiscoursePosts.StateFor(whisperers) != OldState.StaffOnly)
                yield return "Whispers were not for all moderators, who would read them here. They are left out, as not approved.";
            else if (whisperers.Split('|').Any(group => group is not ("1" or "2" or "3")))
                yield return "Some people outside the staff could read whispers. Here only moderators read them.";
        }
        if (_site.IsOn("prevent_anons_from_downloading_files"))
            yield return "Guests could not download attachments, so those of public posts are left out. To import them for everybody, "
                + "switch off \"prevent anons from downloading files\" and make a new backup.";
        var links = _site.Rows("permalinks").Count(row => row.IsNull("topic_id") && row.IsNull("post_id"));
        if (links > 0)
            yield return $"Permalinks that lead to neither a topic nor a post: {links}. They are left out.";
    }

    private IEnumerable<DumpRow> Rows() => _site.Query("topics", "SELECT * FROM topics ORDER BY id");

    private static bool IsConversation(DumpRow topic) => topic.Key("archetype") == "private_message";

    private OldChannel? ChannelOf(DumpRow topic) =>
        topic.Key("archetype") is "regular" or "banner" ? _categories.Find(topic.Key("category_id")) : null;

    private string? WhyLeftOut(DumpRow topic)
    {
        if (!IsConversation(topic))
            return ChannelOf(topic) is null ? "in no category" : null;
        var isAutomatic = topic.Key("subtype") == "system_message" || topic.Number("user_id") < 0;
        if (topic.Number("user_id") == Discobot || (isAutomatic && !_posts.IsAnswered(topic.Key("id"))))
            return "automatic messages";
        return Participants(topic.Key("id")).Any() ? null : "no participants";
    }

    private OldTopic Topic(DumpRow row)
    {
        var (key, title, channel) = (row.Key("id"), row.Key("title"), ChannelOf(row));
        var posts = _posts.Of(key, title, channel);
        var started = row.Time("created_at") ?? DateTimeOffset.UnixEpoch;
        return new(key, channel?.Key, title, started, _comments.AreShown(row) ? _comments.Among(posts) : posts)
        {
            Participants = channel is null ? [.. Participants(key)] : [],
            State = State(row),
            IsPinned = !row.IsNull("pinned_at"),
            IsLocked = row.Flag("closed") || (row.Flag("archived") && channel is not null),
            Tags = [.. Tags(key, channel).OfType<string>()],
            Answer = Answer(key),
            Paths = [.. _permalinks(key).Where(link => link.IsNull("post_id")).Select(link => "/" + link.Key("url"))],
        };
    }

    private OldState State(DumpRow topic)
    {
        var key = topic.Key("id");
        if (!topic.IsNull("deleted_at"))
            return OldState.Deleted;
        if (IsConversation(topic))
            return OldState.Visible;
        if (_drafts(key).Any() || topic.Key("category_id") == _site.Setting("shared_drafts_category"))
        {
            return _site.Setting("shared_drafts_min_trust_level") == "admin"
                ? OldState.Unapproved
                : DiscoursePosts.StateFor(_site.Setting("shared_drafts_allowed_groups"));
        }

        // "private_replies" is from a plugin that shows each reply only to its author and to the topic's author.
        return topic.Flag("visible") && !DiscourseSite.IsTrue(Field(key, "private_replies")) ? OldState.Visible : OldState.StaffOnly;
    }

    private IEnumerable<string> Participants(string topic) =>
        _users(topic)
            .Select(row => row.Key("user_id"))
            .Where(_people.IsHuman)
            .Union(_groups(topic).SelectMany(row => _people.MembersOf(row.Key("group_id"))));

    /// <summary>With null for each tag that not all readers could see, as in all conversations.</summary>
    private IEnumerable<string?> Tags(string topic, OldChannel? channel) =>
        _tags(topic).Select(row => channel is null ? null : _publicTags.GetValueOrDefault(row.Key("tag_id")));

    /// <summary>The plugin has stored it in three ways.</summary>
    private string? Answer(string topic)
    {
        if (!_site.Has("discourse_solved_solved_topics"))
            return Field(topic, "accepted_answer_post_id");
        return _solved(topic)
            .Select(row => _answers(row.Key("id")).Select(a => a.Text("answer_post_id")).FirstOrDefault() ?? row.Text("answer_post_id"))
            .FirstOrDefault();
    }

    private string? Field(string topic, string name) =>
        _fields(topic).Where(row => row.Key("name") == name).Select(row => row.Text("value")).FirstOrDefault();

    private IEnumerable<OldRest> LeftOut()
    {
        foreach (var row in Rows())
        {
            var key = row.Key("id");
            if (WhyLeftOut(row) is { } why)
            {
                yield return new(IsConversation(row) ? OldKind.Conversation : OldKind.Topic, 1, why);
                yield return new(IsConversation(row) ? OldKind.Message : OldKind.Post, _posts.Count(key), why);
                yield return new(OldKind.Like, _posts.CountLikes(key), DiscoursePosts.WithPost);
                continue;
            }

            yield return new(OldKind.Tag, Tags(key, ChannelOf(row)).Count(tag => tag is null), "not all readers could see them");
            foreach (var rest in _posts.Rest(key, ChannelOf(row)))
                yield return rest;
        }

        var lost = _site.Has("topics") ? "topic_id IS NULL OR topic_id NOT IN (SELECT id FROM topics)" : "1";
        yield return new(OldKind.Post, _site.Count("posts", lost), "in no topic");
        yield return new(OldKind.Post, _site.Count("reviewables", "type = 'ReviewableQueuedPost' AND status = 0"), "waiting for approval");
        var commented = Rows().Where(row => _comments.AreShown(row) && WhyLeftOut(row) is null);
        yield return _comments.Rest(commented.SelectMany(row => _posts.Of(row.Key("id"), "", ChannelOf(row))));
        yield return new(OldKind.Message, _site.Count("chat_messages"), "in Discourse's chat");
        foreach (var rest in _posts.RestOfPolls())
            yield return rest;
    }
}
