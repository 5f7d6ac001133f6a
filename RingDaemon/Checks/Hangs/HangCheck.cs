using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Checks;

/// <summary>The daemon's part in restarting hung programs: it collects their symptoms for the watcher, and reports what that has done.
/// The watcher is outside the daemon, because the daemon can hang too, and may not end the load balancer's process.</summary>
/// <param name="problems">The findings of the other checks.</param>
public sealed class HangCheck(
    NodeSettings settings,
    ProgramProbes probes,
    StartedServer started,
    RingAgent agent,
    RestartReport report,
    Func<IReadOnlyList<RingProblem>> problems
) : INodeCheck
{
    /// <summary>After so many runs without a sign of the watcher, it does not work. Ten minutes: twice its longest interval.</summary>
    private const int MaxUnwatchedRuns = 600;

    /// <summary>If the last run is older, its symptoms may have ended.</summary>
    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(10);

    private Dictionary<NodeProgram, long> _silentSince = [];
    private volatile VitalsSample? _last;
    private int _unwatchedRuns;

    public TimeSpan Every => TimeSpan.FromSeconds(1);

    private bool IsOn => settings.Daemon.RestartAfterSeconds > 0;

    /// <summary>Answers the watcher.</summary>
    public Vitals Answer()
    {
        Volatile.Write(ref _unwatchedRuns, 0);
        return _last is { } last && settings.Clock.GetElapsedTime(last.At) < ValidFor ? last.Vitals : new();
    }

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        report.Add(WatcherFiles.ReadRestarts());
        var vitals = IsOn ? await LookAsync(cancel) : new();
        _last = new(vitals, settings.Clock.GetTimestamp());
        if (!Installation.IsForeground && vitals.Symptoms.Count == 0 && !File.Exists(WatcherFiles.Calm))
            await SayCalmAsync(cancel);
        var found = report.Findings(vitals.Symptoms.Keys);
        return IsOn && Interlocked.Increment(ref _unwatchedRuns) > MaxUnwatchedRuns
            ? found with
            {
                Warnings = [.. found.Warnings, Unwatched()],
            }
            : found;
    }

    private async Task<Vitals> LookAsync(CancellationToken cancel)
    {
        var (silent, waitsForLock) = await probes.LookAsync(cancel);
        var (now, interval) = (settings.Clock.GetTimestamp(), RestartRule.Interval(settings.Daemon.RestartAfterSeconds));
        _silentSince = silent.ToDictionary(program => program, program => _silentSince.GetValueOrDefault(program, now));
        // The watcher looks less often, and must not miss an answer between two of its looks.
        var symptoms = silent
            .Where(program => settings.Clock.GetElapsedTime(_silentSince[program], now) >= interval)
            .ToDictionary(program => program, _ => Symptom.Silent);
        if (problems().Any(found => found.Node == settings.Name && found.Cause == ProblemCause.ChangedAccount))
            symptoms.TryAdd(NodeProgram.Database, Symptom.BrokenAccounts);
        return new()
        {
            Symptoms = symptoms,
            WaitsForLock = waitsForLock,
            StartedServer = started.Process,
        };
    }

    private async Task SayCalmAsync(CancellationToken cancel)
    {
        await agent.PassAsync().WaitAsync(cancel);
        try
        {
            await File.WriteAllTextAsync(WatcherFiles.Calm, "", cancel);
            Volatile.Write(ref _unwatchedRuns, 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The watcher starts then, and asks.
        }
    }

    private RingProblem Unwatched() =>
        new(
            settings.Name,
            ProblemKind.Unwatched,
            "nothing has watched its programs for ten minutes",
            RingCommands.On(settings.Name, Installation.IsForeground ? RingCommands.RunAgain : "systemctl restart connect-watch.timer")
        );

    private sealed record VitalsSample(Vitals Vitals, long At);
}
