using System.Text;
using Connect.Importers.Forums;
using Connect.Node.Decisions;
using Connect.Node.Moving;
using Connect.Node.Tables;
using static Connect.Node.Tables.BoardLimits;

namespace Connect.Importers.Moving;

/// <summary>The topics and private conversations of a forum.</summary>
/// <param name="channels">The keys of the forum's channels.</param>
internal sealed class MovedTopics(IReadOnlySet<string> channels, ForumIds ids, Func<OldTopic, StaffPosts> staffPostsOf, MoveTally tally)
{
    /// <summary>The channel of all private conversations.</summary>
    private static readonly Guid Conversations = new("00000000-0000-7000-8000-6d6573736167");

    private readonly List<Guid> _forModerators = [];
    private readonly HashSet<string> _conversations = [];
    private readonly MovedIdeas _ideas = new(ids, tally);
    private long _found,
        _done;

    /// <summary>The number of imported topics by the key of their channel.</summary>
    public Dictionary<string, int> InChannels { get; } = [];

    /// <summary>The new paths for the further old ones of topics and posts.</summary>
    public Dictionary<string, string> Paths { get; } = [];

    public bool HasUnknownAuthors { get; private set; }

    public bool HasConversations => _conversations.Count > 0;

    public bool HasStaffPosts { get; private set; }

    /// <summary>The number of posts that the first pass has found, and that the second has done. Any thread can read them.</summary>
    public (long Found, long Done) Posts => (Volatile.Read(ref _found), Volatile.Read(ref _done));

    /// <summary>The first pass: finds the ids.</summary>
    public void Find(OldTopic topic, MovedFiles files, DateTimeOffset now)
    {
        var (isLeftOut, forms) = (WhyNot(topic) is not null, staffPostsOf(topic));
        var (withPaths, attached) = (new List<OldPost>(), new List<(OldPost Post, OldFile File)>());
        ids.Add(topic, TopicOf, now);
        var (own, staff) = (ids.Topic(topic.Key), ids.Topic(topic.Key + ForumIds.OfStaff));
        _forModerators.AddRange(new[] { topic.State == OldState.StaffOnly ? own : null, staff }.OfType<Guid>());
        if (topic.Channel is null && own is not null)
            _conversations.Add(topic.Key);
        if (topic.Channel is { } channel && (own ?? staff) is not null)
            InChannels[channel] = InChannels.GetValueOrDefault(channel) + 1;
        foreach (var path in own is null ? [] : topic.Paths)
            Paths[OldAddress.Fold(OldPlace.Path, path)] = $"/t/{own}";
        foreach (var (post, file) in attached)
        {
            var isForAll = (topic.State, post.State) is (OldState.Visible, OldState.Visible);
            files.LookFor(new(ids.Post(post.Key)!.Value, file, IsAvatar: false), isForAll ? topic.Channel : null);
        }
        foreach (var post in withPaths)
        foreach (var path in post.Paths)
            Paths[OldAddress.Fold(OldPlace.Path, path)] = $"/p/{ids.Post(post.Key)}";

        string? TopicOf(OldPost post)
        {
            Interlocked.Increment(ref _found);
            if (isLeftOut || WhyNot(topic, post) is not null)
                return null;
            HasStaffPosts |= post.State == OldState.StaffOnly || topic.State == OldState.StaffOnly;
            HasUnknownAuthors |= ids.Account(post.Author) is null;
            if (post.Paths.Count > 0)
                withPaths.Add(post);
            if (post.Files.Count > 0)
                attached.AddRange(post.Files.DistinctBy(file => file.Key).Select(file => (post, file)));
            return forms.FormOf(post) == PostForm.Apart ? topic.Key + ForumIds.OfStaff : topic.Key;
        }
    }

    /// <summary>Ask after the first pass.</summary>
    public bool IsConversation(string key) => _conversations.Contains(key);

    /// <summary>The audiences of the topics for moderators.</summary>
    public IEnumerable<MovedObject> Audiences() => _forModerators.Select(ForModerators);

    /// <summary>The second pass.</summary>
    public IEnumerable<MovedObject> Objects(OldTopic topic, MovedPosts posts) =>
        topic.Channel is null ? Converted(topic, posts).Select(item => item with { IsPrivate = true }) : Converted(topic, posts);

    private IEnumerable<MovedObject> Converted(OldTopic topic, MovedPosts posts)
    {
        var (kind, postKind) = topic.Channel is null ? (OldKind.Conversation, OldKind.Message) : (OldKind.Topic, OldKind.Post);
        var (own, staff, whyNot) = (ids.Topic(topic.Key), ids.Topic(topic.Key + ForumIds.OfStaff), WhyNot(topic));
        var title = OldText.Line(topic.Title, MaxTitle, topic.Channel is null ? "Conversation" : "(no title)");
        if ((own ?? staff) is null)
            tally.LeaveOut(kind, whyNot ?? "no visible posts");
        else
            tally.Import(kind);
        if (own is null || topic.Channel is null)
            tally.LeaveOut(OldKind.Tag, "of conversations, or of topics that are left out", topic.Tags.Count);
        var (forms, earlier) = (staffPostsOf(topic), new Dictionary<string, PostForm>());
        // The first post of the topic itself, and of the one for moderators.
        var opened = new Dictionary<bool, (Guid Post, Guid Author)>();
        foreach (var post in topic.Posts)
        {
            Interlocked.Increment(ref _done);
            if ((whyNot is null ? WhyNot(topic, post) : $"their {kind.ToString().ToLowerInvariant()} is left out") is { } why)
            {
                posts.LeaveOut(post, postKind, why);
                continue;
            }
            var (form, author) = (forms.FormOf(post), posts.AuthorOf(post));
            var isApart = form == PostForm.Apart;
            // Only a note may show that a note exists.
            var isReply =
                post.ReplyTo is not null && earlier.TryGetValue(post.ReplyTo, out var other) && (other == form || form == PostForm.Note);
            var place = new PostPlace((isApart ? staff : own)!.Value, title, isReply ? ids.Post(post.ReplyTo!) : null, "")
            {
                IsNote = form == PostForm.Note,
            };
            if (opened.TryAdd(isApart, (ids.Post(post.Key)!.Value, author)))
            {
                foreach (var item in isApart ? [StaffTopic(topic, place, author)] : Opening(topic, place, author))
                    yield return item;
                if (isApart && own is not null)
                    place = place with { Before = $"*Staff-only posts of [{OldText.Escaped(title)}](/t/{own})*" };
            }
            foreach (var item in posts.Objects(post, postKind, place))
                yield return item;
            earlier[post.Key] = form;
        }
        foreach (var item in _ideas.Of(topic, topic.Channel is null ? null : own))
            yield return item;
        if (
            topic is { Channel: not null, Answer: { } key }
            && earlier.GetValueOrDefault(key, PostForm.Apart) == PostForm.Plain
            && opened[false] is var (question, asker)
            && ids.Post(key) is { } answer
            && answer != question
        )
            yield return MovedObject.About(
                answer,
                "accepted-answer",
                null,
                new()
                {
                    ["post"] = answer,
                    ["topic"] = own,
                    ["question"] = question,
                    ["author"] = asker,
                    ["accepted"] = true,
                }
            ) with
            {
                Key = $"{own:N}",
            };
    }

    private static string? WhyNot(OldTopic topic, OldPost post) => WhyNot(post.State, topic);

    private static string? WhyNot(OldState state, OldTopic topic) =>
        state switch
        {
            OldState.Visible => null,
            OldState.StaffOnly => topic.Channel is null ? "only for staff, who cannot read conversations here" : null,
            OldState.Unapproved => "not approved",
            _ => "deleted",
        };

    /// <summary>The board ignores the signs that it does not allow in a tag, but a tag needs a letter, a digit or an emoji.</summary>
    public static string? TagOf(string tag) =>
        OldText
            .Cut(OldText.Line(tag.Replace('/', ' ').Replace(',', ' '), 2 * CoreTables.MaxTagName), CoreTables.MaxTagName)
            .Replace(' ', '-')
            is var name
        && name.EnumerateRunes().Any(r => Rune.IsLetter(r) || Rune.IsNumber(r) || (!r.IsAscii && Rune.IsSymbol(r)))
            ? name
            : null;

    public static string TagKey(string tag) => tag.ToLowerInvariant().Replace('_', '-').Replace('.', '-');

    private string? WhyNot(OldTopic topic) =>
        WhyNot(topic.State, topic)
        ?? topic.Channel switch
        {
            null => topic.Participants.Any(key => ids.Account(key) is not null) ? null : "no participant is left",
            var key => channels.Contains(key) ? null : "in no channel",
        };

    private MovedObject ForModerators(Guid topic) => MovedObject.Decision(topic, TopicKinds.Audience, "moderators", ids.Forum);

    private MovedObject Topic(OldTopic topic, string key, Guid id, string title, Guid author) =>
        new(
            "topic",
            id,
            key,
            new()
            {
                ["channel"] = topic.Channel is { } channel ? ids.Channel(channel) : Conversations,
                ["author"] = author,
                ["title"] = title,
            }
        );

    private MovedObject StaffTopic(OldTopic topic, PostPlace place, Guid author) =>
        Topic(topic, topic.Key + ForumIds.OfStaff, place.Topic, OldText.Line($"Staff: {place.Title}", MaxTitle), author) with
        {
            Guard = ForModerators(place.Topic),
        };

    /// <summary>The topic, and what must be known as soon as it has a post.</summary>
    private IEnumerable<MovedObject> Opening(OldTopic topic, PostPlace place, Guid author)
    {
        var id = place.Topic;
        // The board takes no participants for a conversation that exists.
        List<Guid> people = topic.Channel is null ? [.. topic.Participants.Select(ids.Account).OfType<Guid>().Distinct()] : [];
        foreach (var person in people)
            yield return MovedObject.About(
                id,
                "participant",
                $"{person:N}",
                new()
                {
                    ["topic"] = id,
                    ["account"] = person,
                    ["present"] = true,
                    ["author"] = author,
                }
            );
        if (people.Count > MaxParticipants)
            tally.Note(
                $"The conversation {topic.Key} has {people.Count:N0} people. All stay, although a new one names at most {MaxParticipants}."
            );
        yield return Topic(topic, topic.Key, id, place.Title, author) with
        {
            Old = topic,
            Guard = topic.State == OldState.StaffOnly ? ForModerators(id) : null,
        };
        if (topic.Channel is null)
            yield break;
        if (topic.IsLocked)
            yield return MovedObject.Decision(id, TopicKinds.Locked, "1", ids.Forum);
        if (topic.IsPinned)
            yield return MovedObject.Decision(id, TopicKinds.Pinned, "1", ids.Forum);
        if (topic.Tags.Count == 0)
            yield break;
        List<string> tags = [.. topic.Tags.Select(TagOf).OfType<string>().DistinctBy(TagKey)];
        tally.LeaveOut(OldKind.Tag, "repeated, or not possible as a tag here", topic.Tags.Count - tags.Count);
        tally.LeaveOut(OldKind.Tag, $"more than {MaxTags} in a topic", tags.Count - MaxTags);
        tally.Import(OldKind.Tag, Math.Min(tags.Count, MaxTags));
        foreach (var tag in tags.Take(MaxTags))
            yield return MovedObject.About(
                id,
                "topic-tag",
                tag,
                new()
                {
                    ["topic"] = id,
                    ["author"] = author,
                    ["name"] = tag,
                    ["given"] = true,
                }
            );
    }
}
