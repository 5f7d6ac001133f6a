using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The newest public post of a topic, for its <see cref="TopicEntry"/>.</summary>
/// <param name="Id">Its <see cref="RowDates.Of"/>. The id of the topic if all its posts are deleted or removed.</param>
/// <param name="Skipped">The authors of posts with higher ids that are removed or older.</param>
internal sealed record LatestPost(Guid Id, Guid Author, IReadOnlyList<Guid> Skipped)
{
    private const int IdBytes = 16;

    /// <summary>The number of topics in one query for removed posts.</summary>
    private const int TopicsAtOnce = 200;

    /// <summary>Without the topic in this order, MySQL sorts all its posts.</summary>
    private const string Newest = "ORDER BY p.topic_id DESC, p.id DESC LIMIT 1";

    /// <summary>The posts that count. Finding duplicates would need another index for each topic.</summary>
    public static readonly PostSql Live = PostSql.Public.Without(PostFacts.Duplicate);

    private static readonly PostSql Approved = new(Viewer.Guest, PostFacts.Review);

    /// <summary>An SQL expression for the topic <c>t</c>: the id and the author of its highest post that is not deleted, and one more byte
    /// if that post is removed. Empty if all are deleted, and NULL if none has arrived.</summary>
    public static readonly string Sql = $"""
        COALESCE(
          (SELECT CONCAT(p.id, p.author_id, IF({Live.Removal}.id IS NULL, '', '-')) FROM {Live.From}
            WHERE p.topic_id = t.id AND {ValidId.Is("p.id")} AND {Live.Without(PostFacts.Removal).Condition} {Newest}),
          (SELECT LEFT(p.id, 0) FROM {Approved.From}
            WHERE p.topic_id = t.id AND {ValidId.Is("p.id")} AND {Approved.Condition} LIMIT 1))
        """;

    /// <summary><see cref="TopicEntry.IsEmpty"/> as an SQL condition. Mostly it reads only the first post.</summary>
    /// <param name="topic">A column with its id: a constant, never input.</param>
    public static string IsEmpty(string topic)
    {
        return $"{Any(Live with { Post = "kept" })} IS NULL AND {Any(Approved with { Post = "once" })} IS NOT NULL";

        // Without the hint, the server may scan the whole table if a few topics have most posts.
        string Any(PostSql posts) =>
            $"(SELECT 1 FROM post {posts.Post} FORCE INDEX (by_topic) {posts.Joins} "
            + $"WHERE {posts.Post}.topic_id = {topic} AND {posts.Condition} LIMIT 1)";
    }

    /// <summary>Only topics that end with a removed post, or with one from a wrong clock, need further queries.</summary>
    /// <param name="topics">With their values of <see cref="Sql"/>.</param>
    public static Dictionary<Guid, LatestPost> Of(DbConnection connection, IEnumerable<(Guid Topic, byte[] Found)> topics, RowDates dates)
    {
        var (latest, endRemoved) = (new Dictionary<Guid, LatestPost>(), new List<Guid>());
        foreach (var (topic, found) in topics)
        {
            latest[topic] =
                found.Length == 2 * IdBytes ? new(Ids.Of(found[..IdBytes]), Ids.Of(found[IdBytes..]), []) : new(topic, default, []);
            if (found.Length > 2 * IdBytes)
                endRemoved.Add(topic);
        }
        foreach (var some in endRemoved.Chunk(TopicsAtOnce))
            SkipRemoved(connection, some, latest);
        foreach (var some in latest.Where(t => t.Value.Id != t.Key && dates.Of(t.Value.Id) != t.Value.Id).ToList().Chunk(TopicsAtOnce))
        {
            var onTime = LiveUpTo(connection, some.Select(topic => topic.Key), dates.Horizon);
            foreach (var (topic, ahead) in some)
                latest[topic] =
                    onTime.TryGetValue(topic, out var later) && RowOrder.IsAfter(later.Id, dates.Of(ahead.Id))
                        ? later with
                        {
                            Skipped = [.. ahead.Skipped, ahead.Author],
                        }
                        : ahead with
                        {
                            Id = dates.Of(ahead.Id),
                        };
        }
        return latest;
    }

    private static Dictionary<Guid, LatestPost> LiveUpTo(DbConnection connection, IEnumerable<Guid> topics, Guid last) =>
        connection
            .QueryOnce<(byte[] Topic, byte[]? Found)>(
                $"""
                SELECT t.id, (SELECT CONCAT(p.id, p.author_id) FROM {Live.From} WHERE p.topic_id = t.id
                  AND COALESCE(p.id) <= 0x{last:N} AND {Live.Condition} {Newest})
                FROM topic t WHERE t.id IN ({string.Join(',', topics.Select(topic => $"0x{topic:N}"))})
                """
            )
            .Where(row => row.Found is not null)
            .ToDictionary(row => Ids.Of(row.Topic), row => new LatestPost(Ids.Of(row.Found![..IdBytes]), Ids.Of(row.Found[IdBytes..]), []));

    private static void SkipRemoved(DbConnection connection, Guid[] topics, Dictionary<Guid, LatestPost> latest)
    {
        foreach (var (topic, live) in LiveUpTo(connection, topics, ValidId.Last))
            latest[topic] = live;
        var later = topics.Select(t => $"topic_id = 0x{t:N} AND id > 0x{(latest[t].Id == t ? Guid.Empty : latest[t].Id):N}");
        var authors = connection.QueryOnce<(byte[] Topic, byte[] Author)>(
            $"SELECT DISTINCT topic_id, author_id FROM post FORCE INDEX (by_topic) WHERE {string.Join(" OR ", later)}"
        );
        foreach (var ofTopic in authors.GroupBy(row => Ids.Of(row.Topic), row => Ids.Of(row.Author)))
            latest[ofTopic.Key] = latest[ofTopic.Key] with { Skipped = [.. ofTopic] };
    }
}
