using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Health.Heartbeats;

namespace Connect.RingDaemon.Checks;

/// <summary>Reports the grants that this node's board holds back. Those of members are only a warning, so that no member can prevent an
/// upgrade.</summary>
public sealed class HeldGrantsCheck(NodeSettings settings, BoardHeartbeats heartbeats, RingCommands commands) : INodeCheck
{
    public TimeSpan Every => TimeSpan.FromSeconds(1);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (heartbeats.Current?.HeldGrants is not { } held)
            return Task.FromResult(CheckResult.Passed);
        var finding = new RingProblem(
            settings.Name,
            ProblemKind.HoldsGrants,
            $"a node that had missed a revocation gave out tokens, roles or other access ({held.All}). They do not count until you decide",
            $"confirm or discard them at /admin/held-grants on the board; "
                + $"for a way in: {commands.Verb("token create --account administrator")}"
        );
        return Task.FromResult(held.OfStaff > 0 ? CheckResult.Problem(finding) : new([], [finding]));
    }
}
