using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>
/// Turns MariaDB's parallel appliers off for a second channel, and on again (docs/adr/0045-second-source.md). A parallel applier that is
/// stopped before its transaction keeps the transaction's domain for its channel. Another channel would wait for this domain for ever, and
/// could not even be stopped. So they are stopped when they have applied all that they have received, and the server's count of starts
/// shows whether any of their runs has ended otherwise. Only the thread that changes replication may call it.
/// </summary>
internal sealed class MariaDbAppliers(MariaDbChannels channels, string schema)
{
    /// <summary>A server that lacks so many transactions catches up in parallel. Fewer take about a second anyway.</summary>
    public const int Much = 500;

    /// <summary>ER_SLAVE_MUST_STOP: an administrator has added a channel, and it runs.</summary>
    private const int FurtherChannelRuns = 1198;

    /// <summary>The receiver pauses only if the appliers lack at most so many transactions, so that they can finish in time.</summary>
    private const int Few = 200;

    /// <summary>For the appliers to finish, and again for the receiver to connect. One second.</summary>
    private static readonly TimeSpan StepMayTake = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The runs that the first so many starts have begun have left no domain taken.</summary>
    private long _harmless;

    /// <summary>The complete transactions that the channel has received and not applied. Own transactions that have returned through the
    /// ring are not applied again, but are in the binary log.</summary>
    public static GtidSet NotApplied(DbConnection connection, ReplicaRow row) =>
        GtidSet.Parse(Engine.MariaDB, row["Gtid_IO_Pos"]).Except(GtidSet.Parse(Engine.MariaDB, MariaDbDialect.ExecutedText(connection)));

    /// <summary>Must be called just before the first channel's applier is stopped. A stop without it counts as harmful.</summary>
    /// <param name="row">The first channel's status.</param>
    /// <returns>Whether no domain will be taken afterwards.</returns>
    public bool NoteStop(DbConnection connection, ReplicaRow? row)
    {
        var (starts, runs) = (Starts(connection), row?["Slave_SQL_Running"] == "Yes");
        var isIdle = runs && row!["Slave_IO_Running"] == "No" && NotApplied(connection, row).IsEmpty;
        var isHarmless = runs ? isIdle && starts == _harmless + 1 : starts == 0 || starts == _harmless;
        if (!isHarmless && AreParallel(connection))
            return false;
        _harmless = starts;
        return true;
    }

    /// <summary>Sets the appliers of a server that is to get a second channel. Replication must be stopped. Only a server that is out of
    /// service has its domains freed, because that can crash a server whose position is read at that moment.</summary>
    /// <param name="isFree">The result of <see cref="NoteStop"/>.</param>
    /// <param name="lacking">The number of transactions that the server lacks.</param>
    public void Choose(DbConnection connection, bool isFree, long lacking)
    {
        var isOutOfService = connection.IsOn("read_only");
        if (!isFree && !isOutOfService)
            return;
        if (!isFree)
            MariaDbPosition.Renew(connection, schema);
        _harmless = Starts(connection);
        var inParallel = isOutOfService && lacking >= Much;
        try
        {
            if (inParallel != AreParallel(connection))
                connection.Execute(Setting(inParallel));
        }
        catch (DbException e) when (Database.ErrorNumber(e) == FurtherChannelRuns)
        {
            // The first channel works anyway. MakeSerial reports it.
        }
    }

    /// <summary>The first channel must run, and there must be no second one.</summary>
    /// <returns>False if the appliers have too much to do now.</returns>
    /// <exception cref="UnsafeStopException">A domain may be taken.</exception>
    /// <exception cref="DatabaseUnavailableException">An administrator's channel runs.</exception>
    public bool MakeSerial(DbConnection connection)
    {
        if (!AreParallel(connection))
            return true;
        if (channels.Read(connection) is not { } first || NotApplied(connection, first).Count > Few)
            return false;
        if (Starts(connection) != _harmless + 1)
            throw new UnsafeStopException();
        var isSerial = false;
        Restart(connection, () =>
        {
            connection.Execute("STOP SLAVE IO_THREAD");
            var received = MariaDbChannels.ReadInsideStop(connection)!;
            Within(StepMayTake, () => NotApplied(connection, received).IsEmpty);
            var row = MariaDbChannels.ReadInsideStop(connection);
            isSerial = NoteStop(connection, row);
            if (isSerial)
                connection.Execute($"STOP SLAVE; {Setting(inParallel: false)}");
            else if (row?["Slave_SQL_Running"] == "Yes")
                _harmless++; // the next start begins no new run
        });
        return isSerial;
    }

    /// <summary>The first channel must run, and there must be no second one.</summary>
    /// <param name="lacking">Nothing is changed if fewer transactions wait.</param>
    /// <returns>Whether the appliers are parallel now.</returns>
    /// <exception cref="DatabaseUnavailableException">An administrator's channel runs.</exception>
    public bool MakeParallel(DbConnection connection, long lacking)
    {
        if (AreParallel(connection))
            return true;
        if (channels.Read(connection) is not { } first)
            return false;
        var waiting = NotApplied(connection, first).Count;
        // An applier that waits for a lock does not stop.
        if (waiting < lacking || (waiting > 0 && !Within(StepMayTake, () => NotApplied(connection, first).Count < waiting)))
            return false;
        Restart(connection, () =>
        {
            NoteStop(connection, first);
            connection.Execute($"STOP SLAVE; {Setting(inParallel: true)}");
        });
        return true;
    }

    private static string Setting(bool inParallel) =>
        $"SET GLOBAL slave_parallel_threads = {(inParallel ? OptionFile.Appliers(Engine.MariaDB) : 0)}";

    private static bool AreParallel(DbConnection connection) => connection.ExecuteScalar<int>("SELECT @@GLOBAL.slave_parallel_threads") > 0;

    private static long Starts(DbConnection connection) =>
        connection
            .Query<(string Name, string Value)>("SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_start_slave', 'Com_start_all_slaves')")
            .Sum(counter => long.Parse(counter.Value, CultureInfo.InvariantCulture));

    private static bool Within(TimeSpan limit, Func<bool> condition)
    {
        for (var since = Stopwatch.GetTimestamp(); !condition(); Thread.Sleep(PollInterval))
        {
            if (Stopwatch.GetElapsedTime(since) > limit)
                return false;
        }
        return true;
    }

    /// <summary>Until the channel runs again, others read its status from before. So the ring does not seem open for this moment.</summary>
    private void Restart(DbConnection connection, Action stopAndChange)
    {
        // The number of appliers cannot be set while any channel runs.
        var others = MariaDbChannels.Others(connection);
        if (others.Count > 0)
            throw new DatabaseUnavailableException($"its database server has a further channel: {string.Join(", ", others)}");
        channels.Stop(connection, () =>
        {
            try
            {
                stopAndChange();
            }
            finally
            {
                connection.Execute("START SLAVE");
            }
            Within(StepMayTake, () => MariaDbChannels.ReadInsideStop(connection)?["Slave_IO_Running"] == "Yes");
        });
    }
}
