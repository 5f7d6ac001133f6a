using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Puts the daemon's findings about backups into the words of an owner.</summary>
/// <param name="Report">Null if the daemon does not answer.</param>
public sealed record BackupState(RingReport? Report, RingSettings Shared)
{
    /// <summary>The bar of the reachable times has so many parts.</summary>
    private const int BarParts = 14;

    /// <summary>Null if there is none. For some seconds after a change, daemons still report the previous one.</summary>
    public NodeBackup? Target =>
        Report?.Backup?.Targets.FirstOrDefault(target =>
            target.Plan?.Version is null || target.Plan.Version == Shared.Groups.GetValueOrDefault(RingSettings.Backup)?.Stamp
        );

    /// <summary>The target comes from the variables of a node.</summary>
    public bool IsOperators => Target is { Plan.Version: null };

    public bool HasTarget => Target is not null || BackupSettings.In(Shared).IsSetUp;

    public bool IsElsewhere => BackupSettings.In(Shared).IsElsewhere || Report?.Backup is { Elsewhere: true };

    /// <summary>A backup outlives the board's disks, and nothing speaks against its restore.</summary>
    public bool CanRestore =>
        Target is { Plan.OnOwnDisk: false, UnprotectedSeconds: not null, Vanished: null } && Target.Trial?.Fault is null;

    /// <summary>Nobody has shown that they have the passphrase.</summary>
    public bool LacksSheet => HasTarget && !IsOperators && SheetConfirmation.In(Shared) is null;

    /// <summary>The main statement, and the style of its dot; empty for none.</summary>
    public (string Style, string Text) Summary =>
        Target switch
        {
            _ when Report is null => ("bad", T["Overview.NoState"]),
            _ when Losses.FirstOrDefault() is { } loss => (
                "bad",
                loss.Problem == ProblemKind.BackupsVanished.Name ? T["Backups.Vanished"] : T["Backups.LacksRows"]
            ),
            null when Report.Warnings.Any(w => w.Problem == ProblemKind.BackupOnOwnDisk.Name) && !HasTarget => (
                "warning",
                T["Backups.OwnDisk"]
            ),
            null when !HasTarget => IsElsewhere ? ("", T["Backups.IsElsewhere"]) : ("warning", T["Backups.None"]),
            { UnprotectedSeconds: null, Fault: not null } => ("bad", T["Backups.Broken"]),
            null or { UnprotectedSeconds: null } => ("warning", T["Backups.First"]),
            { Trial.Fault: not null } => ("bad", T["Backups.TrialFailed"]),
            { Plan.OnOwnDisk: true } => IsElsewhere ? ("", T["Backups.IsElsewhere"]) : ("warning", T["Backups.OwnDisk"]),
            { UnprotectedSeconds: <= BackupStatus.PromisedSeconds and var seconds, Fault: null } => ("good", Loss(seconds)),
            { UnprotectedSeconds: { } seconds } => (IsUnprotected ? "bad" : "warning", Loss(seconds)),
        };

    /// <summary>The warnings that <see cref="Summary"/> does not explain.</summary>
    public IEnumerable<(string Title, string Reason)> Faults =>
        from warning in Report?.Warnings ?? []
        let title = TitleOf(warning)
        where title is not null && (warning.Problem != ProblemKind.BackupBehind.Name || warning.Fix.Length > 0)
        select (title, warning.Reason);

    /// <summary>Vanished backups, and rows that only the backup has. During an upgrade, they are warnings.</summary>
    public IEnumerable<RingProblem> Losses =>
        (Report?.Problems.Concat(Report.Warnings) ?? []).Where(found =>
            found.Problem == ProblemKind.BackupsVanished.Name || found.Problem == ProblemKind.BoardLacksRows.Name
        );

    private bool IsUnprotected => Report?.Problems.Any(found => found.Problem == ProblemKind.PostsUnprotected.Name) == true;

    public IReadOnlyList<TimeRange> Reachable => Target?.Sender?.Reachable ?? [];

    public static bool IsAbout(RingProblem warning) =>
        ProblemKind.Of(warning.Problem)?.Page is { } page && (page == ProblemKind.BackupFailed.Page || page == ProblemKind.NoBackup.Page);

    /// <summary>For equal parts of the time since the oldest backup: whether each moment of it can be restored.</summary>
    public IEnumerable<bool> Bar(DateTimeOffset now)
    {
        var start = Reachable[0].From;
        var end = Target?.UnprotectedSeconds <= BackupStatus.PromisedSeconds ? Reachable[^1].Until : now;
        return Enumerable.Range(0, BarParts).Select(part => Reachable.Any(range => range.From <= At(part) && At(part + 1) <= range.Until));

        DateTimeOffset At(int part) => start.AddTicks((end - start).Ticks / BarParts * part);
    }

    private static string Loss(double seconds) =>
        seconds switch
        {
            < 120 => T.Count("Backups.LoseSeconds", Math.Max(1, (int)Math.Ceiling(seconds))),
            < 7200 => T.Count("Backups.LoseMinutes", (int)Math.Ceiling(seconds / 60)),
            _ => T.Count("Backups.LoseHours", (int)Math.Ceiling(seconds / 3600)),
        };

    private static string? TitleOf(RingProblem warning) =>
        ProblemKind.Of(warning.Problem) switch
        {
            var kind when kind == ProblemKind.BackupFailed => T["Overview.BackupFailed", warning.Node],
            var kind when kind == ProblemKind.BackupTooOld => T["Overview.BackupTooOld", warning.Node],
            var kind when kind == ProblemKind.BackupBehind => T["Backups.Behind", warning.Node],
            var kind when kind == ProblemKind.TrialFailed => T["Backups.Trial"],
            var kind when kind == ProblemKind.OldBackups => T["Backups.OldRing"],
            _ => null,
        };
}
