using System.Data.Common;
using Connect.Node.Database;
using Dapper;

namespace Connect.Node.Tables;

/// <summary>Finds the other rows that have the text of a post, because it was moved or saved twice.</summary>
public static class PostCopies
{
    /// <summary>An SQL condition: the body of the revision <c>x</c> is the id of another row, and no text.</summary>
    public const string NamesRow = "x.kind <> 'edit' AND x.body REGEXP '^[0-9a-f-]{32,36}$'";

    /// <summary>A copy has the author of its original. So no link, for example in an import, leads to the post of somebody else.</summary>
    private const string Linked = """
        SELECT c.id FROM post_revision x STRAIGHT_JOIN post c ON c.id = x.post_id
          STRAIGHT_JOIN post o ON o.id = UNHEX(REPLACE(x.body, '-', '')) AND o.author_id = c.author_id
        WHERE x.body IN @ids AND x.kind IN ('move', 'delete')
        """;

    private const string Named = """
        SELECT UNHEX(REPLACE(x.body, '-', '')) FROM post_revision x
        WHERE x.post_id IN @ids AND x.kind IN ('move', 'delete') AND LENGTH(UNHEX(REPLACE(x.body, '-', ''))) = 16
        """;

    /// <summary>The maximum number of posts in one statement.</summary>
    private const int AtOnce = 500;

    /// <summary>All posts that moves and repeated requests connect with these, also through others.</summary>
    /// <remarks>Both posts of a move name each other. An erased post loses its own links, so only those that name a post are read.
    /// Otherwise the result would depend on whether a daemon was faster.</remarks>
    public static List<Guid> Of(DbConnection connection, IEnumerable<Guid> posts) =>
        Reached(connection, posts, some => connection.Query<byte[]>(Linked, new { ids = some.SelectMany(Spellings).ToList() }));

    /// <summary>The opposite direction: it has all posts for which <see cref="Of"/> finds one of these, and can have further ids.</summary>
    public static List<Guid> Originals(DbConnection connection, IEnumerable<Guid> posts) =>
        Reached(connection, posts, some => connection.Query<byte[]>(Named, new { ids = Array.ConvertAll(some, Uuid7.ToBytes) }));

    /// <summary>An SQL expression: the first post of a topic that is not older than the topic.</summary>
    /// <param name="topic">The alias of the topic.</param>
    /// <remarks>For <c>MIN</c>, servers would read all its posts.</remarks>
    public static string FirstIn(string topic) =>
        $"(SELECT m.id FROM post m FORCE INDEX (by_topic) WHERE m.topic_id = {topic}.id AND m.id >= {topic}.id ORDER BY m.id LIMIT 1)";

    /// <summary>A request that was repeated on another node may have saved the same text twice, with the same request key: as a post, or as
    /// a topic with its first post. Posts that are older than their topic were moved there.</summary>
    public static IEnumerable<byte[]> Repeated(DbConnection connection, byte[][] subjects) =>
        connection.Query<byte[]>(
            $"""
            SELECT q.id FROM post p JOIN post q ON q.request_key = p.request_key AND q.id <> p.id WHERE p.id IN @subjects
            UNION
            SELECT {FirstIn("u")} FROM post p STRAIGHT_JOIN topic t ON t.id = p.topic_id
              STRAIGHT_JOIN topic u ON u.request_key = t.request_key AND u.id <> t.id
            WHERE p.id IN @subjects AND IF({FirstIn("u")} IS NULL, FALSE, p.id = {FirstIn("t")})
            """,
            new { subjects }
        );

    private static string[] Spellings(Guid id) => [$"{id:N}", $"{id}"];

    private static List<Guid> Reached(DbConnection connection, IEnumerable<Guid> posts, Func<Guid[], IEnumerable<byte[]>> linked)
    {
        var (known, copies) = (posts.ToHashSet(), new List<Guid>());
        for (var fresh = known.ToList(); fresh.Count > 0; copies.AddRange(fresh))
            fresh = [.. fresh.Chunk(AtOnce).SelectMany(Next).Select(Uuid7.FromBytes).Where(known.Add)];
        return copies;

        IEnumerable<byte[]> Next(Guid[] some) => linked(some).Concat(Repeated(connection, Array.ConvertAll(some, Uuid7.ToBytes)));
    }
}
