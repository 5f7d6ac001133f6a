using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Tables;
using Dapper;

namespace Connect.RingDaemon.Convergence;

/// <summary>Reads counts and digests of key ranges from this node's own server. Every statement is limited: by a number of rows, or to
/// reading an index.</summary>
public sealed class RangeReader(Database database, NodeSettings settings) : IRangeReader
{
    /// <summary>The number of rows read in one statement, which takes the server about 50 ms.</summary>
    public const int SliceRows = 16_384;

    /// <summary>Tables with at most this many rows are read together. All of them then have about as many rows as a slice.</summary>
    public const int SmallRows = 500;

    /// <summary>Counting a million rows by an index takes a quarter of a second, and reading a slice takes less. A server that needs longer
    /// than this has a problem.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private readonly IDialect _dialect = Dialect.Of(settings.Database.Engine);
    private readonly RowColumns _columns = new();

    /// <remarks>Null if the account has lost the right to read them.</remarks>
    public Task<ModificationCounters?> CountersAsync(CancellationToken cancel, string? table = null) =>
        database.RunAsync(
            connection =>
            {
                try
                {
                    return _dialect.Counters(connection, settings.Database.Schema, table);
                }
                catch (DbException e) when (Database.ErrorNumber(e) is AccessDenied or TableAccessDenied or UnknownTable)
                {
                    return null;
                }
            },
            Deadline,
            cancel
        );

    /// <remarks>Reads only an index; without a condition the smallest one.</remarks>
    public Task<List<PrefixCount>> CountAsync(string table, UInt128 from, int digits, CancellationToken cancel) =>
        database.RunAsync(
            connection =>
                connection
                    .Query<(string Prefix, long Rows)>(
                        $"""
                        SELECT {Digits(digits)} AS p, COUNT(*)
                        FROM {TableRows.Quoted(settings, table)}{(from == 0 ? "" : " WHERE id >= @from")}
                        GROUP BY p
                        ORDER BY p
                        """,
                        new { from = KeyPrefix.Bytes(from) }
                    )
                    .Select(r => new PrefixCount(KeyPrefix.Parse(r.Prefix), r.Rows))
                    .ToList(),
            Deadline,
            cancel
        );

    /// <remarks>Has no WHERE clause, because the server would then read whole rows by the primary key instead of the smallest
    /// index.</remarks>
    public Task<long> CountBeforeAsync(string table, UInt128 key, CancellationToken cancel) =>
        database.RunAsync(
            connection =>
                connection.ExecuteScalar<long>(
                    $"SELECT COALESCE(SUM(id < @key), 0) FROM {TableRows.Quoted(settings, table)}",
                    new { key = KeyPrefix.Bytes(key) }
                ),
            Deadline,
            cancel
        );

    public Task<long> CountBetweenAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel) =>
        database.RunAsync(
            connection =>
                connection.ExecuteScalar<long>(
                    $"SELECT COUNT(*) FROM {TableRows.Quoted(settings, table)} WHERE id BETWEEN @first AND @last",
                    new { first = KeyPrefix.Bytes(first), last = KeyPrefix.Bytes(last) }
                ),
            Deadline,
            cancel
        );

    public Task<List<PrefixDigest>> DigestAsync(string table, UInt128 first, UInt128 last, int digits, CancellationToken cancel) =>
        database.RunAsync(
            connection =>
                connection
                    .Query<(string Prefix, long Rows, ulong Digest)>(
                        $"""
                        SELECT {Digits(digits)} AS p, COUNT(*), {DigestOf(
                            _columns.Read(connection, settings.Database.Schema, table).Digest
                        )}
                        FROM {TableRows.Quoted(settings, table)} WHERE id BETWEEN @first AND @last GROUP BY p ORDER BY p
                        """,
                        new { first = KeyPrefix.Bytes(first), last = KeyPrefix.Bytes(last) }
                    )
                    .Select(r => new PrefixDigest(KeyPrefix.Parse(r.Prefix), new(r.Rows, r.Digest)))
                    .ToList(),
            Deadline,
            cancel
        );

    public Task<Dictionary<string, List<PrefixDigest>>> DigestSmallAsync(IReadOnlyCollection<string> tables, CancellationToken cancel) =>
        database.RunAsync<Dictionary<string, List<PrefixDigest>>>(
            connection =>
            {
                var rows = _columns.Read(connection, settings.Database.Schema, tables).ToDictionary(t => t.Table, t => t.Digest);
                if (rows.Count == 0)
                    return [];
                var queries = rows.Select(row =>
                    $"""
                        SELECT '{row.Key}', p, COUNT(*), {DigestOf("d")}
                        FROM (
                          SELECT {Digits(1)} AS p, {row.Value} AS d FROM {TableRows.Quoted(settings, row.Key)} ORDER BY id LIMIT {SmallRows
                            + 1}
                        ) r GROUP BY p
                        """
                );
                var parts = connection
                    .Query<(string Table, string Prefix, long Rows, ulong Digest)>($"{string.Join(" UNION ALL ", queries)} ORDER BY p")
                    .ToLookup(r => r.Table, r => new PrefixDigest(KeyPrefix.Parse(r.Prefix), new(r.Rows, r.Digest)));
                return rows.Keys.Where(t => parts[t].Sum(p => p.Sum.Rows) <= SmallRows).ToDictionary(t => t, t => parts[t].ToList());
            },
            Deadline,
            cancel
        );

    /// <remarks>About <see cref="SliceRows"/> rows.</remarks>
    public Task<Slice?> SliceAsync(string table, UInt128 from, CancellationToken cancel) =>
        database.RunAsync<Slice?>(
            connection =>
            {
                byte[]? At(string order, int offset) =>
                    connection.ExecuteScalar<byte[]?>(
                        $"SELECT id FROM {TableRows.Quoted(settings, table)} WHERE id >= @from ORDER BY id {order} LIMIT 1 OFFSET {offset}",
                        new { from = KeyPrefix.Bytes(from) }
                    );
                if (At("ASC", 0) is not { } first)
                    return null;
                var beyond = At("ASC", SliceRows);
                return Slice.Of(from, KeyPrefix.Key(first), KeyPrefix.Key(beyond ?? At("DESC", 0) ?? first), more: beyond is not null);
            },
            Deadline,
            cancel
        );

    /// <summary>SQL for <see cref="RangeDigest.Digest"/> of a group of rows.</summary>
    /// <param name="row">SQL for the digest of one row.</param>
    internal static string DigestOf(string row) => $"BIT_XOR(CAST(CONV(LEFT({row}, 16), 16, 10) AS UNSIGNED))";

    private static string Digits(int digits) => $"LOWER(LEFT(HEX(id), {digits}))";

    private const int AccessDenied = 1227;
    private const int TableAccessDenied = 1142;
    private const int UnknownTable = 1109;
}
