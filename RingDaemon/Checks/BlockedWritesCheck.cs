using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health.Heartbeats;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>
/// Runs when this node's board cannot write although its daemon allows it. Names the cause. Settings that somebody else changed
/// (<c>read_only</c>, <c>offline_mode</c>) and the rights of the board's account are set back: an operator who wants a node out of service
/// uses <c>maintenance</c>.
/// </summary>
/// <param name="restore">Repairs an account on the own server.</param>
public sealed class BlockedWritesCheck(
    NodeSettings settings,
    DatabaseAccounts accounts,
    BoardHeartbeats heartbeats,
    RingAgent agent,
    IServerSessions server,
    RingCommands commands,
    IAudit audit,
    RestoreAccount restore
) : INodeCheck
{
    /// <summary>The pause between two repairs of the account, if the first one does not help. Ten seconds.</summary>
    private static readonly TimeSpan RestoreAgain = TimeSpan.FromSeconds(10);

    /// <summary>How long a report may wait for the cause. The board and other nodes wait at least 0.8 s for the whole report.</summary>
    private static readonly TimeSpan CauseMayTake = TimeSpan.FromMilliseconds(500);

    private readonly string[] _own = [.. accounts.All.Select(a => a.User)];

    private CheckResult _last = CheckResult.Passed;
    private long? _restoredAt;
    private bool _isOpening;

    /// <summary>Whether a run has looked for the cause of the current fault.</summary>
    private volatile bool _hasLooked;

    /// <summary>It costs nothing while posts can be written.</summary>
    public TimeSpan Every { get; } = TimeSpan.FromSeconds(1);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var board = heartbeats.Current;
        if (board?.CannotWrite is not { } fault || !agent.Report.Writable)
        {
            if (board is not null)
                Opened();
            _hasLooked = false;
            return _last = CheckResult.Passed;
        }
        WriteObstacles seen;
        try
        {
            if (fault.Cause == ProblemCause.ChangedAccount && !(_restoredAt is { } at && settings.Clock.GetElapsedTime(at) < RestoreAgain))
            {
                _restoredAt = settings.Clock.GetTimestamp();
                await restore(accounts.Board.User, fault.Reason, cancel);
            }
            seen = await server.ObstaclesAsync(cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            _hasLooked = true;
            return _last; // a busy server may answer next time
        }
        if (!agent.Report.Writable)
            return CheckResult.Passed; // the daemon itself closed the server meanwhile
        if (seen.ReadOnly || seen.SuperReadOnly)
        {
            _isOpening = true;
            agent.ServerWasClosed();
        }
        else
        {
            Opened();
        }
        if (seen.Offline)
        {
            await server.EndOfflineModeAsync(cancel);
            audit.Add("end offline_mode", "it is ON, and this daemon did not set it", "done");
        }
        _last = WriteFault.Explain(settings.Name, fault, seen, commands, _own) is { } problem
            ? CheckResult.Problem(problem)
            : CheckResult.Passed;
        _hasLooked = true;
        return _last;
    }

    /// <summary>Finds the cause without a repair, for a status that is requested before the next run of this check.</summary>
    /// <returns>Null if it is unknown, or if this daemon closed the server itself.</returns>
    public async Task<RingProblem?> FindCauseAsync(HeartbeatFault fault, CancellationToken cancel)
    {
        if (!agent.Report.Writable)
            return null;
        // The board requests several reports a second. They must not keep a slow server busy, or the daemon would get no answer itself.
        if (_hasLooked)
            return _last.Problems is [var found, ..] ? found : null;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(CauseMayTake);
        try
        {
            var seen = await server.ObstaclesAsync(deadline.Token);
            return agent.Report.Writable ? WriteFault.Explain(settings.Name, fault, seen, commands, _own) : null;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return null;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Finds the session whose lock stops replication, also after this daemon has closed the server.</summary>
    /// <param name="wait">The state of the applier, and for how long it has been waiting.</param>
    /// <returns>Null if it waits for no lock, or if the session is unknown.</returns>
    public async Task<RingProblem?> FindLockAsync(HeartbeatFault wait, CancellationToken cancel)
    {
        try
        {
            var seen = await server.ObstaclesAsync(cancel) with { ReadOnly = false, SuperReadOnly = false, Offline = false };
            return WriteFault.Explain(settings.Name, wait, seen, commands, _own);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return null;
        }
    }

    /// <summary>The server is not read-only, or this daemon has set it so itself.</summary>
    private void Opened()
    {
        if (_isOpening && agent.Report.Writable)
            audit.Add("open the database server for posts", "read_only was ON, and this daemon had not set it", "done");
        _isOpening = false;
    }
}
