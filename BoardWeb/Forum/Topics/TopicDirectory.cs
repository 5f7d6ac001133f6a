using System.Data.Common;
using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>
/// The topics of this node's database in memory (<see cref="TopicTable"/>). A channel lists the topics with the newest posts first, and no
/// index can provide this order, because rows never change. All topics are read at the start. Afterwards, new rows are
/// added once a second, and before each page. Other types use it to find out whether what they keep in memory is still valid: <see
/// cref="TopicTable.VersionOf"/> for topics, <see cref="DecisionCounter"/> for channels and people.
/// </summary>
public sealed class TopicDirectory(
    BoardDatabase database,
    WriteBatcher writes,
    DecisionCounter otherDecisions,
    TimeProvider time,
    ILogger<TopicDirectory> log
) : BackgroundService
{
    /// <summary>The number of topics in one query when all topics are read.</summary>
    private const int ReadAtOnce = 2000;

    /// <summary>How many such queries run at the same time at the start. No page needs the server yet.</summary>
    private const int QueriesAtStart = 3;

    /// <summary>The number of posts of one origin in one query.</summary>
    private const int PostsAtOnce = 5000;

    /// <summary>New rows of an origin are counted first if they were written over a longer time than this. One minute.</summary>
    private static readonly TimeSpan LongTime = TimeSpan.FromMinutes(1);

    /// <summary>The time between two updates, so that a page has little to update. 1 s.</summary>
    public static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    /// <summary>The maximum age of the topics for a check of permissions. An update is tried every second. 3 s.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(3);

    /// <summary>Within a page, the number of the update that the page needs.</summary>
    private readonly AsyncLocal<long?> _ofPage = new();

    private readonly TopicEntryReader _entries = new(database);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly TaskCompletionSource<RowsVersion> _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile State? _state;
    private long _begun;
    private long _updatedAt;
    private long _generation;

    /// <summary>All topics have been read.</summary>
    public bool IsRead => _state is not null;

    /// <summary>A number that changes when topics were read again (<see cref="TopicRenewal"/>). For caches that depend on many topics, it
    /// replaces <see cref="RowsVersion.Number"/>, which changes earlier.</summary>
    public long Generation => Interlocked.Read(ref _generation);

    /// <summary>Completes when all topics have been read, with the version of the rows before that.</summary>
    internal Task<RowsVersion> Loaded => _loaded.Task;

    /// <summary>The topics as of about a second ago, without waiting; null if they have not been read yet.</summary>
    public TopicTable? Known => _state?.Table;

    /// <summary>What this node had received when <see cref="Known"/> was updated. It is the same object until something arrives.</summary>
    public Watermarks? KnownSeen => _state?.Seen;

    /// <summary>
    /// Begins a page that only reads. In the calling method and those that it calls, <see cref="CurrentAsync"/> returns everything that
    /// this node's server has now. So a page needs one update, not one for each of its lists.
    /// </summary>
    public void BeginPage() => _ofPage.Value = NextUpdate;

    /// <summary>The topics, including everything that this node's server had when the method was called, or when the page began (<see
    /// cref="BeginPage"/>).</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time, or the topics have not been read yet.</exception>
    public Task<TopicTable> CurrentAsync(CancellationToken cancel) => UpdatedAsync(_ofPage.Value ?? NextUpdate, cancel);

    /// <summary>As <see cref="CurrentAsync"/> within a page; null elsewhere.</summary>
    public async Task<TopicTable?> OfPageAsync(CancellationToken cancel) => _ofPage.Value is null ? null : await CurrentAsync(cancel);

    /// <summary>
    /// The topics as of at most a second ago, but including everything that was written through this node, and what this node had received
    /// before. Most calls need no query.
    /// </summary>
    /// <param name="topic">If not null, this node's latest replies in other topics can be missing.</param>
    /// <inheritdoc cref="CurrentAsync"/>
    public async ValueTask<(TopicTable Table, Watermarks Seen)> RecentAsync(Guid? topic, CancellationToken cancel)
    {
        var commits = topic is { } only ? writes.Visible.LastOf(only) : writes.Visible.Count;
        if (_state is not { } known || known.Commits < commits || Age >= Pace)
            await UpdatedAsync(NextUpdate, cancel);
        var state = _state!;
        return (state.Table, state.Seen);
    }

    /// <summary>As <see cref="RecentAsync"/>, but without the latest posts of this node, for checks before something is written. So posts
    /// need no queries about their topics, and do not wait for the regular update unless it is late (<see cref="MaxAge"/>).</summary>
    /// <inheritdoc cref="CurrentAsync"/>
    public async ValueTask<TopicTable> DecidedAsync(CancellationToken cancel)
    {
        if (_state is { } known && known.Decisions == writes.Decisions && Age < MaxAge)
            return known.Table;
        return await UpdatedAsync(NextUpdate, cancel);
    }

    private TimeSpan Age => time.GetElapsedTime(Interlocked.Read(ref _updatedAt));

    /// <summary>What this node had received before the topics of <see cref="CurrentAsync"/> were updated.</summary>
    /// <inheritdoc cref="CurrentAsync"/>
    public async Task<Watermarks> SeenAsync(CancellationToken cancel)
    {
        await CurrentAsync(cancel);
        return _state!.Seen;
    }

    /// <summary>As <see cref="SeenAsync"/>, for read marks and notification levels. Null during an upgrade, while the server lacks their
    /// indexes.</summary>
    /// <inheritdoc cref="CurrentAsync"/>
    public async Task<Watermarks?> ReadMarksSeenAsync(CancellationToken cancel)
    {
        await CurrentAsync(cancel);
        return _state!.ReadMarksSeen;
    }

    /// <summary>As <see cref="ReadMarksSeenAsync"/>, for drafts.</summary>
    /// <inheritdoc cref="CurrentAsync"/>
    public async Task<Watermarks?> DraftsSeenAsync(CancellationToken cancel)
    {
        await CurrentAsync(cancel);
        return _state!.DraftsSeen;
    }

    /// <summary>An update that has begun already may have missed the latest rows.</summary>
    private long NextUpdate => Interlocked.Read(ref _begun) + 1;

    /// <param name="wanted">The number of the first update that is new enough.</param>
    private async Task<TopicTable> UpdatedAsync(long wanted, CancellationToken cancel)
    {
        if (_state is { } known && known.Updated >= wanted)
            return known.Table;
        return await InTurnAsync(UpdateAsync, cancel);

        Task UpdateAsync(State state) => state.Updated < wanted ? CatchUpAsync(state, CancellationToken.None) : Task.CompletedTask;
    }

    /// <summary>
    /// The topics as of a few seconds ago, but including these, if they exist on this node, and everything that was written before these
    /// posts. So a post is never shown to people for whom its topic was closed before. Most calls need no query.
    /// </summary>
    /// <param name="posts">The origin and id of each post.</param>
    /// <exception cref="DatabaseUnavailableException">The topics are older, and the server did not answer in time.</exception>
    public async Task<TopicTable> ContainingAsync(
        IReadOnlyCollection<Guid> topics,
        IEnumerable<(long Origin, Guid Id)> posts,
        CancellationToken cancel
    )
    {
        if (
            _state is { } known
            && Age < MaxAge
            && topics.All(known.Table.Contains)
            && posts.All(p => p.Origin == ImportedRow.Origin || p.Id.CompareTo(known.Seen[p.Origin]) <= 0)
        )
            return known.Table;
        var table = await UpdatedAsync(NextUpdate, cancel);
        List<Guid> missing = [.. topics.Where(t => !table.Contains(t))];
        if (missing.Count == 0)
            return table;
        // A repair adds rows with old ids, and the daemon may not have reported it yet.
        foreach (var some in missing.Chunk(ReadAtOnce))
            await RereadAsync([.. some], cancel);
        return table;
    }

    /// <summary>Changes the table while nobody else does.</summary>
    /// <param name="change">It must not end with the request. Its query would go on, and could replace newer topics with older
    /// ones.</param>
    /// <param name="cancel">Ends the wait for other changes.</param>
    private async Task<TopicTable> InTurnAsync(Func<State, Task> change, CancellationToken cancel)
    {
        if (!await _turn.WaitAsync(BoardDatabase.PageDeadline, cancel))
            throw new DatabaseUnavailableException($"{database.Server} does not answer.");
        try
        {
            var state = _state
                ?? throw new DatabaseUnavailableException("This server is still loading its topics. Try again in a few seconds.");
            await change(state);
            return state.Table;
        }
        finally
        {
            _turn.Release();
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            // Topics that are read before the daemon's first answer have to be read again.
            if (database.Rows is { Name: null } unknown)
                await unknown.WaitAsync(Pace, stoppingToken);
            while (true)
            {
                try
                {
                    await (IsRead ? CurrentAsync(stoppingToken) : LoadAsync(stoppingToken));
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    log.LogDebug("Topics cannot be read: {Reason}", e.Message);
                }
                await time.NextTickAsync(Pace, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    /// <summary>Reads all topics, then adds what arrived in the meantime.</summary>
    private async Task LoadAsync(CancellationToken cancel)
    {
        var rows = database.Rows;
        var state = new State(new TopicTable(), (await database.ReadAsync(Newest, cancel)).Topics);
        await Parallel.ForEachAsync(
            AllIdsAsync(cancel),
            new ParallelOptions { MaxDegreeOfParallelism = QueriesAtStart, CancellationToken = cancel },
            async (ids, stop) =>
                await ReadValidAsync(ids, async some =>
                    (await database.ReadAsync(c => _entries.Between(c, some[0], some[^1]), stop)).AddTo(state.Table, replaceLatest: false)
                )
        );
        await _turn.WaitAsync(cancel);
        try
        {
            await CatchUpAsync(state, cancel);
            _state = state;
            // Decisions about channels and accounts that arrived meanwhile were not counted.
            otherDecisions.AddAll();
            _loaded.SetResult(rows);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Replaces what is known about these topics, and removes those that are gone. Pages wait meanwhile.</summary>
    internal Task RereadAsync(List<Guid> topics, CancellationToken cancel) =>
        InTurnAsync(state => ReadValidAsync(topics, some => RereadAsync(state, some)), cancel);

    /// <summary>Makes everything outdated that others have derived from topics or decisions.</summary>
    internal Task OutdateAsync(CancellationToken cancel) =>
        InTurnAsync(
            async state =>
            {
                var (newest, audiences) = await database.ReadAsync(c => (Newest(c).Topics, ReadAudiences(c)), CancellationToken.None);
                state.SetAudiences(audiences);
                state.Seen = state.Seen.AtMost(newest);
                otherDecisions.AddAll();
                Interlocked.Increment(ref _generation);
                state.Table.TouchAll();
            },
            cancel
        );

    private async Task RereadAsync(State state, List<Guid> topics)
    {
        // The audiences are read last and set first, so that a topic in a new private channel is never public.
        var (found, audiences) = await database.ReadAsync(c => (_entries.Of(c, topics), ReadAudiences(c)));
        state.SetAudiences(audiences);
        found.AddTo(state.Table, replaceLatest: true);
        foreach (var gone in topics.Except(found.Topics.Select(t => t.Id)))
            state.Table.Remove(gone);
    }

    internal async IAsyncEnumerable<List<Guid>> AllIdsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        for (var last = Guid.Empty; ; )
        {
            var ids = await database.ReadAsync(
                c =>
                    c.Query<byte[]>(
                            $"SELECT id FROM topic WHERE id > @after ORDER BY id LIMIT {ReadAtOnce}",
                            new { after = Ids.Bytes(last) }
                        )
                        .Select(Ids.Of)
                        .ToList(),
                cancel
            );
            if (ids.Count == 0)
                break;
            yield return ids;
            last = ids[^1];
        }
    }

    /// <summary>
    /// Reads these topics. After an unexpected error it reads smaller and smaller parts, so that only the invalid topic is left out.
    /// </summary>
    private async Task ReadValidAsync(List<Guid> topics, Func<List<Guid>, Task> read)
    {
        try
        {
            await read(topics);
        }
        catch (Exception e) when (IsUnexpected(e))
        {
            if (topics.Count == 1)
                log.LogError(e, "Topic {Topic} cannot be read and is left out", topics[0]);
            else
                foreach (var half in topics.Chunk((topics.Count + 1) / 2))
                    await ReadValidAsync([.. half], read);
        }
    }

    /// <summary>Reads the current state of these topics. Topics that have not arrived are left out.</summary>
    /// <remarks>The table never changes within a query. One that takes too long goes on, and would replace newer topics with older
    /// ones.</remarks>
    private async Task ReadAsync(TopicTable table, IEnumerable<Guid> topics, bool replaceLatest, CancellationToken cancel)
    {
        foreach (var some in topics.Chunk(ReadAtOnce))
            (await database.ReadAsync(c => _entries.Of(c, some), cancel)).AddTo(table, replaceLatest);
    }

    /// <summary>Adds what has arrived since the last update. The caller must hold <see cref="_turn"/>.</summary>
    private async Task CatchUpAsync(State state, CancellationToken cancel)
    {
        var (begun, at) = (Interlocked.Increment(ref _begun), time.GetTimestamp());
        var (commits, decisions) = (writes.Visible.Count, writes.Decisions);
        var (now, audiences) = await database.ReadAsync(
            c =>
            {
                var marks = Newest(c);
                var isOutdated = !state.HasAudiences || marks.Topics.Origins.Any(o => state.Seen[o.Key].CompareTo(o.Value) < 0);
                return (marks, isOutdated ? ReadAudiences(c) : null);
            },
            cancel
        );
        // Before the topics, so that a new private channel is never public. Not in the query, because it can end after a later update.
        if (audiences is not null)
            state.SetAudiences(audiences);
        foreach (var (origin, newest) in now.Topics.Origins)
        {
            while (state.Seen[origin].CompareTo(newest) < 0)
                state.Seen = state.Seen.With(origin, await ArrivedAsync(state, origin, newest, cancel));
        }
        (state.ReadMarksSeen, state.DraftsSeen) = (now.ReadMarks, now.Drafts);
        (state.Updated, state.Commits, state.Decisions) = (begun, commits, decisions);
        Interlocked.Exchange(ref _updatedAt, at);
        otherDecisions.SetChecked(at);
    }

    /// <summary>The audiences of the channels that not everybody can see.</summary>
    private static Dictionary<Guid, ChannelAudience> ReadAudiences(DbConnection connection) =>
        connection
            .Query<(byte[] Channel, string Property, string Value)>(
                $"""
                SELECT d.subject_id, d.property, d.value FROM decision d
                WHERE (d.property = '{DecisionProperty.ChannelAudience}' OR d.property LIKE '{NamedPeople.Prefix}%') AND d.value <> ''
                  AND {Folding.IsLatest("decision", "d", "subject_id", "property")}
                """
            )
            .GroupBy(d => Ids.Of(d.Channel))
            .ToDictionary(
                g => g.Key,
                g => new ChannelAudience(
                    Audiences.Of(g.FirstOrDefault(d => !NamedPeople.IsProperty(d.Property)).Value),
                    NamedPeople.Of(g.Where(d => NamedPeople.IsProperty(d.Property)).Select(d => d.Value))
                )
            );

    private async Task<Guid> ArrivedAsync(State state, long origin, Guid newest, CancellationToken cancel)
    {
        try
        {
            var after = state.Seen[origin];
            var (last, arrived) = await database.ReadAsync(
                c =>
                {
                    var end = EndOfPart(c, origin, after, newest);
                    return (end, Arrived(c, origin, after, end));
                },
                cancel
            );
            await AddAsync(state.Table, arrived, cancel);
            // The other rows of the rest are read again. That changes nothing.
            return arrived.Posts.Count == PostsAtOnce ? arrived.Posts[^1].Id : last;
        }
        catch (Exception e) when (IsUnexpected(e))
        {
            // Skip these rows, so that pages can still list topics. They are read again with all topics later.
            log.LogError(e, "New rows of server {Origin} up to {Newest} could not be read and are skipped", origin, newest);
            otherDecisions.AddAll();
            state.Table.AddDecision();
            return newest;
        }
    }

    private static bool IsUnexpected(Exception e) =>
        e is not (OperationCanceledException or DatabaseUnavailableException or DbException or TimeoutException);

    private async Task AddAsync(TopicTable table, Arrivals arrived, CancellationToken cancel)
    {
        var channels = table.ChannelCount;
        var decided = arrived.Decided.ToLookup(d => table.Contains(d.Subject));
        otherDecisions.Add(decided[false].Where(d => !TopicEntryReader.Properties.Contains(d.Property)).Select(d => d.Subject));
        var changed = arrived.Changed.Concat(decided[true].Select(d => d.Subject)).ToHashSet();
        changed.UnionWith(arrived.Posts.Where(p => !table.AddPost(p.Topic, p.Id)).Select(p => p.Topic));
        foreach (var topic in arrived.Touched)
            table.Touch(topic);
        await ReadAsync(table, arrived.Reviewed, replaceLatest: true, cancel);
        await ReadAsync(table, changed.Except(arrived.Reviewed), replaceLatest: false, cancel);
        // An imported channel has an old id, so only its first topic shows that it has arrived.
        if (table.ChannelCount > channels)
            otherDecisions.Add(changed.Select(table.ChannelOf).Distinct());
        // Afterwards, so that nobody who sees the new number gets an old state.
        if (arrived.Decided.Count > 0)
            table.AddDecision();
    }

    /// <summary>The last id to read in one query. After a long time there can be so many rows of all kinds that the query would never end
    /// in time, for example if this node has just got the data of another one.</summary>
    private static Guid EndOfPart(DbConnection connection, long origin, Guid after, Guid newest)
    {
        if (Uuid7.TimeOf(newest) - Uuid7.TimeOf(after) < LongTime)
            return newest;
        var last = connection.ExecuteScalar<byte[]?>(
            $"SELECT id FROM post WHERE node = @origin AND id > @after AND id <= @newest ORDER BY id LIMIT 1 OFFSET {PostsAtOnce - 1}",
            new
            {
                origin,
                after = Ids.Bytes(after),
                newest = Ids.Bytes(newest),
            }
        );
        return Ids.OrNull(last) ?? newest;
    }

    private Arrivals Arrived(DbConnection connection, long origin, Guid after, Guid newest)
    {
        const string Between = "node = @origin AND id > @after AND id <= @newest";
        var participants = database.HasPrivatePlaces(connection) ? $"UNION SELECT topic_id FROM participant WHERE {Between}" : "";
        // One round trip, because this also runs after each write while guests request pages.
        using var rows = connection.QueryMultiple(
            $"""
            SELECT p.id, p.topic_id
            FROM post p
            WHERE p.node = @origin AND p.id > @after AND p.id <= @newest AND {PublicContent.Post("p.id")}
            ORDER BY p.id LIMIT {PostsAtOnce};
            SELECT DISTINCT subject_id, property FROM decision WHERE {Between}
            UNION ALL SELECT id, 'created' FROM channel WHERE {Between};
            SELECT topic_id FROM import_note WHERE {Between} {participants};
            SELECT p.topic_id
            FROM (SELECT post_id FROM post_revision WHERE {Between} UNION SELECT post_id FROM reaction WHERE {Between}) r
              JOIN post p ON p.id = r.post_id
            GROUP BY p.topic_id
            """,
            new
            {
                origin,
                after = Ids.Bytes(after),
                newest = Ids.Bytes(newest),
            }
        );
        var posts = rows.Read<(byte[] Id, byte[] Topic)>().Select(p => (Id: Ids.Of(p.Id), Topic: Ids.Of(p.Topic))).ToList();
        var decided = rows.Read<(byte[] Subject, string Property)>().Select(d => (Subject: Ids.Of(d.Subject), d.Property)).ToList();
        var changed = rows.Read<byte[]>().Select(Ids.Of).ToList();
        var touched = rows.Read<byte[]>().Select(Ids.Of).ToList();
        var reviewed = decided.Where(d => d.Property == DecisionProperty.Review).Select(d => Ids.Bytes(d.Subject)).ToList();
        return new(posts, decided, changed, touched, TopicsOf(connection, reviewed));
    }

    private static HashSet<Guid> TopicsOf(DbConnection connection, List<byte[]> posts) =>
        posts.Count == 0
            ? []
            : connection.Query<byte[]>("SELECT DISTINCT topic_id FROM post WHERE id IN @posts", new { posts }).Select(Ids.Of).ToHashSet();

    /// <returns>The newest rows about topics, and those of <see cref="ReadMarksSeenAsync"/> and <see cref="DraftsSeenAsync"/>.</returns>
    private (Watermarks Topics, Watermarks? ReadMarks, Watermarks? Drafts) Newest(DbConnection connection)
    {
        string[] tables = ["post", "post_revision", "reaction", "decision", "import_note", "channel"];
        if (database.HasPrivatePlaces(connection))
            tables = [.. tables, "participant"];
        if (!database.HasIndex(connection, "attention", "by_origin"))
            return (Watermarks.Newest(connection, tables), null, null);
        var hasDrafts = database.HasIndex(connection, Watermarks.Drafts, "by_origin");
        var newest = Watermarks.NewestOfEach(connection, tables, ["read_mark", "attention"], hasDrafts ? [Watermarks.Drafts] : []);
        return (newest[0], newest[1], hasDrafts ? newest[2] : null);
    }

    /// <summary>What arrived from one origin.</summary>
    /// <param name="Posts">At most <see cref="PostsAtOnce"/>.</param>
    /// <param name="Decided">Decisions, and new channels.</param>
    /// <param name="Changed">Topics that have to be read again.</param>
    /// <param name="Touched">Topics with edited posts or new reactions.</param>
    /// <param name="Reviewed">Topics whose newest post can have changed, because one was approved or rejected.</param>
    private sealed record Arrivals(
        List<(Guid Id, Guid Topic)> Posts,
        List<(Guid Subject, string Property)> Decided,
        List<Guid> Changed,
        List<Guid> Touched,
        HashSet<Guid> Reviewed
    );

    private sealed class State(TopicTable table, Watermarks seen)
    {
        private volatile Watermarks _seen = seen;
        private long _updated,
            _commits,
            _decisions;

        public TopicTable Table => table;

        /// <summary>The number of the last complete update.</summary>
        public long Updated
        {
            get => Interlocked.Read(ref _updated);
            set => Interlocked.Exchange(ref _updated, value);
        }

        /// <summary><see cref="VisibleChanges.Count"/> before the last complete update.</summary>
        public long Commits
        {
            get => Interlocked.Read(ref _commits);
            set => Interlocked.Exchange(ref _commits, value);
        }

        /// <summary>As <see cref="Commits"/>, for <see cref="WriteBatcher.Decisions"/>.</summary>
        public long Decisions
        {
            get => Interlocked.Read(ref _decisions);
            set => Interlocked.Exchange(ref _decisions, value);
        }

        public Watermarks Seen
        {
            get => _seen;
            set => _seen = value;
        }

        public Watermarks? ReadMarksSeen { get; set; }

        public Watermarks? DraftsSeen { get; set; }

        /// <summary>The audiences of channels have been read.</summary>
        public bool HasAudiences { get; private set; }

        public void SetAudiences(IReadOnlyDictionary<Guid, ChannelAudience> channels)
        {
            table.SetAudiences(channels);
            HasAudiences = true;
        }
    }
}
