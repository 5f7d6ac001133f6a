using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Upgrades;

/// <summary>Restarts the programs of one node after the other, with the lease and the drain of an upgrade. It stops at the first
/// failure.</summary>
/// <param name="local">The installer of a local ring; null for other rings, whose nodes restart themselves.</param>
internal sealed class RollingRestart(UpgradeMembers members, LocalInstaller? local, IRingProgress progress)
{
    /// <summary>A ring that is not healthy at the start gets this long, because a busy node can miss a single check.</summary>
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(15);

    /// <summary>A board serves nobody if it fails all checks for this long. A busy one can fail a few.</summary>
    private static readonly TimeSpan UnreadyAfter = TimeSpan.FromSeconds(3),
        CheckEvery = TimeSpan.FromMilliseconds(250);

    /// <param name="names">The nodes, in the order of their restarts.</param>
    /// <param name="dryRun">Only checks, and lists the steps.</param>
    /// <exception cref="UpgradeException">A check or a node failed, or the command was interrupted.</exception>
    public async Task<OperatorAnswer> RunAsync(IReadOnlyList<string> names, bool dryRun, CancellationToken cancel)
    {
        progress.Doing("Checking the ring");
        var nodes = await members.ReportsAsync(cancel);
        var journal = RollingUpgrade.NewestJournal(nodes);
        if (journal.Version is not null)
            throw new UpgradeException($"An upgrade is unfinished. Nothing was changed. Run first: {members.Commands.Verb("upgrade")}");
        if (local is null && nodes.FirstOrDefault(node => node.StartId is null && names.Contains(node.Name)) is { } unable)
            throw new UpgradeException(
                $"{unable.Name} was set up by hand. Nothing was changed. Name only the other nodes, and restart its programs yourself."
            );
        var interrupted = members.Names.FirstOrDefault(name => name == journal.Node);
        if (interrupted is null)
            await RequireServiceAsync(names[0], HealthTimeout < members.Wait ? HealthTimeout : members.Wait, cancel);
        else
            await NodeDrain.RequireOwnAsync(members.Daemon(interrupted), cancel);
        var drain = members.Names.Count == 1 ? "the board is down meanwhile, because there is no other node" : "drained meanwhile";
        List<string> steps = interrupted is null ? [] : [$"{interrupted}: put it back into service after the interrupted restart"];
        steps.AddRange(names.Select(name => $"{name}: restart its programs ({drain})"));
        if (dryRun)
        {
            var checks = interrupted is null
                ? "All checks have passed."
                : $"The ring is checked only when {interrupted} is back in service.";
            return new(false, $"{checks} Nothing was changed.", steps);
        }
        await using var lease = await UpgradeLease.TakeAsync(members, journal, cancel);
        lease.IsRestart = true;
        try
        {
            if (interrupted is not null)
                await new NodeDrain(interrupted, members, lease, progress).EndAsync($"{interrupted} was put back into service");
            foreach (var name in names)
            {
                await RequireServiceAsync(name, members.Wait, lease.Held);
                await RestartAsync(name, lease);
                await RequireBoardAsync(name, lease.Held);
            }
            progress.Doing("Checking the ring");
            await RequireServiceAsync(null, members.Wait, lease.Held);
        }
        catch (OperationCanceledException e) when (lease.Held.IsCancellationRequested)
        {
            throw new UpgradeException(lease.Loss ?? $"Interrupted. {Advice(lease.Journal.Node)}".TrimEnd(), e);
        }
        return new(true, $"Restarted: {string.Join(", ", names)}. The ring is healthy.", steps);
    }

    private async Task RestartAsync(string name, UpgradeLease lease)
    {
        var drain = new NodeDrain(name, members, lease, progress);
        try
        {
            await drain.BeginAsync();
            progress.Doing($"Restarting {name}");
            await (local is null ? AskAsync(name, lease.Held) : local.RestartAsync(name, lease.Held));
            progress.Doing($"Waiting for {name} to serve");
            await drain.EndAsync($"{name} was restarted");
        }
        catch (Exception e)
            when (e is UpgradeException or DaemonUnreachableException or DaemonRefusedException or LocalRingException or ToolException)
        {
            var why = e.Message.TrimEnd('.');
            var rest = await IsPutBackAsync(drain, name) ? $"{name} serves." : Advice(name);
            throw new UpgradeException($"The restart of {name} failed: {why}. No further node was restarted. {rest}", e);
        }
    }

    /// <summary>Waits until the ring is healthy and all boards are ready. If the next node's own board stays unready, the others need
    /// not be: it serves nobody, and the restart may mend it.</summary>
    /// <param name="next">The node whose restart follows; null after the last one.</param>
    private async Task RequireServiceAsync(string? next, TimeSpan wait, CancellationToken cancel)
    {
        string? unreadyNode = null;
        var nextServes = next is null;
        try
        {
            await members.UntilAsync(MissingAsync, cancel, wait);
        }
        catch (UpgradeException e) when (unreadyNode is not null)
        {
            var outcome = next is null ? "The restarts are done, but" : $"{next} was not restarted:";
            throw new UpgradeException($"{outcome} {e.Message}. Mend that, or run: {members.Commands.Verb($"restart {unreadyNode}")}", e);
        }
        catch (UpgradeException e)
        {
            throw new UpgradeException(
                $"All nodes must serve before and after each restart, but {e.Message}. See {members.Commands.Verb("status")}",
                e
            );
        }

        async Task<string?> MissingAsync()
        {
            unreadyNode = null;
            if (ServiceRules.WholeRing(await members.StatusesAsync(cancel)) is { } fault)
                return fault;
            var boards = await Task.WhenAll(members.Names.Select(async n => (Name: n, Why: await members.WhyNotReadyAsync(n, cancel))));
            var (other, why) = boards.FirstOrDefault(board => board.Name != next && board.Why is not null);
            nextServes |= boards.Any(board => board.Name == next && board.Why is null);
            if (why is not null && !nextServes)
                nextServes = await Eventually.TrueAsync(
                    async _ => await members.WhyNotReadyAsync(next!, cancel) is null,
                    UnreadyAfter,
                    CheckEvery,
                    cancel
                );
            unreadyNode = other;
            return nextServes ? why : null;
        }
    }

    /// <summary>Runs after the drain has ended, so that a board that stays unready can be restarted again.</summary>
    private async Task RequireBoardAsync(string name, CancellationToken cancel)
    {
        try
        {
            await members.UntilAsync(() => members.WhyNotReadyAsync(name, cancel), cancel);
        }
        catch (UpgradeException e)
        {
            var advice = $"To try again, run: {members.Commands.Verb($"restart {name}")}";
            throw new UpgradeException($"{name} has left maintenance, but {e.Message}. No further node was restarted. {advice}", e);
        }
    }

    /// <summary>A node that works must not stay in maintenance. One that does not is asked only once.</summary>
    private static async Task<bool> IsPutBackAsync(NodeDrain drain, string name)
    {
        try
        {
            if (await drain.EndMaintenanceAsync() is not null)
                return false;
            await drain.EndAsync($"{name} was put back into service after a failed restart");
            return true;
        }
        catch (Exception e) when (e is UpgradeException or DaemonUnreachableException or DaemonRefusedException)
        {
            return false;
        }
    }

    /// <summary>The daemon is stopped before the other programs, and started after them.</summary>
    private async Task AskAsync(string name, CancellationToken cancel)
    {
        var before = (await members.ReportAsync(name, cancel)).StartId;
        await members.Daemon(name).PostAsync("/v1/upgrade/restart", new JsonObject(), cancel);
        await members.UntilAsync(
            async () =>
                (await members.ReportAsync(name, cancel)).StartId == before
                    ? "it has not begun. To see why, read the output of connect run there, or run: journalctl -u connect-upkeep"
                    : null,
            cancel
        );
    }

    private string Advice(string? node) =>
        node is null ? "" : $"{node} may be out of service. To put it back, run: {members.Commands.Verb($"restart {node}")}";
}
