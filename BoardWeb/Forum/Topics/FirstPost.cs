using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The first post of a topic: the one with the lowest id. A reply that is not public does not count, even if a wrong clock or a
/// merge has put it first.</summary>
public static class FirstPost
{
    /// <summary>An SQL condition: the post is the first one of its topic. Names must be constants, never input.</summary>
    /// <param name="post">A table or alias with the columns <c>id</c> and <c>topic_id</c>.</param>
    /// <param name="facts">What keeps a post from counting.</param>
    public static string Is(string post, PostFacts facts = PostFacts.Review) => $"({In($"{post}.topic_id", facts)} <=> {post}.id)";

    /// <summary>SQL for the id of the first post of a topic; NULL if none has arrived.</summary>
    /// <remarks>For MIN(id), and for a condition on an earlier id, both engines read all ids of the topic. Without the topic in the order,
    /// MySQL sorts them.</remarks>
    /// <param name="topic">A column with its id: a constant, never input.</param>
    public static string In(string topic, PostFacts facts = PostFacts.Review)
    {
        var posts = new PostSql(Viewer.Guest, facts, "f");
        return $"(SELECT f.id FROM post f FORCE INDEX (by_topic) {posts.Joins} WHERE f.topic_id = {topic} AND f.id >= {ValidId.FirstSql} "
            + $"AND {posts.Condition} ORDER BY f.topic_id, f.id LIMIT 1)";
    }

    /// <summary>The first post of a topic; null if no post has arrived on this node.</summary>
    public static Guid? Of(DbConnection connection, Guid topic) =>
        Ids.OrNull(connection.ExecuteScalar<byte[]?>($"SELECT {In("@id")}", new { id = Ids.Bytes(topic) }));

    /// <summary>The first posts of these topics. The time depends on the number of topics, not on their length.</summary>
    public static HashSet<Guid> Of(DbConnection connection, IReadOnlyCollection<Guid> topics, PostFacts facts = PostFacts.Review)
    {
        var sql = $"SELECT {In("x.topic_id", facts)} FROM (SELECT topic_id FROM post WHERE topic_id IN @topics GROUP BY topic_id) x";
        return topics.Count == 0
            ? []
            : [.. connection.Query<byte[]?>(sql, new { topics = topics.Select(Ids.Bytes) }).OfType<byte[]>().Select(Ids.Of)];
    }

    /// <summary>Whether a post was written together with its topic. It is no longer the first one if an older one was moved in. A split
    /// topic came with no new post.</summary>
    public static bool CameWithTopic(DbConnection connection, Guid post) =>
        connection.ExecuteScalar<bool>(
            $"""
            SELECT EXISTS ({ErasureSql.TopicsOfFirstPosts.Keys}
              AND p.id = {PostCopies.FirstIn("t")}
              AND NOT EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = t.id AND d.property = '{DecisionProperty.SplitFrom}'))
            """,
            new { subjects = new[] { Ids.Bytes(post) } }
        );
}
