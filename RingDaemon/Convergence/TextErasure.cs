using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Audit;
using Dapper;

namespace Connect.RingDaemon.Convergence;

/// <summary>Removes the text from rows that somebody has erased. This is the only place that changes rows of the board. The
/// decision to erase is a replicated row. Every node then updates its own server without the binary log, where an update would record the
/// text again. The result depends only on the decision, so all nodes end with equal rows. A later run erases rows again that came back from
/// a backup, a repair or an old transaction. Each table declares what it loses (<see cref="Erasure"/>).</summary>
public sealed class TextErasure(Database database, NodeSettings settings, IAudit audit)
{
    /// <summary>The maximum number of ids in one statement.</summary>
    private const int MaxIdsPerStatement = 500;

    /// <summary>ER_NO_SUCH_TABLE.</summary>
    private const int NoSuchTableError = 1146;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    /// <summary>The number of decisions to erase on this node.</summary>
    public Task<long> CountAsync(CancellationToken cancel) =>
        database.RunAsync(
            c => c.ExecuteScalar<long>($"SELECT COUNT(*) FROM {Table("decision")} WHERE property = '{Erasure.Property}'"),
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
                "requested by an administrator, or by closing an account (docs/moderation.md)",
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
                    .Query<(string Kind, byte[] Subject)>(
                        $"SELECT DISTINCT value, subject_id FROM {Table("decision")} WHERE property = '{Erasure.Property}'"
                    )
                    .ToLookup(decision => GroupOf(decision.Kind), decision => decision.Subject);
                foreach (
                    var kind in CoreTables.All.SelectMany(Erasure.In, (t, e) => (Table: t.Name, Rule: e)).GroupBy(e => GroupOf(e.Rule.Of))
                )
                foreach (var some in erased[kind.Key].Chunk(MaxIdsPerStatement))
                {
                    byte[][] posts = kind.Key == Erasure.Post ? [.. some, .. Repeated(connection, some)] : [];
                    foreach (var (table, erasure) in kind.Where(e => !e.Rule.Scans))
                        EraseOf(table, erasure, erasure.Of == Erasure.Post ? posts : some);
                }
                foreach (var table in CoreTables.All)
                foreach (var erasure in table.Erasure.Where(e => e.Scans && erased.Contains(GroupOf(e.Of))))
                foreach (var some in Scan(connection, erasure).Chunk(MaxIdsPerStatement))
                    EraseOf(table.Name, erasure with { Through = null }, some);
                return changed;

                void EraseOf(string table, Erasure erasure, byte[][] subjects)
                {
                    if (Find(connection, table, erasure, subjects) is { Count: > 0 } rows)
                        changed[table] = changed.GetValueOrDefault(table) + Erase(connection, table, erasure, rows);
                }
            },
            Deadline,
            cancel
        );

    /// <summary>Daemons of earlier releases ignore the kind of a decision, and all must erase the same rows. The many rules for accounts
    /// run only for accounts, so that they cost other boards nothing.</summary>
    private static string GroupOf(string kind) => kind is Erasure.Account or Erasure.Title ? kind : Erasure.Post;

    /// <summary>Finds copies of the erased posts. A request that was repeated on another node may have saved the same text twice, with the
    /// same request key: as a post, or as a topic with its first post. Posts that are older than their topic were moved there.</summary>
    private IEnumerable<byte[]> Repeated(DbConnection connection, byte[][] subjects) =>
        connection.Query<byte[]>(
            $"""
            SELECT q.id FROM {Table("post")} p JOIN {Table("post")} q ON q.request_key = p.request_key AND q.id <> p.id
              WHERE p.id IN @subjects
            UNION
            SELECT f.id FROM {Table("post")} p JOIN {Table("topic")} t ON t.id = p.topic_id
              JOIN {Table("topic")} u ON u.request_key = t.request_key AND u.id <> t.id JOIN {Table("post")} f ON f.topic_id = u.id
            WHERE p.id IN @subjects AND p.id = (SELECT MIN(m.id) FROM {Table("post")} m WHERE m.topic_id = t.id AND m.id >= t.id)
              AND f.id = (SELECT MIN(m.id) FROM {Table("post")} m WHERE m.topic_id = u.id AND m.id >= u.id)
            """,
            new { subjects }
        );

    /// <summary>The results of <see cref="Erasure.Through"/> for all erased subjects.</summary>
    private List<byte[]> Scan(DbConnection connection, Erasure erasure)
    {
        var subjects = $"(SELECT g.subject_id FROM {Table("decision")} g WHERE g.property = '{Erasure.Property}')";
        try
        {
            return
            [
                .. connection.Query<byte[]?>(erasure.Through!.Replace("@subjects", subjects, StringComparison.Ordinal)).OfType<byte[]>(),
            ];
        }
        catch (DbException e) when (Database.ErrorNumber(e) == NoSuchTableError)
        {
            return []; // the server has not run that schema step yet
        }
    }

    /// <summary>The rows that still have content. An UPDATE alone would lock every row that it reads and delay replication.</summary>
    private List<byte[]> Find(DbConnection connection, string table, Erasure erasure, byte[][] subjects)
    {
        // As bytes, because a text of spaces equals the empty one.
        var isErased = string.Join(" AND ", erasure.Leaves.Select(l => $"CAST(x.{l.Column} AS BINARY) <=> CAST({l.Value} AS BINARY)"));
        try
        {
            var of = erasure.Through is null
                ? subjects
                : [.. connection.Query<byte[]?>(erasure.Through, new { subjects }).OfType<byte[]>()];
            var sql = $"SELECT id FROM {Table(table)} x WHERE {erasure.Column} IN @of AND NOT ({isErased})";
            return of.Length == 0 ? [] : connection.Query<byte[]>(sql, new { of }).AsList();
        }
        catch (DbException e) when (Database.ErrorNumber(e) == NoSuchTableError)
        {
            return []; // the server has not run that schema step yet
        }
    }

    private int Erase(DbConnection connection, string table, Erasure erasure, List<byte[]> rows)
    {
        var sql =
            $"UPDATE {Table(table)} x SET {string.Join(", ", erasure.Leaves.Select(l => $"{l.Column} = {l.Value}"))} WHERE id IN @page";
        using var unlogged = new UnloggedWrites(connection);
        return rows.Chunk(MaxIdsPerStatement).Sum(page => connection.Execute(sql, new { page }));
    }

    /// <param name="name">A constant. Also drafts are erased, which <see cref="TableRows"/> does not know.</param>
    private string Table(string name) => $"`{settings.Database.Schema}`.`{name}`";
}
