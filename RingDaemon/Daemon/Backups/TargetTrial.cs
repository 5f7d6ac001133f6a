using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Tries a target for backups from this node, with the rights of the process that will write to it.</summary>
public static class TargetTrial
{
    /// <summary>Other members wait 35 s for the answer.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(28);

    public static async Task<Trial> RunAsync(NodeSettings node, RingSettings ring, bool fromBrowser, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Deadline);
        var jobs = new BackupJobs(node);
        // The owner would keep a recovery sheet for a target that gets nothing.
        if (
            BackupPlanner.HasVariables(node)
            && await jobs.RunAsync(new(BackupWork.Describe, null), limit.Token) is not { Fault: null, Plan: null }
        )
            return new($"{node.Name} would keep its own {BackupSettings.TargetVariable}. The operator must remove that first");
        var answer = await jobs.RunAsync(
            new(BackupWork.Test, ring.ValuesOf(RingSettings.Backup)) { FromBrowser = fromBrowser },
            limit.Token
        );
        return new(answer.Fault, answer.Cause);
    }
}
