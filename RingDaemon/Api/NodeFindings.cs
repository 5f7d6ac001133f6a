using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health.Heartbeats;

namespace Connect.RingDaemon.Api;

/// <summary>Collects what the checks of this node have found.</summary>
public sealed class NodeFindings(
    ContinuousCheck check,
    NodeChecks checks,
    BlockedWritesCheck blocked,
    SkippedRowWarnings skipped,
    BoardHeartbeats heartbeats,
    ForeignDataWatch foreign,
    MissingRowsCheck missing,
    RowsVersion version,
    BackupSupervisor backups
)
{
    /// <summary>Only for the status: the board asks for the short report several times a second.</summary>
    public NodeBackup Backup => backups.State;

    /// <summary>The report with the current findings.</summary>
    public async Task<NodeReport> AddToAsync(NodeReport report, CancellationToken cancel)
    {
        var (board, problems) = (heartbeats.Current, checks.Problems);
        if (
            board?.CannotWrite is { } fault
            && !problems.Any(p => p.Problem == RingProblem.CannotWrite)
            && await blocked.FindCauseAsync(fault, cancel) is { } cause
        )
            problems = [.. problems, cause];
        if (report.Serving && missing.WhyNoTraffic is { } why)
            report = report with { Serving = false, Why = why };
        return report with
        {
            // Read last: a report that lets the board serve has the version of all changes before.
            RowsVersion = version.Current,
            MayBeReplaced = backups.MayBeReplaced,
            LacksRows = check.Lack is not null,
            Compared = check.Last,
            Foreign = foreign.Current,
            Problems = problems,
            Warnings = [.. skipped.Current, .. checks.Warnings],
            Heartbeats = board,
        };
    }
}
