using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Dapper;

namespace Connect.RingDaemon.Convergence;

/// <summary>Removes the text from rows that an administrator has erased. This is the only place that changes rows of the board. The
/// decision to erase is a replicated row. Every node then updates its own server without the binary log, where an update would record the
/// text again. The result depends only on the decision, so all nodes end with equal rows. A later run erases rows again that came back from
/// a backup, a repair or an old transaction.</summary>
public sealed class TextErasure(Database database, NodeSettings settings, IAudit audit)
{
    /// <summary>The property of a decision to erase a post or a file.</summary>
    public const string Property = "erased";

    /// <summary>The maximum number of ids in one statement.</summary>
    private const int MaxIdsPerStatement = 500;

    /// <summary>ER_NO_SUCH_TABLE.</summary>
    private const int NoSuchTableError = 1146;

    private const string NoHash = "REPEAT(CHAR(0), 32)";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private static readonly ErasableText[] OfPosts =
    [
        new("post", "id", "body = ''", "LENGTH(body) > 0"),
        // The reason for the erasure is kept.
        new(
            "post_revision",
            "post_id",
            "body = IF(body IS NULL, NULL, ''), reason = ''",
            "kind <> 'erase' AND (LENGTH(body) > 0 OR LENGTH(reason) > 0)"
        ),
        new("mention", "post_id", "named = ''", "LENGTH(named) > 0"),
        new("report", "post_id", "reason = ''", "LENGTH(reason) > 0"),
    ];

    // The name keeps an ending, because a name without one is not valid.
    private static readonly ErasableText File = new(
        "file",
        "id",
        $"name = 'erased.bin', source_hash = {NoHash}",
        $"name <> 'erased.bin' OR source_hash <> {NoHash}"
    );

    private static readonly ErasableText FilePart = new("file_part", "content_id", "bytes = ''", "LENGTH(bytes) > 0");

    /// <summary>The number of decisions to erase on this node.</summary>
    public Task<long> CountAsync(CancellationToken cancel) =>
        database.RunAsync(
            c => c.ExecuteScalar<long>($"SELECT COUNT(*) FROM {Table("decision")} WHERE property = '{Property}'"),
            Deadline,
            cancel
        );

    /// <summary>Erases all texts that still exist. It can be repeated, and only reads if there is nothing to do.</summary>
    /// <returns>The number of changed rows by table; empty if there was nothing to do.</returns>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time. Completed changes are kept.</exception>
    public async Task<IReadOnlyDictionary<string, int>> RunAsync(CancellationToken cancel)
    {
        var changed = await EraseAsync(cancel);
        if (changed.Count > 0)
            audit.Add(
                "erase",
                "requested by an administrator (docs/moderation.md)",
                string.Join(", ", changed.Select(c => $"the text of {c.Value} rows of {c.Key}"))
            );
        return changed;
    }

    private Task<IReadOnlyDictionary<string, int>> EraseAsync(CancellationToken cancel) =>
        database.RunAsync<IReadOnlyDictionary<string, int>>(
            connection =>
            {
                var changed = new SortedDictionary<string, int>(StringComparer.Ordinal);
                var erased = connection
                    .Query<byte[]>($"SELECT DISTINCT subject_id FROM {Table("decision")} WHERE property = '{Property}'")
                    .AsList();
                if (erased.Count == 0)
                    return changed;
                foreach (var subjects in erased.Chunk(MaxIdsPerStatement))
                {
                    byte[][] posts = [.. subjects, .. Repeated(connection, subjects)];
                    foreach (var text in OfPosts)
                        Erase(connection, text, posts, changed);
                    var contents = connection
                        .Query<byte[]>(
                            $"""
                            SELECT content_id
                            FROM {Table("file")}
                            WHERE id IN @subjects
                            UNION
                            SELECT shown_id
                            FROM {Table("file")}
                            WHERE id IN @subjects AND shown_id IS NOT NULL
                            """,
                            new { subjects }
                        )
                        .Concat(GalleryContents(connection, subjects))
                        .ToList();
                    Erase(connection, File, subjects, changed);
                    if (contents.Count > 0)
                        Erase(connection, FilePart, contents, changed);
                }
                return changed;
            },
            Deadline,
            cancel
        );

    /// <summary>Finds copies of the erased posts. A request that was repeated on another node may have saved the same text twice, with the
    /// same request key: as a post, or as a topic with its first post.</summary>
    private IEnumerable<byte[]> Repeated(DbConnection connection, byte[][] subjects) =>
        connection.Query<byte[]>(
            $"""
            SELECT q.id FROM {Table("post")} p JOIN {Table("post")} q ON q.request_key = p.request_key AND q.id <> p.id
              WHERE p.id IN @subjects
            UNION
            SELECT f.id FROM {Table("post")} p JOIN {Table("topic")} t ON t.id = p.topic_id
              JOIN {Table("topic")} u ON u.request_key = t.request_key AND u.id <> t.id JOIN {Table("post")} f ON f.topic_id = u.id
            WHERE p.id IN @subjects AND p.id = (SELECT MIN(m.id) FROM {Table("post")} m WHERE m.topic_id = t.id)
              AND f.id = (SELECT MIN(m.id) FROM {Table("post")} m WHERE m.topic_id = u.id)
            """,
            new { subjects }
        );

    /// <summary>Finds the thumbnails and originals of erased pictures. Only the documents of their galleries name them.</summary>
    private IEnumerable<byte[]> GalleryContents(DbConnection connection, byte[][] subjects)
    {
        try
        {
            return connection
                .Query<byte[]?>(
                    $"""
                    SELECT DISTINCT {IdIn("v.path")}
                    FROM (SELECT DISTINCT file_id, topic_id FROM {Table("file_use")} WHERE file_id IN @subjects) u
                      JOIN {Table("document")} d
                        ON d.collection = CONVERT(CONCAT('gallery:', LOWER(HEX(u.topic_id))) USING utf8mb4) COLLATE utf8mb4_bin
                      CROSS JOIN (SELECT '$.thumbnail.id' AS path UNION SELECT '$.original.id') v
                    WHERE {IdIn("'$.file'")} = u.file_id
                    """,
                    new { subjects }
                )
                .OfType<byte[]>();
        }
        catch (DbException e) when (Database.ErrorNumber(e) == NoSuchTableError)
        {
            return []; // a schema from before galleries
        }

        static string IdIn(string path) =>
            $"IF(JSON_VALID(d.body), UNHEX(REPLACE(JSON_UNQUOTE(JSON_EXTRACT(d.body, {path})), '-', '')), NULL)";
    }

    private void Erase(DbConnection connection, ErasableText text, IReadOnlyCollection<byte[]> of, SortedDictionary<string, int> changed)
    {
        // Find the rows first, because an UPDATE would lock every row that it reads and delay replication.
        var rows = connection
            .Query<byte[]>($"SELECT id FROM {Table(text.Table)} WHERE {text.Column} IN @of AND ({text.Condition})", new { of })
            .AsList();
        if (rows.Count == 0)
            return;
        using var unlogged = new UnloggedWrites(connection);
        foreach (var page in rows.Chunk(MaxIdsPerStatement))
            changed[text.Table] =
                changed.GetValueOrDefault(text.Table)
                + connection.Execute($"UPDATE {Table(text.Table)} SET {text.Assignments} WHERE id IN @page", new { page });
    }

    private string Table(string name) => TableRows.Quoted(settings, name);

    /// <summary>The texts of one table that must be erased.</summary>
    /// <param name="Column">The column with the id of the erased post or file.</param>
    /// <param name="Assignments">The assignments that erase the text.</param>
    /// <param name="Condition">The condition for rows that still contain text.</param>
    private sealed record ErasableText(string Table, string Column, string Assignments, string Condition);
}
