using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Changes;

/// <param name="Rows">By origin and id.</param>
/// <param name="Heartbeats">The time of the last one of each origin.</param>
/// <param name="Restarts">All notes of <see cref="IdNotes.Restart"/>.</param>
public sealed record NewRows(
    List<RowChange> Rows,
    bool HasMore,
    Dictionary<long, DateTimeOffset> Heartbeats,
    List<(long Origin, Guid At)> Restarts
);

/// <summary>The statements that find new rows. Each is one statement for all tables, so it sees whole transactions.</summary>
public sealed class ChangeQueries(BoardDatabase database)
{
    /// <summary>The maximum number of <see cref="Table.Followed"/>.</summary>
    private const int MaxColumns = 3;

    /// <summary>ER_KEY_DOES_NOT_EXITS.</summary>
    private const int NoSuchIndex = 1176;

    /// <summary>Seconds. The horizon in the statement for the position is rounded down to these, so that its text stays the same. It still
    /// lies beyond <see cref="Uuid7.MaxDrift"/>.</summary>
    private const int PreparedFor = 30;

    private static readonly string Notes = $"0x{IdNotes.Account:N}";

    /// <summary>The statement for the position that each connection has prepared.</summary>
    private readonly ConditionalWeakTable<DbConnection, Prepared> _prepared = [];

    private readonly ConcurrentDictionary<Table, (Part Part, string Sql)> _parts = [];

    /// <summary>The tables of the server, and whether each has its index by origin.</summary>
    private volatile Dictionary<string, bool> _tables = [];

    private string LogPosition => database.Engine == Engine.MariaDB ? "@@gtid_slave_pos, @@gtid_binlog_pos" : "@@global.gtid_executed";

    /// <inheritdoc cref="ChangeFeed.Has"/>
    public bool Has(Table table) => _tables.ContainsKey(table.Name);

    /// <summary>Reads which schema steps the server has run, unless it has all that these tables need.</summary>
    public async Task ReadSchemaAsync(IEnumerable<Table> tables, CancellationToken cancel)
    {
        if (tables.All(t => _tables.TryGetValue(t.Name, out var isIndexed) && (isIndexed || t.Followed is null)))
            return;
        const string Sql =
            "SELECT table_name, MAX(index_name = 'by_origin') FROM information_schema.statistics "
            + "WHERE table_schema = DATABASE() GROUP BY 1";
        var found = await database.ReadAsync(c => c.Query<(string, long)>(Sql).ToDictionary(t => t.Item1, t => t.Item2 != 0), cancel);
        // A table that is gone must cause errors. Without it, private things would look public.
        _tables = found.UnionBy(_tables, t => t.Key).ToDictionary();
    }

    /// <summary>A text that changes when transactions are replicated. It reads no table.</summary>
    public Task<string> LogPositionAsync(CancellationToken cancel) =>
        database.ReadAsync(c => c.QueryOnce<string>($"SELECT CONCAT_WS(' ', {LogPosition})")[0], cancel);

    /// <summary>A text that changes when rows arrive. It costs about a sixth of <see cref="BeyondAsync"/> for all tables.</summary>
    /// <remarks><see cref="LogPositionAsync"/> is not enough: for a transaction of its own, MariaDB changes it before the rows are
    /// visible, and a repair does not change it.</remarks>
    public Task<string?> PositionAsync(IReadOnlyList<Table> tables, DateTimeOffset now, CancellationToken cancel)
    {
        var rounded = DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds() / PreparedFor * PreparedFor);
        var wanted = new Prepared(tables, _tables, Uuid7.Horizon(rounded));
        return database.ReadAsync(c => Position(c, wanted), cancel);
    }

    /// <summary>The highest id of each origin in a table, up to <paramref name="last"/>. It only reads the ends of an index.</summary>
    public static Watermarks Newest(DbConnection connection, Table table, Guid last)
    {
        var newest = table.ChangedAt is { } time ? IdAt($"MAX({time})", "''") : "MAX(id)";
        var rows = connection.QueryOnce<(long Node, byte[] Id)>(
            $"SELECT node, {newest} FROM {table.Name} WHERE {UpTo(table, last)} GROUP BY node"
        );
        return rows.Where(r => r.Node != ImportedRow.Origin).Aggregate(Watermarks.None, (marks, r) => marks.With(r.Node, Ids.Of(r.Id)));
    }

    /// <summary>True if an origin has more than so many rows above one id and up to another.</summary>
    public static bool HasMore(DbConnection connection, Table table, long origin, Guid from, Guid to, int rows)
    {
        var range = table.ChangedAt is { } time
            ? $"{time} BETWEEN {Milliseconds(from)} AND {Milliseconds(to)}"
            : $"id > 0x{from:N} AND id <= 0x{to:N}";
        var sql = $"SELECT 1 FROM {table.Name} WHERE node = {origin} AND {range} LIMIT 1 OFFSET {rows}";
        return connection.QueryOnce<long>(sql).Count > 0;
    }

    /// <summary>The first rows after the watermarks of each table.</summary>
    /// <param name="gapOf">The ids of a table and origin that are left out: above the first, up to the second.</param>
    /// <param name="limit">The maximum number of rows of each table.</param>
    public async Task<NewRows> BeyondAsync(
        IReadOnlyDictionary<Table, Watermarks> after,
        Func<Table, long, (Guid From, Guid To)?> gapOf,
        int limit,
        CancellationToken cancel
    )
    {
        var tables = after.Keys.Where(Has).ToList();
        var parts = tables.Select((table, i) => PartOf(table, new(i, after[table], limit, _tables[table.Name]), gapOf)).ToList();
        parts.Add($"(SELECT -1, node, {IdAt("written_at", "''")}, {Columns([])} FROM heartbeat)");
        parts.Add($"(SELECT -2, node, up_to, {Columns([])} FROM read_mark WHERE account_id = {Notes} AND subject_id = {Notes})");
        var sql = string.Join(" UNION ALL ", parts);
        List<(int Table, long Node, byte[] Id, byte[]? A, byte[]? B, byte[]? C)> rows;
        try
        {
            rows = await database.ReadAsync(c => c.QueryOnce<(int, long, byte[], byte[]?, byte[]?, byte[]?)>(sql), cancel);
        }
        catch (DbException e) when (Database.ErrorNumber(e) == NoSuchIndex)
        {
            // An index that was dropped by hand only makes steps slower.
            _tables = _tables.ToDictionary(t => t.Key, _ => false);
            return await BeyondAsync(after, gapOf, limit, cancel);
        }
        var changes = rows.Where(r => r.Table >= 0)
            .Select(r => new RowChange(tables[r.Table], r.Node, Ids.Of(r.Id), [r.A ?? [], r.B ?? [], r.C ?? []]))
            .ToList();
        changes.Sort(Compare);
        // Rows beyond the end of a full table wait, so that none comes before an earlier one of its origin.
        var ends = changes.GroupBy(c => c.Table).Where(table => table.Count() == limit).Select(table => table.Last()).ToList();
        ends.ForEach(end => changes.RemoveAll(c => Compare(c, end) > 0));
        var heartbeats = rows.Where(r => r.Table == -1).ToDictionary(r => r.Node, r => Uuid7.TimeOf(Ids.Of(r.Id)));
        var restarts = rows.Where(r => r.Table == -2).Select(r => (r.Node, Ids.Of(r.Id))).ToList();
        return new(changes, ends.Count > 0, heartbeats, restarts);
    }

    /// <summary>Parsing takes about half of the time. The driver would keep each text that it prepares, so the statement has a name, and
    /// replaces the last one.</summary>
    private string? Position(DbConnection connection, Prepared wanted)
    {
        try
        {
            if (!_prepared.TryGetValue(connection, out var known) || known != wanted)
            {
                _prepared.Remove(connection);
                using var command = connection.CreateCommand();
                command.CommandText = $"PREPARE feed_position FROM '{Sql().Replace("'", "''", StringComparison.Ordinal)}'";
                command.ExecuteNonQuery();
                _prepared.Add(connection, wanted);
            }
            return connection.QueryOnce<string>("EXECUTE feed_position").FirstOrDefault();
        }
        catch (DbException e) when (PreparedSql.IsRefusal(e))
        {
            return connection.QueryOnce<string>(Sql()).FirstOrDefault();
        }

        string Sql()
        {
            var ends = string.Concat(wanted.Tables.Where(Has).Select(t => $", {End(t, wanted.Horizon)}"));
            return $"SELECT HEX(CONCAT_WS(_binary ' ', {LogPosition}{ends}))";
        }
    }

    private static string End(Table table, Guid last) => $"(SELECT MAX(id) FROM {table.Name} WHERE id <= 0x{last:N})";

    private static int Compare(RowChange a, RowChange b) => a.Origin == b.Origin ? a.Id.CompareTo(b.Id) : a.Origin.CompareTo(b.Origin);

    /// <summary>Most tables have had no row since the last statement, so their part of it is the same.</summary>
    private string PartOf(Table table, Part part, Func<Table, long, (Guid From, Guid To)?> gapOf)
    {
        var hasGap = part.After.Origins.Any(origin => gapOf(table, origin.Key) is not null);
        if (!hasGap && _parts.TryGetValue(table, out var known) && known.Part == part)
            return known.Sql;
        var sql = $"(SELECT {part.Number}, {Beyond(table, part, gapOf)} LIMIT {part.Limit})";
        if (!hasGap)
            _parts[table] = (part, sql);
        return sql;
    }

    private static string Beyond(Table table, Part part, Func<Table, long, (Guid From, Guid To)?> gapOf)
    {
        var after = part.After;
        var id = table.ChangedAt is null ? "id" : IdAt(table.ChangedAt, "SUBSTRING(id, 5, 10)");
        var ranges = after.Origins.Select(o =>
            gapOf(table, o.Key) is var (first, last) && last > o.Value
                ? $"{Above(o.Key, o.Value)} AND {id} <= 0x{first:N}{Above(o.Key, last)}"
                : Above(o.Key, o.Value)
        );
        var known = string.Join(',', after.Origins.Select(o => o.Key).Append(ImportedRow.Origin));
        return $"node, {id}, {Columns(table.Followed!)} FROM {table.Name} {(part.IsIndexed ? "FORCE INDEX (by_origin)" : "")} "
            + $"WHERE (node NOT IN ({known}){string.Concat(ranges)}) AND {UpTo(table, ValidId.Last)} "
            + $"ORDER BY node, {table.ChangedAt ?? "id"}";

        string Above(long origin, Guid mark) =>
            $" OR node = {origin} AND {id} > 0x{mark:N}"
            + (table.ChangedAt is null ? "" : $" AND {table.ChangedAt} >= {Milliseconds(mark)}");
    }

    private static string Columns(IReadOnlyList<string> followed) =>
        string.Join(", ", followed.Select(c => $"CAST({c} AS BINARY)").Concat(Enumerable.Repeat("NULL", MaxColumns - followed.Count)));

    private static string UpTo(Table table, Guid last) =>
        table.ChangedAt is { } time ? $"{time} BETWEEN 0 AND {Milliseconds(last)}" : $"id BETWEEN {ValidId.FirstSql} AND 0x{last:N}";

    private static long Milliseconds(Guid id) => Uuid7.TimeOf(id).ToUnixTimeMilliseconds();

    private static string IdAt(string milliseconds, string rest) =>
        $"RPAD(CONCAT(UNHEX(LPAD(HEX({milliseconds}), 12, '0')), {rest}), 16, 0x00)";

    /// <summary>What the part of a table depends on. The watermarks are compared by reference.</summary>
    private readonly record struct Part(int Number, Watermarks After, int Limit, bool IsIndexed);

    /// <summary>What the statement for the position depends on. The collections are compared by reference.</summary>
    private sealed record Prepared(IReadOnlyList<Table> Tables, Dictionary<string, bool> Schema, Guid Horizon);
}
