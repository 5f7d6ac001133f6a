using System.Data.Common;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>This node's own server if it is MySQL 8.4 or later.</summary>
public sealed partial class MySqlReplication(DatabaseSettings settings, Account daemon) : OwnServer(new MySqlDialect(), settings, daemon)
{
    /// <summary>A server that lacks at least this many transactions uses <see cref="OptionFile.CatchUpAppliers"/>. Fewer are applied within
    /// seconds.</summary>
    public const int Much = 5_000;

    /// <summary>If starting many appliers takes longer (5.5 s were measured on a busy machine), the next start uses fewer. 2 s, because a
    /// change of source may take 5 s.</summary>
    private static readonly TimeSpan StartMayTake = TimeSpan.FromSeconds(2);

    private volatile bool _manyStartSlowly;

    private protected override IReadOnlyList<RequiredSetting> Wanted => RequiredSettings.MySql;

    private protected override ReplicaStatus ReadStatus(DbConnection connection) =>
        WithError(connection, ReadRow(connection, second: false));

    private protected override ReplicaStatus ReadSecondStatus(DbConnection connection) => ReadRow(connection, second: true);

    private static ReplicaStatus ReadRow(DbConnection connection, bool second) =>
        StatusOf(ReplicaRow.Read(connection, "SHOW REPLICA STATUS", second));

    private static ReplicaStatus StatusOf(ReplicaRow? row) =>
        row?.ToStatus(
            host: "Source_Host",
            port: "Source_Port",
            receiver: "Replica_IO_Running",
            applier: "Replica_SQL_Running",
            lag: "Seconds_Behind_Source",
            received: "Retrieved_Gtid_Set",
            readUpTo: row.Place("Source_Log_File", "Read_Source_Log_Pos")
        )
        ?? ReplicaStatus.None;

    private protected override NewestLog ReadLog(DbConnection connection)
    {
        using var answers = connection.QueryMultiple("SHOW BINARY LOG STATUS; SELECT @@GLOBAL.gtid_executed, @@GLOBAL.server_uuid");
        return NewestLog.Read(answers);
    }

    private protected override void StopReceiver(DbConnection connection) => connection.Execute("STOP REPLICA IO_THREAD FOR CHANNEL ''");

    private protected override bool Drain(DbConnection connection, TimeSpan limit, CancellationToken cancel)
    {
        var row = ReplicaRow.Read(connection, "SHOW REPLICA STATUS");
        if (row is not null && row["Replica_IO_Running"] != "No")
        {
            StopReceiver(connection);
            row = ReplicaRow.Read(connection, "SHOW REPLICA STATUS");
        }
        var since = Stopwatch.GetTimestamp();
        for (; row is not null && row["Replica_SQL_Running"] == "Yes"; row = ReplicaRow.Read(connection, "SHOW REPLICA STATUS"))
        {
            var missing = NotApplied(row);
            var left = limit - Stopwatch.GetElapsedTime(since);
            if (missing.IsEmpty || left <= TimeSpan.Zero || cancel.IsCancellationRequested)
                return true;
            connection.ExecuteScalar<int?>(
                "SELECT WAIT_FOR_EXECUTED_GTID_SET(@missing, @seconds)",
                new { missing = missing.ToString(), seconds = Math.Clamp(left.TotalSeconds, 0.001, 0.1) }
            );
        }
        return false;
    }

    private static GtidSet NotApplied(ReplicaRow row) =>
        GtidSet.Parse(Engine.MySQL, row["Retrieved_Gtid_Set"]).Except(GtidSet.Parse(Engine.MySQL, row["Executed_Gtid_Set"]));

    private protected override void Point(DbConnection connection, ServerAddress source, Account replication, ServerTls tls, long lacking)
    {
        if (lacking < Much && CanKeepAppliers(connection, source))
        {
            ChangeSource(connection, channel: "", source, replication, tls, onlyReceiver: true);
            connection.Execute("START REPLICA");
            return;
        }
        StopApplier(connection);
        ChangeSource(connection, channel: "", source, replication, tls);
        Start(connection, many: lacking >= Much && !_manyStartSlowly);
    }

    /// <summary>Stopping and starting the appliers is most of the time of a change. They can go on if they have applied all complete
    /// transactions; they roll a partial one back when the new source begins. A change to the same source is a repair, and restarts
    /// everything.</summary>
    private static bool CanKeepAppliers(DbConnection connection, ServerAddress source) =>
        ReplicaRow.Read(connection, "SHOW REPLICA STATUS") is { } row
        && StatusOf(row) is { Applying: true, Receiving: false, Connecting: false } status
        && status.Source != source
        && row["Auto_Position"] == "1"
        && NotApplied(row).IsEmpty
        && ReadRow(connection, second: true).Source is null
        && connection.ExecuteScalar<int>("SELECT @@GLOBAL.replica_parallel_workers") != OptionFile.CatchUpAppliers;

    /// <remarks>The channel has one applier. With several, each channel could own a transaction for which the other one waits.</remarks>
    private protected override void PointSecond(DbConnection connection, ServerAddress source, Account replication, ServerTls tls)
    {
        ChangeSource(connection, ReplicaRow.SecondChannel, source, replication, tls);
        var appliers = connection.ExecuteScalar<int>("SELECT @@GLOBAL.replica_parallel_workers");
        try
        {
            connection.Execute($"SET GLOBAL replica_parallel_workers = 1; START REPLICA FOR CHANNEL '{ReplicaRow.SecondChannel}'");
        }
        finally
        {
            connection.Execute($"SET GLOBAL replica_parallel_workers = {appliers}");
        }
    }

    private protected override void RemoveSecond(DbConnection connection)
    {
        if (ReadSecondStatus(connection).Source is null)
            return;
        // If this kills the workers of the first channel too, the daemon starts that one again.
        StopReplication(connection, $"STOP REPLICA FOR CHANNEL '{ReplicaRow.SecondChannel}'", KillIdleWorkers);
        connection.Execute($"RESET REPLICA ALL FOR CHANNEL '{ReplicaRow.SecondChannel}'");
    }

    /// <remarks>GTID_ONLY turns off file positions, which each applier would write with every transaction and at every start. MySQL allows
    /// it only with REQUIRE_ROW_FORMAT: the applier then stops at a statement in the source's log, which might have a different result
    /// here.</remarks>
    private static void ChangeSource(
        DbConnection connection,
        string channel,
        ServerAddress source,
        Account replication,
        ServerTls tls,
        bool onlyReceiver = false
    ) =>
        connection.Execute(
            $"""
            CHANGE REPLICATION SOURCE TO SOURCE_HOST=@host, SOURCE_PORT={source.Port}, SOURCE_USER=@user, SOURCE_PASSWORD=@password,
              {(onlyReceiver ? "" : "SOURCE_AUTO_POSITION=1, REQUIRE_ROW_FORMAT=1, GTID_ONLY=1,")}
              SOURCE_CONNECT_RETRY=1, SOURCE_RETRY_COUNT=0, SOURCE_HEARTBEAT_PERIOD=0.5,
              SOURCE_SSL={(tls.On ? 1 : 0)}, SOURCE_SSL_CA=@ca, SOURCE_SSL_VERIFY_SERVER_CERT={(tls.CaFile is null ? 0 : 1)},
              {(tls.Client is null ? "" : "SOURCE_SSL_CERT=@certificate, SOURCE_SSL_KEY=@key,")}
              GET_SOURCE_PUBLIC_KEY={(tls.On ? 0 : 1)} FOR CHANNEL '{channel}'
            """,
            new
            {
                host = source.Host,
                user = replication.User,
                password = replication.Password,
                ca = tls.CaFile ?? "",
                certificate = tls.Client?.File,
                key = tls.Client?.KeyFile,
            }
        );

    /// <summary>Runs START REPLICA, with more appliers if the server has much to catch up on. Their number is reset at the next change of
    /// source, because that requires a stop. An operator's own number is changed only for catching up.</summary>
    private void Start(DbConnection connection, bool many)
    {
        var appliers = connection.ExecuteScalar<int>("SELECT @@GLOBAL.replica_parallel_workers");
        if (many && appliers < OptionFile.CatchUpAppliers)
            SetAppliers(OptionFile.CatchUpAppliers);
        if (!many && appliers == OptionFile.CatchUpAppliers)
            SetAppliers(OptionFile.Appliers(Engine.MySQL));
        var since = Stopwatch.GetTimestamp();
        try
        {
            connection.Execute("START REPLICA");
        }
        finally
        {
            if (many)
                _manyStartSlowly |= Stopwatch.GetElapsedTime(since) > StartMayTake;
        }

        void SetAppliers(int count) => connection.Execute($"SET GLOBAL replica_parallel_workers = {count}");
    }

    /// <summary>The applier's coordinator waits up to 60 s for the rest of a partial transaction (MySQL 9.7.4), although a stopped receiver
    /// or a dead source never sends it. Killing the idle workers rolls the partial transaction back, and the next source sends it
    /// again.</summary>
    private void StopApplier(DbConnection connection)
    {
        StopReplication(connection, "STOP REPLICA", KillIdleWorkers);
        RemoveSecond(connection);
    }

    /// <param name="beside">The connection to use.</param>
    /// <param name="isStopped">Whether replication has stopped meanwhile. The workers of the next start must not be killed.</param>
    private static void KillIdleWorkers(DbConnection beside, Func<bool> isStopped) =>
        SessionEnd.EndAll(beside, (_, user, state) =>
            !isStopped() && user == "system user" && state == "Waiting for an event from Coordinator"
        );

    private protected override void Filter(DbConnection connection, ReplicationFilter filter)
    {
        StopApplier(connection);
        var pattern = ReplicationFilters.Pattern(filter);
        connection.Execute(
            $"CHANGE REPLICATION FILTER REPLICATE_DO_TABLE = ({string.Join(',', ReplicationFilters.Tables(filter, Schema))}), "
                + $"REPLICATE_WILD_DO_TABLE = ({(pattern.Length == 0 ? "" : $"'{pattern}'")}), REPLICATE_DO_DB = (), "
                + "REPLICATE_IGNORE_DB = (), REPLICATE_IGNORE_TABLE = (), REPLICATE_WILD_IGNORE_TABLE = (), REPLICATE_REWRITE_DB = ()"
        );
        if (ReplicaRow.Read(connection, "SHOW REPLICA STATUS") is not { } row)
            return;
        // While the receiver runs, the server keeps the transactions that it has received. The source may be down.
        if (row.Restrictions is not null)
            connection.Execute("START REPLICA IO_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_DELAY=0");
        connection.Execute("START REPLICA");
    }

    /// <summary>The status only names the failed transaction. The error is in a table that has rows even without the performance
    /// schema.</summary>
    private static ReplicaStatus WithError(DbConnection connection, ReplicaStatus status)
    {
        if (status.CannotApply is null)
            return status;
        try
        {
            var error = connection.ExecuteScalar<string?>(
                "SELECT LAST_ERROR_MESSAGE FROM performance_schema.replication_applier_status_by_worker "
                    + "WHERE LAST_ERROR_NUMBER <> 0 LIMIT 1"
            );
            return error is null
                ? status
                : status with
                {
                    CannotApply = WorkerError().Replace(error, "$2 (transaction $1)"),
                    LastError = WorkerError().Replace(error, "$2 (transaction $1)"),
                };
        }
        catch (DbException)
        {
            return status; // the daemon has lost the right to read it
        }
    }

    [GeneratedRegex("^Worker .* failed executing transaction '([^']*)' at .*? end_log_pos \\d+; (.*)$", RegexOptions.Singleline)]
    private static partial Regex WorkerError();

    private protected override void Forget(DbConnection connection)
    {
        StopApplier(connection);
        connection.Execute("RESET REPLICA ALL");
    }

    private protected override void Adopt(DbConnection connection, string position)
    {
        connection.Execute("RESET BINARY LOGS AND GTIDS");
        connection.Execute("SET GLOBAL gtid_purged = @position", new { position });
    }
}
