using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The posts of a topic that are from a clock that was ahead. The index has them last, so they are merged into its order by
/// <see cref="RowDates.PlaceOf"/>.</summary>
internal sealed class PostsAhead(RowDates dates, Guid topic, Guid horizon, List<Guid> posts)
{
    /// <summary>Reads posts of the topic in the order of their ids.</summary>
    /// <param name="which">A condition on <c>p.id</c>.</param>
    public delegate List<PostView> Query(string which, object values);

    /// <returns>Null if the ids of the topic have the right order. Usually that needs no query.</returns>
    public static PostsAhead? Of(DbConnection connection, RowDates dates, Guid topic)
    {
        if (!dates.Any || dates.Horizon is var horizon && topic > horizon)
            return null;
        var sql = $"SELECT id FROM post FORCE INDEX (by_topic) WHERE topic_id = @topic AND id > @horizon LIMIT {RowDates.MaxAhead}";
        var posts = connection.Query<byte[]>(sql, new { topic = Ids.Bytes(topic), horizon = Ids.Bytes(horizon) }).Select(Ids.Of).ToList();
        return posts.Count == 0 ? null : new(dates, topic, horizon, posts);
    }

    /// <summary>The nearest posts from a post on, earliest first.</summary>
    /// <param name="from">Null to begin at an end of the topic.</param>
    /// <param name="query">It reads at most <paramref name="limit"/> posts, in the same direction.</param>
    public List<PostView> Read(Guid? from, bool withIt, bool backwards, int limit, Query query)
    {
        var end = backwards ? Guid.AllBitsSet : Guid.Empty;
        var start = from is { } post ? PlaceOf(post) : end;
        var order = Comparer<Guid>.Create((a, b) => backwards ? b.CompareTo(a) : a.CompareTo(b));
        var ahead = posts.Where(id => order.Compare(PlaceOf(id), start) > 0 || (withIt && PlaceOf(id) == start));
        var found = ahead
            .OrderBy(PlaceOf, order)
            .Chunk(limit)
            .SelectMany(some => query("p.id IN @ids", new { ids = some.Select(Ids.Bytes) }).OrderBy(p => p.Place, order))
            .Take(limit);
        var range = new { horizon = Ids.Bytes(horizon), id = Ids.Bytes(start) };
        var onTime = query($"p.id <= @horizon AND p.id {(backwards ? '<' : '>')}{(withIt ? "=" : "")} @id", range);
        return [.. found.Concat(onTime).OrderBy(p => p.Place, order).Take(limit).OrderBy(p => p.Place)];
    }

    private Guid PlaceOf(Guid post) => dates.PlaceOf(post, topic);
}
