using System.Data.Common;
using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>A topic.</summary>
/// <param name="LastPost">The <see cref="RowDates.Of"/> of the newest public post. It gives the time of the last activity, and is the
/// cursor for the next page.</param>
/// <param name="Channel">The current channel.</param>
/// <param name="State">Whether it is locked, pinned or hidden, and other decisions.</param>
public sealed record TopicView(
    Guid Id,
    Guid Channel,
    string Title,
    Guid AuthorId,
    string Author,
    long Origin,
    Guid LastPost,
    string LastAuthor,
    SubjectState State
)
{
    public bool IsLocked => State.Is(DecisionProperty.Locked);

    /// <summary>Why it is locked. Empty in lists, and unless the reader is one of the <see cref="EarlierReaders"/>.</summary>
    public string LockReason { get; init; } = "";

    public bool IsPinned => State.Is(DecisionProperty.Pinned);

    public bool IsHidden => State.Is(DecisionProperty.Hidden);

    /// <summary>The topic that its posts were merged into; null if there is none. It can have got posts since.</summary>
    public Guid? MergedInto => Guid.TryParse(State.Text(DecisionProperty.MergedInto), out var into) ? into : null;

    /// <summary>It is hidden only because a merge has left no public post in it.</summary>
    public bool IsMerged => IsHidden && IdMarks.IsDerived(State[DecisionProperty.Hidden]!.Id);

    /// <summary>Such a merge hides a topic as a moderator does, whatever is left in it.</summary>
    public bool IsMergedByEarlierRelease =>
        IsHidden && MergedInto is not null && ReadersMark.Of(State[DecisionProperty.MergedInto]!.Id) is null;

    /// <summary>The review status of the topic; null if it was never held.</summary>
    public Approval? Approval =>
        Removal ?? (State[DecisionProperty.Review] is { } decided ? new(decided.Id, decided.Value, decided.Reason) : null);

    /// <summary>Null unless it was removed with all posts of its author.</summary>
    public Approval? Removal { get; init; }

    /// <summary>All its posts are deleted or removed, so it is in no list.</summary>
    public bool IsEmpty => LastPost == Id;

    public bool IsHeld => Approval is { IsHeld: true };

    /// <summary>As in <see cref="TopicEntry"/>.</summary>
    public Guid? HeldFor { get; init; }

    /// <summary>It is a private conversation, which is in no channel.</summary>
    public bool IsConversation => Channel == Conversations.Channel;

    /// <summary>Who can see the topic, if they can also see its channel.</summary>
    public Audience Audience => Audiences.Of(State.Text(DecisionProperty.TopicAudience));

    /// <summary>Null if it has only posts.</summary>
    public ITopicKind? Kind { get; init; }

    /// <summary>What features add. Empty unless it comes from <see cref="TopicParts.DescribeAsync"/>.</summary>
    public SequenceKey<TopicDetail> Details { get; init; } = new([]);

    /// <summary>The address of its page.</summary>
    public string Address => TopicAddress.Of(Id, Title);

    public DateTimeOffset CreatedAt { get; init; } = Uuid7.TimeOf(Id);

    /// <summary>The id of the post that <see cref="LastPost"/> stands for.</summary>
    public Guid LastPostId { get; init; } = LastPost;

    public DateTimeOffset LastActivity => Uuid7.TimeOf(LastPost);
}

/// <summary>
/// Reads topics. If two topics have the same request key, because a request was repeated during a partition, only the earlier one is valid.
/// </summary>
public sealed class TopicReader(
    IEnumerable<ITopicKind> kinds,
    BoardDatabase database,
    TopicDirectory directory,
    ReadAccess access,
    EarlierReaders earlier,
    DecisionReader decisions,
    MergedAccounts merged,
    Authors people,
    TopicRenewal renewal,
    Uuid7 ids,
    RowDates dates,
    ChangeFeed feed
)
{
    public const int PageSize = 50;

    /// <summary>The maximum number of cached topics, about 1 KB each.</summary>
    private const int MaxKnown = 10_000;

    /// <summary>The maximum number of listed pinned topics in a channel.</summary>
    private const int MaxPinned = 200;

    private static readonly string Columns = $"""
        t.id, t.channel_id, t.title, t.node, t.author_id, removed.id AS removal_id, removed.reason AS removal_reason,
          {NameQueries.Usual("a")} AS author
        """;

    private static readonly string Tables = $"FROM topic t LEFT JOIN account a ON a.id = t.author_id {Removal.Join("removed", "t")}";

    private readonly Cache<TopicPlace, TopicView> _listed = new(MaxKnown, feed.Versions, (place, _) =>
        directory.StateVersionOf(place.Topic)
    )
    {
        ChecksOnce = true,
    };

    /// <summary>These stay valid when replies arrive.</summary>
    private readonly Cache<Guid, TopicView?> _toWrite = new(MaxKnown, feed.Versions, (id, _) => directory.StateVersionOf(id));

    /// <summary>
    /// The topics of a channel that the user can see, latest activity first. <paramref name="before"/> is the <see
    /// cref="TopicView.LastPost"/> of the last one on the previous page. Pinned topics are not included (<see cref="PinnedAsync"/>). Hidden
    /// topics are included only for moderators.
    /// </summary>
    public Task<List<TopicView>> RecentAsync(
        Guid channel,
        Viewer viewer,
        Guid? before,
        int limit,
        CancellationToken cancel,
        bool withSubchannels = false
    ) => ViewsAsync(t => t.Recent(channel, viewer, before, limit, withSubchannels), viewer, cancel);

    /// <summary>
    /// The topics of a channel that are not pinned, the newest topic first. <paramref name="before"/> is the last topic on the previous
    /// page.
    /// </summary>
    public Task<List<TopicView>> NewestAsync(
        Guid channel,
        Viewer viewer,
        Guid? before,
        int limit,
        CancellationToken cancel,
        bool withSubchannels = false
    ) => ViewsAsync(t => t.Newest(channel, viewer, before, limit, withSubchannels, dates), viewer, cancel);

    /// <summary>The pinned topics of a channel, latest activity first.</summary>
    public Task<List<TopicView>> PinnedAsync(Guid channel, Viewer viewer, CancellationToken cancel, bool withSubchannels = false) =>
        ViewsAsync(t => t.Pinned(channel, viewer, MaxPinned, withSubchannels), viewer, cancel);

    /// <summary>The topics of all channels, including the pinned ones, latest activity first. For the parameters see <see
    /// cref="RecentAsync(Guid, Viewer, Guid?, int, CancellationToken, bool)"/>.</summary>
    public Task<List<TopicView>> RecentAsync(Viewer viewer, Guid? before, int limit, CancellationToken cancel) =>
        ViewsAsync(t => t.Recent(viewer, before, limit), viewer, cancel);

    /// <summary>The private conversations of the user, latest activity first. For the parameters see <see
    /// cref="RecentAsync(Viewer, Guid?, int, CancellationToken)"/>.</summary>
    public Task<List<TopicView>> ConversationsAsync(Viewer viewer, Guid? before, int limit, CancellationToken cancel) =>
        ViewsAsync(t => t.ConversationsOf(viewer, before, limit), viewer, cancel);

    /// <summary>The pinned topics of all channels, latest activity first.</summary>
    public Task<List<TopicView>> PinnedAsync(Viewer viewer, int limit, CancellationToken cancel) =>
        ViewsAsync(t => t.Pinned(viewer, limit), viewer, cancel);

    /// <summary>
    /// The topics in the order of the list. They use the newest post from the list, because that is the cursor of the page.
    /// </summary>
    private async Task<List<TopicView>> ViewsAsync(Func<TopicTable, List<TopicPlace>> list, Viewer viewer, CancellationToken cancel)
    {
        var places = list(await directory.CurrentAsync(cancel));
        var views = places.ConvertAll(Known);
        var read = views.Contains(null)
            ? await _listed.GetAllAsync(
                places.Where((_, i) => views[i] is null),
                some => database.ReadAsync(c => ListedViews(c, some)),
                cancel
            )
            : null;
        var seen = new List<TopicView>(places.Count);
        for (var i = 0; i < places.Count; i++)
            if ((views[i] ?? read!.GetValueOrDefault(places[i])) is { } view && IsSeenBy(view, viewer))
                seen.Add(view);
        return seen;
    }

    private TopicEntry? AsWritten(TopicPlace place) =>
        renewal.AsWritten(place.Topic) is { } entry && entry.Latest == place.Latest ? entry : null;

    /// <summary>Null if it needs a query.</summary>
    private TopicView? Known(TopicPlace place) => _listed.TryGet(place, out var known) ? known : FromMemory(place);

    private TopicView? FromMemory(TopicPlace place)
    {
        var since = feed.Versions.Now;
        if (AsWritten(place) is not { } entry || Shown(entry.Author) is not { } author || Shown(entry.LatestAuthor) is not { } last)
            return null;
        ids.Observe(place.Latest);
        TopicView view = new(
            entry.Id,
            entry.Channel,
            entry.Title,
            author.Id,
            author.Name,
            entry.Origin,
            place.Latest,
            last.Name,
            SubjectState.Empty
        )
        {
            CreatedAt = Uuid7.TimeOf(dates.Of(entry.Id)),
            LastPostId = dates.RowOf(place.Latest),
        };
        _listed.Put(place, view, since);
        return view;

        (Guid Id, string Name)? Shown(Guid account)
        {
            if (merged.Into(account, isPrivate: entry.Channel == Conversations.Channel) is { } into)
                return (into.Id, into.Name);
            return people.Known(account) is { } known ? (account, AccountName.DisplayName(known.Name, account)) : null;
        }
    }

    /// <summary>The view can be later than the table that has chosen it.</summary>
    private bool IsSeenBy(TopicView topic, Viewer viewer)
    {
        var isHidden = topic.IsMerged ? directory.Known.MergedEntryOf(topic.Id)?.IsHiddenFrom(viewer) != false : topic.IsHidden;
        var ofHeld = topic.HeldFor is null ? topic.Channel : directory.Known.ChannelOfHeld(topic.Id, topic.Id);
        return AccessRule.OfTopic(viewer, topic.Channel, isHidden, topic.Removal is not null, topic.HeldFor, ofHeld) == Visibility.Shown;
    }

    /// <summary>
    /// The topic with this id, or the earlier one if it is a duplicate. Null if it does not exist on this node, or if the user cannot see
    /// it.
    /// </summary>
    public async Task<TopicView?> FindAsync(Guid id, Viewer viewer, CancellationToken cancel)
    {
        // Duplicates and topics without posts are in no list.
        if (feed.IsInPage && await FindAsync([id], viewer, cancel) is [var listed])
            return await WithLockReasonAsync(listed, viewer, cancel);
        return
            await FindAsync(id, cancel) is { } topic
            && IsSeenBy(topic, viewer)
            && await access.OfAsync(topic.Id, viewer, cancel) == Visibility.Shown
            ? await WithLockReasonAsync(topic, viewer, cancel)
            : null;
    }

    /// <summary>
    /// As <see cref="FindAsync(Guid, Viewer, CancellationToken)"/>, for a check before something is written. Most calls need no
    /// query: decisions of other nodes count after about a second, at most three, and the latest post can be an earlier one.
    /// </summary>
    public async Task<TopicView?> FindToWriteAsync(Guid id, Viewer viewer, CancellationToken cancel)
    {
        var table = await directory.DecidedAsync(cancel);
        if (table.Places([id], viewer) is not [var place])
            return await FindAsync(id, viewer, cancel);
        var topic = await _toWrite.GetAsync(id, () => database.ReadAsync(c => Views(c, [place]).GetValueOrDefault(place)), cancel);
        return topic is not null && IsSeenBy(topic, viewer) ? await WithLockReasonAsync(topic, viewer, cancel) : null;
    }

    /// <summary>The topics with these ids that exist on this node and that the user can see.</summary>
    public Task<List<TopicView>> FindAsync(IReadOnlyCollection<Guid> wanted, Viewer viewer, CancellationToken cancel) =>
        ViewsAsync(t => t.Places(wanted, viewer), viewer, cancel);

    private async ValueTask<TopicView> WithLockReasonAsync(TopicView topic, Viewer viewer, CancellationToken cancel) =>
        topic.State[DecisionProperty.Locked] is { Value: DecisionProperty.Yes, Reason.Length: > 0 } locked
        && locked is not { IsImported: true, Reason: Node.Decisions.TimerKinds.Reason }
        && await earlier.IncludeAsync(viewer, topic.Id, locked.Id, viewer.MayIn(Right.ReadHidden, topic.Channel), cancel)
            ? topic with
            {
                LockReason = locked.Reason,
            }
            : topic;

    private Task<TopicView?> FindAsync(Guid id, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
            {
                // A topic can arrive shortly before its first post.
                var found = c.Query(
                        $"""
                        SELECT {Columns}, (SELECT p.id FROM {LatestPost.Live.From} WHERE p.topic_id = t.id
                          AND {LatestPost.Live.Condition} ORDER BY p.id DESC LIMIT 1) AS latest {Tables}
                        WHERE t.id = COALESCE((SELECT MIN(e.id) FROM topic w JOIN topic e ON e.request_key = w.request_key
                          AND e.id >= {ValidId.FirstSql} WHERE w.id = @id), @id) AND {ValidId.Is("t.id")}
                        """,
                        new { id = Ids.Bytes(id) }
                    )
                    .ToList();
                return Views(c, found, topic => found[0].latest is byte[] latest ? Latest(topic, Ids.Of(latest)) : topic).FirstOrDefault();
            },
            cancel
        );

    /// <summary>If the highest post is from a wrong clock, a lower one can be later.</summary>
    private Guid Latest(Guid topic, Guid highest) =>
        dates.Of(highest) is var date && date != highest ? directory.Known.ListedEntryOf(topic)?.Latest ?? date : highest;

    /// <summary>The original channel, title and first post of a topic, to compare a repeated request with it.</summary>
    public Task<(Guid Channel, string Title, Guid Post, string Body)?> OpeningAsync(Guid id, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
            {
                var row = c.QueryFirstOrDefault(
                    $"SELECT t.channel_id, t.title, p.id, p.body FROM topic t JOIN post p ON p.id = {FirstPost.In("@id")} WHERE t.id = @id",
                    new { id = Ids.Bytes(id) }
                );
                return row is null
                    ? ((Guid, string, Guid, string)?)null
                    : (Ids.Of((byte[])row.channel_id), (string)row.title, Ids.Of((byte[])row.id), (string)row.body);
            },
            cancel
        );

    /// <summary>The original channels and titles of topics.</summary>
    internal Task<Dictionary<Guid, (Guid Channel, string Title)>> OriginalsAsync(IEnumerable<Guid> wanted, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.Query<(byte[] Id, byte[] Channel, string Title)>(
                        "SELECT id, channel_id, title FROM topic WHERE id IN @ids",
                        new { ids = wanted.Select(Ids.Bytes) }
                    )
                    .ToDictionary(t => Ids.Of(t.Id), t => (Channel: Ids.Of(t.Channel), t.Title)),
            cancel
        );

    private Dictionary<TopicPlace, TopicView> ListedViews(DbConnection connection, List<TopicPlace> places)
    {
        people.Of(
            connection,
            places.Select(AsWritten).OfType<TopicEntry>().SelectMany(entry => new[] { entry.Author, entry.LatestAuthor })
        );
        var plain = places.Select(FromMemory).OfType<TopicView>().ToDictionary(view => new TopicPlace(view.Id, view.LastPost));
        return plain.Concat(DecidedViews(connection, places.FindAll(place => !plain.ContainsKey(place)))).ToDictionary();
    }

    /// <summary>After a reply, only its author is read.</summary>
    private Dictionary<TopicPlace, TopicView> DecidedViews(DbConnection connection, List<TopicPlace> places)
    {
        var (since, found) = (feed.Versions.Now, new Dictionary<TopicPlace, TopicView>());
        foreach (var place in places)
            if (_toWrite.TryGet(place.Topic, out var known) && known is not null)
                found[place] = known;
        if (found.Count > 0)
        {
            var authors = LastAuthors(connection, [.. found.Keys.Select(place => place.Latest)]);
            found = found.ToDictionary(known => known.Key, known => WithLatest(known.Value, known.Key.Latest, authors));
        }
        if (places.FindAll(place => !found.ContainsKey(place)) is [_, ..] missing)
            foreach (var (place, view) in Views(connection, missing))
                _toWrite.Put(place.Topic, found[place] = view, since);
        return found;
    }

    private Dictionary<TopicPlace, TopicView> Views(DbConnection connection, List<TopicPlace> places)
    {
        var latest = places.ToDictionary(p => p.Topic, p => p.Latest);
        var rows = connection.Query($"SELECT {Columns} {Tables} WHERE t.id IN @ids", new { ids = latest.Keys.Select(Ids.Bytes) });
        return Views(connection, rows, id => latest[id]).ToDictionary(view => new TopicPlace(view.Id, view.LastPost));
    }

    private List<TopicView> Views(DbConnection connection, IEnumerable<object> found, Func<Guid, Guid> latest)
    {
        var named = NameQueries.Complete(connection, found, ("author", "author_id"));
        var rows = named.Select(r => (Row: r, Id: Ids.Of((byte[])r["id"]!))).ToList();
        if (rows.Count == 0)
            return [];
        var authors = LastAuthors(connection, rows.ConvertAll(r => latest(r.Id)));
        var states = decisions.Of(connection, [.. rows.Select(r => r.Id)]);
        return [.. rows.Select(r => WithLatest(View(r.Row, r.Id, states), latest(r.Id), authors))];
    }

    /// <summary>The authors by post.</summary>
    /// <param name="latest">Values of <see cref="TopicView.LastPost"/>; at least one.</param>
    private Dictionary<Guid, (Guid Id, string Name)> LastAuthors(DbConnection connection, List<Guid> latest)
    {
        // A reply must sort after the posts of its topic, even if the clock of another node is a little ahead.
        ids.Observe(latest.Max());
        var rows = connection.Query<(byte[] Post, byte[] Author, string? Name)>(
            $"""
            SELECT p.id, p.author_id, {NameQueries.Usual("a")}
            FROM post p LEFT JOIN account a ON a.id = p.author_id WHERE p.id IN @ids
            """,
            new { ids = latest.Select(date => Ids.Bytes(dates.RowOf(date))) }
        );
        var rare = NameQueries.Of(connection, [.. rows.Where(r => r.Name is "").Select(r => Ids.Of(r.Author)).Distinct()]);
        return rows.ToDictionary(
            r => Ids.Of(r.Post),
            r => (Ids.Of(r.Author), Name(r.Name is "" ? rare.GetValueOrDefault(Ids.Of(r.Author)) : r.Name, r.Author))
        );
    }

    private TopicView WithLatest(TopicView topic, Guid latest, Dictionary<Guid, (Guid Id, string Name)> authors)
    {
        var post = dates.RowOf(latest);
        var name = authors.TryGetValue(post, out var by) ? merged.Into(by.Id, topic.IsConversation)?.Name ?? by.Name : topic.Author;
        return topic with { LastPost = latest, LastPostId = post, LastAuthor = name };
    }

    /// <summary>The topic as if it had no posts.</summary>
    private TopicView View(IDictionary<string, object?> row, Guid id, IReadOnlyDictionary<Guid, SubjectState> states)
    {
        var state = states.GetValueOrDefault(id, SubjectState.Empty);
        if (
            state[DecisionProperty.Hidden] is { } ofMerge
            && IdMarks.IsDerived(ofMerge.Id)
            && directory.Known.MergedEntryOf(id) is { } entry
        )
        {
            var hidden = ofMerge with { Id = entry.Merge!.HiddenBy ?? ofMerge.Id, Value = entry.Hidden ? DecisionProperty.Yes : "" };
            state = new(state.All.Select(d => d == ofMerge ? hidden : d));
        }
        var channel = DecisionProperty.ChannelOf(state.Text(DecisionProperty.Channel), Ids.Of((byte[])row["channel_id"]!));
        var author = Shown((Ids.Of((byte[])row["author_id"]!), Name((string?)row["author"], (byte[])row["author_id"]!)));
        return new(
            id,
            channel,
            state.Text(DecisionProperty.Title) ?? (string)row["title"]!,
            author.Id,
            author.Name,
            Convert.ToInt64(row["node"], CultureInfo.InvariantCulture),
            id,
            author.Name,
            state
        )
        {
            CreatedAt = Uuid7.TimeOf(dates.Of(id)),
            HeldFor = state.Text(DecisionProperty.Review) is null ? null : Ids.Of((byte[])row["author_id"]!),
            Kind = kinds.FirstOrDefault(kind => state[kind.Name] is not null),
            Removal = row["removal_id"] is byte[] removal ? new(Ids.Of(removal), Approval.Removed, (string)row["removal_reason"]!) : null,
        };

        (Guid Id, string Name) Shown((Guid Id, string Name) stored) =>
            merged.Into(stored.Id, isPrivate: channel == Conversations.Channel) is { } into ? (into.Id, into.Name) : stored;
    }

    private static string Name(string? name, byte[] id) => AccountName.DisplayName(name, Ids.Of(id));
}
