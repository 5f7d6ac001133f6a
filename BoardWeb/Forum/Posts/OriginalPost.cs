using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The answer to a repeated request can name a post that an earlier one replaces later. That id must keep working.</summary>
internal static class OriginalPost
{
    private static readonly string Sql = $"""
        SELECT COALESCE(
          (SELECT MIN(e.id) FROM post e WHERE e.request_key = p.request_key AND e.id < p.id AND {ValidId.Is("e.id")}),
          (SELECT MIN(f.id) FROM topic t JOIN topic e ON e.request_key = t.request_key AND e.id < t.id AND {ValidId.Is("e.id")}
              JOIN post f ON f.topic_id = e.id AND f.id > e.id
            WHERE t.id = p.topic_id
              AND NOT EXISTS (SELECT 1 FROM post q WHERE q.topic_id = t.id AND q.id > t.id AND q.id < p.id) AND p.id > t.id))
        FROM post p WHERE p.id = @id AND p.node <> {ImportedRow.Origin}
        """;

    /// <summary>The post that replaces a duplicate, or the first post of a duplicate topic; null for all other ids.</summary>
    public static Guid? Of(DbConnection connection, Guid id) =>
        Ids.OrNull(connection.ExecuteScalar<byte[]?>(Sql, new { id = Ids.Bytes(id) }));
}
