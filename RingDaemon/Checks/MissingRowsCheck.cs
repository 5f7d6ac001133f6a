using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Checks;

/// <summary>Starts a comparison when rows may be missing. Takes the traffic away from this node while it cannot copy them, if a node
/// serves that lacks none.</summary>
public sealed class MissingRowsCheck(
    ContinuousCheck check,
    RingAgent agent,
    OtherNodes others,
    RingCommands commands,
    NodeSettings settings
) : INodeCheck
{
    /// <summary>Most repairs end within this time, and other nodes that lack rows too have said so.</summary>
    private static readonly TimeSpan RepairMayTake = TimeSpan.FromSeconds(3);

    private bool _wasAtRisk;

    /// <summary>Half a second, because a filter is removed within two.</summary>
    public TimeSpan Every => TimeSpan.FromMilliseconds(500);

    /// <summary>Why this node must get no traffic; null if it may.</summary>
    public string? WhyNoTraffic { get; private set; }

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var report = agent.Report;
        if (report.Phase == Phase.Maintenance || report.Replica.Restrictions is not null)
            _wasAtRisk = true;
        else if (_wasAtRisk && report.Phase == Phase.Serving)
        {
            _wasAtRisk = false;
            check.CompareSoon();
        }
        if (check.Lack is not { } lack || settings.Clock.GetElapsedTime(lack.Since) < RepairMayTake)
        {
            WhyNoTraffic = null;
            return CheckResult.Passed;
        }
        var hasBetter = (await others.AskAsync(cancel)).Values.Any(other =>
            other is { Serving: true, WebUp: true, LacksRows: false, Heartbeats.CannotWrite: null }
        );
        WhyNoTraffic = hasBetter ? $"it lacks rows: {lack.Why}" : null;
        return CheckResult.Problem(new(settings.Name, ProblemKind.LacksRows, lack.Why, new(ConsoleAction.Repair), commands));
    }
}
