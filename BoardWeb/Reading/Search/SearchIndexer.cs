using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Microsoft.Data.Sqlite;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// Updates this node's <see cref="SearchIndex"/>, about a second after posts arrive. After the first start it indexes all posts. If the
/// index fails, for example because the disk is full, only the search is affected. Indexing pauses while the server catches up after an
/// outage.
/// </summary>
public sealed class SearchIndexer(
    BoardDatabase database,
    TopicDirectory directory,
    NodeSettings settings,
    TimeProvider time,
    ILogger<SearchIndexer> log
) : BackgroundService
{
    internal const int PostsAtOnce = 500;

    private static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(1),
        RetryInterval = TimeSpan.FromSeconds(30);

    /// <summary>How often it is checked at the start whether the topics have been read. 100 ms.</summary>
    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The pause between two batches, so that pages are not delayed. 5 ms.</summary>
    internal static readonly TimeSpan BatchPause = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// How often the posts in the index are counted to find missing ones, as after changes by hand. One hour: it reads a
    /// whole database index.
    /// </summary>
    private static readonly TimeSpan CountInterval = TimeSpan.FromHours(1);

    private readonly CatchUpDetector _catchingUp = new(time);
    private volatile SearchIndex? _index;
    private volatile string? _fault = "This server has not opened its search index yet. Try again in a few seconds.";
    private volatile bool _complete;
    private SearchRepair? _repair;

    /// <summary>The index; null if it is not available.</summary>
    public SearchIndex? Index => _fault is null ? _index : null;

    /// <summary>Why the index is not available.</summary>
    public string Fault => _fault ?? "";

    /// <summary>True if the index contains all posts, except for the latest ones.</summary>
    public bool IsComplete => _complete;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Task.Yield(); // SQLite blocks the thread
        var counted = time.GetTimestamp();
        try
        {
            // Pages need the topics first.
            while (!directory.IsRead)
                await Task.Delay(StartPause, time, stoppingToken);
            while (true)
            {
                var pace = UpdateInterval;
                try
                {
                    await OpenAsync(stoppingToken);
                    if (time.GetElapsedTime(counted) > CountInterval)
                    {
                        await CountAsync(_index!, stoppingToken);
                        counted = time.GetTimestamp();
                    }
                    var newest = await NewestAsync(stoppingToken);
                    var isCatchingUp = _catchingUp.Check(newest);
                    if (!isCatchingUp)
                        await FollowAsync(_index!, _index!.IndexedUpTo(), newest, stoppingToken);
                    (_complete, _fault) = (!isCatchingUp, null);
                    if (!isCatchingUp && await _repair!.ContinueAsync(stoppingToken))
                        pace = BatchPause;
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException and not SqliteException)
                {
                    log.LogDebug("Posts for the search index cannot be read: {Reason}", e.Message);
                }
                catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
                {
                    Broken(e);
                    pace = RetryInterval;
                }
                await time.NextTickAsync(pace, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
        finally
        {
            _index?.Dispose();
            _index = null;
        }
    }

    private async Task OpenAsync(CancellationToken cancel)
    {
        if (_index is not null)
            return;
        var ring = await database.ReadAsync(
            c => c.QueryFirstOrDefault<byte[]?>($"SELECT id FROM ring WHERE {ValidId.Is("id")} ORDER BY id LIMIT 1"),
            cancel
        );
        if (ring is null)
            throw new DatabaseUnavailableException("This database has no ring yet.");
        _index = new(settings.Resolve(settings.Web.SearchFile), Ids.Of(ring));
        _repair = new(database, _index, time, log);
        _fault = null;
    }

    private void Broken(Exception e)
    {
        log.LogWarning("The search index cannot be used: {Reason}", e.Message);
        (_fault, _complete) = ($"The search index of this server cannot be used ({e.Message.TrimEnd('.')}). Everything else works.", false);
        _index?.Dispose();
        _index = null;
        if (e is SqliteException corrupt && SearchIndex.IsCorrupt(corrupt))
            SearchIndex.Delete(settings.Resolve(settings.Web.SearchFile));
    }

    private Task<Watermarks> NewestAsync(CancellationToken cancel) =>
        database.ReadAsync(c => Watermarks.Newest(c, "post", "post_revision", "import_note", "decision"), cancel);

    /// <summary>Indexes everything between the two watermarks.</summary>
    private async Task FollowAsync(SearchIndex index, Watermarks seen, Watermarks there, CancellationToken cancel)
    {
        // Rows that the server has lost can arrive again.
        foreach (var (origin, _) in seen.Origins.Where(o => o.Value > there[o.Key]))
            index.Add([], (origin, there[origin]));
        foreach (var (origin, newest) in there.Origins)
        {
            await FollowChangedTopicsAsync(index, origin, seen[origin], newest, cancel);
            for (var at = seen[origin]; at.CompareTo(newest) < 0; )
            {
                (var posts, at) = await database.ReadAsync(c => Arrived(c, origin, at, newest), cancel);
                AddValid(index.Add, posts, (origin, at), log);
                if (at != newest)
                    await Task.Delay(BatchPause, time, cancel);
            }
        }
    }

    /// <summary>Adds posts to the index. After an unexpected error they are added one by one, and the failing ones are left out.</summary>
    internal static void AddValid(
        Action<List<IndexedPost>, (long, Guid)?> add,
        List<IndexedPost> posts,
        (long Origin, Guid Id)? seen,
        ILogger log
    )
    {
        try
        {
            add(posts, seen);
        }
        catch (Exception e) when (e is not (SqliteException or IOException or UnauthorizedAccessException))
        {
            if (posts.Count <= 1)
                log.LogError(e, "Post {Post} cannot be indexed and is left out", posts.FirstOrDefault()?.Id);
            else
                foreach (var post in posts)
                    AddValid(add, [post], null, log);
            add([], seen);
        }
    }

    /// <summary>
    /// Imported posts have old ids. So their topics are listed, and searched for posts that are missing in the index or were changed by the
    /// import. All posts of a topic that was renamed or moved to another channel are indexed again.
    /// </summary>
    private async Task FollowChangedTopicsAsync(SearchIndex index, long origin, Guid after, Guid newest, CancellationToken cancel)
    {
        if (after.CompareTo(newest) >= 0)
            return;
        var topics = await database.ReadAsync(
            c =>
                c.Query<(byte[] Id, long IsDecided)>(
                        $"""
                        SELECT topic_id, MAX(decided) FROM (
                          SELECT topic_id, 0 AS decided FROM import_note WHERE node = @origin AND id > @after AND id <= @newest
                          UNION ALL
                          SELECT subject_id, 1 FROM decision WHERE node = @origin AND id > @after AND id <= @newest
                            AND property IN ('{DecisionProperty.Channel}', '{DecisionProperty.Title}')
                        ) a GROUP BY topic_id
                        """,
                        new
                        {
                            origin,
                            after = Ids.Bytes(after),
                            newest = Ids.Bytes(newest),
                        }
                    )
                    .ToList(),
            cancel
        );
        foreach (var (topic, isDecided) in topics)
        {
            for (var last = Guid.Empty; ; )
            {
                var (found, posts) = await database.ReadAsync(
                    c =>
                    {
                        var ids = c.Query<(byte[] Id, long Changed)>(
                                $"""
                                SELECT p.id, EXISTS (SELECT 1 FROM post_revision r WHERE r.post_id = p.id
                                  AND r.node = {ImportedRow.Origin}) FROM post p WHERE p.topic_id = @topic AND p.id > @last
                                  ORDER BY p.id LIMIT {PostsAtOnce}
                                """,
                                new { topic, last = Ids.Bytes(last) }
                            )
                            .Select(p => (Id: Ids.Of(p.Id), p.Changed))
                            .ToList();
                        return (ids, Read(c, [.. ids.Where(p => isDecided + p.Changed != 0 || !index.Contains(p.Id)).Select(p => p.Id)]));
                    },
                    cancel
                );
                if (posts.Count > 0)
                    AddValid(index.Add, posts, null, log);
                if (found.Count < PostsAtOnce)
                    break;
                last = found[^1].Id;
            }
        }
    }

    private async Task CountAsync(SearchIndex index, CancellationToken cancel)
    {
        foreach (var origin in await FindIncompleteOriginsAsync(index, cancel))
        {
            log.LogInformation("The search index lacks posts of server {Origin} and is rebuilt", origin);
            await FollowAsync(
                index,
                Watermarks.Of(index.IndexedUpTo().Origins.Where(m => m.Key != origin)),
                await NewestAsync(cancel),
                cancel
            );
        }
    }

    /// <summary>The origins for which the index lacks posts, up to its own watermark. Later posts are simply not indexed yet.</summary>
    public async Task<List<long>> FindIncompleteOriginsAsync(SearchIndex index, CancellationToken cancel)
    {
        var (here, lacking) = (index.Counts(), new List<long>());
        foreach (var (origin, newest) in index.IndexedUpTo().Origins)
        {
            var there = await database.ReadAsync(
                c =>
                    c.ExecuteScalar<long>(
                        $"SELECT COUNT(*) FROM post WHERE node = @origin AND id <= @newest AND {ValidId.Is("id")}",
                        new { origin, newest = Ids.Bytes(newest) }
                    ),
                cancel
            );
            if (there > here.GetValueOrDefault(origin))
                lacking.Add(origin);
        }
        return lacking;
    }

    /// <returns>The new and changed posts in their current state, and the last id that was read.</returns>
    private static (List<IndexedPost> Posts, Guid At) Arrived(DbConnection connection, long origin, Guid after, Guid newest)
    {
        var found = connection
            .Query<(byte[] Id, byte[] Post)>(
                $"""
                SELECT id, post_id FROM (
                  (SELECT id, id AS post_id FROM post WHERE node = @origin AND id > @after AND id <= @newest
                    ORDER BY id LIMIT {PostsAtOnce})
                  UNION ALL
                  (SELECT id, post_id FROM post_revision WHERE node = @origin AND id > @after AND id <= @newest
                    ORDER BY id LIMIT {PostsAtOnce})
                  UNION ALL
                  (SELECT id, subject_id FROM decision WHERE node = @origin AND id > @after AND id <= @newest
                    AND property = '{DecisionProperty.Review}' ORDER BY id LIMIT {PostsAtOnce})
                ) a ORDER BY id LIMIT {PostsAtOnce}
                """,
                new
                {
                    origin,
                    after = Ids.Bytes(after),
                    newest = Ids.Bytes(newest),
                }
            )
            .ToList();
        var posts = found.Select(f => Ids.Of(f.Post)).Distinct().ToList();
        return (Read(connection, posts), found.Count == PostsAtOnce ? Ids.Of(found[^1].Id) : newest);
    }

    /// <summary>An SQL expression: the latest value of a property of the topic <c>t</c>.</summary>
    private static string Decided(string property) =>
        $"(SELECT d.value FROM decision d FORCE INDEX (by_subject) WHERE d.subject_id = t.id AND d.property = '{property}' "
        + $"AND {ValidId.Is("d.id")} ORDER BY d.id DESC LIMIT 1)";

    internal static List<IndexedPost> Read(DbConnection connection, List<Guid> posts)
    {
        if (posts.Count == 0)
            return [];
        var states = PostRevisions.Of(connection, posts);
        // Duplicates from repeated requests and posts that are held for review are not indexed.
        var rows = connection
            .Query(
                $"""
                SELECT p.id, p.node, p.topic_id, p.author_id, LEFT(p.body, {PostRules.MaxBodyBytes}) AS body, t.title, t.channel_id,
                  {Decided(DecisionProperty.Channel)} AS moved, {Decided(DecisionProperty.Title)} AS renamed,
                  {PublicContent.Post("p.id")} AND {PublicContent.Post("p.topic_id")} AS approved,
                  {Folding.HasEarlier("post", "p", "request_key")} AS repeats
                FROM post p LEFT JOIN topic t ON t.id = p.topic_id WHERE p.id IN @ids
                """,
                new { ids = posts.Select(Ids.Bytes) }
            )
            .ToList();
        var opening = FirstPost.Of(connection, rows.Select(row => Ids.Of((byte[])row.topic_id)).ToHashSet());
        return
        [
            .. rows.Select(row =>
            {
                var id = Ids.Of((byte[])row.id);
                var state = states.GetValueOrDefault(id, PostState.AsWritten);
                var shown = state.Deleted is null && (long)row.repeats == 0 && (long)row.approved != 0;
                return new IndexedPost(
                    id,
                    (long)row.node,
                    Ids.Of((byte[])row.topic_id),
                    Ids.Of((byte[])row.author_id),
                    opening.Contains(id) ? (string?)row.renamed ?? (string?)row.title ?? "" : "",
                    shown ? state.Edit?.Body ?? (string)row.body : null,
                    row.channel_id is byte[] channel ? DecisionProperty.ChannelOf((string?)row.moved, Ids.Of(channel)) : Guid.Empty,
                    state.Erasure is not null
                );
            }),
        ];
    }
}
