using Connect.Cli.Machines;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.RingDaemon.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>Lets a node that still serves restart its database server by itself. The lease of upgrades keeps all other nodes out. Unlike
/// <see cref="NodeDrain"/>, it uses neither maintenance nor the journal: both would outlast a killed watcher.</summary>
internal static class LeasedRestart
{
    /// <summary>Load balancers need a few failed health checks.</summary>
    private static readonly TimeSpan DivertTakes = TimeSpan.FromMinutes(1);

    /// <inheritdoc cref="RestartUnderLease"/>
    public static async Task<string?> RunAsync(
        RingConnection ring,
        string node,
        Func<CancellationToken, Task<string?>> restart,
        CancellationToken cancel
    )
    {
        try
        {
            var members = await UpgradeMembers.FindAsync(ring, DivertTakes, cancel);
            var reports = await Task.WhenAll(members.Names.Select(name => members.TryReportAsync(name, cancel)));
            var journal = RollingUpgrade.NewestJournal([.. reports.OfType<UpgradeReport>()]);
            if (journal.Version is not null)
                return "an upgrade has not ended";
            await using var lease = await UpgradeLease.TakeAsync(members, journal, cancel);
            // An interrupted connect restart can have left this, and any lease would then divert its node again.
            if (journal.Diverts)
                await lease.SaveAsync(journal with { Diverts = false });
            var status = (await ring.StatusAsync(lease.Held)).Value;
            if (RestartRule.WhyNeeded(node, status) is { } why)
                return why;
            // A node that takes no posts can restart while no other one does. Its readers then have nowhere to go.
            if (status.Nodes.Any(one => one.Name != node && RestartRule.Serves(one, status)))
                await DrainAsync(members, lease, node);
            return await restart(lease.Held);
        }
        catch (Exception e) when (e is UpgradeException or DaemonUnreachableException or DaemonRefusedException)
        {
            return $"it cannot be drained now: {e.Message.TrimEnd('.')}";
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return "another command has taken the lease for restarts";
        }
    }

    private static async Task DrainAsync(UpgradeMembers members, UpgradeLease lease, string node)
    {
        await lease.DivertAsync(node);
        try
        {
            await members.UntilAsync(async () => ServiceRules.IsDiverted(await members.StatusesAsync(lease.Held), node), lease.Held);
        }
        catch (UpgradeException)
        {
            // A load balancer that hangs, or whose API is down, never confirms it. Further tries would only divert the node again.
        }
        await Task.Delay(NodeDrain.LastRequests, lease.Held);
    }
}
