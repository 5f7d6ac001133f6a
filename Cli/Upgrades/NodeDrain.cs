using System.Text.Json.Nodes;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>Takes one node out of service so that no request fails, and puts it back. The journal names the node meanwhile.</summary>
internal sealed class NodeDrain(string name, UpgradeMembers members, UpgradeLease lease, IRingProgress progress)
{
    /// <summary>The time for requests that a load balancer has already sent to the node. A write takes at most 2 s.</summary>
    public static readonly TimeSpan LastRequests = TimeSpan.FromSeconds(2);

    private CancellationToken Cancel => lease.Held;

    /// <summary>Maintenance refuses posts before load balancers have noticed it. So the traffic is diverted first.</summary>
    public async Task BeginAsync()
    {
        progress.Doing($"Draining {name}");
        var isAlone = members.Names.Count == 1;
        if (!isAlone)
            await members.UntilAsync(
                async () => ServiceRules.IsReplaceable(await members.StatusesAsync(Cancel), members.Names, name),
                Cancel
            );
        await members.UntilAsync(
            async () =>
            {
                // Another node must know it too, because this one may not start again.
                var stored = await lease.SaveAsync(lease.Journal with { Node = name, Diverts = !isAlone });
                return stored.Contains(name) && (isAlone || stored.Count > 1) ? null : "the daemons do not store the journal";
            },
            Cancel
        );
        if (isAlone)
            return;
        await members.UntilAsync(async () => ServiceRules.IsDiverted(await members.StatusesAsync(Cancel), name), Cancel);
        await Task.Delay(LastRequests, Cancel);
        await members.UntilAsync(() => MaintenanceAsync(on: true), Cancel);
        await lease.SaveAsync(lease.Journal with { Diverts = false });
    }

    /// <summary>Waits until the node serves again. It also ends a <see cref="BeginAsync"/> that was interrupted.</summary>
    /// <param name="note">The entry for the node's audit log.</param>
    /// <exception cref="UpgradeException">The node does not serve.</exception>
    public async Task EndAsync(string note)
    {
        await lease.SaveAsync(lease.Journal with { Diverts = false });
        await members.UntilAsync(EndMaintenanceAsync, Cancel);
        await members.UntilAsync(async () => ServiceRules.Serves(await members.StatusesAsync(Cancel), name), Cancel);
        await lease.SaveAsync(lease.Journal with { Node = null }, (name, note));
    }

    /// <returns>Why the node is still in maintenance; null if it is not.</returns>
    public Task<string?> EndMaintenanceAsync() => MaintenanceAsync(on: false);

    /// <summary>Checks that an interrupted drain may be ended. A node that does not answer can still refuse later.</summary>
    /// <exception cref="DaemonRefusedException">An operator has put the node into maintenance since.</exception>
    public static async Task RequireOwnAsync(DaemonClient daemon, CancellationToken cancel)
    {
        try
        {
            await daemon.PostAsync("/v1/maintenance", Request(on: false, dryRun: true), cancel);
        }
        catch (Exception e) when (UpgradeMembers.IsSilence(e))
        {
            // Its restart may still be running.
        }
    }

    private static JsonObject Request(bool on, bool dryRun) =>
        new()
        {
            ["on"] = on,
            ["dryRun"] = dryRun,
            ["drain"] = true,
        };

    private async Task<string?> MaintenanceAsync(bool on)
    {
        var answer = (await members.Daemon(name).PostAsync("/v1/maintenance", Request(on, dryRun: false), Cancel)).Read<OperatorAnswer>();
        return answer.Done ? null : answer.Message;
    }
}
