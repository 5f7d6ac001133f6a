using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.BoardWeb.Data.Heartbeats;

/// <summary>
/// Proves that pages can be read and a post could be written, with the tables and columns that posts use. Throws the server's error if not.
/// <para>
/// An INSERT of no rows finds most faults: read-only servers, locked tables, missing columns and rights. Rows are inserted, and rolled
/// back, only if there is a sign of another fault: InnoDB counts such rows as modified, and then the continuous check reads the whole
/// table again (docs/adr/0012).
/// </para>
/// </summary>
public sealed class PostProbe
{
    private const int LockWaitTimeout = 1205;
    private const int LockNotAvailable = 3572; // MySQL's answer to NOWAIT

    /// <summary>Many posts need further tables, for tokens, mentions or files. A lock on any table can stop replication.</summary>
    private static readonly string[] AllTables = [.. BoardSchema.Tables, .. BoardSchema.Changing];

    private static readonly string OpenAllTables = $"SELECT 1 FROM {string.Join(',', AllTables)} WHERE FALSE";

    private static readonly string OpenAllTablesToWrite = string.Concat(
        AllTables.Select(t => $"INSERT INTO {t} SELECT * FROM {t} WHERE FALSE;")
    );

    private readonly Engine _engine;
    private readonly Uuid7 _ids;
    private readonly IReadOnlyList<NewRow> _written;
    private readonly string _insertNothing;
    private readonly string _lockNewest;
    private readonly string _readNoRows;
    private readonly HashSet<string> _knownColumns;

    /// <summary>Rows could not be inserted the last time, so the next probe inserts rows too.</summary>
    private bool _doubtful;

    /// <param name="engine">The server's.</param>
    /// <param name="ids">Makes the ids of the rows that are rolled back.</param>
    /// <param name="written">The rows of a new topic. Their values do not matter.</param>
    public PostProbe(Engine engine, Uuid7 ids, IReadOnlyList<NewRow> written)
    {
        (_engine, _ids, _written) = (engine, ids, written);
        _insertNothing = string.Concat(
            written.Select(row =>
                $"INSERT INTO {row.Table.Name} ({Columns(row)}) "
                + $"SELECT NULL,NULL{string.Concat(row.Table.Columns.Select(_ => ",NULL"))} FROM DUAL WHERE FALSE;"
            )
        );
        // In one packet, because each round trip wakes a thread of the server and one of this program.
        _lockNewest =
            "SELECT MAX(id) INTO @newest FROM post; SELECT 1 FROM post WHERE id = @newest "
            + (engine == Engine.MariaDB ? "LOCK IN SHARE MODE NOWAIT" : "FOR SHARE NOWAIT");
        _readNoRows = $"SELECT * FROM {string.Join(',', written.Select(row => row.Table.Name))} LIMIT 0";
        _knownColumns = [.. written.SelectMany(row => Columns(row).Split(',').Select(column => $"{row.Table.Name}.{column}"))];
        // The tables and columns that every page needs.
        NewRow[] read =
        [
            new NewAccount(Guid.Empty, "", ""),
            new NewChannel(Guid.Empty, Guid.Empty, "", ""),
            new NewDecision(Guid.Empty, Guid.Empty, "", "", Guid.Empty, ""),
            .. written,
        ];
        ReadPages = string.Join(',', read.Select(row => $"EXISTS (SELECT {Columns(row)} FROM {row.Table.Name})"));
    }

    /// <summary>Columns of a query that reads each table that every page needs.</summary>
    public string ReadPages { get; }

    /// <param name="connection">In autocommit mode.</param>
    /// <param name="doubtful">Posts failed lately.</param>
    public void Write(DbConnection connection, bool doubtful)
    {
        connection.Execute(_insertNothing);
        WaitForLocks(connection, OpenAllTables);
        _doubtful |= doubtful;
        if (!_doubtful && !NewestPostIsLocked(connection) && !LacksValues(connection))
            return;
        _doubtful = true;
        InsertAndRollBack(connection);
        WaitForLocks(connection, OpenAllTablesToWrite);
        _doubtful = false;
    }

    private static void WaitForLocks(DbConnection connection, string statements)
    {
        try
        {
            connection.Execute(statements);
        }
        catch (DbException e)
            when (Node.Database.Database.ErrorNumber(e) != LockWaitTimeout && connection.State == System.Data.ConnectionState.Open)
        {
            // The daemon reports missing and changed tables. Most posts may not need them.
        }
    }

    /// <summary>Posts never change, so no transaction locks the newest one for long. One that does may lock all of them, and the place
    /// after them.</summary>
    private bool NewestPostIsLocked(DbConnection connection)
    {
        try
        {
            connection.Execute(_lockNewest);
            return false;
        }
        catch (DbException e) when (Node.Database.Database.ErrorNumber(e) is LockWaitTimeout or LockNotAvailable)
        {
            return true;
        }
    }

    /// <summary>MySQL refuses a missing value only when there is a row.</summary>
    private bool LacksValues(DbConnection connection) =>
        _engine == Engine.MySQL
        && HasUnknownColumn(connection)
        && connection.ExecuteScalar<long>(
            """
            SELECT COUNT(*) FROM information_schema.COLUMNS
            WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME IN @tables AND IS_NULLABLE = 'NO' AND COLUMN_DEFAULT IS NULL
              AND CONCAT(TABLE_NAME, '.', COLUMN_NAME) NOT IN @known
            """,
            new { tables = _written.Select(row => row.Table.Name), known = _knownColumns }
        ) > 0;

    /// <summary>The header of an empty result names all columns. On MySQL, this costs a fraction of a query of the
    /// information_schema.</summary>
    private bool HasUnknownColumn(DbConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = _readNoRows;
        using var reader = command.ExecuteReader();
        return reader.GetColumnSchema().Any(column => !_knownColumns.Contains($"{column.BaseTableName}.{column.ColumnName}"));
    }

    private void InsertAndRollBack(DbConnection connection)
    {
        connection.Execute("START TRANSACTION");
        try
        {
            foreach (var row in _written)
            {
                var values = new DynamicParameters(new { id = Uuid7.ToBytes(_ids.Next()) });
                for (var i = 0; i < row.Values.Length; i++)
                    values.Add($"v{i}", row.Values[i]);
                var names = string.Concat(row.Values.Select((_, i) => $",@v{i}"));
                connection.Execute($"INSERT INTO {row.Table.Name} ({Columns(row)}) VALUES (@id,@@server_id{names})", values);
            }
        }
        finally
        {
            if (connection.State == System.Data.ConnectionState.Open)
                connection.Execute("ROLLBACK");
        }
    }

    private static string Columns(NewRow row) => $"id,node,{string.Join(',', row.Table.Columns.Select(c => c.Name))}";
}
