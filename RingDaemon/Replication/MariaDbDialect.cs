using System.Data.Common;
using System.Globalization;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>MariaDB 10.11 and later. It has no <c>gtid_executed</c>, and each of its variables is incomplete:
/// <list type="bullet">
/// <item><c>gtid_slave_pos</c>: replicated and committed transactions, without the server's own.</item>
/// <item><c>gtid_binlog_pos</c>: the end of the binary log, with own and replicated transactions. Transactions from before the log's start
/// are missing, and new ones appear shortly before they are flushed.</item>
/// <item><c>gtid_current_pos</c>: <c>gtid_slave_pos</c> plus log entries with the <em>current</em> server id. Transactions of an earlier
/// identity are missing.</item>
/// </list>
/// So a position is the union of the first two. For an acknowledgement, replicated domains are taken only from
/// <c>gtid_slave_pos</c>.</summary>
internal sealed class MariaDbDialect : IDialect
{
    /// <summary>A procedure that lists the binary logs, because the account Peer has no right to do that directly.</summary>
    public const string LogListProcedure = "connect_binary_logs";

    /// <summary>A procedure that ends the applier's current change of rows if it is in another schema. Replication then stops.</summary>
    public const string EndForeignChangeProcedure = "end_foreign_change";

    public ServerIdentity Identity(DbConnection connection)
    {
        var (version, id, domain) = connection.QuerySingle<(string, uint, uint)>(
            "SELECT VERSION(), @@GLOBAL.server_id, @@GLOBAL.gtid_domain_id"
        );
        return new(Engine.MariaDB, "MariaDB " + version.Split('-')[0], id, domain.ToString());
    }

    public GtidSet Executed(DbConnection connection) => GtidSet.Parse(Engine.MariaDB, ExecutedText(connection));

    /// <remarks>Own transactions that came back around the ring stay in <c>gtid_slave_pos</c> after a reset.</remarks>
    public GtidSet Sendable(DbConnection connection)
    {
        var (slave, binlog, domain) = connection.QuerySingle<(string, string, string)>(
            "SELECT @@GLOBAL.gtid_slave_pos, @@GLOBAL.gtid_binlog_pos, CAST(@@GLOBAL.gtid_domain_id AS CHAR)"
        );
        var replicated = Parse(slave);
        return Parse(binlog).Union(replicated.Except(replicated.Only(domain)));
    }

    /// <summary>The executed transactions as text with server ids, as <c>gtid_slave_pos</c> needs them.</summary>
    public static string ExecutedText(DbConnection connection)
    {
        var (binlog, slave) = connection.QuerySingle<(string, string)>("SELECT @@GLOBAL.gtid_binlog_pos, @@GLOBAL.gtid_slave_pos");
        return MariaDbGtids.Merge(binlog, slave);
    }

    /// <summary>MariaDB has no <c>gtid_purged</c>. But every binary log starts with a Gtid_list event: the last transaction of each domain
    /// before that file. So the list of the oldest file contains what can no longer be sent, and <c>BINLOG_GTID_POS(file, 4)</c> reads it.
    /// Seeding writes its position there (<c>gtid_binlog_state</c>), so seeded rows count as purged. Domains of <c>gtid_slave_pos</c> that
    /// are in no log count as purged too.</summary>
    public GtidSet Purged(DbConnection connection, string schema)
    {
        for (var attempt = 1; ; attempt++)
        {
            // The oldest log can be purged between the two statements. The position is null then, and the next attempt finds another oldest
            // log.
            var oldest = connection
                .Query($"CALL `{schema}`.{LogListProcedure}()")
                .Cast<IDictionary<string, object>>()
                .Select(row => (string)row["Log_name"])
                .First();
            var (start, binlog, slave) = connection.QuerySingle<(string?, string, string)>(
                "SELECT BINLOG_GTID_POS(@oldest, 4), @@GLOBAL.gtid_binlog_pos, @@GLOBAL.gtid_slave_pos",
                new { oldest }
            );
            if (start is null && attempt < 3)
                continue;
            var logged = Parse(binlog);
            var purged = Parse(start);
            foreach (var domain in Parse(slave).Origins.Where(domain => logged[domain].IsEmpty))
                purged = purged.Union(Parse(slave).Only(domain));
            return purged;
        }
    }

    public string? LogStart(DbConnection connection, string log) =>
        connection.ExecuteScalar<string?>("SELECT BINLOG_GTID_POS(@log, 4)", new { log });

    public uint KeepsSeconds(DbConnection connection) => connection.ExecuteScalar<uint>("SELECT @@GLOBAL.binlog_expire_logs_seconds");

    public GtidSet WaitAndRead(DbConnection connection, GtidSet position, string? ownOrigin, TimeSpan timeout, RowLookup rows)
    {
        // MASTER_GTID_WAIT checks only gtid_slave_pos, so it would never return for the server's own transactions.
        var foreign = ownOrigin is null ? position : position.Except(position.Only(ownOrigin));
        const string Variables = "@@GLOBAL.gtid_slave_pos, @@GLOBAL.gtid_binlog_pos, @@GLOBAL.gtid_domain_id";
        var values = rows.After(connection, "MASTER_GTID_WAIT", foreign, timeout, Variables);
        return Parse(values[0]).Union(Parse(values[1]).Only(values[2]));
    }

    public ModificationCounters Counters(DbConnection connection, string schema, string? table) =>
        ModificationCounters.Read(connection, schema, table, "INNODB_SYS_TABLESTATS");

    private static GtidSet Parse(string? text) => GtidSet.Parse(Engine.MariaDB, text);
}
