using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>A post without its text.</summary>
/// <param name="IsApproved">It is not held for review.</param>
/// <param name="IsDuplicate">An earlier post has the same request key.</param>
public sealed record PostEntry(Guid Id, Guid Topic, Guid Author, bool IsApproved, bool IsDuplicate);

/// <summary>The latest posts of the board in memory, for the numbers of unread posts and for the activity of the week. It is part of the
/// <see cref="TopicDirectory"/>, and changes only in the feed's turn.</summary>
public sealed class LatestPosts(BoardDatabase database)
{
    /// <summary>The number of posts, about 120 bytes each.</summary>
    public const int MaxPosts = 20_000;

    /// <summary>The number of posts, and of topics, in one query. It must end within the deadline of a page.</summary>
    private const int ReadAtOnce = 2000,
        TopicsAtOnce = 50;

    private static readonly string Select =
        $"SELECT p.id, p.topic_id, p.author_id, {PostReader.IsApproved}, e.id IS NOT NULL FROM {PostReader.Table}";

    private readonly SortedSet<PostEntry> _posts = new(Comparer<PostEntry>.Create((a, b) => b.Id.CompareTo(a.Id)));
    private readonly Lock _gate = new();

    /// <summary>Those that all readers of their topics can see, latest first. Deleted posts are included.</summary>
    public List<PostEntry> Public(int limit)
    {
        lock (_gate)
            return [.. _posts.Where(p => p is { IsApproved: true, IsDuplicate: false }).Take(limit)];
    }

    /// <summary>Reads these posts, and their later duplicates.</summary>
    internal async Task<List<PostEntry>> ReadAsync(List<Guid> posts, CancellationToken cancel)
    {
        var sql = $"""
            {Select} WHERE p.id IN @posts AND {ValidId.Is("p.id")}
            UNION ALL SELECT l.id, l.topic_id, l.author_id, 0, 1
            FROM post p STRAIGHT_JOIN post l ON l.request_key = p.request_key AND l.id > p.id WHERE p.id IN @posts AND {ValidId.Is("p.id")}
            """;
        return posts.Count == 0 ? [] : Add(await QueryAsync(sql, new { posts = posts.Select(Ids.Bytes) }, cancel));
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
            foreach (var posts in ids.Select(Ids.Of).Chunk(ReadAtOnce))
                await ReadAsync([.. posts], cancel);
        }
    }

    /// <summary>Replaces all posts, in parts.</summary>
    /// <param name="inTurn">Runs a part in the feed's turn.</param>
    internal async Task ReadAllAsync(Func<Func<Task>, CancellationToken, Task> inTurn, CancellationToken cancel)
    {
        var before = Ids.Of(ValidId.Last);
        for (var read = 0; read < MaxPosts && before != Guid.Empty; read += ReadAtOnce)
            await inTurn(ReadPartAsync, cancel);

        async Task ReadPartAsync()
        {
            var sql = $"{Select} WHERE p.id < @before ORDER BY p.id DESC LIMIT {ReadAtOnce}";
            var found = await QueryAsync(sql, new { before = Ids.Bytes(before) }, cancel);
            var last = found.Count < ReadAtOnce ? Guid.Empty : found[^1].Id;
            lock (_gate)
            {
                _posts.RemoveWhere(p => p.Id < before && p.Id >= last);
                Add(found);
            }
            before = last;
        }
    }

    private async Task<List<PostEntry>> QueryAsync(string sql, object parameters, CancellationToken cancel)
    {
        var rows = await database.ReadAsync(
            c => c.Query<(byte[] Id, byte[] Topic, byte[] By, long Ok, long Twice)>(sql, parameters),
            cancel
        );
        return [.. rows.Select(r => new PostEntry(Ids.Of(r.Id), Ids.Of(r.Topic), Ids.Of(r.By), r.Ok != 0, r.Twice != 0))];
    }

    private List<PostEntry> Add(List<PostEntry> posts)
    {
        lock (_gate)
            foreach (var post in posts)
            {
                _posts.Remove(post);
                _posts.Add(post);
                if (_posts.Count > MaxPosts)
                    _posts.Remove(_posts.Max!);
            }
        return posts;
    }
}
