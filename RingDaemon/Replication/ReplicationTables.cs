using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>
/// The system tables in which a server stores the state of its replication. A <c>DROP TABLE</c> of one is replicated, and then no node can
/// replicate. Their rows are not needed, because the binary log has the position. Their columns depend on the server's version, so each
/// server keeps an empty spare copy from which it can create the table again.
/// </summary>
internal static class ReplicationTables
{
    /// <summary>Creates missing tables from their spare copies, and missing or outdated spare copies from the tables.</summary>
    public const string Procedure = "restore_replication_tables";

    /// <summary>The body of <see cref="Procedure"/>. Its changes are not written to the binary log.</summary>
    public static string Body(Engine engine) =>
        "DECLARE actual, spare INT; DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN SET SESSION sql_log_bin = 1; RESIGNAL; END; "
        + $"SET SESSION sql_log_bin = 0; {string.Concat(Of(engine).Select(Statements))}SET SESSION sql_log_bin = 1;";

    /// <summary>Calls <see cref="Procedure"/>. Its failure is no error.</summary>
    public static void Restore(DbConnection connection, string schema)
    {
        try
        {
            connection.Execute($"CALL `{schema}`.{Procedure}()");
        }
        catch (DbException e) when (Database.ErrorNumber(e) > 0)
        {
            // If a table is really missing, the change of the source reports it.
        }
    }

    private static (string Table, string Key)[] Of(Engine engine) =>
        engine == Engine.MariaDB
            ? [("gtid_slave_pos", "domain_id, sub_id")]
            : [("slave_master_info", "Channel_name"), ("slave_relay_log_info", "Channel_name"), ("slave_worker_info", "Channel_name, Id")];

    private static string Statements((string Table, string Key) needed)
    {
        var (table, spare) = (needed.Table, $"connect_spare_{needed.Table}");
        // MySQL refuses CREATE TABLE ... LIKE for its own tables.
        return $"SET actual = {ColumnCount(table)}, spare = {ColumnCount(spare)}; "
            + $"IF actual = 0 AND spare > 0 THEN CREATE TABLE mysql.{table} LIKE mysql.{spare}; "
            + $"ELSEIF actual > spare THEN DROP TABLE IF EXISTS mysql.{spare}; "
            + $"CREATE TABLE mysql.{spare} (PRIMARY KEY ({needed.Key})) ENGINE = InnoDB SELECT * FROM mysql.{table} LIMIT 0; END IF; ";
    }

    private static string ColumnCount(string table) =>
        $"(SELECT COUNT(*) FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = '{table}')";
}
