using System.Collections.Frozen;
using System.Data.Common;
using System.Diagnostics;
using System.Text;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication.Tables;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>The code that both engines share: connections to the own server, deadlines and waits.</summary>
public abstract class OwnServer : IReplicationServer, ISecondSource, IServerSessions, IDisposable
{
    /// <summary>The default deadline of a call. Two seconds.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>The deadline of a change of replication, in addition to the time for applying received transactions. Most changes take less
    /// than 0.1 s. But MySQL's STOP REPLICA takes two seconds while the receiver connects to a frozen source, and cannot be
    /// interrupted.</summary>
    public static readonly TimeSpan ChangeDeadline = TimeSpan.FromSeconds(5);

    /// <summary>ER_MASTER_INFO, ER_RELAY_LOG_INIT, and MySQL's errors for its two repositories.</summary>
    private static readonly FrozenSet<int> UnreadableNotes = [1201, 1380, 1871, 1872];

    /// <summary>The time that replication gets to stop by itself, and the pause between two attempts to help. 100 ms.</summary>
    private static readonly TimeSpan StopMayTake = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly IDialect _dialect;
    private readonly bool _tls;
    private readonly Database _questions;
    private readonly Database _changes;
    private readonly SemaphoreSlim _changing = new(1, 1);

    /// <summary>The newest log at the last look, and the GTIDs at its beginning.</summary>
    private BegunLog? _newest;

    private protected OwnServer(IDialect dialect, DatabaseSettings settings, Account daemon)
    {
        (_dialect, Schema, _tls) = (dialect, settings.Schema, settings.Tls);
        Database Connect(int threads, int driverSeconds) =>
            new(new ServerAddress(settings.LocalHost, settings.Port), daemon, schema: null, settings.ServerTls(), threads, driverSeconds);
        _questions = Connect(threads: 2, driverSeconds: 2);
        _changes = Connect(threads: 1, driverSeconds: 10);
    }

    private protected string Schema { get; }

    public Task<ServerIdentity> IdentityAsync(CancellationToken cancel = default) =>
        AskAsync(connection => _dialect.Identity(connection) with { SchemaStep = TableReader.SchemaStep(connection, Schema) }, cancel);

    public Task<GtidSet> PositionAsync(CancellationToken cancel = default) => AskAsync(_dialect.Executed, cancel);

    public Task<OwnLogs> LogsAsync(CancellationToken cancel = default) =>
        AskAsync(connection => new OwnLogs(_dialect.Purged(connection, Schema), _dialect.KeepsSeconds(connection)), cancel);

    public Task<ReplicaStatus> StatusAsync(CancellationToken cancel = default) => AskAsync(ReadStatus, cancel);

    public Task<LogEnd> LogEndAsync(CancellationToken cancel = default) => AskAsync(ReadLogEnd, cancel);

    public Task<(ReplicaStatus Status, LogEnd End)> LookAsync(CancellationToken cancel = default) =>
        AskAsync(connection => (ReadStatus(connection), ReadLogEnd(connection)), cancel);

    public Task<IReadOnlyList<SettingFault>> CheckSettingsAsync(CancellationToken cancel = default) =>
        AskAsync(connection => RequiredSettings.Check(connection, _tls ? Wanted : [.. Wanted, RequiredSettings.WithoutTls]), cancel);

    public Task PrepareChangeAsync(ServerAddress candidate, CancellationToken cancel = default) =>
        ChangeAsync(
            connection =>
            {
                if (ReadStatus(connection) is { Connecting: true } status && status.Source != candidate)
                    StopReceiver(connection);
            },
            Deadline,
            cancel
        );

    /// <remarks>Steps: stop the receiver; let the applier finish for at most <paramref name="applyReceived"/>, because a change of source
    /// deletes the relay logs; stop the applier; change the source; start both. Ends within applyReceived + <see
    /// cref="ChangeDeadline"/>.</remarks>
    public Task PointAtAsync(
        ServerAddress source,
        Account replication,
        ServerTls tls,
        TimeSpan applyReceived,
        long lacking = 0,
        CancellationToken cancel = default
    ) =>
        ChangeAsync(
            connection =>
            {
                if (!Drain(connection, applyReceived, cancel)) // so a normal failover does not wait for this
                    ReplicationTables.Restore(connection, Schema);
                HidePassword(replication, () => PointWithRetry(connection, source, replication, tls, lacking));
            },
            applyReceived + ChangeDeadline,
            cancel
        );

    public Task<ReplicaStatus> SecondStatusAsync(CancellationToken cancel = default) => AskAsync(ReadSecondStatus, cancel);

    public async Task<bool> PointSecondAtAsync(ServerAddress source, Account replication, ServerTls tls, CancellationToken cancel = default)
    {
        var isPointed = false;
        await ChangeAsync(
            connection =>
            {
                RemoveSecond(connection);
                if (ReadStatus(connection) is not { Running: true, Filter: ReplicationFilter.Everything } first || first.Source == source)
                    return;
                if (!PrepareSecond(connection))
                    return;
                HidePassword(replication, () => PointSecond(connection, source, replication, tls));
                isPointed = true;
            },
            ChangeDeadline,
            cancel
        );
        return isPointed;
    }

    public Task RemoveSecondAsync(CancellationToken cancel = default) => ChangeAsync(RemoveSecond, ChangeDeadline, cancel);

    public async Task<bool> ApplyInParallelAsync(long lacking, CancellationToken cancel = default)
    {
        var isParallel = false;
        await ChangeAsync(
            connection =>
                isParallel =
                    ReadStatus(connection).Running && ReadSecondStatus(connection).Source is null && ApplyInParallel(connection, lacking),
            ChangeDeadline,
            cancel
        );
        return isParallel;
    }

    public Task FilterAsync(ReplicationFilter filter, CancellationToken cancel = default) =>
        ChangeAsync(connection => Filter(connection, filter), ChangeDeadline, cancel);

    /// <remarks>Applies transactions already received first, for at most one second.</remarks>
    public Task StopAsync(CancellationToken cancel = default) =>
        ChangeAsync(
            connection =>
            {
                Drain(connection, TimeSpan.FromSeconds(1), cancel);
                Forget(connection);
            },
            TimeSpan.FromSeconds(1) + ChangeDeadline,
            cancel
        );

    /// <remarks>Setting read_only waits for running commits and for locked tables. Without a limit, each attempt would leave a session that
    /// waits.</remarks>
    public Task OpenAsync(bool open, CancellationToken cancel = default) =>
        AskAsync(
            connection => connection.Execute($"SET SESSION lock_wait_timeout = 1; SET GLOBAL read_only = {(open ? "OFF" : "ON")}"),
            cancel
        );

    public Task<WriteObstacles> ObstaclesAsync(CancellationToken cancel = default) => AskAsync(ReadObstacles, cancel);

    public Task EndOfflineModeAsync(CancellationToken cancel = default) =>
        AskAsync(connection => connection.Execute("SET GLOBAL offline_mode = OFF"), cancel);

    private WriteObstacles ReadObstacles(DbConnection connection)
    {
        var isReadOnly = connection.IsOn("read_only");
        var isSuper = _dialect is MySqlDialect && connection.IsOn("super_read_only");
        var isOffline = _dialect is MySqlDialect && connection.IsOn("offline_mode");
        var most = connection.ExecuteScalar<int>("SELECT @@GLOBAL.max_connections");
        // The types of the columns differ between the engines.
        var transactions = ReadTransactions(connection)
            .Cast<IDictionary<string, object>>()
            .ToLookup(
                row => Convert.ToInt64(row["session"]),
                row => (Seconds: Convert.ToDouble(row["age"]) / 1e6, Rows: Convert.ToInt64(row["locked"]))
            );
        var sessions = connection
            .Query("SHOW FULL PROCESSLIST")
            .Cast<IDictionary<string, object?>>()
            .Select(row =>
            {
                var id = Convert.ToInt64(row["Id"]);
                return new ServerSession(
                    id,
                    row["User"] as string ?? "",
                    ((row["Host"] as string) ?? "").Split(':')[0],
                    row["State"] as string ?? "",
                    Convert.ToDouble(row["Time"] ?? 0),
                    row["Info"] as string,
                    transactions[id].Select(t => (double?)t.Seconds).FirstOrDefault(),
                    transactions[id].Select(t => t.Rows).FirstOrDefault()
                );
            });
        return new(isReadOnly, isSuper, isOffline, most, [.. sessions]) { PreparedTransaction = ReadPrepared(connection) };
    }

    private string? ReadPrepared(DbConnection connection)
    {
        try
        {
            using var rows = connection.ExecuteReader(_dialect is MySqlDialect ? "XA RECOVER CONVERT XID" : "XA RECOVER FORMAT='SQL'");
            if (!rows.Read())
                return null;
            var id = rows[3] as string ?? Encoding.UTF8.GetString((byte[])rows[3]);
            if (_dialect is not MySqlDialect)
                return id;
            var branch = "0x".Length + 2 * Convert.ToInt32(rows[1]);
            return $"{id[..branch]},X'{id[branch..]}',{rows[0]}";
        }
        catch (DbException) when (connection.State == System.Data.ConnectionState.Open)
        {
            return null; // the daemon has lost this right
        }
    }

    /// <summary>Empty if MySQL cannot list them. That happens while a statement with a binary id waits for a lock.</summary>
    private static IEnumerable<object> ReadTransactions(DbConnection connection)
    {
        const int CannotConvertString = 3854;
        try
        {
            return connection.Query(
                "SELECT trx_mysql_thread_id AS session, TIMESTAMPDIFF(MICROSECOND, trx_started, NOW(6)) AS age, trx_rows_locked AS locked "
                    + "FROM information_schema.INNODB_TRX"
            );
        }
        catch (DbException e) when (Database.ErrorNumber(e) == CannotConvertString)
        {
            return [];
        }
    }

    private LogEnd ReadLogEnd(DbConnection connection)
    {
        var log = ReadLog(connection);
        var start =
            _newest is { } before && before.Log.File == log.File && before.Log.Bytes <= log.Bytes
                ? before.Start
                : ReadStart(connection, log.File);
        _newest = new(log, start);
        return log.End(_dialect is MySqlDialect ? Engine.MySQL : Engine.MariaDB, start);
    }

    private string? ReadStart(DbConnection connection, string? log)
    {
        try
        {
            return log is null ? null : _dialect.LogStart(connection, log);
        }
        catch (DbException)
        {
            return null; // somebody removed the file
        }
    }

    /// <remarks>Received transactions that were not applied are dropped, because the new position does not include them.</remarks>
    public Task AdoptAsync(GtidSet position, CancellationToken cancel = default) =>
        ChangeAsync(
            connection =>
            {
                Forget(connection);
                Adopt(connection, position.ToString());
                var stands = _dialect.Executed(connection);
                if (!stands.Equals(position))
                    throw new DatabaseUnavailableException($"{_changes.Server} should be at position [{position}], but is at [{stands}].");
            },
            ChangeDeadline,
            cancel
        );

    /// <remarks>It polls, because a wait in the server would forbid to set the position (<see cref="MariaDbPosition"/>).</remarks>
    public async Task<bool> WaitForAsync(GtidSet position, TimeSpan timeout, CancellationToken cancel = default)
    {
        var since = Stopwatch.GetTimestamp();
        GtidSet Committed(DbConnection connection) =>
            _dialect.WaitAndRead(connection, GtidSet.Empty(position.Engine), ownOrigin: null, PollInterval, new(Schema, []));
        while (!(await AskAsync(Committed, cancel)).Contains(position))
        {
            if (Stopwatch.GetElapsedTime(since) >= timeout)
                return false;
            await Task.Delay(PollInterval, cancel);
        }
        return true;
    }

    public void Dispose()
    {
        _questions.Dispose();
        _changes.Dispose();
        _changing.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected abstract IReadOnlyList<RequiredSetting> Wanted { get; }

    private protected abstract ReplicaStatus ReadStatus(DbConnection connection);

    private protected abstract ReplicaStatus ReadSecondStatus(DbConnection connection);

    /// <returns>False if the first channel is not ready for a second one yet.</returns>
    private protected virtual bool PrepareSecond(DbConnection connection) => true;

    /// <inheritdoc cref="ApplyInParallelAsync"/>
    private protected virtual bool ApplyInParallel(DbConnection connection, long lacking) => true;

    private protected abstract void PointSecond(DbConnection connection, ServerAddress source, Account replication, ServerTls tls);

    /// <summary>Does nothing if there is no second channel.</summary>
    private protected abstract void RemoveSecond(DbConnection connection);

    private protected abstract NewestLog ReadLog(DbConnection connection);

    /// <summary>Stops the receiver of the first channel.</summary>
    private protected abstract void StopReceiver(DbConnection connection);

    /// <summary>Stops the receiver and lets the applier finish the received transactions.</summary>
    /// <returns>Whether the applier runs.</returns>
    private protected abstract bool Drain(DbConnection connection, TimeSpan limit, CancellationToken cancel);

    private protected abstract void Point(DbConnection connection, ServerAddress source, Account replication, ServerTls tls, long lacking);

    private protected abstract void Filter(DbConnection connection, ReplicationFilter filter);

    /// <summary>Stops replication and removes the source. Does nothing if there is no source.</summary>
    private protected abstract void Forget(DbConnection connection);

    private protected abstract void Adopt(DbConnection connection, string position);

    /// <summary>A syntax error quotes the statement, so the password must be kept out of the log.</summary>
    private void HidePassword(Account account, Action change)
    {
        try
        {
            change();
        }
        catch (DbException e) when (e.Message.Contains(account.Password, StringComparison.Ordinal))
        {
            throw new DatabaseUnavailableException(
                $"{_changes.Server} refused to change its source. The error message contains a secret and is not shown."
            );
        }
    }

    /// <summary>Points the server at the source. A server that was killed during a change of source can have unreadable replication files,
    /// and then refuses every change. These files are not needed, because the position says what to request next. So they are deleted, and
    /// the change is repeated.</summary>
    private void PointWithRetry(DbConnection connection, ServerAddress source, Account replication, ServerTls tls, long lacking)
    {
        try
        {
            Point(connection, source, replication, tls, lacking);
        }
        catch (DbException e) when (UnreadableNotes.Contains(Database.ErrorNumber(e)))
        {
            Forget(connection);
            Point(connection, source, replication, tls, lacking);
        }
    }

    /// <summary>Stops replication. The server waits until the running transactions have ended, and some would not end for a long time. So
    /// they are ended on a second connection, again and again until replication has stopped.</summary>
    /// <param name="connection">The connection that waits.</param>
    /// <param name="statement">The statement that stops replication.</param>
    /// <param name="endTransactions">Ends them. It can ask whether replication has stopped meanwhile.</param>
    private protected void StopReplication(DbConnection connection, string statement, Action<DbConnection, Func<bool>> endTransactions)
    {
        using var stopped = new ManualResetEventSlim();
        var ending = Task.Run(async () =>
        {
            while (!stopped.Wait(StopMayTake))
            {
                try
                {
                    await _questions.RunAsync(beside => endTransactions(beside, () => stopped.IsSet), Deadline);
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    // Try again while the statement runs. Its own deadline ends it otherwise.
                }
            }
        });
        try
        {
            connection.Execute(statement);
        }
        finally
        {
            stopped.Set();
            ending.Wait(Deadline + StopMayTake); // transactions of the next start must not be ended
        }
    }

    private Task<T> AskAsync<T>(Func<DbConnection, T> question, CancellationToken cancel) =>
        _questions.RunAsync(question, Deadline, cancel);

    /// <summary>Runs one change at a time, because overlapping changes would mix.</summary>
    private async Task ChangeAsync(Action<DbConnection> change, TimeSpan deadline, CancellationToken cancel)
    {
        if (!await _changing.WaitAsync(deadline, cancel))
            throw new DatabaseUnavailableException(
                $"{_changes.Server}: another change of its replication did not end within {deadline.TotalMilliseconds:0} ms."
            );
        try
        {
            await _changes.RunAsync(change, deadline, cancel);
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Two threads can replace it. Unlike a tuple, a reference is replaced in one step.</summary>
    private sealed record BegunLog(NewestLog Log, string? Start);
}
