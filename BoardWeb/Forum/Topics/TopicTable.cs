using System.Collections.Frozen;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>
/// The topics of the board and of each channel in memory, sorted by their newest posts, and who can see them. About 600 bytes per topic.
/// Thread-safe, without I/O.
/// </summary>
public sealed class TopicTable
{
    private static readonly Comparer<TopicPlace> NewestFirst = Comparer<TopicPlace>.Create(
        (a, b) => b.Latest.CompareTo(a.Latest) is not 0 and var order ? order : b.Topic.CompareTo(a.Topic)
    );

    private static readonly Comparer<TopicPlace> NewestTopicFirst = Comparer<TopicPlace>.Create((a, b) => b.Topic.CompareTo(a.Topic));

    private static readonly FrozenSet<Guid> Nobody = FrozenSet<Guid>.Empty;

    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, TopicEntry> _topics = [];
    private readonly Dictionary<Guid, Lists> _channels = [];

    /// <summary>The private conversations by participant. They are in no other list.</summary>
    private readonly Dictionary<Guid, SortedSet<TopicPlace>> _conversations = [];

    /// <summary>The channels that not everybody can see.</summary>
    private IReadOnlyDictionary<Guid, ChannelAudience> _audiences = new Dictionary<Guid, ChannelAudience>();

    /// <summary>The channels that have moderators of their own.</summary>
    private Dictionary<Guid, ChannelAudience> _moderators = [];

    /// <summary>All topics in channels, also the pinned ones.</summary>
    private readonly SortedSet<TopicPlace> _everywhere = new(NewestFirst);

    /// <summary>The pinned topics of all channels.</summary>
    private readonly SortedSet<TopicPlace> _pinned = new(NewestFirst);

    /// <summary>The merged topics that are not hidden as their latest decision says, at least for one reader.</summary>
    private readonly HashSet<Guid> _overruled = [];

    /// <summary>The merged topics by the topic that got their posts.</summary>
    private readonly Dictionary<Guid, Guid[]> _merged = [];

    private readonly TopicClasses _classes = new();

    /// <summary>Raised after the <see cref="TopicEntry.Readers"/> of a topic have changed. The table is locked meanwhile.</summary>
    public event Action<Guid>? ReadersChanged;

    /// <summary>As <see cref="ReadersChanged"/>, for the title.</summary>
    public event Action<Guid>? TitleChanged;

    /// <summary>It stays the same object until a parent changes.</summary>
    public ChannelTree Tree { get; private set; } = ChannelTree.Flat;

    public int Count
    {
        get
        {
            lock (_gate)
                return _topics.Count;
        }
    }

    /// <summary>The number of published topics in a reader's lists of channels.</summary>
    public int CountSeenBy(Viewer viewer) => SightOf(viewer, _ => true).Count;

    /// <summary>As <see cref="CountSeenBy"/> for each channel, without its subchannels.</summary>
    public Dictionary<Guid, int> CountsSeenBy(Viewer viewer)
    {
        lock (_gate)
            return _classes.Count(topic => IsSeenBy(viewer, topic));
    }

    /// <inheritdoc cref="TopicClasses.NumberOf"/>
    internal int NumberOf(Guid topic)
    {
        lock (_gate)
            return _classes.NumberOf(topic);
    }

    /// <summary>The topics of some channels that a reader sees who gets <see cref="Viewer.OnlyPublished"/> content.</summary>
    internal TopicSight SightOf(Viewer viewer, Func<Guid, bool> inChannel)
    {
        lock (_gate)
            return _classes.SightOf(topic => inChannel(topic.Channel) && IsSeenBy(viewer, topic));
    }

    public bool Contains(Guid topic)
    {
        lock (_gate)
            return _topics.ContainsKey(topic);
    }

    /// <summary>Adds or replaces a topic.</summary>
    public void Set(TopicEntry topic)
    {
        lock (_gate)
            Replace(_topics.GetValueOrDefault(topic.Id), topic);
    }

    /// <summary>Updates the newest post of a known topic.</summary>
    public void AddPost(Guid topic, Guid post, Guid author = default)
    {
        lock (_gate)
            if (_topics.TryGetValue(topic, out var known) && post > known.Latest.GetValueOrDefault())
                Replace(known, known with { Latest = post, LatestAuthor = author });
    }

    /// <summary>Removes a topic whose row is gone.</summary>
    public void Remove(Guid topic)
    {
        lock (_gate)
        {
            if (!_topics.TryGetValue(topic, out var known))
                return;
            Replace(known, known with { Latest = null });
            _topics.Remove(topic);
            _overruled.Remove(topic);
        }
    }

    /// <summary>The ids of all topics.</summary>
    public HashSet<Guid> AllIds()
    {
        lock (_gate)
            return [.. _topics.Keys];
    }

    /// <summary>The topics whose latest or waiting posts can change with a <see cref="Data.Removal"/> of these accounts.</summary>
    public List<Guid> DependingOn(IReadOnlySet<Guid> accounts)
    {
        lock (_gate)
            return [.. _topics.Values.Where(t => accounts.Contains(t.LatestAuthor) || t.Skipped.Any(accounts.Contains)).Select(t => t.Id)];
    }

    /// <summary>The topics that these accounts have begun.</summary>
    public List<Guid> BegunBy(IReadOnlySet<Guid> accounts)
    {
        lock (_gate)
            return [.. _topics.Values.Where(t => accounts.Contains(t.Author)).Select(t => t.Id)];
    }

    /// <summary>Updates <see cref="TopicEntry.IsRemoved"/> of a known topic.</summary>
    public void SetRemoved(Guid topic, bool isRemoved)
    {
        lock (_gate)
            if (_topics.TryGetValue(topic, out var known))
                Replace(known, known with { IsRemoved = isRemoved });
    }

    /// <inheritdoc cref="TopicEntry.IsListed"/>
    public bool IsListed(Guid topic)
    {
        lock (_gate)
            return _topics.GetValueOrDefault(topic)?.IsListed == true;
    }

    /// <summary>True for the first post of a duplicate. It would outlive an edit or deletion of the post that it repeats.</summary>
    public bool IsRepetition(Guid topic, Guid post)
    {
        lock (_gate)
            return _topics.GetValueOrDefault(topic)?.Repeats?.Post == post;
    }

    /// <summary>Sets who can see channels. Everybody can see those that are left out.</summary>
    public void SetAudiences(IReadOnlyDictionary<Guid, ChannelAudience> channels)
    {
        lock (_gate)
            _audiences = channels;
    }

    internal void SetChannels(ChannelEntries channels)
    {
        lock (_gate)
        {
            SetAudiences(channels.Audiences);
            _moderators = channels.Moderators;
            if (!Tree.Has(channels.Parents))
                Tree = new(channels.Parents);
        }
    }

    /// <summary>Those that name a member as a moderator, and their subchannels, as far as the member can see them.</summary>
    internal List<Guid> ChannelsModeratedBy(Viewer member)
    {
        lock (_gate)
            return _moderators.Count == 0
                ? []
                : [.. _moderators.Where(c => c.Value.Includes(member)).SelectMany(c => ChannelsOf(c.Key, member, withSubchannels: true))];
    }

    /// <summary>True if a channel names this account or group as a moderator.</summary>
    public bool NamesModerator(Guid id)
    {
        lock (_gate)
            return _moderators.Values.SelectMany(moderators => moderators.Lists ?? []).Any(named => named.Contains(id));
    }

    public List<Guid> ChannelsClosedTo(Viewer viewer)
    {
        lock (_gate)
            return [.. _audiences.Where(channel => !channel.Value.Includes(viewer)).Select(channel => channel.Key)];
    }

    /// <summary>Whether merged topics are hidden from a reader. Those for which their latest decision says so may be left out.</summary>
    public Dictionary<Guid, bool> MergedHiddenFrom(Viewer viewer)
    {
        lock (_gate)
            return _overruled.ToDictionary(topic => topic, topic => _topics[topic].IsHiddenFrom(viewer));
    }

    /// <summary>The topics whose addresses lead directly to this one because they were merged into it, whoever can see them.</summary>
    public IReadOnlyList<Guid> MergedInto(Guid topic)
    {
        lock (_gate)
            return _merged.GetValueOrDefault(topic, []);
    }

    /// <summary>Null unless the topic has a <see cref="TopicEntry.Merge"/>.</summary>
    public TopicEntry? MergedEntryOf(Guid topic)
    {
        lock (_gate)
            return _topics.GetValueOrDefault(topic) is { Merge: not null } entry ? entry : null;
    }

    /// <summary>The topics of all channels that a reader can see, including the pinned ones, latest activity first.</summary>
    /// <param name="before">The <see cref="TopicPlace.Latest"/> of the last topic on the previous page; null for the first page.</param>
    public List<TopicPlace> Recent(Viewer viewer, Guid? before, int limit)
    {
        lock (_gate)
            return [.. After(_everywhere, before).Where(p => IsSeenBy(viewer, p)).Take(limit)];
    }

    /// <summary>The pinned topics of all channels, latest activity first.</summary>
    public List<TopicPlace> Pinned(Viewer viewer, int limit)
    {
        lock (_gate)
            return [.. _pinned.Where(p => IsSeenBy(viewer, p)).Take(limit)];
    }

    /// <summary>The topics of a channel that are not pinned, latest activity first. For the parameters see <see cref="Recent(Viewer, Guid?,
    /// int)"/>.</summary>
    public List<TopicPlace> Recent(Guid channel, Viewer viewer, Guid? before, int limit, bool withSubchannels = false)
    {
        lock (_gate)
            return FirstOf(ChannelsOf(channel, viewer, withSubchannels), lists => After(lists.Recent, before), NewestFirst, viewer, limit);
    }

    /// <summary>The pinned topics of a channel, latest activity first.</summary>
    public List<TopicPlace> Pinned(Guid channel, Viewer viewer, int limit, bool withSubchannels = false)
    {
        lock (_gate)
            return FirstOf(ChannelsOf(channel, viewer, withSubchannels), lists => lists.Pinned, NewestFirst, viewer, limit);
    }

    /// <summary>The topic of a channel or its subchannels with the newest post that is not hidden; null if there is none.</summary>
    public TopicPlace? LatestTopic(Guid channel, Viewer viewer)
    {
        lock (_gate)
            return ChannelsOf(channel, viewer, withSubchannels: true)
                .Where(_channels.ContainsKey)
                .SelectMany(each => new[] { _channels[each].Recent, _channels[each].Pinned })
                .Select(places => places.Where(p => _topics[p.Topic] is { Hidden: false, HeldFor: null } && IsSeenBy(viewer, p)))
                .SelectMany(places => places.Take(1))
                .OrderByDescending(p => p.Latest)
                .Cast<TopicPlace?>()
                .FirstOrDefault();
    }

    /// <summary>The topics of a channel that are not pinned, the newest topic first.</summary>
    /// <param name="before">The last topic on the previous page; null for the first page.</param>
    /// <param name="dates">Null for the order of the ids.</param>
    public List<TopicPlace> Newest(
        Guid channel,
        Viewer viewer,
        Guid? before,
        int limit,
        bool withSubchannels = false,
        RowDates? dates = null
    )
    {
        var (end, horizon) = (DateOf(before ?? Guid.AllBitsSet), dates is { Any: true } ? dates.Horizon : Guid.AllBitsSet);
        var order = Comparer<TopicPlace>.Create((a, b) => DateOf(b.Topic).CompareTo(DateOf(a.Topic)));
        lock (_gate)
            return [.. First(OnTime).Union(First(Ahead)).Order(order).Take(limit)];

        Guid DateOf(Guid topic) => dates is { Any: true } ? dates.Of(topic) : topic;

        List<TopicPlace> First(Func<Lists, IEnumerable<TopicPlace>> list) =>
            FirstOf(ChannelsOf(channel, viewer, withSubchannels), list, order, viewer, limit);

        IEnumerable<TopicPlace> OnTime(Lists lists) =>
            lists.Newest.GetViewBetween(new(end < horizon ? end : horizon, Guid.Empty), Last).Where(p => p.Topic != before);

        IEnumerable<TopicPlace> Ahead(Lists lists) =>
            lists.Newest.TakeWhile(p => p.Topic > horizon).Where(p => DateOf(p.Topic) < end).Order(order);
    }

    /// <summary>The topics in a reader's lists of channels with ids from <paramref name="first"/> to below <paramref name="end"/>, in any
    /// order.</summary>
    public List<TopicEntry> Between(Viewer viewer, Guid first, Guid end)
    {
        lock (_gate)
            return
            [
                .. _channels
                    .Values.SelectMany(lists => lists.Newest.GetViewBetween(new(end, Guid.Empty), new(first, Guid.Empty)))
                    .Concat(_pinned)
                    .Where(p => p.Topic >= first && p.Topic < end && IsSeenBy(viewer, p))
                    .Select(p => _topics[p.Topic]),
            ];
    }

    /// <summary>The oldest topic in a reader's lists of channels; null if they are empty.</summary>
    public Guid? Oldest(Viewer viewer)
    {
        lock (_gate)
            return _channels
                .Where(channel => _audiences.GetValueOrDefault(channel.Key).Includes(viewer))
                .SelectMany(channel => channel.Value.Newest.Reverse().Where(p => IsSeenBy(viewer, p)).Take(1))
                .Concat(_pinned.Where(p => IsSeenBy(viewer, p)))
                .Min(place => (Guid?)place.Topic);
    }

    /// <summary>The private conversations of a reader, latest activity first. Moderators also get those that are addressed to
    /// them, or have an open report.</summary>
    /// <param name="before">As in <see cref="Recent(Viewer, Guid?, int)"/>.</param>
    public List<TopicPlace> ConversationsOf(Viewer viewer, Guid? before, int limit)
    {
        lock (_gate)
        {
            var own = ListOf(viewer.Participant);
            return viewer.May(Right.ReadMessagesToStaff)
                ? [.. own.Union(ListOf(Conversations.Moderators)).Order(NewestFirst).Take(limit)]
                : own;
        }

        List<TopicPlace> ListOf(Guid? reader) =>
            reader is { } id && _conversations.TryGetValue(id, out var places) ? [.. After(places, before).Take(limit)] : [];
    }

    /// <summary>The list entries of those of these topics that a reader can see. Unknown topics and duplicates are left out.</summary>
    public List<TopicPlace> Places(IReadOnlyCollection<Guid> topics, Viewer viewer)
    {
        lock (_gate)
            return
            [
                .. topics
                    .Select(t => _topics.TryGetValue(t, out var known) && IsSeenBy(viewer, known) ? PlaceOf(known) : null)
                    .OfType<TopicPlace>(),
            ];
    }

    /// <summary>Those of some topics in channels that are in a reader's lists, latest activity first. Of many, few are read.</summary>
    /// <param name="contains">True for the same topics.</param>
    /// <param name="before">As in <see cref="Recent(Viewer, Guid?, int)"/>.</param>
    public List<TopicPlace> RecentAmong(IReadOnlyCollection<Guid> topics, Func<Guid, bool> contains, Viewer viewer, Guid? before, int limit)
    {
        lock (_gate)
        {
            // If they are evenly spread, the list of the board has enough of them sooner than all of them are read.
            if ((long)topics.Count * topics.Count > (long)limit * _everywhere.Count)
            {
                var latest = After(_everywhere, before).Take(topics.Count);
                List<TopicPlace> found = [.. latest.Where(p => contains(p.Topic) && IsSeenBy(viewer, p)).Take(limit)];
                if (found.Count == limit)
                    return found;
            }
            return
            [
                .. topics
                    .Select(topic => _topics.GetValueOrDefault(topic))
                    .Where(t => t is { Readers: not null } && (before is null || t.Latest < before) && IsSeenBy(viewer, t))
                    .Select(t => new TopicPlace(t!.Id, t.Latest!.Value))
                    .Order(NewestFirst)
                    .Take(limit),
            ];
        }
    }

    /// <summary>Null unless the topic is in the lists of some readers.</summary>
    public TopicEntry? ListedEntryOf(Guid topic)
    {
        lock (_gate)
            return _topics.GetValueOrDefault(topic) is { Readers: not null } entry ? entry : null;
    }

    /// <summary>Null unless the topic is shown to the reader.</summary>
    public TopicEntry? ShownEntryOf(Viewer viewer, Guid topic)
    {
        lock (_gate)
            return _topics.TryGetValue(topic, out var known) && IsSeenBy(viewer, known) ? known : null;
    }

    /// <summary>True if a reader can see a topic in this state.</summary>
    public bool Shows(Viewer viewer, TopicEntry topic)
    {
        lock (_gate)
            return IsSeenBy(viewer, topic);
    }

    /// <summary>The current channel of a topic; the empty id if the topic is unknown.</summary>
    public Guid ChannelOf(Guid topic)
    {
        lock (_gate)
            return _topics.GetValueOrDefault(topic)?.Channel ?? Guid.Empty;
    }

    /// <inheritdoc cref="TopicEntry.ChannelOfHeld"/>
    public Guid ChannelOfHeld(Guid topic, Guid held)
    {
        lock (_gate)
            return _topics.GetValueOrDefault(topic)?.ChannelOfHeld(held) ?? Guid.Empty;
    }

    /// <summary>Who began a topic; null if it is unknown.</summary>
    public Guid? AuthorOf(Guid topic)
    {
        lock (_gate)
            return _topics.GetValueOrDefault(topic)?.Author;
    }

    /// <summary>The topics that have a public post after this id, whoever can see them.</summary>
    public List<TopicEntry> ActiveSince(Guid since)
    {
        lock (_gate)
            return [.. _topics.Values.Where(t => t.Latest > since)];
    }

    /// <summary>The participants of a private conversation; empty for other topics.</summary>
    public IReadOnlySet<Guid> PeopleOf(Guid topic)
    {
        lock (_gate)
            return _topics.GetValueOrDefault(topic)?.People ?? Nobody;
    }

    /// <summary>What a reader gets of a topic. Unknown ones are absent.</summary>
    public Visibility Of(Viewer viewer, Guid topic)
    {
        lock (_gate)
            return _topics.TryGetValue(topic, out var known) ? Of(viewer, known) : Visibility.Absent;
    }

    /// <summary>True if the topic is shown to the reader, or only hidden by a moderator.</summary>
    public bool IsOpenTo(Viewer viewer, Guid topic) => Of(viewer, topic) != Visibility.Absent;

    public bool IsSeenBy(Viewer viewer, Guid topic) => Of(viewer, topic) == Visibility.Shown;

    private static TopicPlace Last => new(Guid.Empty, Guid.Empty);

    private static IEnumerable<TopicPlace> After(SortedSet<TopicPlace> places, Guid? before) =>
        before is { } cursor ? places.GetViewBetween(new(Guid.Empty, cursor), Last).SkipWhile(p => p.Latest == cursor) : places;

    /// <summary>Only those that the reader can see.</summary>
    private IEnumerable<Guid> ChannelsOf(Guid channel, Viewer viewer, bool withSubchannels) =>
        (withSubchannels ? Tree.SubchannelsOf(channel) : []).Prepend(channel).Where(c => _audiences.GetValueOrDefault(c).Includes(viewer));

    /// <summary>The first topics that the reader can see in a list that each of these channels has, in this order.</summary>
    private List<TopicPlace> FirstOf(
        IEnumerable<Guid> channels,
        Func<Lists, IEnumerable<TopicPlace>> list,
        Comparer<TopicPlace> order,
        Viewer viewer,
        int limit
    ) =>
        [
            .. channels
                .Where(_channels.ContainsKey)
                .SelectMany(channel => list(_channels[channel]).Where(p => IsSeenBy(viewer, p)).Take(limit))
                .Order(order)
                .Take(limit),
        ];

    private bool IsSeenBy(Viewer viewer, TopicPlace place) => IsSeenBy(viewer, _topics[place.Topic]);

    private bool IsSeenBy(Viewer viewer, TopicEntry topic) => Of(viewer, topic) == Visibility.Shown;

    private Visibility Of(Viewer viewer, TopicEntry topic)
    {
        var own = AccessRule.OfTopic(viewer, topic, _audiences.GetValueOrDefault(topic.Channel));
        // Moderators act on the earlier topic, so its duplicate must not have more readers.
        return topic.Repeats is { } earlier && Of(viewer, earlier.Topic) is var first && first < own ? first : own;
    }

    private void Replace(TopicEntry? before, TopicEntry after)
    {
        if (before == after)
            return;
        if (before is not null && PlaceOf(before) is { } old)
            foreach (var list in ListsOf(before))
                list.Remove(old);
        _topics[after.Id] = after;
        if (before?.Merge?.Into is { } earlier)
            _merged[earlier] = [.. _merged.GetValueOrDefault(earlier, []).Where(topic => topic != after.Id)];
        if (after is { Hidden: true, Merge.Into: { } into })
            _merged[into] = [.. _merged.GetValueOrDefault(into, []), after.Id];
        _overruled.Remove(after.Id);
        if (after.Merge is { } merge && (merge.IsMerged != after.Hidden || merge.Waiting.Count > 0))
            _overruled.Add(after.Id);
        if (PlaceOf(after) is { } place)
            foreach (var list in ListsOf(after))
                list.Add(place);
        _classes.Set(after);
        if (before?.Readers != after.Readers)
            ReadersChanged?.Invoke(after.Id);
        if (before?.Title != after.Title)
            TitleChanged?.Invoke(after.Id);
    }

    /// <summary>Null for topics that are not shown: those without posts, and duplicates.</summary>
    private static TopicPlace? PlaceOf(TopicEntry topic) =>
        topic is { Latest: { } latest, IsDuplicate: false } ? new(topic.Id, latest) : null;

    private IEnumerable<SortedSet<TopicPlace>> ListsOf(TopicEntry topic)
    {
        if (!topic.IsListed)
            yield break;
        if (topic.People is { } people)
        {
            foreach (var person in people)
            {
                if (!_conversations.TryGetValue(person, out var own))
                    _conversations[person] = own = new(NewestFirst);
                yield return own;
            }
            yield break;
        }
        if (!_channels.TryGetValue(topic.Channel, out var lists))
            _channels[topic.Channel] = lists = new();
        yield return topic.Pinned ? lists.Pinned : lists.Recent;
        yield return _everywhere;
        yield return topic.Pinned ? _pinned : lists.Newest;
    }

    private sealed class Lists
    {
        public SortedSet<TopicPlace> Recent { get; } = new(NewestFirst);

        public SortedSet<TopicPlace> Pinned { get; } = new(NewestFirst);

        /// <summary>The topics of <see cref="Recent"/> by their creation.</summary>
        public SortedSet<TopicPlace> Newest { get; } = new(NewestTopicFirst);
    }
}
