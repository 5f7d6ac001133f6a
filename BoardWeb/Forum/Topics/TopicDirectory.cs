using System.Data.Common;
using System.Runtime.CompilerServices;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>
/// The projection of all topics (<see cref="TopicTable"/>) and of the <see cref="LatestPosts"/>. A channel lists the topics with the newest
/// posts first, and no index can provide this order, because a reply does not update its topic's row.
/// </summary>
public sealed class TopicDirectory(
    BoardDatabase database,
    ChangeFeed feed,
    GroupDirectory groups,
    RowDates dates,
    TimeProvider time,
    ILogger<TopicDirectory> log
) : IProjection
{
    /// <summary>A post that is older when it arrives changes the <see cref="StateVersionOf"/> its topic.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(5);

    /// <summary>The number of topics in one query for a range of ids, and for a list of them, which is slower.</summary>
    private const int ReadAtOnce = 2000,
        ListedAtOnce = 500;

    /// <summary>How many such queries run at the same time. Pages wait for them anyway.</summary>
    private const int QueriesAtOnce = 3;

    private readonly TopicEntryReader _entries = new(groups.Known, dates);
    private readonly PostJournal _journal = new(feed.Versions);
    private volatile TaskCompletionSource _reset = new();
    private long _postsVersion;
    private long _jumps;

    /// <summary>The topics as of the feed's last step, without waiting. It is incomplete before the feed has started.</summary>
    public TopicTable Known { get; } = new();

    public LatestPosts Posts => LazyInitializer.EnsureInitialized(ref field, () => new(database, Known, dates));

    public RemovedAccounts Removals { get; } = new(database);

    /// <summary>The posts that the latest rows were about. Only projections after this one may use it.</summary>
    internal IReadOnlyList<PostEntry> LastRead { get; private set; } = [];

    /// <summary>Completes with the first reset after the start. Then <see cref="TopicRenewal"/> reads the topics again.</summary>
    internal Task FirstReset { get; private set; } = Task.CompletedTask;

    /// <summary>Completes with the next reset.</summary>
    internal Task NextReset => _reset.Task;

    /// <summary>Counts the resets that no new <see cref="RowsVersion"/> announces, as after a jump of the clock.</summary>
    internal long Jumps => Interlocked.Read(ref _jumps);

    /// <summary>When the topic, one of its posts or a name last changed, by <see cref="Versions"/>.</summary>
    public long VersionOf(Guid topic) => Math.Max(StateVersionOf(topic), feed.Versions.Of(topic, CoreTables.Post));

    /// <summary>As <see cref="VersionOf"/>, but edits and posts that arrive in time do not count.</summary>
    public long StateVersionOf(Guid topic) =>
        Math.Max(feed.Versions.Of(topic, CoreTables.Topic, CoreTables.Decision), NameChanges.VersionIn(feed.Versions));

    /// <summary>When a post that was older than <see cref="LateAfter"/> last arrived in the topic or got a review. Deleted posts keep
    /// their numbers, so nothing else changes the numbers of earlier posts.</summary>
    public long NumbersVersionOf(Guid topic) => feed.Versions.Of(NumbersOf(topic), CoreTables.Post);

    /// <summary>When any channel, topic or post last changed, as of the feed's last step. Reactions and votes do not count.</summary>
    public long VersionOfAll =>
        Math.Max(Volatile.Read(ref _postsVersion), feed.Versions.Of(CoreTables.Channel, CoreTables.Topic, CoreTables.Decision));

    /// <summary>As <see cref="PostJournal.AddedSince"/>, as of the feed's last step. Also null if the topic itself has changed.</summary>
    public List<PostEntry>? AddedSince(Guid topic, long since) => StateVersionOf(topic) > since ? null : _journal.AddedSince(topic, since);

    /// <summary>The topics after <see cref="ChangeFeed.CurrentAsync"/>.</summary>
    public async Task<TopicTable> CurrentAsync(CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return Known;
    }

    /// <summary>The topics after <see cref="ChangeFeed.RecentAsync(CancellationToken)"/>, for checks of permissions.</summary>
    public async ValueTask<TopicTable> DecidedAsync(CancellationToken cancel)
    {
        await feed.RecentAsync(cancel);
        return Known;
    }

    /// <summary>
    /// As <see cref="DecidedAsync"/>, but including these topics, if they exist on this node, and everything that was written before these
    /// posts. So a post is never shown to people for whom its topic was closed before. Most calls need no query.
    /// </summary>
    public async Task<TopicTable> ContainingAsync(
        IReadOnlyCollection<Guid> topics,
        IEnumerable<(long Origin, Guid Id)> posts,
        CancellationToken cancel
    )
    {
        if (topics.All(Known.Contains) && posts.All(p => p.Origin == ImportedRow.Origin || p.Id <= feed.Seen[p.Origin]))
            return await DecidedAsync(cancel);
        await feed.LatestAsync(cancel);
        // A repair adds rows with old ids, and the daemon may not have reported it yet.
        var missing = topics.Where(t => !Known.Contains(t)).Select(Ids.Bytes).ToList();
        const string Sql = "SELECT id FROM topic WHERE id IN @missing";
        if (missing.Count > 0 && await database.ReadAsync(c => c.Query<byte[]>(Sql, new { missing }).AsList(), cancel) is [_, ..] found)
            await feed.InTurnAsync(() => ReadAsync(found.Select(Ids.Of)), cancel);
        return Known;
    }

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (changes.Any(RemovedAccounts.DependOn))
            await ReadRemovalsAsync(cancel);
        // A jump of the clock can change tens of thousands of dates, and pages would wait for all of them.
        if (dates.Changed.Count > ReadAtOnce)
        {
            dates.Changed.Clear();
            BeginRenewal(isJump: true);
        }
        var rows = changes.ToLookup(c => c.Table);
        List<Guid> imported = [.. rows[CoreTables.ImportNote].Select(c => c.IdIn("topic_id"))];
        var reported = await ReportedConversations.ChangedByAsync(database, changes, cancel);
        HashSet<Guid> changed =
        [
            .. imported,
            .. reported,
            .. rows[CoreTables.Participant].Select(c => c.IdIn("topic_id")),
            .. rows[CoreTables.Decision].Select(c => c.IdIn("subject_id")),
            .. rows[CoreTables.Channel].Select(c => c.Id), // it can be the parent of a channel that came first
        ];
        var relatives = await PostFamilies.RelativesAsync(database, changes, cancel);
        relatives.ForEach(post => feed.Versions.Add(CoreTables.PostRevision, post));
        var posts = await Posts.ReadAsync([.. PostsOf(changes).Union(relatives).Union(dates.Changed)], cancel);
        LastRead = posts;
        // While ids are ahead of the clock, some can have dates and others not yet, so only a query finds the latest post.
        changed.UnionWith(posts.Where(post => dates.Changed.Contains(post.Id) || post.Id > dates.Horizon).Select(post => post.Topic));
        // The review of a topic also decides about the replies in it.
        var reviews = rows[CoreTables.Decision].Where(c => c.TextIn("property") == DecisionProperty.Review);
        await Posts.ReadTopicsAsync(imported.Union(reviews.Select(c => c.IdIn("subject_id"))), cancel);
        var inTime = Uuid7.LowestAt(time.GetUtcNow() - LateAfter);
        var (reviewed, late) = (PostsOf(rows[CoreTables.Decision]), PostsOf(rows[CoreTables.Post].Where(c => c.Id < inTime)));
        var topics = posts.ToLookup(post => post.Topic);
        changed.UnionWith(topics.Where(t => !Known.IsListed(t.Key) || t.Any(p => !p.IsLive || reviewed.Contains(p.Id))).Select(t => t.Key));
        // An account can arrive after its first posts.
        if (rows.Contains(CoreTables.Account))
            changed.UnionWith(Posts.TopicsOf(rows[CoreTables.Account].Select(c => c.Id).ToHashSet()));
        // First, so that no list shows a post to those for whom its topic was closed before.
        await ReadAsync(changed);
        reported.ForEach(topic => feed.Versions.Add(CoreTables.Participant, topic));
        var arrived = PostsOf(rows[CoreTables.Post]);
        HashSet<Guid> revised = [.. PostsOf(rows[CoreTables.PostRevision]), .. reviewed, .. relatives];
        var written = posts.FindAll(p => arrived.Contains(p.Id) || revised.Contains(p.Id) || !p.IsPublic);
        written.ForEach(p => _journal.Add(p, isNew: p.IsPublic && !revised.Contains(p.Id)));
        // Nothing that is computed during the loop may stay valid.
        if (written.Count > 0)
            Volatile.Write(ref _postsVersion, long.MaxValue);
        foreach (var topic in topics)
        {
            if (!changed.Contains(topic.Key) && topic.Where(p => p.IsLive).MaxBy(p => dates.Of(p.Id)) is { } latest)
                Known.AddPost(topic.Key, dates.Of(latest.Id), latest.Author);
            // A post that is live but not public is a duplicate. Its original can have just arrived.
            // ModerationCount watches only the topic for such changes to the posts that it has checked.
            if (topic.Any(p => late.Contains(p.Id) || p is { IsLive: true, IsPublic: false }))
                feed.Versions.Add(CoreTables.Topic, topic.Key);
            if (topic.Any(p => late.Contains(p.Id) || (reviewed.Contains(p.Id) && p.Id < inTime)))
                feed.Versions.Add(CoreTables.Post, NumbersOf(topic.Key));
            feed.Versions.Add(CoreTables.Post, topic.Key, Known.ChannelOf(topic.Key));
        }
        if (written.Count > 0)
            Volatile.Write(ref _postsVersion, feed.Versions.Now);
        dates.Changed.Clear();

        static HashSet<Guid> PostsOf(IEnumerable<RowChange> rows) => [.. rows.Select(ChangedPosts.PostOf).OfType<Guid>()];
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        BeginRenewal(isJump: feed.Rows == database.Rows);
        await ReadRemovalsAsync(cancel);
        if (feed.Rows is null)
        {
            FirstReset = NextReset;
            var options = new ParallelOptions { MaxDegreeOfParallelism = QueriesAtOnce, CancellationToken = cancel };
            await Parallel.ForEachAsync(AllIdsAsync(cancel), options, async (ids, _) => await ReadAsync(ids, isRange: true));
            await Posts.ReadAllAsync((read, _) => read(), cancel);
        }
        Known.SetChannels(await database.ReadAsync(_entries.ReadChannels, cancel));
    }

    /// <summary>The subject of <see cref="NumbersVersionOf"/>.</summary>
    private static string NumbersOf(Guid topic) => $"numbers of {topic:N}";

    private void BeginRenewal(bool isJump)
    {
        if (isJump)
            Interlocked.Increment(ref _jumps);
        Interlocked.Exchange(ref _reset, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    /// <summary>No index finds the posts of an account, so the entries in memory say what to read again.</summary>
    private async Task ReadRemovalsAsync(CancellationToken cancel)
    {
        var before = Removals.Version;
        await Removals.ReadAsync(ReadOfAsync, cancel);
        if (Removals.Version == before)
            return;
        feed.Versions.AddAll();
        Removals.Announce();

        async Task ReadOfAsync(HashSet<Guid> accounts)
        {
            var reported = await database.ReadAsync(c => ReportedConversations.DependingOn(c, accounts), cancel);
            await Task.WhenAll(ReadAsync(Known.DependingOn(accounts).Union(reported)), Posts.ReadAsync(Posts.By(accounts), cancel));
            foreach (var begun in Known.BegunBy(accounts).Chunk(ReadAtOnce))
            {
                HashSet<Guid> removed = [.. await database.ReadAsync(c => TopicEntryReader.RemovedAmong(c, begun), cancel)];
                foreach (var topic in begun)
                {
                    Known.SetRemoved(topic, removed.Contains(topic));
                    feed.Versions.Add(CoreTables.Topic, topic);
                }
            }
        }
    }

    /// <summary>Replaces what is known about these topics, and removes those that are gone. It needs the feed's turn.</summary>
    /// <param name="isRange">The ids are sorted, and few other topics lie between them.</param>
    internal async Task ReadAsync(IEnumerable<Guid> topics, bool isRange = false)
    {
        MemoryBudget.MakeRoomFor(Known.Count);
        foreach (var parts in topics.Chunk(isRange ? ReadAtOnce : ListedAtOnce).Chunk(QueriesAtOnce))
        {
            var found = await Task.WhenAll(parts.Select(some => EntriesAsync(some, isRange)));
            var entries = new TopicEntries([.. found.SelectMany(part => part.Entries)], await database.ReadAsync(_entries.ReadChannels));
            foreach (var topic in entries.Replace(found.SelectMany(part => part.Asked), Known))
                feed.Versions.Add(CoreTables.Topic, topic);
        }
    }

    /// <returns>Also the topics that were asked for, without those that cannot be read.</returns>
    private async Task<(Guid[] Asked, List<TopicEntry> Entries)> EntriesAsync(Guid[] some, bool isRange)
    {
        try
        {
            return (some, await database.ReadAsync(c => isRange ? _entries.Between(c, some.Min(), some.Max()) : _entries.Of(c, some)));
        }
        catch (Exception e) when (e is not (DatabaseUnavailableException or DbException or TimeoutException or ObjectDisposedException))
        {
            if (some.Length == 1)
            {
                log.LogError(e, "Topic {Topic} cannot be read and is left out", some[0]);
                return ([], []);
            }
            // Smaller and smaller parts, so that only the invalid topic is left out.
            var first = await EntriesAsync(some[..(some.Length / 2)], isRange);
            var second = await EntriesAsync(some[(some.Length / 2)..], isRange);
            return ([.. first.Asked, .. second.Asked], [.. first.Entries, .. second.Entries]);
        }
    }

    internal async IAsyncEnumerable<List<Guid>> AllIdsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        for (var last = Guid.Empty; await database.ReadAsync(c => IdsAfter(c, last), cancel) is [.., var end] ids; last = end)
            yield return ids;
    }

    private static List<Guid> IdsAfter(DbConnection connection, Guid last) =>
        [
            .. connection
                .Query<byte[]>($"SELECT id FROM topic WHERE id > @id ORDER BY id LIMIT {ReadAtOnce}", new { id = Ids.Bytes(last) })
                .Select(Ids.Of),
        ];
}
