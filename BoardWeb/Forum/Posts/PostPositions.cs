using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The public posts of a topic in their order. The first post has the number 1.</summary>
/// <param name="places">Their <see cref="PostView.Place"/>, in ascending order.</param>
/// <param name="dated">The places that are not the id of their post, by that id.</param>
public sealed class PostPositions(Guid[] places, Dictionary<Guid, Guid>? dated = null)
{
    private readonly Dictionary<Guid, Guid>? _posts = dated?.DistinctBy(d => d.Value).ToDictionary(d => d.Value, d => d.Key);

    public int Count => places.Length;

    /// <summary>The post with this number, or the nearest one.</summary>
    /// <exception cref="InvalidOperationException">There are no posts.</exception>
    public Guid this[int number] => PlaceAt(number) is var place && _posts?.TryGetValue(place, out var post) == true ? post : place;

    /// <summary>When the post with this number was written.</summary>
    public DateTimeOffset TimeOf(int number) => Uuid7.TimeOf(PlaceAt(number));

    /// <summary>The number of a post; null if it is not public.</summary>
    public int? NumberOf(Guid post) => IndexOf(post) is >= 0 and var index ? index + 1 : null;

    /// <summary>The number of the first post with this id or a later one; <see cref="Count"/> + 1 if there is none.</summary>
    public int NumberFrom(Guid id) => IndexOf(id) is var index && index >= 0 ? index + 1 : ~index + 1;

    /// <summary>Replaces the posts from this id on.</summary>
    /// <param name="from">Not ahead of the clock.</param>
    /// <param name="placeOf">Null if all places are ids.</param>
    public PostPositions With(Guid from, Guid[] later, Func<Guid, Guid>? placeOf = null)
    {
        if (_posts is null && (placeOf is null || Array.TrueForAll(later, id => placeOf(id) == id)))
            return new([.. places.AsSpan(0, NumberFrom(from) - 1), .. later]);
        var added = later.Distinct().ToDictionary(id => id, id => placeOf?.Invoke(id) ?? id);
        var kept = places.Where(place => place < from && _posts?.ContainsKey(place) != true);
        return new([.. kept.Concat(added.Values).Order()], added.Where(post => post.Key != post.Value).ToDictionary());
    }

    private Guid PlaceAt(int number) =>
        Count > 0 ? places[Math.Clamp(number, 1, Count) - 1] : throw new InvalidOperationException("There are no posts.");

    private int IndexOf(Guid post) => Array.BinarySearch(places, dated?.GetValueOrDefault(post, post) ?? post);
}

/// <summary>
/// Counts the posts of long topics. After a reply, only the end of the topic is read again. Duplicates from repeated requests are rare,
/// and are counted, because finding them takes too long.
/// </summary>
public sealed class PostPositionReader(
    BoardDatabase database,
    TopicDirectory directory,
    Versions versions,
    RowDates dates,
    TimeProvider time
)
{
    /// <summary>The maximum number of posts in a topic with numbers. Longer topics have only links to other pages.</summary>
    public const int MaxPosts = 50_000;

    /// <summary>The maximum size of the cache in bytes. 32 MiB.</summary>
    private const long CacheBytes = 32 << 20;

    /// <summary>The size of a cached topic without its posts.</summary>
    private const int EntryBytes = 300;

    private readonly Cache<Guid, Counted> _known = new(CacheBytes, versions, (topic, _) => directory.VersionOf(topic))
    {
        SizeOf = counted => EntryBytes + (16 * (counted.Posts?.Count ?? 0)),
    };

    /// <returns>Null if the topic has more than <see cref="MaxPosts"/> posts.</returns>
    public async Task<PostPositions?> OfAsync(Guid topic, CancellationToken cancel) =>
        (await _known.GetAsync(topic, () => CountAsync(topic), cancel)).Posts;

    private async Task<Counted> CountAsync(Guid topic)
    {
        var (state, end) = (directory.NumbersVersionOf(topic), Uuid7.LowestAt(time.GetUtcNow() - (2 * TopicDirectory.LateAfter)));
        var before = _known.Last(topic) is { } last && last.State == state && last.End <= end ? last : new(new([]), ValidId.First, state);
        var posts = before.Posts?.With(before.End, await ReadAsync(topic, before.End), dates.Any ? id => dates.PlaceOf(id, topic) : null);
        return new(posts?.Count > MaxPosts ? null : posts, end, state);
    }

    private Task<Guid[]> ReadAsync(Guid topic, Guid after)
    {
        // Without removals, the indexes are enough.
        var numbered = new PostSql(Viewer.Guest, directory.Removals.Any ? PostFacts.Review | PostFacts.Removal : PostFacts.Review);
        var sql = $"""
            SELECT p.id FROM {numbered.From}
            WHERE {numbered.Condition} AND p.topic_id = @topic AND p.id > @after ORDER BY p.id LIMIT {MaxPosts + 1}
            """;
        var range = new { topic = Ids.Bytes(topic), after = Ids.Bytes(after) };
        return database.ReadAsync(c => c.Query<byte[]>(sql, range).Select(Ids.Of).ToArray());
    }

    /// <param name="End">An earlier post that arrives changes <paramref name="State"/>.</param>
    private sealed record Counted(PostPositions? Posts, Guid End, long State);
}
