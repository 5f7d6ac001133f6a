using Connect.Node.Ring;

namespace Connect.RingDaemon.Api;

/// <summary>Merges what the nodes say about backups, and warns at once. <see cref="BackupProblems"/> judges what lasts. Pure.</summary>
public static class BackupHealth
{
    private const string SetUp = "choose a target at /admin/backups, or say there that you back up in another way";

    public static BackupStatus Of(IReadOnlyList<NodeBackup> nodes) =>
        new()
        {
            Elsewhere = nodes.Any(node => node.Elsewhere),
            LacksSheet = nodes.Any(node => node.LacksSheet),
            Targets =
            [
                .. nodes
                    .Where(node => node.Plan is not null)
                    .GroupBy(node => (node.Plan!.Place, node.Plan.Version))
                    .Select(same => Merged([.. same]))
                    .OrderBy(target => target.UnprotectedSeconds is null)
                    .ThenBy(target => target.Plan!.OnOwnDisk)
                    .ThenBy(target => target.UnprotectedSeconds),
            ],
        };

    /// <param name="nodes">Of the members that have answered.</param>
    public static RingReport WithBackups(this RingReport report, IReadOnlyList<NodeBackup> nodes, DateTimeOffset now)
    {
        var status = Of(nodes);
        var warnings = status.Targets.SelectMany(target => WarningsOf(target, now)).ToList();
        var isOnOwnDisk = status.Best?.Plan!.OnOwnDisk ?? nodes.Any(node => node.SchedulesOnOwnDisk);
        var where = status.Best?.Plan!.Target ?? "the folder of the scheduled backups";
        if (isOnOwnDisk && !status.Elsewhere)
            warnings.Add(new("", ProblemKind.BackupOnOwnDisk, $"{where} would be lost together with the board's data", SetUp));
        else if (status is { Elsewhere: false, Best: null })
            warnings.Add(new("", ProblemKind.NoBackup, "no node that answers has a target for backups", SetUp));
        // The timer's service reports its own results.
        warnings.RemoveAll(found => report.Warnings.Any(known => (known.Node, known.Problem) == (found.Node, found.Problem)));
        return report with { Backup = status, Warnings = [.. report.Warnings, .. warnings] };
    }

    private static NodeBackup Merged(List<NodeBackup> same) =>
        same.OrderBy(node => node.Sender?.UnprotectedSeconds is null)
            .ThenByDescending(node => node.Suffices)
            .ThenByDescending(node => node.Sends || node.Fault is not null)
            .ThenBy(node => node.UnprotectedSeconds)
            .First() with
        {
            TakesFull = same.Exists(node => node.TakesFull),
            FullFault = same.Find(node => node.FullFault is not null)?.FullFault,
            TriedSeconds = same.Max(node => node.TriedSeconds),
            FullFailures = same.Max(node => node.FullFailures),
            Vanished = same.Find(node => node.Vanished is not null)?.Vanished,
            Lacked = same.Find(node => node.Lacked is not null)?.Lacked,
        };

    private static IEnumerable<RingProblem> WarningsOf(NodeBackup target, DateTimeOffset now)
    {
        const string Again = "remove the cause, then choose \"Back up now\" at /admin/backups";
        var (node, plan) = (target.Node, target.Plan!);
        if (target is { Fault: not null } or { UnprotectedSeconds: null or > BackupStatus.PromisedSeconds })
        {
            var amount = target.UnprotectedSeconds is { } seconds ? $"the last {seconds:0} s are unprotected" : "there is no backup yet";
            var fix = target.Fault is null ? "" : "remove the cause; the backup then continues by itself";
            yield return new(node, ProblemKind.BackupBehind, target.Fault is { } why ? $"{amount}: {why}" : amount, fix);
        }
        var late = plan.Version is null ? $"{Again}; on a machine, enable connect-backup.timer" : Again;
        if (target.FullFault is { } fault)
            yield return new(node, ProblemKind.BackupFailed, fault, Again);
        else if ((now - target.Sender?.LastFull)?.TotalHours is { } hours && hours > plan.MaxAgeHours)
            yield return new(node, ProblemKind.BackupTooOld, $"it ended {hours:0} h ago, and the limit is {plan.MaxAgeHours} h", late);
        if (target.Trial?.Fault is { } damage)
            yield return new(node, ProblemKind.TrialFailed, damage, Again);
    }
}
