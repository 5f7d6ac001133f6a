using System.Data.Common;
using System.Diagnostics;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>This node's own server if it is MariaDB 10.11 or later.</summary>
public sealed class MariaDbReplication(DatabaseSettings settings, Account daemon) : OwnServer(new MariaDbDialect(), settings, daemon)
{
    private readonly MariaDbChannels _channels = new();

    /// <summary>Whether the server is to get a second channel when it serves. It can change at any time.</summary>
    public Func<bool> UsesSecondSource { get; init; } = () => false;

    private MariaDbAppliers Appliers => field ??= new(_channels, Schema);

    private protected override IReadOnlyList<RequiredSetting> Wanted => RequiredSettings.MariaDb;

    private protected override ReplicaStatus ReadStatus(DbConnection connection) => StatusOf(_channels.Read(connection));

    private protected override ReplicaStatus ReadSecondStatus(DbConnection connection) =>
        _channels.Read(connection, second: true) is { } row
            ? StatusOf(row) with
            {
                IsHeldUp = MariaDbChannels.IsHeldUp(row),
            }
            : ReplicaStatus.None;

    private static ReplicaStatus StatusOf(ReplicaRow? row) =>
        row?.ToStatus(
            host: "Master_Host",
            port: "Master_Port",
            receiver: "Slave_IO_Running",
            applier: "Slave_SQL_Running",
            lag: "Seconds_Behind_Master",
            received: "Gtid_IO_Pos",
            readUpTo: row.Place("Master_Log_File", "Read_Master_Log_Pos")
        )
        ?? ReplicaStatus.None;

    private protected override NewestLog ReadLog(DbConnection connection)
    {
        // Do not use gtid_slave_pos: it also contains own transactions that returned through the ring, and keeps them after a reset.
        using var answers = connection.QueryMultiple(
            "SHOW MASTER STATUS; SELECT @@GLOBAL.gtid_binlog_pos, CAST(@@GLOBAL.gtid_domain_id AS CHAR)"
        );
        return NewestLog.Read(answers);
    }

    private protected override void StopReceiver(DbConnection connection) => _channels.Stop(connection, "STOP SLAVE IO_THREAD");

    private protected override bool Drain(DbConnection connection, TimeSpan limit, CancellationToken cancel)
    {
        var row = _channels.Read(connection);
        if (row is not null && row["Slave_IO_Running"] != "No")
        {
            StopReceiver(connection);
            row = _channels.Read(connection);
        }
        var since = Stopwatch.GetTimestamp();
        // A partial transaction is fetched again from the next source.
        for (; row is not null && row["Slave_SQL_Running"] == "Yes"; row = _channels.Read(connection))
        {
            var missing = MariaDbAppliers.NotApplied(connection, row);
            var left = limit - Stopwatch.GetElapsedTime(since);
            if (missing.IsEmpty || left <= TimeSpan.Zero || cancel.IsCancellationRequested)
                return true;
            connection.ExecuteScalar<int?>(
                "SELECT MASTER_GTID_WAIT(@missing, @seconds)",
                new { missing = missing.ToString(), seconds = Math.Clamp(left.TotalSeconds, 0.001, 0.1) }
            );
        }
        return false;
    }

    private protected override void Point(DbConnection connection, ServerAddress source, Account replication, ServerTls tls, long lacking)
    {
        var isFree = StopBoth(connection);
        if (UsesSecondSource())
            Appliers.Choose(connection, isFree, lacking);
        RestorePosition(connection);
        ChangeSource(connection, channel: "", source, replication, tls);
        connection.Execute("START SLAVE");
    }

    /// <remarks>The server keeps the filters of a channel that was removed, so they are cleared before it starts.</remarks>
    private protected override void PointSecond(DbConnection connection, ServerAddress source, Account replication, ServerTls tls)
    {
        ChangeSource(connection, ReplicaRow.SecondChannel, source, replication, tls);
        try
        {
            connection.Execute($"SET SESSION default_master_connection = '{ReplicaRow.SecondChannel}'");
            SetFilter(connection, ReplicationFilter.Everything);
            connection.Execute("START SLAVE");
        }
        finally
        {
            connection.Execute("SET SESSION default_master_connection = ''");
        }
    }

    private protected override bool PrepareSecond(DbConnection connection) => Appliers.MakeSerial(connection);

    private protected override bool ApplyInParallel(DbConnection connection, long lacking) => Appliers.MakeParallel(connection, lacking);

    private protected override void RemoveSecond(DbConnection connection)
    {
        if (ReadSecondStatus(connection).Source is not null)
            _channels.Stop(connection, $"STOP SLAVE '{ReplicaRow.SecondChannel}'; RESET SLAVE '{ReplicaRow.SecondChannel}' ALL");
    }

    /// <inheritdoc cref="MariaDbAppliers.NoteStop" path="/returns"/>
    private bool StopBoth(DbConnection connection)
    {
        var isFree = Appliers.NoteStop(connection, _channels.Read(connection));
        _channels.Stop(connection, "STOP SLAVE");
        RemoveSecond(connection);
        return isFree;
    }

    private static void ChangeSource(DbConnection connection, string channel, ServerAddress source, Account replication, ServerTls tls)
    {
        // Use current_pos, because own transactions are only in the binary log. With slave_pos the source would send this server's whole
        // history. Writing the merged position to gtid_slave_pos would work too, but interrupts acknowledgements (see MariaDbPosition).
        connection.Execute(
            $"""
            CHANGE MASTER '{channel}' TO MASTER_HOST=@host, MASTER_PORT={source.Port}, MASTER_USER=@user, MASTER_PASSWORD=@password,
              MASTER_USE_GTID=current_pos, MASTER_CONNECT_RETRY=1, MASTER_HEARTBEAT_PERIOD=0.5, MASTER_SSL={(
                tls.On ? 1 : 0
            )}, MASTER_SSL_CA=@ca,
              {(tls.Client is null ? "" : "MASTER_SSL_CERT=@certificate, MASTER_SSL_KEY=@key,")}
              MASTER_SSL_VERIFY_SERVER_CERT={(tls.CaFile is null ? 0 : 1)}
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
    }

    /// <summary>Restores gtid_slave_pos from the binary log if somebody emptied it by hand. Otherwise the source would be asked for
    /// transactions that it purged long ago. It is set only in this case, because that ends the sessions of other nodes.</summary>
    private void RestorePosition(DbConnection connection)
    {
        var (slave, binlog, domain) = connection.QuerySingle<(string, string, string)>(
            "SELECT @@GLOBAL.gtid_slave_pos, @@GLOBAL.gtid_binlog_pos, CAST(@@GLOBAL.gtid_domain_id AS CHAR)"
        );
        var logged = GtidSet.Parse(Engine.MariaDB, binlog);
        if (GtidSet.Parse(Engine.MariaDB, slave).Contains(logged.Except(logged.Only(domain))))
            return;
        MariaDbPosition.Set(connection, Schema, MariaDbGtids.Merge(binlog, slave));
    }

    private protected override void Filter(DbConnection connection, ReplicationFilter filter)
    {
        _channels.Stop(connection, () =>
            StopReplication(connection, "STOP SLAVE; STOP ALL SLAVES", (beside, _) => EndForeignChange(beside))
        );
        RemoveSecond(connection);
        SetFilter(connection, filter);
        if (_channels.Read(connection) is not { } row)
            return;
        // Without a heartbeat period, the server would go back to its default, which is longer.
        if (row.Restrictions is not null)
            connection.Execute(
                "CHANGE MASTER TO MASTER_DELAY=0, IGNORE_SERVER_IDS=(), DO_DOMAIN_IDS=(), IGNORE_DOMAIN_IDS=(), "
                    + "MASTER_HEARTBEAT_PERIOD=0.5"
            );
        connection.Execute("START SLAVE");
    }

    /// <summary>For the session's default channel, which must be stopped.</summary>
    private void SetFilter(DbConnection connection, ReplicationFilter filter) =>
        connection.Execute(
            """
            SET GLOBAL replicate_do_table = @tables, GLOBAL replicate_wild_do_table = @pattern, GLOBAL replicate_do_db = '',
              GLOBAL replicate_ignore_db = '', GLOBAL replicate_ignore_table = '', GLOBAL replicate_wild_ignore_table = '',
              GLOBAL replicate_rewrite_db = ''
            """,
            new { tables = string.Join(',', ReplicationFilters.Tables(filter, Schema)), pattern = ReplicationFilters.Pattern(filter) }
        );

    /// <summary>A change of many rows in a table without a primary key can take days, because the server reads the whole table for each
    /// row.</summary>
    private void EndForeignChange(DbConnection connection) =>
        connection.Execute($"CALL `{Schema}`.{MariaDbDialect.EndForeignChangeProcedure}()");

    private protected override void Forget(DbConnection connection)
    {
        StopBoth(connection);
        connection.Execute("RESET SLAVE ALL"); // keeps gtid_slave_pos
    }

    private protected override void Adopt(DbConnection connection, string position) => MariaDbGtids.Stand(connection, Schema, position);
}
