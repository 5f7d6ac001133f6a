using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>The target that a node uses.</summary>
/// <param name="Revision">Changes with everything that the jobs read.</param>
/// <param name="Shared">As in <see cref="BackupOrder"/>.</param>
/// <param name="Fault">Why it cannot be used; null if it can.</param>
public sealed record BackupSetup(string Revision, IReadOnlyDictionary<string, string>? Shared, BackupPlan Plan, string? Fault);

/// <summary>Finds a node's target: that of its own variables, or else that of the ring. Without either, it starts no process.</summary>
public sealed class BackupPlanner(NodeSettings settings, RunBackupJob run, TimeProvider time)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(1),
        RetryPause = TimeSpan.FromSeconds(30);

    /// <summary>A disk can have been mounted or removed.</summary>
    private static readonly TimeSpan LookAgain = TimeSpan.FromHours(1);

    private (string Revision, long At, BackupSetup? Setup)? _last;
    private DateTimeOffset? _oldest;

    /// <summary>Whether the node has variables for backups. They need not name a target.</summary>
    public static bool HasVariables(NodeSettings node)
    {
        // A restore starts a local ring without the passphrase, so that a copy does not write to the original's target.
        var mayHavePassphrase = Installation.IsForeground || Has(BackupSettings.PassphraseVariable) || Has(BackupSettings.OptionsVariable);
        return File.Exists(node.Resolve(BackupSettings.OwnFile)) || (Has(BackupSettings.TargetVariable) && mayHavePassphrase);

        static bool Has(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 };
    }

    /// <param name="oldest">The time of the oldest backup. Another one can mean that a drive was mounted or removed.</param>
    /// <returns>Null if there is no target.</returns>
    public async Task<BackupSetup?> FindAsync(RingSettings ring, DateTimeOffset? oldest, CancellationToken cancel)
    {
        var shared = BackupSettings.In(ring).IsSetUp ? ring.Groups[RingSettings.Backup] : null;
        var written = $"{File.GetLastWriteTimeUtc(settings.Resolve(BackupSettings.OwnFile)).Ticks}";
        var revision = $"{written} {shared}";
        var isSame = oldest is null || _oldest is null || oldest == _oldest;
        _oldest = oldest ?? _oldest;
        if (isSame && _last is { } last && last.Revision == revision && time.GetElapsedTime(last.At) < PauseAfter(last.Setup))
            return last.Setup;
        var setup = HasVariables(settings) ? await DescribeAsync(written, null, cancel) : null;
        if (setup is null && shared is not null)
            setup = await DescribeAsync($"{shared}", shared, cancel);
        // A look that fails, as on a busy machine, must not stop a sender that works.
        if (setup?.Fault is not null && _last?.Revision == revision && _last?.Setup is { Fault: null } known)
            setup = known;
        _last = (revision, time.GetTimestamp(), setup);
        return setup;
    }

    private static TimeSpan PauseAfter(BackupSetup? setup) => setup?.Fault is null ? LookAgain : RetryPause;

    private async Task<BackupSetup?> DescribeAsync(string revision, SettingGroup? shared, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Deadline);
        var answer = await run(new(BackupWork.Describe, shared?.Values), limit.Token);
        if (answer is { Fault: null, Plan: null })
            return null;
        var plan = answer.Plan ?? new(shared is null ? "" : new BackupSettings(shared.Values).Target) { Place = settings.Name };
        return new(revision, shared?.Values, plan with { Version = shared?.Stamp }, answer.Fault);
    }
}
