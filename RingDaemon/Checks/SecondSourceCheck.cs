using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Checks;

/// <summary>Keeps the second source of a node that serves (<c>database:secondSource</c>), and warns if it does not work. Failover does not
/// depend on it.</summary>
public sealed class SecondSourceCheck(
    NodeSettings settings,
    DatabaseAccounts accounts,
    RingAgent agent,
    IMembership membership,
    ISecondSource server,
    Peers peers,
    RingCommands commands,
    IAudit audit,
    TimeProvider time,
    UpgradeLock? upgrade = null
) : INodeCheck
{
    /// <summary>The time that a new channel gets to connect, and the pause before the next attempt. Ten seconds.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(10);

    /// <summary>Nodes that must rejoin do so this far apart, in the order of the ring. Three seconds.</summary>
    private static readonly TimeSpan RejoinsApart = TimeSpan.FromSeconds(3);

    /// <summary>If so many rejoins have not helped, the server needs a restart.</summary>
    private const int MaxRejoins = 2;

    /// <summary>A first source that catches up for longer is left. Three seconds.</summary>
    private static readonly TimeSpan SourceMayCatchUp = TimeSpan.FromSeconds(3);

    private long _pointedAt;
    private long? _sourceJoinsSince;
    private long? _refusedSince;
    private long? _heldUpSince;
    private long? _unsafeSince;
    private int _rejoins;
    private string? _fault;

    /// <summary>The server is known to have no second channel, so it need not be asked while it should have none.</summary>
    private bool _hasNone;

    /// <summary>The server may have given up its parallel appliers for a second channel.</summary>
    private bool _mayBeSerial;

    /// <summary>The member from which the second channel replicates; null if it does not run.</summary>
    public string? Running { get; private set; }

    /// <summary>The members at which a second channel points or is about to, also if it does not run.</summary>
    public IReadOnlyList<string> PointsAt { get; private set; } = [];

    public TimeSpan Every => TimeSpan.FromSeconds(1);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var (report, view, isOn) = (agent.Report, membership.Current, settings.UsesSecondSource());
        var isUsable = report.Condition is { MysqlFault: null, Damage: null };
        var wanted = isOn && isUsable && report.Phase == Phase.Serving ? SecondSourceRule.Of(view, settings.Name, report.Source) : null;
        var address = wanted is null ? null : AddressOf(wanted);
        PointsAt = wanted is null ? PointsAt : [.. PointsAt.Union([wanted.Name])];
        var isUp = report.Condition.MysqlFault is null;
        var status = isUp && (wanted is not null || !_hasNone) ? await server.SecondStatusAsync(cancel) : ReplicaStatus.None;
        PointsAt = [.. view.Members.Where(m => m.Name == wanted?.Name || AddressOf(m) == status.Source).Select(m => m.Name)];
        _hasNone = isUp && wanted is null && status.Source is null;
        _mayBeSerial |= isOn || status.Source is not null;
        _heldUpSince = status.IsHeldUp ? _heldUpSince ?? time.GetTimestamp() : null;
        Running = status.Source == address && status.Running && !IsLong(_heldUpSince) ? wanted?.Name : null;
        LeaveLaggingSource(view.Find(report.Source ?? ""));
        // It cannot be changed now.
        if (IsLong(_heldUpSince))
            return Warning("its second channel waits for a lock or for the first", commands.Sql(settings.Name, "SHOW PROCESSLIST"));
        if (status.IsHeldUp)
            return CheckResult.Passed;
        if ((status.Restrictions ?? (status.Filter == ReplicationFilter.Everything ? null : "a filter")) is { } restrictions)
            return await RemoveAsync($"somebody set {restrictions} for the second source", cancel);
        // Also if the next source cannot be reached: the earlier one may no longer serve.
        if (status.Source is not null && status.Source != address)
        {
            await server.RemoveSecondAsync(cancel);
            PointsAt = wanted is null ? [] : [wanted.Name];
            audit.Add("stop replicating from the second source", isOn ? "it cannot be used now" : "it was turned off", "stopped");
        }
        if ((isOn ? report.Phase == Phase.Joining : _mayBeSerial) && isUsable && report.Replica.Running)
            _mayBeSerial = !await server.ApplyInParallelAsync(isOn ? MariaDbAppliers.Much : 0, cancel);
        if (wanted is null || Running is not null)
        {
            (_fault, _refusedSince, _unsafeSince) = (null, null, null);
            _rejoins = Running is null ? _rejoins : 0;
            return CheckResult.Passed;
        }
        if (report.Replica.Filter != ReplicationFilter.Everything)
            return Warning($"it does not replicate from {wanted.Name} while its first source has a filter");
        var hasFailed = status.Source == address || _fault is not null;
        if (!hasFailed || IsLong(_pointedAt))
        {
            _fault = status.Source == address ? status.LastError : null;
            await PointAsync(wanted, address!, cancel);
        }
        RejoinIfDue(view, report.Plan.Order.IndexOf(settings.Name));
        var fix = _unsafeSince is not null && _rejoins >= MaxRejoins ? commands.RestartDatabase(settings.Name) : null;
        return _fault is null ? CheckResult.Passed : Warning($"it does not replicate from {wanted.Name}: {_fault}", fix);
    }

    private static ServerAddress AddressOf(Member member) => new(member.Facts.MysqlHost, member.Facts.MysqlPort);

    private bool IsLong(long? since) => since is { } began && time.GetElapsedTime(began) > RetryAfter;

    /// <summary>A node leaves a source that is stuck when it falls behind itself. The second channel prevents that, so the ring would stay
    /// open.</summary>
    private void LeaveLaggingSource(Member? source)
    {
        _sourceJoinsSince = Running is not null && source?.Facts.Phase == Phase.Joining ? _sourceJoinsSince ?? time.GetTimestamp() : null;
        if (_sourceJoinsSince is { } since && time.GetElapsedTime(since) > SourceMayCatchUp)
            agent.Avoid([source!.Name], "it is catching up, and the second source works");
    }

    /// <summary>A rejoin takes the node out of service for a moment, in which its server is made fit for a second channel.</summary>
    /// <param name="place">This node's place in the ring, from 0.</param>
    private void RejoinIfDue(View view, int place)
    {
        if (_unsafeSince is not { } since || _rejoins >= MaxRejoins)
            return;
        var allServe = view.Members.All(m =>
            m is { Liveness: Liveness.Left } or { Liveness: Liveness.Alive, Facts: { Phase: Phase.Serving, WebUp: true } }
        );
        if (!allServe || upgrade is { HeldBy: not null } or { Journal.Version: not null })
        {
            _unsafeSince = time.GetTimestamp(); // otherwise all nodes would be due at once afterwards
            return;
        }
        if (time.GetElapsedTime(since) < (place + 1) * RejoinsApart)
            return;
        _rejoins++;
        (_fault, _unsafeSince) = (null, null);
        agent.Rejoin("its replication is set up anew for a second source");
    }

    /// <summary>A transaction that this channel has skipped counts as executed, so the first channel skips it too. The next run creates
    /// the channel again, and the next comparison with another node finds the missing rows.</summary>
    private async Task<CheckResult> RemoveAsync(string evidence, CancellationToken cancel)
    {
        await server.RemoveSecondAsync(cancel);
        audit.Add("replicate all changes again", evidence, "removed");
        var reason = $"{evidence}. Its daemon removes this, but rows can be missing";
        return CheckResult.Problem(new(settings.Name, ProblemKind.SkipsChanges, reason, new(ConsoleAction.Checksum), commands));
    }

    private async Task PointAsync(Member source, ServerAddress address, CancellationToken cancel)
    {
        _pointedAt = time.GetTimestamp();
        var (tls, action) = (settings.Database.MemberTls(), $"also replicate from {source.Name}");
        const string why = "database:secondSource; it is the source of this node's source";
        try
        {
            await peers[source].PositionAsync(OwnServer.Deadline, cancel); // throws if it belongs to another ring
            var account = await accounts.Replication.AcceptedByAsync(address, tls, cancel);
            var isPointed = await server.PointSecondAtAsync(address, account, tls, cancel);
            _refusedSince = isPointed || !agent.Report.Replica.Running ? null : _refusedSince ?? _pointedAt;
            if (isPointed && _fault is null)
                audit.Add(action, why, "started");
            else if (IsLong(_refusedSince))
                _fault = "its database server has not applied all that its first source has sent";
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            _fault = e.Message;
            _unsafeSince = e is UnsafeStopException ? _unsafeSince ?? _pointedAt : null;
        }
        if (_fault is not null)
            audit.AddFailure(action, why, $"failed: {_fault}");
    }

    private CheckResult Warning(string reason, string? fix = null) =>
        CheckResult.Warning(
            fix is null
                ? new RingProblem(settings.Name, ProblemKind.NoSecondSource, reason, new(ConsoleAction.Rejoin, settings.Name), commands)
                : new(settings.Name, ProblemKind.NoSecondSource, reason, fix)
        );
}
