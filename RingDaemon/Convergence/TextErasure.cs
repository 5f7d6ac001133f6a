using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Audit;
using Dapper;

namespace Connect.RingDaemon.Convergence;

/// <summary>Removes the text from rows that somebody has erased. Only this and <see cref="MovedParts"/> change rows of the board. The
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

    private static readonly Search[] Rules =
    [
        .. CoreTables.All.SelectMany(Erasure.In, (table, rule) => new Search(table.Name, rule, null)),
    ];

    private static readonly string[] Restrictions = [.. Rules.Select(search => search.Rule.Needs).OfType<string>().Distinct()];

    /// <summary>True while an upgrade from <see cref="ReleaseVersion.OfFloor"/> runs. Its daemons begin no rule with <see
    /// cref="Erasure.Needs"/> then, and a node that did would differ from them.</summary>
    public Func<bool> IsBesideFloor { get; init; } = () => false;

    /// <summary>The number of decisions that can bring work: erasures, and moves, which can have copied an erased post.</summary>
    public Task<long> CountAsync(CancellationToken cancel) =>
        database.RunAsync(
            c => c.ExecuteScalar<long>($"SELECT COUNT(*) FROM {Table("decision")} WHERE property IN ('{Erasure.Property}', 'posts-moved')"),
            Deadline,
            cancel
        );

    /// <summary>Erases all texts that still exist. It can be repeated, and only reads if there is nothing to do.</summary>
    /// <returns>The number of changed rows by table; empty if there was nothing to do.</returns>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time. Completed changes are kept.</exception>
    public async Task<IReadOnlyDictionary<string, int>> RunAsync(CancellationToken cancel)
    {
        var erased = await EraseAsync(cancel);
        // It comes second, because it can take minutes after a large move.
        while (await database.RunAsync(MovedParts.DropSome, Deadline, cancel) > 0) { }
        return erased;
    }

    private async Task<Dictionary<string, int>> EraseAsync(CancellationToken cancel)
    {
        var decisions = await database.RunAsync(Decisions, Deadline, cancel);
        if (decisions.Count == 0)
            return [];
        var changed = await database.RunAsync(c => Erase(c, Searches(c, decisions)), Deadline, cancel);
        foreach (var restriction in Restrictions)
            if (!IsBesideFloor() || await database.RunAsync(c => HasBegun(c, restriction), Deadline, cancel))
                changed.AddRange(await database.RunAsync(c => Erase(c, SearchesOf(c, restriction, decisions)), Deadline, cancel));
        var byTable = changed.GroupBy(c => c.Table, c => c.Rows).ToDictionary(table => table.Key, table => table.Sum());
        if (byTable.Count > 0)
            audit.Add(
                "erase",
                "requested by an administrator, or by closing an account (docs/use/moderation.md)",
                string.Join(", ", byTable.Select(c => $"the text of {c.Value} rows of {c.Key}").Order(StringComparer.Ordinal))
            );
        return byTable;
    }

    private bool HasBegun(DbConnection connection, string restriction) =>
        Read(connection, $"SELECT id FROM {Table("restriction")} WHERE kind = '{restriction}' LIMIT 1").Count > 0;

    /// <summary>The rules that need no restriction.</summary>
    private static IEnumerable<Search> Searches(DbConnection connection, List<(string Kind, byte[] Subject)> decisions)
    {
        var erased = decisions.ToLookup(decision => GroupOf(decision.Kind), decision => decision.Subject);
        foreach (var kind in Rules.Where(search => search.Rule.Needs is null).GroupBy(search => GroupOf(search.Rule.Of)))
        {
            foreach (var some in erased[kind.Key].Chunk(MaxIdsPerStatement))
            {
                byte[][] posts = kind.Key == Erasure.Post ? [.. some, .. PostCopies.Repeated(connection, some)] : [];
                foreach (var search in kind.Where(search => !search.Rule.Scans))
                    yield return search with
                    {
                        Subjects = search.Rule.Of == Erasure.Post ? posts : some,
                    };
            }
            foreach (var (table, rule, _) in kind.Where(search => search.Rule.Scans && erased.Contains(kind.Key)))
            foreach (var some in Read(connection, ErasedContent.Through(rule)).Chunk(MaxIdsPerStatement))
                yield return new(table, rule with { Through = null }, some);
        }
    }

    /// <summary>The rules that need a restriction. That of copies also applies all rules of posts to their copies.</summary>
    private static IEnumerable<Search> SearchesOf(
        DbConnection connection,
        string restriction,
        List<(string Kind, byte[] Subject)> decisions
    )
    {
        var erased = decisions.ToLookup(decision => decision.Kind, decision => decision.Subject);
        var copies =
            restriction == RestrictionKind.Copies
                ? PostCopies.Of(connection, erased[Erasure.Post].Select(Uuid7.FromBytes)).ConvertAll(Uuid7.ToBytes)
                : [];
        foreach (var (table, rule, _) in Rules.Where(search => erased.Contains(search.Rule.Of)))
        {
            if (rule.Needs == restriction && rule.Scans)
            {
                yield return new(table, rule, null);
                continue;
            }
            foreach (var some in rule.Needs == restriction ? erased[rule.Of].Chunk(MaxIdsPerStatement) : [])
                yield return new(table, rule, some);
            foreach (var some in rule.Of == Erasure.Post ? copies.Chunk(MaxIdsPerStatement) : [])
                yield return new(table, rule with { Leaves = rule.LeavesInCopies ?? rule.Leaves }, some);
        }
    }

    private List<(string Kind, byte[] Subject)> Decisions(DbConnection connection) =>
        connection
            .Query<(string, byte[])>($"SELECT DISTINCT value, subject_id FROM {Table("decision")} WHERE property = '{Erasure.Property}'")
            .AsList();

    /// <summary>The rules without a restriction ignore the kind of a decision, and rules never change. The many rules for accounts
    /// run only for accounts, so that they cost other boards nothing. Reports and invited addresses are many, and no other rule finds
    /// their ids.</summary>
    private static string GroupOf(string kind) =>
        kind is Erasure.Account or Erasure.Title or Erasure.Report or Erasure.InvitedAddress ? kind : Erasure.Post;

    private List<(string Table, int Rows)> Erase(DbConnection connection, IEnumerable<Search> searches) =>
        [
            .. from search in searches
            let rows = Find(connection, search)
            where rows.Count > 0
            select (search.Table, Erase(connection, search.Table, search.Rule, rows)),
        ];

    /// <summary>The rows that still have content. An UPDATE alone would lock every row that it reads and delay replication.</summary>
    private List<byte[]> Find(DbConnection connection, Search search)
    {
        var (table, rule, subjects) = search;
        var hasContent = string.Join(" OR ", rule.Leaves.Select(ErasedContent.IsLeft));
        var sql = $"SELECT id FROM {Table(table)} x WHERE {rule.Among ?? "TRUE"} AND {rule.Where ?? "TRUE"} AND ({hasContent})";
        if (subjects is null)
            return Read(connection, sql);
        var keys = rule.Through is null ? subjects.AsEnumerable() : Read(connection, rule.Through, new { subjects });
        return [.. keys.Chunk(MaxIdsPerStatement).SelectMany(of => Read(connection, $"{sql} AND x.{rule.Column} IN @of", new { of }))];
    }

    private static List<byte[]> Read(DbConnection connection, string sql, object? parameters = null)
    {
        try
        {
            return [.. connection.Query<byte[]?>(sql, parameters).OfType<byte[]>()];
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

    /// <param name="Subjects">Null if the rule finds them itself.</param>
    private sealed record Search(string Table, Erasure Rule, byte[][]? Subjects);
}
