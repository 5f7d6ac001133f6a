using System.Diagnostics;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>Changes the version of one node: drain, install, verify, keep.</summary>
internal sealed class NodeUpgrade(string name, UpgradeMembers members, INodeInstaller installer, UpgradeLease lease, IRingProgress progress)
{
    /// <summary>A new version must serve this long without a problem. Boards write a heartbeat about once a second.</summary>
    private static readonly TimeSpan Observation = TimeSpan.FromSeconds(5);

    private readonly NodeDrain _drain = new(name, members, lease, progress);

    private CancellationToken Cancel => lease.Held;

    /// <summary>A rollback must also work while other nodes have problems, because the new version can be their cause.</summary>
    private bool IsRollback => lease.Journal.Failure is not null;

    /// <exception cref="UpgradeException">A step failed. <see cref="RestoreAsync"/> must follow.</exception>
    public async Task RunAsync(string from, string to)
    {
        await _drain.BeginAsync();
        progress.Doing($"Installing {to} on {name}");
        await installer.InstallAsync(name, to, Cancel);
        progress.Doing($"Waiting for {name} to start");
        await UntilAsync(() => StartedAsync(to));
        progress.Doing($"Verifying {name}");
        await UntilAsync(_drain.EndMaintenanceAsync);
        long? since = null;
        await UntilAsync(async () =>
        {
            var statuses = await members.StatusesAsync(Cancel);
            var missing = IsRollback
                ? ServiceRules.Serves(statuses, name)
                : ServiceRules.WholeRing(statuses) ?? await members.WhyNotReadyAsync(name, Cancel);
            since = missing is null ? since ?? Stopwatch.GetTimestamp() : null;
            return since is { } start && Stopwatch.GetElapsedTime(start) >= Observation ? null : missing ?? "it does not serve steadily";
        });
        await installer.KeepAsync(name, Cancel);
        await lease.SaveAsync(lease.Journal with { Node = null }, (name, $"{name} went from {from} to {to}"));
    }

    /// <summary>Undoes an unfinished <see cref="RunAsync"/>, also one of another command, and puts the node back into service.</summary>
    /// <exception cref="UpgradeException">The node does not serve.</exception>
    public async Task RestoreAsync()
    {
        progress.Doing($"Restoring {name}");
        if (await installer.IsOnTrialAsync(name, Cancel))
        {
            await DrainIfPossibleAsync();
            await installer.UndoAsync(name, Cancel);
        }
        await _drain.EndAsync($"{name} was put back into service after an unfinished step");
    }

    /// <summary>A broken version may be unable to drain. Its database server still keeps all posts.</summary>
    private async Task DrainIfPossibleAsync()
    {
        try
        {
            if ((await members.NodeAsync(name, Cancel)).State == NodeState.Alive)
                await _drain.BeginAsync();
        }
        catch (Exception e) when (e is UpgradeException || UpgradeMembers.IsSilence(e))
        {
            progress.Doing($"Continuing without draining {name}");
        }
    }

    /// <summary>Waits for a version on trial, but not after it has failed.</summary>
    private Task UntilAsync(Func<Task<string?>> missing) =>
        members.UntilAsync(
            async () => await installer.FaultAsync(name, Cancel) is { } fault ? throw new UpgradeException(fault) : await missing(),
            Cancel
        );

    private async Task<string?> StartedAsync(string version)
    {
        if ((await members.ReportAsync(name, Cancel)).Version is var running && running != version)
            return $"it still runs {running}";
        if ((await members.NodeAsync(name, Cancel)).MysqlFault is { } fault)
            return $"its database server cannot be used: {fault}";
        if (await members.AskBoardAsync(name, "/", Cancel) is not { } status)
            return $"its board does not answer at {members.BoardOf(name)}";
        return status < 500 ? null : $"its front page has the status {status}";
    }
}
