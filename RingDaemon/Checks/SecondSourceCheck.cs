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
    RingCommands commands,
    IAudit audit
) : INodeCheck
{
    /// <summary>The time that a new channel gets to connect, and the pause before the next attempt. Ten seconds.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(10);

    private long _pointedAt;
    private string? _fault;

    public TimeSpan Every => TimeSpan.FromSeconds(1);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var report = agent.Report;
        var isServing = report is { Phase: Phase.Serving, Condition: { MysqlFault: null, Damage: null } };
        var status = await server.SecondStatusAsync(cancel);
        if (!isServing || SecondSourceRule.Of(membership.Current, settings.Name, report.Source) is not { } wanted)
        {
            _fault = null;
            if (status.Source is not null)
            {
                await server.RemoveSecondAsync(cancel);
                audit.Add("stop replicating from the second source", "it cannot be used now", "stopped");
            }
            return CheckResult.Passed;
        }
        var address = new ServerAddress(wanted.Facts.MysqlHost, wanted.Facts.MysqlPort);
        if (status.Source == address && status.Running)
        {
            _fault = null;
            return CheckResult.Passed;
        }
        var hasFailed = status.Source == address || _fault is not null;
        if (!hasFailed || settings.Clock.GetElapsedTime(_pointedAt) > RetryAfter)
        {
            _fault = status.Source == address ? status.LastError ?? "its replication does not run" : null;
            await PointAsync(wanted.Name, address, cancel);
        }
        return _fault is null ? CheckResult.Passed : Warning($"it does not replicate from {wanted.Name}: {_fault}");
    }

    private async Task PointAsync(string name, ServerAddress address, CancellationToken cancel)
    {
        _pointedAt = settings.Clock.GetTimestamp();
        var (tls, action) = (settings.Database.ServerTls(), $"also replicate from {name}");
        const string why = "database:secondSource; it is the source of this node's source";
        try
        {
            var account = await accounts.Replication.AcceptedByAsync(address, tls, cancel);
            if (await server.PointSecondAtAsync(address, account, tls, cancel) && _fault is null)
                audit.Add(action, why, "started");
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            _fault = e.Message;
        }
        if (_fault is not null)
            audit.AddFailure(action, why, $"failed: {_fault}");
    }

    private CheckResult Warning(string reason) =>
        CheckResult.Warning(new(settings.Name, ProblemKind.NoSecondSource, reason, commands.Verb("audit")));
}
