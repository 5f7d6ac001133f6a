using Connect.Cli.Targets;
using Connect.Cli.Upgrades;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>, Trait("Run", "slow")]
public sealed class LeasedRestartStories(MariaDbRing ring)
{
    private const string Restarted = "the result of the restart";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_that_serves_is_drained_for_its_restart_and_no_other_one_gets_a_turn_meanwhile()
    {
        await ring.BeginAsync();

        // It asks again after these holds, as the watcher does: a busy node can miss a single check.
        string[] passing = ["does not serve", "cannot be drained now"];
        string? result = null;
        await Eventually.IsTrueAsync(
            async () =>
            {
                result = await LeasedRestart.RunAsync(ConnectionOf("n2"), "n2", WhileDrainedAsync, Cancel);
                return !passing.Any(hold => result?.Contains(hold, StringComparison.Ordinal) == true);
            },
            () => $"{result}"
        );

        Assert.Equal(Restarted, result);
        await ring.RingOfAsync("n1", "n2", "n3");
        await ring.HealthyAsync();
    }

    private async Task<string?> WhileDrainedAsync(CancellationToken held)
    {
        Assert.False((await ring.StatusAsync())!.Nodes.Single(node => node.Name == "n2").InLoadBalancer);
        await ring.UntilAsync(
            status => status.Nodes.Any(node => node is { Name: "n2", State: NodeState.Alive, Writable: true, InLoadBalancer: false }),
            "n2 takes posts, but gets no traffic"
        );

        var members = await UpgradeMembers.FindAsync(ConnectionOf("n1"), TimeSpan.Zero, Cancel);
        IReadOnlyList<UpgradeReport> reports = [];
        await Eventually.IsTrueAsync(async () => (reports = await members.ReportsAsync(Cancel)).Count == ring.Names.Count);
        // A watcher that is killed now leaves nothing behind.
        Assert.All(reports, report => Assert.True(report.Journal is { Node: null, Diverts: false }, $"{report}"));

        // Even a watcher that has looked just before the lease was taken is refused.
        var refusal = await Assert.ThrowsAsync<UpgradeException>(() => UpgradeLease.TakeAsync(members, reports[0].Journal, Cancel));
        Assert.Contains("is running", refusal.Message, StringComparison.Ordinal);
        Assert.False(held.IsCancellationRequested);
        return Restarted;
    }

    private RingConnection ConnectionOf(string node)
    {
        var (folder, commands) = (ring.Local.Folder, RingCommands.InFolder(ring.Folder));
        return new(folder, ring.Local.Description, [ring.DaemonOf(node)], folder.KeyFile, null, commands, TextWriter.Null);
    }
}
