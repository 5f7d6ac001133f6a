using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// Carries out one change of this node's source: checks the state of the new source, changes it, verifies the result, and writes the reason
/// and the result to the audit log.
/// </summary>
public sealed class SourceSwitch(
    IReplicationServer server,
    Peers peers,
    Account replication,
    ServerTls tls,
    IAudit audit,
    DecisionCounts counts,
    TimeProvider time
)
{
    /// <summary>The longest time to apply the transactions that were received from the old source. A change of the source discards the
    /// others.</summary>
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromMilliseconds(500);

    private const string IgnoreSchemas = "ignore other schemas";

    private static readonly TimeSpan PositionTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReadBack = TimeSpan.FromSeconds(2);

    /// <summary>The start of replication gets this multiple of the time for the source's position, besides <see cref="ReadBack"/>. It
    /// needs about 20 round trips, and a position about 5.</summary>
    private const int LooksPerStart = 4;

    private static readonly TimeSpan VerifyInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>If a transaction cannot be applied, the applier stops again within this time. One second.</summary>
    private static readonly TimeSpan ApplierCheckTime = TimeSpan.FromSeconds(1);

    /// <summary>The error because of which changes of other schemas are ignored; null if there was none since the daemon started.</summary>
    public string? IgnoresBecause { get; private set; }

    /// <summary>What is wrong with the tables of a member, if this node's are right; otherwise null.</summary>
    public Func<string, CancellationToken, Task<string?>> WrongTablesOf { get; init; } = (_, _) => Task.FromResult<string?>(null);

    /// <summary>Carries out a change that the controller requests.</summary>
    /// <param name="change">The change.</param>
    /// <param name="me">The identity of this node's server.</param>
    /// <param name="before">The last known state of its replication.</param>
    /// <param name="cancel">Ends the change.</param>
    /// <returns>The result for the controller.</returns>
    public Task<RingInput.Ended> ApplyAsync(RingEffect change, ServerIdentity me, ReplicaStatus before, CancellationToken cancel) =>
        change switch
        {
            RingEffect.PointAt p => PointAtAsync(p.Source, p.Why, me, before, cancel),
            RingEffect.StopReplication s => StopAsync(s.Why, before, cancel),
            _ => throw new InvalidOperationException(change.ToString()),
        };

    /// <summary>Ignores changes of other schemas, because one of them keeps the applier busy for long. Nothing happens if they are ignored
    /// already. If it fails, the caller tries again.</summary>
    public async Task IgnoreForeignAsync(string why, CancellationToken cancel)
    {
        try
        {
            if ((await server.StatusAsync(cancel)).Filter != ReplicationFilter.Everything)
                return;
            IgnoresBecause = why; // before the change, because it can succeed after its deadline
            await FilterAsync(ReplicationFilter.BoardAndAccounts, why, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            audit.AddFailure(IgnoreSchemas, why, $"failed: this node's database server: {e.Message}");
        }
    }

    private async Task<RingInput.Ended> PointAtAsync(
        Member source,
        string why,
        ServerIdentity me,
        ReplicaStatus before,
        CancellationToken cancel
    )
    {
        var action = $"replicate from {source.Name}";
        var started = time.GetTimestamp();
        var address = new ServerAddress(source.Facts.MysqlHost, source.Facts.MysqlPort);
        var preparing = PrepareAsync(address, cancel);
        try
        {
            var own = await server.PositionAsync(cancel);
            if (RetentionFloor.Lacking(source.Facts, own) is { IsEmpty: false } purged)
            {
                // The source has reported this itself, so it need not be asked, and no entry in the audit log is needed. The entry for the
                // next source says which ones were skipped.
                counts.PassOver();
                return new(
                    source.Name,
                    $"its logs no longer contain {purged}, which this node lacks",
                    BlamesMember: true,
                    LogsPurged: true
                );
            }
            var asked = time.GetTimestamp();
            var (theirs, silence) = await LookAsync(source, cancel);
            var readBack = ReadBack + (LooksPerStart * new[] { time.GetElapsedTime(asked), PositionTimeout }.Min());
            if (theirs is null)
                return Refused(action, why, source, $"its database server does not answer this node: {silence}");
            // After a reset of its log, it would send other transactions under known numbers, until its daemon notices.
            if (RetentionFloor.Lacking(source.Facts, theirs.Executed) is { IsEmpty: false } lost)
                return Refused(action, why, source, $"its database server lacks {lost}, although its daemon reports these transactions");
            var judgement = SourceCheck.Judge(me, own, theirs);
            if (!judgement.IsFit)
                return Refused(action, why, source, judgement.Why) with { LogsPurged = judgement.Fitness == SourceFitness.NeedsPurgedLogs };

            var checks = time.GetElapsedTime(started).TotalMilliseconds;
            await preparing;
            await server.PointAtAsync(
                address,
                await replication.AcceptedByAsync(address, tls, cancel),
                tls,
                ApplyTimeout,
                theirs.Executed.Except(own).Count,
                cancel
            );
            var changed = time.GetElapsedTime(started).TotalMilliseconds;
            var status = await VerifyAsync(address, readBack, cancel);
            if (before.CannotApply is not null || status.CannotApply is not null)
            {
                // Only that member has the transaction, and it is about to leave service.
                if (await WrongTablesOf(source.Name, cancel) is { } wrong)
                    return Refused(action, why, source, $"its rows do not fit this node's tables: {wrong}");
                status = await PassForeignAsync(status, cancel);
            }
            var took = time.GetElapsedTime(started).TotalMilliseconds;
            counts.Count(changed: status.Running);
            if (status.Running)
            {
                audit.Add(
                    action,
                    $"{why}; local GTID [{own}], source GTID [{theirs.Executed}]",
                    $"replicating after {took:0} ms (checks {checks:0}, change {changed - checks:0}, start {took - changed:0})"
                );
                return new(source.Name, null, false);
            }
            var fault = status.LastError ?? $"replication did not start within {readBack.TotalSeconds:0} s";
            // What was received before is applied while the connection is made anew, and may fail first.
            if (!status.Receiving && status.CannotApply is null)
                return Refused(action, why, source, fault) with { LogsPurged = IsUnknownPosition(status) };
            // It sends, and this server cannot apply: another source would send the same.
            audit.AddFailure(action, why, $"connected, but this node's database server does not apply transactions: {fault}");
            return new(source.Name, fault, BlamesMember: false) { CannotApply = status.CannotApply is not null };
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            audit.AddFailure(action, why, $"failed: this node's database server: {e.Message}");
            return new(source.Name, e.Message, BlamesMember: false);
        }
    }

    private async Task PrepareAsync(ServerAddress next, CancellationToken cancel)
    {
        try
        {
            await server.PrepareChangeAsync(next, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // The change repeats this step, and reports its error.
        }
    }

    /// <summary>The source cannot continue at this server's position.</summary>
    private static bool IsUnknownPosition(ReplicaStatus status)
    {
        const int FatalReadError = 1236; // ER_MASTER_FATAL_ERROR_READING_BINLOG
        return status.LastErrorNumber == FatalReadError && status.LastError?.Contains("GTID", StringComparison.Ordinal) == true;
    }

    private async Task<RingInput.Ended> StopAsync(string why, ReplicaStatus before, CancellationToken cancel)
    {
        try
        {
            await server.StopAsync(cancel);
            if (before.Filter != ReplicationFilter.Everything)
                await server.FilterAsync(ReplicationFilter.Everything, cancel);
            IgnoresBecause = null;
            audit.Add("stop replicating", why, "stopped");
            return new(null, null, false);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            audit.AddFailure("stop replicating", why, $"failed: this node's database server: {e.Message}");
            return new(null, e.Message, BlamesMember: false);
        }
    }

    private RingInput.Ended Refused(string action, string why, Member source, string objection)
    {
        audit.AddFailure(action, why, $"not done: {objection}");
        return new(source.Name, objection, BlamesMember: true);
    }

    /// <returns>The position, or the error.</returns>
    private async Task<(PeerPosition?, string)> LookAsync(Member source, CancellationToken cancel)
    {
        try
        {
            return (await peers[source].PositionAsync(PositionTimeout, cancel), "");
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return (null, e.Message);
        }
    }

    /// <summary>
    /// Continues after a transaction that the server cannot apply, if it changes none of the board's tables. The server then ignores other
    /// schemas, and if that is not enough, changes of accounts for a moment (docs/adr/0033).
    /// </summary>
    /// <returns>The status when the applier has passed the transaction, or cannot.</returns>
    private async Task<ReplicaStatus> PassForeignAsync(ReplicaStatus status, CancellationToken cancel)
    {
        var was = IgnoresBecause;
        while (true)
        {
            var started = time.GetTimestamp();
            while (status.CannotApply is null && time.GetElapsedTime(started) < ApplierCheckTime)
            {
                await Task.Delay(VerifyInterval, time, cancel);
                status = await server.StatusAsync(cancel);
            }
            if (status is not { CannotApply: { } error, Filter: not ReplicationFilter.BoardOnly })
                return status;
            var next = status.Filter + 1;
            // If ignoring other schemas does not help, it ends soon.
            IgnoresBecause = next == ReplicationFilter.BoardAndAccounts ? error : was;
            await FilterAsync(next, $"this server cannot apply a transaction: {error}", cancel);
            status = await server.StatusAsync(cancel);
        }
    }

    private async Task FilterAsync(ReplicationFilter filter, string why, CancellationToken cancel)
    {
        await server.FilterAsync(filter, cancel);
        if (filter == ReplicationFilter.BoardAndAccounts)
            audit.Add(IgnoreSchemas, why, "only changes of the board and of accounts are applied");
        else
            audit.Add("ignore changes of accounts for a moment", why, "only changes of the board are applied");
    }

    /// <summary>Reads the status until both threads run, an error appears, or the time is over. Connecting takes a moment.</summary>
    private async Task<ReplicaStatus> VerifyAsync(ServerAddress wanted, TimeSpan readBack, CancellationToken cancel)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var status = await server.StatusAsync(cancel);
            if (status.Source == wanted && status.Running)
                return status;
            if (status.LastErrorNumber != 0 && !status.Connecting || time.GetElapsedTime(started) > readBack)
                return status;
            await Task.Delay(VerifyInterval, time, cancel);
        }
    }
}
