using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Where to search.</summary>
/// <param name="Topic">Only in this topic; null for all.</param>
/// <param name="Channels">Only in these channels; empty for all.</param>
/// <param name="Authors">Only posts of these accounts; empty for all.</param>
/// <param name="From">The earliest time; null without a limit.</param>
/// <param name="Until">The first time that is too late; null without a limit.</param>
/// <param name="Conversations">Only in these private conversations; null searches in channels.</param>
public sealed record SearchScope(
    Guid? Topic,
    IReadOnlyList<Guid> Channels,
    IReadOnlyList<Guid> Authors,
    DateTimeOffset? From = null,
    DateTimeOffset? Until = null,
    IReadOnlyList<Guid>? Conversations = null
)
{
    public static readonly SearchScope Everything = new(null, [], []);

    /// <summary>Only in these topics; null for all. <see cref="ConfirmAsync"/> can take some out.</summary>
    public HashSet<Guid>? Topics { get; init; }

    /// <summary>Those that have named the <see cref="Topics"/>.</summary>
    internal IReadOnlyList<ISearchFilter> Filters { get; init; } = [];

    internal SearchExclusions Excluded { get; init; } = SearchExclusions.None;

    /// <summary>Moderators also find posts that were removed with all posts of their author.</summary>
    public bool WithRemoved { get; init; }

    /// <summary>The posts get their numbers of votes, reactions and answers. Only the API shows these.</summary>
    public bool Counts { get; init; }

    /// <summary>The wanted words must be in the title, so only first posts match.</summary>
    internal bool InTitles { get; init; }

    /// <summary>Only what one reader sees. Without it, the index names all published posts.</summary>
    internal SearchGate? Gate { get; init; }

    /// <summary>Posts that the index has in an earlier state are left out.</summary>
    internal IndexLag Lag { get; init; } = IndexLag.None;

    /// <summary>Only posts of one account.</summary>
    public static SearchScope WrittenBy(Guid author) => new(null, [], [author]);

    /// <summary>True if this author, and the time of this id, are in the scope.</summary>
    public bool Has(Guid id, Guid author) =>
        (Authors.Count == 0 || Authors.Contains(author))
        && !Excluded.Authors.Contains(author)
        && (From is null || Uuid7.TimeOf(id) >= From)
        && (Until is null || Uuid7.TimeOf(id) < Until)
        && Gate?.ShowsRow(id, author) != false;

    public bool HasChannel(Guid id) => (Channels.Count == 0 || Channels.Contains(id)) && !Excluded.Channels.Contains(id);

    /// <summary>False if a filter for topics leaves this one out, as far as <see cref="ConfirmAsync"/> has found.</summary>
    internal bool HasTopic(Guid id) => Topics?.Contains(id) != false && !Excluded.Topics.Contains(id);

    /// <summary>If false, <see cref="HasTopic"/> is true for all topics.</summary>
    internal bool ChoosesTopics => Topics is not null || Excluded.Topics.Count > 0;

    /// <summary>The scope without its filters for topics.</summary>
    internal SearchScope WithAllTopics() => this with { Topics = null, Excluded = new(Excluded.Channels, Excluded.Authors, []) };

    /// <summary>Call it for topics before they are shown. Those that a filter does not confirm leave the scope.</summary>
    internal async Task ConfirmAsync(IEnumerable<Guid> topics, CancellationToken cancel)
    {
        foreach (var filter in Filters)
            Topics?.ExceptWith(await filter.UnconfirmedAsync([.. topics.Distinct()], cancel));
        await Excluded.ConfirmAsync(topics, cancel);
    }

    /// <summary>The lowest id in its times, and the first id that is too high.</summary>
    internal (Guid First, Guid End) IdsBefore(Guid? before)
    {
        var (end, cursor) = (Until is { } until ? LowestAt(until) : Guid.AllBitsSet, before ?? Guid.AllBitsSet);
        return (From is { } from ? LowestAt(from) : Guid.Empty, end < cursor ? end : cursor);

        static Guid LowestAt(DateTimeOffset time) => time > DateTimeOffset.UnixEpoch ? Uuid7.LowestAt(time) : Guid.Empty;
    }

    /// <summary>Null unless the topic is shown and in the scope. The index can still have its earlier channel.</summary>
    internal TopicEntry? TopicOf(Guid id) =>
        HasTopic(id)
        && Gate?.TopicOf(id) is { } topic
        && (Conversations?.Contains(id) ?? (topic.People is null || Topic == id))
        && HasChannel(topic.Channel)
            ? topic
            : null;

    /// <summary>The answers of <see cref="TopicOf"/> for most topics, without regard to <see cref="Topics"/>. Its gate must show
    /// only what is published.</summary>
    internal TopicSight Sight() => Gate!.Directory.Known.SightOf(Gate.Viewer, channel => Conversations is null && HasChannel(channel));

    internal bool Admits(IndexEntry post) =>
        !Excluded.Authors.Contains(post.Author)
        && (Gate is null || (TopicOf(post.Topic) is { } topic && topic.Repeats?.Post != post.Id && Gate.ShowsRow(post.Id, post.Author)));
}
