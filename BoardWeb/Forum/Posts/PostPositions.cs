using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Dapper;
using Microsoft.Extensions.Caching.Memory;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The public posts of a topic in their order. The first post has the number 1.</summary>
/// <param name="posts">Their ids, in ascending order.</param>
public sealed class PostPositions(Guid[] posts)
{
    public int Count => posts.Length;

    /// <summary>The post with this number, or the nearest one.</summary>
    /// <exception cref="InvalidOperationException">There are no posts.</exception>
    public Guid this[int number] =>
        Count > 0 ? posts[Math.Clamp(number, 1, Count) - 1] : throw new InvalidOperationException("There are no posts.");

    /// <summary>The number of a post; null if it is not public.</summary>
    public int? NumberOf(Guid post) => Array.BinarySearch(posts, post) is >= 0 and var index ? index + 1 : null;

    /// <summary>The number of the first post with this id or a later one; <see cref="Count"/> + 1 if there is none.</summary>
    public int NumberFrom(Guid id) => Array.BinarySearch(posts, id) is var index && index >= 0 ? index + 1 : ~index + 1;

    /// <summary>Adds later posts.</summary>
    public PostPositions With(IEnumerable<Guid> later) => new([.. posts, .. later]);
}

/// <summary>
/// Counts the posts of long topics. The ids of a topic are cached, and only later posts are read again. So a post that arrives late, or
/// that a moderator approves, is counted after at most <see cref="MaxAge"/>. Duplicates from repeated requests are rare, and are counted,
/// because finding them takes too long.
/// </summary>
public sealed class PostPositionReader(BoardDatabase database) : IDisposable
{
    /// <summary>The maximum number of posts in a topic with numbers. Longer topics have only links to other pages.</summary>
    public const int MaxPosts = 50_000;

    /// <summary>The maximum size of the cache in bytes. 32 MiB.</summary>
    private const long CacheBytes = 32 << 20;

    /// <summary>The size of a cached topic without its posts.</summary>
    private const int EntryBytes = 300;

    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly MemoryCache _known = new(new MemoryCacheOptions { SizeLimit = CacheBytes });

    /// <param name="topic">The id of the topic.</param>
    /// <param name="latest">The latest public post.</param>
    /// <returns>Null if the topic has more than <see cref="MaxPosts"/> posts.</returns>
    public async Task<PostPositions?> OfAsync(Guid topic, Guid latest, CancellationToken cancel)
    {
        var key = (topic, database.Rows.Number);
        var known = _known.Get<(PostPositions? Posts, DateTimeOffset Until)?>(key);
        if (known is { Posts: null })
            return null;
        if (known is { Posts: { Count: > 0 } posts, Until: var until })
        {
            if (posts.NumberOf(latest) is not null)
                return posts;
            var last = posts[posts.Count];
            if (last.CompareTo(latest) < 0 && await ReadAsync(topic, last, cancel) is { Length: > 0 } later)
                return Keep(key, posts.With(later), until);
        }
        return Keep(key, new(await ReadAsync(topic, ValidId.First, cancel)), DateTimeOffset.UtcNow + MaxAge);
    }

    public void Dispose() => _known.Dispose();

    private PostPositions? Keep((Guid Topic, long Rows) key, PostPositions posts, DateTimeOffset until)
    {
        var kept = posts.Count > MaxPosts ? null : posts;
        _known.Set<(PostPositions?, DateTimeOffset)?>(
            key,
            (kept, until),
            new MemoryCacheEntryOptions { AbsoluteExpiration = until, Size = EntryBytes + (16 * (kept?.Count ?? 0)) }
        );
        return kept;
    }

    private Task<Guid[]> ReadAsync(Guid topic, Guid after, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.Query<byte[]>(
                        $"""
                        SELECT p.id FROM {PostReader.ReviewTable} WHERE p.topic_id = @topic AND p.id > @after AND {PostReader.IsApproved}
                        ORDER BY p.id LIMIT {MaxPosts + 1}
                        """,
                        new { topic = Ids.Bytes(topic), after = Ids.Bytes(after) }
                    )
                    .Select(Ids.Of)
                    .ToArray(),
            cancel
        );
}
