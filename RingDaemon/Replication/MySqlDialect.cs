using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>MySQL 8.4 and later, which maintains the exact sets <c>gtid_executed</c> and <c>gtid_purged</c>.</summary>
internal sealed class MySqlDialect : IDialect
{
    public ServerIdentity Identity(DbConnection connection)
    {
        var (version, id, uuid) = connection.QuerySingle<(string, uint, string)>(
            "SELECT VERSION(), @@GLOBAL.server_id, @@GLOBAL.server_uuid"
        );
        return new(Engine.MySQL, "MySQL " + version.Split('-')[0], id, uuid.ToLowerInvariant());
    }

    public GtidSet Executed(DbConnection connection) =>
        GtidSet.Parse(Engine.MySQL, connection.ExecuteScalar<string>("SELECT @@GLOBAL.gtid_executed"));

    public GtidSet Purged(DbConnection connection, string schema) =>
        GtidSet.Parse(Engine.MySQL, connection.ExecuteScalar<string>("SELECT @@GLOBAL.gtid_purged"));

    public string? LogStart(DbConnection connection, string log) =>
        connection
            .Query($"SHOW BINLOG EVENTS IN '{log.Replace("'", "''", StringComparison.Ordinal)}' LIMIT 2")
            .Cast<IDictionary<string, object>>()
            .Where(row => row["Event_type"] is "Previous_gtids")
            .Select(row => (string)row["Info"])
            .FirstOrDefault();

    public uint KeepsSeconds(DbConnection connection) =>
        connection.ExecuteScalar<uint>("SELECT IF(@@GLOBAL.binlog_expire_logs_auto_purge, @@GLOBAL.binlog_expire_logs_seconds, 0)");

    public GtidSet WaitAndRead(DbConnection connection, GtidSet position, string? ownOrigin, TimeSpan timeout, RowLookup rows) =>
        GtidSet.Parse(Engine.MySQL, rows.After(connection, "WAIT_FOR_EXECUTED_GTID_SET", position, timeout, "@@GLOBAL.gtid_executed")[0]);

    public ModificationCounters Counters(DbConnection connection, string schema, string? table)
    {
        connection.Execute("SET SESSION information_schema_stats_expiry = 0"); // otherwise the time of the last change can be a day old
        return ModificationCounters.Read(connection, schema, table, "INNODB_TABLESTATS");
    }
}
