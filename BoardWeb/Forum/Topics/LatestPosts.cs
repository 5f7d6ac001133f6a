using System.Data.Common;
using System.Globalization;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>A post without its text.</summary>
/// <param name="IsLive">It is not held for review, deleted or removed.</param>
/// <param name="IsPublic">It is live, and no earlier post has the same request key.</param>
public sealed record PostEntry(Guid Id, Guid Topic, Guid Author, bool IsLive, bool IsPublic)
{
    public long Origin { get; init; }

    /// <summary>Its <see cref="RowDates.Earliest"/>.</summary>
    public Guid Date { get; init; } = Id;

    /// <summary>Null unless it was held for review, alone or with its topic, and then approved in this place.</summary>
    public FirstApproval? Approval { get; init; }

    /// <summary>The date from which it could be read.</summary>
    public Guid Published => Approval?.Date > Date ? Approval.Date : Date;

    /// <summary>False if an import or a move has brought it, because these make no post news.</summary>
    public bool CanBeLate => Origin != ImportedRow.Origin || Approval is not null;
}

/// <summary>The decision that has published a held post.</summary>
/// <param name="Date">Its <see cref="RowDates.Earliest"/>.</param>
public sealed record FirstApproval(Guid Id, long Origin, Guid Date);

/// <summary>The latest posts of the board in memory, for the numbers of unread posts and for the activity of the week. It is part of the
/// <see cref="TopicDirectory"/>, and changes only in the feed's turn.</summary>
public sealed class LatestPosts(BoardDatabase database, TopicTable table, RowDates dates)
{
    /// <summary>The number of posts, about 300 bytes each.</summary>
    public const int MaxPosts = 20_000;

    /// <summary>The number of posts, and of topics, in one query. It must end within the deadline of a page.</summary>
    private const int ReadAtOnce = 2000,
        TopicsAtOnce = 50;

    private const int IdBytes = 16;

    private static readonly string Columns = $"""
        p.id, p.topic_id, p.author_id, {LatestPost.Live.Condition}, {PostSql.Public.Condition}, p.node, GREATEST(
          {ApprovalOf("p.id", $"{PostSql.Public.Review}.id IS NOT NULL")},
          {ApprovalOf("p.topic_id", $"{PostSql.Public.TopicReview}.id > p.id AND p.node <> {ImportedRow.Origin}")})
        """;

    private readonly SortedSet<PostEntry> _posts = new(Comparer<PostEntry>.Create((a, b) => b.Id.CompareTo(a.Id)));
    private readonly Lock _gate = new();

    /// <summary>Also older posts that were approved lately.</summary>
    public Publications Published { get; } = new();

    /// <summary>Those that all readers of their topics can read, latest first.</summary>
    /// <param name="after">Only posts with higher ids.</param>
    public List<PostEntry> Public(int limit, Guid after = default)
    {
        lock (_gate)
            return
            [
                .. _posts
                    .TakeWhile(p => p.Id > after)
                    .Where(p => p.IsPublic && dates.Of(p.Id) > after && table.IsListed(p.Topic))
                    .Take(limit),
            ];
    }

    /// <summary>The public posts of these topics before <see cref="Publications.Begin"/>, latest first.</summary>
    internal async Task<List<PostEntry>> OlderAsync(List<Guid> topics, int limit)
    {
        var begin = Published.Begin;
        if (begin == Guid.Empty || topics.Count == 0)
            return [];
        // The conditions are slow, so they get only the latest rows, with as many again for those that are not public.
        var sql = $"""
            SELECT {Columns}, NULL FROM (
              SELECT id FROM post FORCE INDEX (by_topic) WHERE topic_id IN ({string.Join(',', topics.Select(id => $"0x{id:N}"))})
                AND id < 0x{begin:N} ORDER BY id DESC LIMIT {2 * limit}
            ) older STRAIGHT_JOIN {PostSql.Public.From} WHERE p.id = older.id
            """;
        var found = (await database.ReadAsync(c => Query(c, sql))).Posts;
        return [.. found.Where(p => p.IsPublic && Published.Find(p.Id) is null).OrderByDescending(p => p.Date).Take(limit)];
    }

    internal List<Guid> By(IReadOnlySet<Guid> authors)
    {
        var published = Published.Select(all => all.Where(p => authors.Contains(p.Author)).Select(p => p.Id));
        lock (_gate)
            return [.. _posts.Where(p => authors.Contains(p.Author)).Select(p => p.Id).Union(published)];
    }

    /// <summary>The topics in which these accounts have written since they signed up. For new accounts, it checks few posts.</summary>
    internal List<Guid> TopicsOf(IReadOnlySet<Guid> authors)
    {
        var earliest = authors.Min();
        lock (_gate)
            return [.. _posts.TakeWhile(p => p.Id > earliest).Where(p => authors.Contains(p.Author)).Select(p => p.Topic)];
    }

    /// <summary>Reads these posts, and their later duplicates.</summary>
    internal async Task<List<PostEntry>> ReadAsync(List<Guid> posts, CancellationToken cancel)
    {
        var found = new List<PostEntry>();
        foreach (var some in posts.Chunk(ReadAtOnce))
        {
            var wanted = $"p.id IN ({string.Join(',', some.Select(id => $"0x{id:N}"))}) AND {ValidId.Is("p.id")}";
            var sql = $"""
                SELECT {Columns}, l.id FROM {PostSql.Public.From} LEFT JOIN post l ON l.request_key = p.request_key AND l.id > p.id
                WHERE {wanted}
                """;
            var rows = await database.ReadAsync(c => Query(c, sql), cancel);
            found.AddRange(Add(rows.Posts));
            found.AddRange(await ReadAsync([.. rows.Later.Except(some)], cancel));
        }
        return found;
    }

    /// <summary>Reads the posts of these topics that belong to the latest ones.</summary>
    internal async Task ReadTopicsAsync(IEnumerable<Guid> topics, CancellationToken cancel)
    {
        const string Sql =
            "SELECT id FROM post FORCE INDEX (by_topic) WHERE topic_id IN @topics AND id > @oldest ORDER BY id DESC LIMIT @MaxPosts";
        foreach (var some in topics.Chunk(TopicsAtOnce))
        {
            var oldest = Ids.Bytes(_posts.Count < MaxPosts ? Guid.Empty : _posts.Max!.Id);
            var ids = await database.ReadAsync(
                c =>
                    c.Query<byte[]>(
                        Sql,
                        new
                        {
                            topics = some.Select(Ids.Bytes),
                            oldest,
                            MaxPosts,
                        }
                    ),
                cancel
            );
            await ReadAsync([.. ids.Select(Ids.Of)], cancel);
        }
    }

    /// <summary>Replaces all posts, in parts.</summary>
    /// <param name="inTurn">Runs a part in the feed's turn.</param>
    internal async Task ReadAllAsync(Func<Func<Task>, CancellationToken, Task> inTurn, CancellationToken cancel)
    {
        var before = ValidId.Last;
        for (var read = 0; read < MaxPosts && before != Guid.Empty; read += ReadAtOnce)
            await inTurn(ReadPartAsync, cancel);
        if (before != Guid.Empty)
            foreach (var some in (await database.ReadAsync(c => ApprovedSince(c, before), cancel)).Chunk(ReadAtOnce))
                await inTurn(() => ReadAsync([.. some], cancel), cancel);

        async Task ReadPartAsync()
        {
            var sql = $"SELECT {Columns}, NULL FROM {PostSql.Public.From} WHERE p.id < 0x{before:N} ORDER BY p.id DESC LIMIT {ReadAtOnce}";
            var found = (await database.ReadAsync(c => Query(c, sql), cancel)).Posts;
            var last = found.Count < ReadAtOnce ? Guid.Empty : found[^1].Id;
            var stored = found.Select(p => p.Id).ToHashSet();
            Published.RemoveWhere(p => p.Id < before && p.Id >= last && !stored.Contains(p.Id));
            lock (_gate)
            {
                _posts.RemoveWhere(p => p.Id < before && p.Id >= last);
                Add(found);
            }
            before = last;
        }
    }

    /// <summary>An SQL expression: the id and the origin of the subject's first approval, or an empty text.</summary>
    /// <param name="isReviewed">A condition that saves the search for most posts.</param>
    private static string ApprovalOf(string subject, string isReviewed) =>
        $"""
            COALESCE(IF({isReviewed}, (SELECT CONCAT(d.id, d.node) FROM decision d FORCE INDEX (by_subject)
              WHERE d.subject_id = {subject} AND {Approval.IsFirst("d")} AND d.id > p.id AND {ValidId.Is("d.id")}
                AND d.node <> {ImportedRow.Origin} AND NOT {IdMarks.IsDerived("d.id")} LIMIT 1), NULL), _binary '')
            """;

    /// <summary>The posts before an id that were approved after it.</summary>
    private static List<Guid> ApprovedSince(DbConnection connection, Guid id) =>
        connection
            .QueryOnce<byte[]>(
                $"""
                SELECT subject_id FROM decision WHERE property = '{DecisionProperty.Review}' AND value = '{Approval.Approved}'
                  AND id > 0x{id:N} AND subject_id < 0x{id:N} ORDER BY id DESC LIMIT {MaxPosts}
                """
            )
            .ConvertAll(Ids.Of);

    private (List<PostEntry> Posts, List<Guid> Later) Query(DbConnection connection, string sql)
    {
        var rows = connection.QueryOnce<(
            byte[] Id,
            byte[] Topic,
            byte[] By,
            long Live,
            long Public,
            long Origin,
            byte[] Approval,
            byte[]? Later
        )>(sql);
        return (
            rows.ConvertAll(r => new PostEntry(Ids.Of(r.Id), Ids.Of(r.Topic), Ids.Of(r.By), r.Live != 0, r.Public != 0)
            {
                Origin = r.Origin,
                Date = dates.Earliest(Ids.Of(r.Id)),
                Approval = r.Approval.Length > IdBytes ? Parse(r.Approval) : null,
            }),
            [.. rows.Where(r => r.Later is not null).Select(r => Ids.Of(r.Later!))]
        );

        FirstApproval Parse(byte[] found)
        {
            var id = Ids.Of(found[..IdBytes]);
            return new(id, long.Parse(found.AsSpan(IdBytes), CultureInfo.InvariantCulture), dates.Earliest(id));
        }
    }

    private List<PostEntry> Add(List<PostEntry> posts)
    {
        posts.ForEach(Published.Add);
        lock (_gate)
            foreach (var post in posts)
            {
                if (!_posts.Add(post) && _posts.Remove(post))
                    _posts.Add(post);
                if (_posts.Count > MaxPosts)
                    _posts.Remove(_posts.Max!);
            }
        return posts;
    }
}
