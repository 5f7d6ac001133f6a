using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Api;

/// <summary>Finds the backups that were set up and have stopped working, and those that nobody deletes. Such findings belong to no node,
/// because every node still serves. Pure.</summary>
public static class BackupProblems
{
    /// <summary>The first backup of a large board on a slow line takes hours. One that takes longer hangs.</summary>
    private static readonly TimeSpan LongestFirstBackup = TimeSpan.FromHours(6);

    /// <param name="report">With the findings of <see cref="BackupHealth.WithBackups"/>.</param>
    /// <param name="nodes">As for that.</param>
    /// <param name="alertSeconds">The setting <c>alertAfterSeconds</c>.</param>
    public static RingReport WithBackupProblems(
        this RingReport report,
        IReadOnlyList<NodeBackup> nodes,
        int alertSeconds,
        RingCommands commands
    )
    {
        RingProblem[] losses = [.. Losses(nodes, commands)];
        report = report with { Warnings = [.. report.Warnings, .. OldBackups(report.Backup!, commands)] };
        if (!nodes.All(node => node.AllowsProblems))
            return report with { Warnings = [.. report.Warnings, .. losses] };
        var limit = BackupStatus.PromisedSeconds + (alertSeconds > 0 ? alertSeconds : OptionalSettings.DefaultAlertAfterSeconds);
        var lasting =
            from warning in report.Warnings
            let kind = KindOf(warning, report.Backup!, nodes.FirstOrDefault(node => node.Node == warning.Node), limit)
            where kind is not null
            select new RingProblem("", kind, $"on {warning.Node}, {warning.Problem}: {warning.Reason}", warning.Fix);
        return report with { Problems = [.. report.Problems, .. losses, .. lasting] };
    }

    /// <summary>The problem that a warning has become; null if it is none yet.</summary>
    private static ProblemKind? KindOf(RingProblem warning, BackupStatus status, NodeBackup? node, int limit)
    {
        var (kind, target) = (ProblemKind.Of(warning.Problem), status.Targets.FirstOrDefault(one => one.Node == warning.Node));
        if (kind == ProblemKind.BackupBehind && target is not null && IsUnprotected(target, limit))
            return ProblemKind.PostsUnprotected;
        if (kind == ProblemKind.TrialFailed && target is { Trial.FailedAgain: true })
            return ProblemKind.TrialsKeepFailing;
        if (kind == ProblemKind.BackupFailed && (node?.FullFailures > 1 || target?.FullFailures > 1))
            return ProblemKind.BackupsKeepFailing;
        // With a continuous backup, no post depends on the next full one.
        return kind == ProblemKind.BackupTooOld && status is { Best: null, Elsewhere: false } ? ProblemKind.BackupsKeepFailing : null;
    }

    private static bool IsUnprotected(NodeBackup target, int limit) =>
        target is { UnprotectedSeconds: null, Fault: null, Sender.FoundNone: true }
            ? target.TriedSeconds > LongestFirstBackup.TotalSeconds
            : target.TriedSeconds > limit && !(target.UnprotectedSeconds <= limit);

    private static IEnumerable<RingProblem> Losses(IReadOnlyList<NodeBackup> nodes, RingCommands commands)
    {
        var accept = commands.Verb("recover --accept");
        foreach (var node in nodes.Where(node => node.Vanished is not null).DistinctBy(node => node.Plan?.Place))
        {
            var (mark, at, _) = node.Vanished!;
            yield return new(
                "",
                ProblemKind.BackupsVanished,
                $"at {at.UtcDateTime:u}, {node.Node} no longer found {mark.Piece ?? mark.Full} in {node.Plan?.Target}. "
                    + "New backups are still written there, and no old one is deleted",
                "move the new files away and mount the drive, or copy the old files back into the folder; "
                    + $"if they are gone for good: {accept}"
            );
        }
        foreach (var node in nodes.Where(node => node.Lacked is not null).DistinctBy(node => node.Plan?.Place))
        {
            yield return new(
                "",
                ProblemKind.BoardLacksRows,
                $"the board has lost {node.Lacked!.Describe()} after {node.Lacked.Latest.UtcDateTime:u}. No old backup is deleted "
                    + $"until they are back, or you accept their loss with: {accept}",
                BackupCommand(node, "--recover", commands)
            );
        }
    }

    private static IEnumerable<RingProblem> OldBackups(BackupStatus status, RingCommands commands) =>
        from target in status.Targets
        from ring in target.Sender?.OldRings ?? []
        select new RingProblem(
            "",
            ProblemKind.OldBackups,
            $"the backups of the ring {ring} in {target.Plan!.Target} never expire, and keep all that was erased since. "
                + "They can be the only copy of some posts",
            $"when you no longer need them: {BackupCommand(target, $"--prune --ring {ring}", commands)}"
        );

    /// <summary>The command <c>backup</c> for the target of a node.</summary>
    private static string BackupCommand(NodeBackup node, string options, RingCommands commands)
    {
        if (node.Plan?.Version is not null)
            return commands.Verb($"backup {options}");
        var hasFile = Installation.HasThisProgram && !Installation.IsForeground;
        var target = node.Plan?.Target is { Length: > 0 } known ? RingCommands.Quoted(known) : "TARGET";
        return commands.VerbOn(
            node.Node,
            hasFile ? $"backup {options} --env-file {Installation.SettingsFolder}/{BackupSettings.OwnFile}" : $"backup {target} {options}"
        );
    }
}
