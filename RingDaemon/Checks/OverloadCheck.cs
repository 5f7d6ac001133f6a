using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Health.Heartbeats;

namespace Connect.RingDaemon.Checks;

/// <summary>Says whom this node's board turns away. Crawlers alone must not make a ring unhealthy, which would prevent upgrades.</summary>
public sealed class OverloadCheck(NodeSettings settings, BoardHeartbeats heartbeats) : INodeCheck
{
    public TimeSpan Every => TimeSpan.FromSeconds(2);

    public Task<CheckResult> RunAsync(CancellationToken cancel) =>
        Task.FromResult(
            heartbeats.Current?.Overload switch
            {
                null => CheckResult.Passed,
                { HurtsMembers: true } load => CheckResult.Problem(Finding(ProblemKind.Overloaded, load)),
                var load => CheckResult.Warning(Finding(ProblemKind.TurnsGuestsAway, load)),
            }
        );

    private RingProblem Finding(ProblemKind kind, OverloadReport load)
    {
        var share = load.Others == 0 ? 100 : 100 * load.Served / (load.Served + load.Others);
        return new(
            settings.Name,
            kind,
            $"in the last {OverloadReport.Seconds} s, it refused {load.Members:N0} requests of members, {load.Guests:N0} of guests and "
                + $"{load.Crawlers:N0} of declared crawlers, and HAProxy {load.AtBalancer:N0} more of guests or crawlers; "
                + $"these got {share} % of their uncached pages, and members waited up to {load.MemberWaitSeconds:0.0} s",
            ""
        );
    }
}
