using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;
using Microsoft.Data.Sqlite;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Indexes the posts that new rows affect, in their current state. So the order in which rows arrive does not matter.</summary>
internal sealed class SearchUpdate(BoardDatabase database, SearchIndex index, ISearchedPart[] parts, TimeProvider time, ILogger log)
{
    public const int PostsAtOnce = 500;

    /// <summary>What keeps a post from having the title of its topic.</summary>
    private const PostFacts WithoutTitle = PostFacts.Review | PostFacts.Removal;

    /// <summary>The pause after a full batch, so that pages are not delayed. 5 ms.</summary>
    private static readonly TimeSpan BatchPause = TimeSpan.FromMilliseconds(5);

    /// <summary>Of several posts with one request key, only the earliest is shown.</summary>
    private const string Repeats =
        "SELECT r.id FROM post p STRAIGHT_JOIN post r FORCE INDEX (by_request) "
        + "ON r.request_key = p.request_key AND r.id > p.id WHERE p.id IN @ids";

    private const string Mentioning = "SELECT DISTINCT post_id FROM mention WHERE account_id IN @ids AND kind = 'mention'";

    private const string WithRemoval = $"SELECT DISTINCT subject_id FROM decision WHERE property = '{Removal.Property}'";

    /// <summary>The rows have changed what is removed.</summary>
    public bool HasRemovals { get; private set; }

    /// <summary>The number of posts that were compared because their topics were imported or changed.</summary>
    public int InTopics { get; private set; }

    /// <summary>The tables whose rows change the index.</summary>
    public static Table[] TablesWith(IEnumerable<ISearchedPart> parts) =>
        [CoreTables.Post, CoreTables.PostRevision, CoreTables.Decision, CoreTables.ImportNote, .. parts.Select(part => part.Table)];

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var rows = changes.ToLookup(change => change.Table);
        var posts = rows[CoreTables.Post].Select(p => p.Id);
        foreach (var some in posts.Union(await RevisedByAsync(changes, cancel)).Chunk(PostsAtOnce))
            await AddAsync(await ReadAsync(some, cancel), cancel);
        var topics = await IdsAsync("SELECT DISTINCT topic_id FROM post WHERE topic_id IN @ids", [.. DecidedBy(changes)], cancel);
        foreach (var some in topics.Union(rows[CoreTables.ImportNote].Select(note => note.IdIn("topic_id"))).Chunk(PostsAtOnce))
            await CompareTopicsAsync(some, cancel);
        var banned = rows[CoreTables.Decision].Where(RemovedAccounts.DependOn).Select(d => d.IdIn("subject_id"));
        var accounts = await IdsAsync($"{WithRemoval} AND subject_id IN @ids", [.. banned], cancel);
        // The feed does not have imported decisions.
        var imported = rows[CoreTables.ImportNote].Any()
            ? await QueryAsync($"{WithRemoval} AND node = {ImportedRow.Origin}", new { }, cancel)
            : [];
        HasRemovals |= accounts.Length + imported.Length > 0;
        var unmarked = imported.SelectMany(index.PostsOf).Where(post => !IndexRow.IsRemoved(post.Row));
        var theirs = accounts.SelectMany(index.PostsOf).Union(unmarked).ToList();
        await CompareAsync(theirs.Select(post => post.Id), cancel);
        // A removal, and its end, can give a title to another post.
        foreach (var some in theirs.Select(post => post.Topic).Distinct().Chunk(PostsAtOnce))
        {
            var opening = await database.ReadAsync(c => FirstPost.Of(c, some, WithoutTitle), cancel);
            opening.UnionWith(some.SelectMany(index.StartOf).Where(post => post.IsFirst).Select(post => post.Id));
            await CompareAsync(opening, cancel);
        }
    }

    /// <summary>The posts and topics whose state these rows can change, without new posts.</summary>
    public async Task<List<Guid>> RevisedByAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var tables = parts.Select(part => part.Table).Append(CoreTables.PostRevision).ToHashSet();
        var revised = changes.Where(row => tables.Contains(row.Table)).Select(row => row.IdIn("post_id"));
        var naming = await IdsAsync(Mentioning, await ClosedByAsync(changes, cancel), cancel);
        return [.. revised.Union(naming).Union(DecidedBy(changes)).Union(await PostFamilies.RelativesAsync(database, changes, cancel))];
    }

    /// <summary>The accounts that these rows close.</summary>
    public Task<Guid[]> ClosedByAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var erased = changes.Where(row => row.Table == CoreTables.Decision && row.TextIn("property") == DecisionProperty.Erased);
        return IdsAsync("SELECT id FROM account WHERE id IN @ids", [.. erased.Select(row => row.IdIn("subject_id"))], cancel);
    }

    /// <summary>The posts that have the titles of the topics that these rows rename.</summary>
    public async Task<HashSet<Guid>> WithChangedTitleAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var renamed = changes.Where(row => row.Table == CoreTables.Decision && row.TextIn("property") == DecisionProperty.Title);
        var posts = new HashSet<Guid>();
        foreach (var some in renamed.Select(row => row.IdIn("subject_id")).Distinct().Chunk(PostsAtOnce))
            posts.UnionWith(await database.ReadAsync(c => FirstPost.Of(c, some, WithoutTitle), cancel));
        return posts;
    }

    /// <summary>Indexes those of these posts that differ from their rows. Their earlier words stay in the file until a purge.</summary>
    public async Task CompareAsync(IEnumerable<Guid> posts, CancellationToken cancel)
    {
        foreach (var some in posts.Chunk(PostsAtOnce))
            Write(index.Differing(await ReadAsync(some, cancel)), erases: false);
    }

    /// <summary>The next <see cref="PostsAtOnce"/> posts below an id, highest first.</summary>
    public Task<Guid[]> BeforeAsync(Guid id, CancellationToken cancel) =>
        QueryAsync($"SELECT id FROM post WHERE id < @id ORDER BY id DESC LIMIT {PostsAtOnce}", new { id = Ids.Bytes(id) }, cancel);

    /// <summary>True if the latest posts are too few for a flood, by the times in their ids.</summary>
    public Task<bool> IsCalmAsync(CancellationToken cancel)
    {
        const string Sql = "SELECT 1 FROM post WHERE id >= @first AND id < @end ORDER BY id LIMIT 1 OFFSET @CalmPosts";
        var now = time.GetUtcNow();
        var latest = new
        {
            first = Ids.Bytes(Uuid7.LowestAt(now - CatchUpDetector.CalmWindow)),
            end = Ids.Bytes(Uuid7.LowestAt(now)),
            CatchUpDetector.CalmPosts,
        };
        return database.ReadAsync(c => c.ExecuteScalar<int?>(Sql, latest) is null, cancel);
    }

    /// <summary>Runs a query that takes <c>@ids</c> and returns ids.</summary>
    public async Task<Guid[]> IdsAsync(string sql, IReadOnlyCollection<Guid> ids, CancellationToken cancel) =>
        ids.Count == 0 ? [] : await QueryAsync(sql, new { ids = ids.Select(Ids.Bytes) }, cancel);

    public Task<Guid[]> QueryAsync(string sql, object parameters, CancellationToken cancel) =>
        database.ReadAsync(c => c.Query<byte[]>(sql, parameters).Select(Ids.Of).ToArray(), cancel);

    private static IEnumerable<Guid> DecidedBy(IEnumerable<RowChange> changes) =>
        changes
            .Where(row => row.Table == CoreTables.Decision)
            .Where(d => d.TextIn("property") is DecisionProperty.Review or DecisionProperty.Title or DecisionProperty.Channel)
            .Select(d => d.IdIn("subject_id"));

    private async Task CompareTopicsAsync(Guid[] topics, CancellationToken cancel)
    {
        var sql = $"""
            SELECT topic_id, id FROM post FORCE INDEX (by_topic)
            WHERE topic_id IN @topics AND (topic_id > @topic OR (topic_id = @topic AND id > @post))
            ORDER BY topic_id, id LIMIT {PostsAtOnce}
            """;
        for ((byte[] Topic, byte[] Post)? last = ([], []); last is var (topic, post); )
        {
            var after = new
            {
                topics = topics.Select(Ids.Bytes),
                topic,
                post,
            };
            var some = await database.ReadAsync(c => c.Query<(byte[] Topic, byte[] Post)>(sql, after).AsList(), cancel);
            var posts = await ReadAsync([.. some.Select(row => Ids.Of(row.Post))], cancel);
            await AddAsync(index.Differing(posts), cancel);
            InTopics += some.Count;
            last = some.Count == PostsAtOnce ? some[^1] : null;
        }
    }

    private async Task AddAsync(List<IndexedPost> posts, CancellationToken cancel)
    {
        // The others come first, because the index cannot name them afterwards.
        var repeats = await IdsAsync(Repeats, [.. posts.Where(post => post.HasTwin).Select(post => post.Id)], cancel);
        await CompareAsync([.. repeats.Union(index.OutdatedBy(posts))], cancel);
        Write(posts, erases: true);
    }

    /// <summary>After an unexpected error, posts are added one by one, and the failing ones are left out.</summary>
    public void Write(List<IndexedPost> posts, bool erases)
    {
        try
        {
            index.Write(posts, erases);
        }
        catch (Exception e) when (e is not (SqliteException or IOException or UnauthorizedAccessException))
        {
            if (posts.Count <= 1)
                log.LogError(e, "Post {Post} cannot be indexed and is left out", posts.FirstOrDefault()?.Id);
            else
                posts.ForEach(post => Write([post], erases));
        }
    }

    public async Task<List<IndexedPost>> ReadAsync(Guid[] posts, CancellationToken cancel)
    {
        if (posts.Length == PostsAtOnce)
            await Task.Delay(BatchPause, time, cancel);
        return posts.Length == 0 ? [] : await database.ReadAsync(c => Read(c, posts), cancel);
    }

    private List<IndexedPost> Read(DbConnection connection, Guid[] posts)
    {
        // Duplicates from repeated requests and posts that are held for review are not indexed. Removed ones are, because
        // moderators can list them. Few posts have revisions or duplicates, so only those need more.
        var approved = new PostSql(Viewer.Guest, PostFacts.Review | PostFacts.TopicReview);
        var published = approved with { Viewer = Viewer.Staff with { OnlyPublished = true } };
        var found = connection.QueryOnce<Row>(
            $"""
            SELECT p.id, p.node, p.topic_id AS topic, p.author_id AS author, LEFT(p.body, {PostRules.MaxBodyBytes}) AS body,
              {approved.Condition} AS approved, {published.Condition} AS published, {Removal.Spares("p")} AS spared,
              EXISTS (SELECT 1 FROM post_revision r WHERE r.post_id = p.id) AS revised, twin.id AS twin
            FROM post p {approved.Joins} LEFT JOIN post twin FORCE INDEX (by_request)
              ON twin.request_key = p.request_key AND twin.id <> p.id AND {ValidId.Is("twin.id")}
            WHERE p.id IN ({Listed(posts)}) AND {ValidId.Is("p.id")}
            """
        );
        if (found.Count == 0)
            return [];
        var rows = found.OrderBy(row => Ids.OrNull(row.Twin)).DistinctBy(row => Ids.Of(row.Id)).ToList();
        var states = PostRevisions.Of(connection, [.. rows.Where(row => row.Revised).Select(row => Ids.Of(row.Id))]);
        var topics = TopicsOf(connection, rows.Select(row => Ids.Of(row.Topic)).Distinct());
        var further = parts.SelectMany(part => part.Read(connection, posts)).ToLookup(each => each.Post, each => each.Words);
        var sources = ClosedNames.RemoveFrom(connection, rows.Select(TextOf));
        var read = rows.ConvertAll(row =>
        {
            var id = Ids.Of(row.Id);
            var state = states.GetValueOrDefault(id, PostState.AsWritten);
            var topic = topics.GetValueOrDefault(Ids.Of(row.Topic));
            var shown = state.IsShown && row.Published && (row.Twin is null || Ids.Of(row.Twin) > id);
            var text = TextOf(row);
            return new IndexedPost(
                id,
                row.Node,
                Ids.Of(row.Topic),
                Ids.Of(row.Author),
                topic.First == id ? topic.Title : "",
                shown ? string.Join('\n', further[id].Prepend(sources.GetValueOrDefault(text.Id, text.Body))) : null,
                topic.Channel,
                state.Erasure is not null
            )
            {
                HasTwin = row.Twin is not null,
                FollowsFirst = topic.First < id,
                IsForModerators = shown && !row.Approved,
                IsRemoved = !row.Spared,
            };
        });
        return WithLinks(connection, read);

        (Guid Id, Guid Post, string Body) TextOf(Row row)
        {
            var (post, edit) = (Ids.Of(row.Id), states.GetValueOrDefault(Ids.Of(row.Id))?.Edit);
            return (edit?.Id ?? post, post, edit?.Body ?? row.Body);
        }
    }

    private static List<IndexedPost> WithLinks(DbConnection connection, List<IndexedPost> posts)
    {
        var named = posts
            .Where(post => post is { Body: not null, IsForModerators: false, IsRemoved: false } && post.Channel != Conversations.Channel)
            .SelectMany(post => TopicLinks.AddressesIn(post.Body!), (post, address) => (Post: post.Id, Address: address))
            .ToLookup(each => each.Post, each => each.Address);
        var topics = named
            .SelectMany(addresses => addresses.Where(address => address.IsPost).Select(address => address.Id))
            .Distinct()
            .Chunk(PostsAtOnce)
            .Select(some => $"SELECT id, topic_id FROM post WHERE id IN ({Listed(some)})")
            .SelectMany(sql => connection.QueryOnce<(byte[] Id, byte[] Topic)>(sql))
            .ToDictionary(row => Ids.Of(row.Id), row => Ids.Of(row.Topic));
        return posts.ConvertAll(post => named.Contains(post.Id) ? post with { Links = [.. LinksOf(post)] } : post);

        IEnumerable<PostLink> LinksOf(IndexedPost post) =>
            named[post.Id]
                .Select(address => new PostLink(post.Id, post.Topic, address.Id, topics.GetValueOrDefault(address.Id, address.Id)))
                .Where(link => link.To != link.From);
    }

    /// <summary>Topics that have not arrived are left out.</summary>
    private static Dictionary<Guid, (Guid? First, string Title, Guid Channel)> TopicsOf(DbConnection connection, IEnumerable<Guid> ids) =>
        connection
            .QueryOnce<(byte[] Id, byte[]? First, string Title, string? Renamed, byte[] Channel, string? Moved)>(
                $"""
                SELECT t.id, {FirstPost.In("t.id", WithoutTitle)}, t.title, {Folding.Decision("t.id", DecisionProperty.Title)},
                  t.channel_id, {Folding.Decision("t.id", DecisionProperty.Channel)}
                FROM topic t WHERE t.id IN ({Listed(ids)})
                """
            )
            .ToDictionary(
                t => Ids.Of(t.Id),
                t => (Ids.OrNull(t.First), t.Renamed ?? t.Title, DecisionProperty.ChannelOf(t.Moved, Ids.Of(t.Channel)))
            );

    private static string Listed(IEnumerable<Guid> ids) => string.Join(',', ids.Select(id => $"0x{id:N}"));

    private sealed class Row
    {
        public byte[] Id { get; init; } = [];
        public long Node { get; init; }
        public byte[] Topic { get; init; } = [];
        public byte[] Author { get; init; } = [];
        public string Body { get; init; } = "";
        public bool Approved { get; init; }
        public bool Published { get; init; }
        public bool Spared { get; init; }
        public bool Revised { get; init; }

        /// <summary>Another post with the same request key.</summary>
        public byte[]? Twin { get; init; }
    }
}
