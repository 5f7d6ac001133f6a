using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Api;

/// <summary>Combines the state of this node and the findings of its checks.</summary>
public sealed class NodeObserver(
    NodeSettings settings,
    IMembership membership,
    RingAgent agent,
    OwnServerWatch own,
    RingJoin join,
    NodeFindings findings,
    SecondSourceCheck second,
    UpgradeLock upgrade,
    IHostApplicationLifetime lifetime
)
{
    private readonly PlannedJoin _planned = new(settings.Clock);

    /// <summary>The report about this node.</summary>
    /// <param name="withPosition">Reads the position of its server.</param>
    /// <param name="cancel">Ends the call.</param>
    public async Task<NodeReport> ReportAsync(bool withPosition, CancellationToken cancel)
    {
        string? position = null;
        if (withPosition && agent.Report.Condition.MysqlFault is null)
        {
            try
            {
                position = (await own.Server.PositionAsync(cancel)).ToString();
            }
            catch (Exception e) when (e is DatabaseUnavailableException or System.Data.Common.DbException)
            {
                // The report then has no position.
            }
        }
        var report = DaemonReports.Node(settings.Name, membership.Current, agent.Report, own, join, position);
        if (report.Serving && upgrade.Diverts)
            report = report with { Serving = false, Why = "it is about to be upgraded or restarted" };
        if (report.Serving && lifetime.ApplicationStopping.IsCancellationRequested)
            report = report with { Serving = false, Why = "its daemon is stopping" };
        report = await findings.AddToAsync(report with { Minority = settings.Minority, Purged = own.Logs?.Purged.Count }, cancel);
        return report with
        {
            JoinsAsPlanned = _planned.Judge(report, join is { IsNew: true, HasJoined: true }),
            Acknowledge = settings.Posts.Acknowledge,
            UsesSecondSource = settings.UsesSecondSource(),
            SecondSource = second.Running,
            SecondChannelPointsAt = second.PointsAt,
            Now = settings.Clock.GetUtcNow(),
            Backup = withPosition ? findings.Backup with { AllowsProblems = upgrade is { HeldBy: null, Journal.Version: null } } : null,
        };
    }
}
