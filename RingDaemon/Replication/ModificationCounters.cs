using System.Data.Common;
using System.Globalization;
using Connect.Node.Database;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>InnoDB's counters of one table. They exist only in the server's memory.</summary>
/// <param name="TableId">Changes when the table is rebuilt.</param>
/// <param name="Initialised">False if the server has just opened the table and has no counters yet.</param>
/// <param name="Modified">Rows inserted, updated and deleted since <paramref name="StatisticsAt"/>, logged or not. Some rolled-back changes
/// count twice.</param>
/// <param name="UpdatedAt">The time of the last committed change on the server's clock, in whole seconds; null if there was none since its
/// start.</param>
/// <param name="StatisticsAt">The time of the last update of the statistics, which resets <paramref name="Modified"/>; on the server's
/// clock, in whole seconds.</param>
public sealed record TableCounters(
    string Table,
    ulong TableId,
    bool Initialised,
    long Modified,
    DateTime? UpdatedAt,
    DateTime? StatisticsAt
);

/// <summary>The counters of tables of the board, with values that show whether they were reset.</summary>
/// <param name="Now">The server's clock.</param>
/// <param name="Uptime">Time since the server started, in whole seconds.</param>
/// <param name="Flushes">The number of FLUSH commands since the start. FLUSH TABLES can reset the counters.</param>
/// <param name="InFlight">Open transactions with modified rows, which are counted but not visible. InnoDB updates this list only if it was
/// not read for 0.1 s.</param>
public sealed record ModificationCounters(DateTime Now, TimeSpan Uptime, long Flushes, long InFlight, IReadOnlyList<TableCounters> Tables)
{
    /// <summary>Wait this long after the last read to get a current value of <see cref="InFlight"/>.</summary>
    public static readonly TimeSpan InFlightIsFreshAfter = TimeSpan.FromMilliseconds(120);

    /// <summary>Reads the counters in three round trips. Needs the right PROCESS, and SELECT on <c>mysql.innodb_table_stats</c>.</summary>
    /// <param name="connection">A connection to the server.</param>
    /// <param name="schema">The board's schema.</param>
    /// <param name="table">Null for all tables. On MySQL, the work for all grows with the square of their number.</param>
    /// <param name="view">The engine's name for the InnoDB view with the counters.</param>
    internal static ModificationCounters Read(DbConnection connection, string schema, string? table, string view)
    {
        // If the clock was set back to before the server's start, the uptime is a negative number that is printed without a sign.
        var status = connection
            .Query<(string Name, string Value)>("SHOW GLOBAL STATUS WHERE Variable_name IN ('Uptime', 'Com_flush', 'Flush_commands')")
            .ToDictionary(
                s => s.Name,
                s => unchecked((long)Int128.Parse(s.Value, CultureInfo.InvariantCulture)),
                StringComparer.OrdinalIgnoreCase
            );
        var inFlight = CountInFlight(connection);
        var rows = connection
            .Query<Counter>(
                $"""
                SELECT NOW() AS Now, t.TABLE_NAME AS Name, s.TABLE_ID AS Id,
                       s.STATS_INITIALIZED IN ('1', 'Initialized') AS Initialised, s.MODIFIED_COUNTER AS Modified,
                       t.UPDATE_TIME AS UpdatedAt, p.last_update AS StatisticsAt
                FROM information_schema.{view} s
                JOIN information_schema.TABLES t ON t.TABLE_SCHEMA = @schema AND s.NAME = CONCAT(@schema, '/', t.TABLE_NAME)
                LEFT JOIN mysql.innodb_table_stats p ON p.database_name = @schema AND p.table_name = t.TABLE_NAME
                {(table is null ? "" : "WHERE t.TABLE_NAME = @table")}
                """,
                new { schema, table }
            )
            .AsList();
        return new(
            rows.Count > 0 ? rows[0].Now : default,
            TimeSpan.FromSeconds(status["Uptime"]),
            status["Com_flush"] + status.GetValueOrDefault("Flush_commands"),
            inFlight,
            [.. rows.Select(r => new TableCounters(r.Name, r.Id, r.Initialised, r.Modified, r.UpdatedAt, r.StatisticsAt))]
        );
    }

    private static long CountInFlight(DbConnection connection)
    {
        try
        {
            return connection.ExecuteScalar<long>("SELECT COUNT(*) FROM information_schema.INNODB_TRX WHERE trx_rows_modified > 0");
        }
        catch (DbException e) when (Database.ErrorNumber(e) == CannotConvertString)
        {
            return 1; // MySQL cannot show the text of a statement that contains binary data, so at least one is running
        }
    }

    private const int CannotConvertString = 3854;

    private sealed class Counter
    {
        public DateTime Now { get; init; }

        public string Name { get; init; } = "";

        public ulong Id { get; init; }

        public bool Initialised { get; init; }

        public long Modified { get; init; }

        public DateTime? UpdatedAt { get; init; }

        public DateTime? StatisticsAt { get; init; }
    }
}
