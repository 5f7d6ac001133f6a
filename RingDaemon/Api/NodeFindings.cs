using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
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
    ForeignDataWatch foreign
)
{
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
        return report with
        {
            Compared = check.Last,
            Foreign = foreign.Current,
            Problems = problems,
            Warnings = [.. skipped.Current, .. checks.Warnings],
            Heartbeats = board,
        };
    }
}
