using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>Reports that this node's server ignores changes of other schemas, and ends filters that were needed for a moment only
/// (docs/adr/0033). Removes options with which somebody made the server skip or delay changes of other nodes.</summary>
public sealed class ReplicationFilterCheck(
    OwnServerWatch own,
    SourceSwitch sources,
    IAudit audit,
    RingCommands commands,
    NodeSettings settings
) : INodeCheck
{
    private bool _passed;
    private string? _removed;

    /// <summary>Two seconds: after this time the applier is past the transaction for which a filter was needed for a moment.</summary>
    public TimeSpan Every => TimeSpan.FromSeconds(2);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var replica = own.Replica;
        if (replica.Restrictions is { } restrictions)
            return await RemoveAsync(restrictions, replica.Filter, cancel);
        _removed = null;
        var isLast = _passed;
        _passed = replica is { Running: true, Filter: ReplicationFilter.BoardOnly };
        if (_passed && isLast)
            await EndAsync(cancel);
        return replica.Filter == ReplicationFilter.BoardAndAccounts
            ? CheckResult.Warning(
                new(
                    settings.Name,
                    ProblemKind.IgnoresSchemas,
                    $"it could not apply one: {sources.IgnoresBecause ?? "the daemon was restarted since"}. The board is not affected",
                    new(ConsoleAction.Rejoin, settings.Name),
                    commands
                )
            )
            : CheckResult.Passed;
    }

    /// <summary>Does this once, because replication must stop for it. Rows that were skipped are found by the next comparison with another
    /// node.</summary>
    private async Task<CheckResult> RemoveAsync(string restrictions, ReplicationFilter filter, CancellationToken cancel)
    {
        const string action = "replicate all changes again";
        var evidence = $"somebody set {restrictions}";
        try
        {
            if (_removed != restrictions)
            {
                await own.Server.FilterAsync(filter, cancel);
                var left = (await own.Server.StatusAsync(cancel)).Restrictions;
                audit.Add(action, evidence, left is null ? "removed" : $"not removed: {left}");
                _removed = restrictions;
            }
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            audit.AddFailure(action, evidence, $"failed: this node's database server: {e.Message}"); // the next run tries again
        }
        return CheckResult.Problem(
            new(
                settings.Name,
                ProblemKind.SkipsChanges,
                $"{evidence}. Its daemon removes this, but rows can be missing",
                new(ConsoleAction.Checksum),
                commands
            )
        );
    }

    private async Task EndAsync(CancellationToken cancel)
    {
        try
        {
            await own.Server.FilterAsync(
                sources.IgnoresBecause is null ? ReplicationFilter.Everything : ReplicationFilter.BoardAndAccounts,
                cancel
            );
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // The next run tries again.
        }
    }
}
