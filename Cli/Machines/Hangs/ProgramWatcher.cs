using System.Diagnostics;
using System.Text.Json;
using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Ring;

namespace Connect.Cli.Machines;

/// <summary>Calls <paramref name="restart"/> when a node that may still serve has the lease, and is drained. The token that it
/// passes is cancelled when the lease is lost.</summary>
/// <returns>Why it was not called, or else its result.</returns>
internal delegate Task<string?> RestartUnderLease(
    RingConnection ring,
    string node,
    Func<CancellationToken, Task<string?>> restart,
    CancellationToken cancel
);

/// <summary>Restarts the hung programs of this machine's node when <see cref="RestartRule"/> says so. The daemon names the symptoms of the
/// other programs, and /proc shows whether they have an excuse. It runs in <c>connect run</c>, and as <c>connect-watch.service</c>.
/// systemd's own watchdog is not used: it cannot tell a hang from a paused machine or a waiting disk.</summary>
/// <param name="output">A writer that several threads can use.</param>
internal sealed class ProgramWatcher(TextWriter output, RestartUnderLease underLease)
{
    /// <summary>The limits of the wait for the daemon, which is otherwise one interval.</summary>
    private static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(1),
        LongestWait = TimeSpan.FromSeconds(10);

    private readonly Dictionary<NodeProgram, ServiceProcesses> _processes = [];
    private Dictionary<NodeProgram, int> _excused = [];
    private RestartRule? _rule;
    private Vitals? _vitals;
    private bool _isDaemonSilent;
    private long _sampledAt;
    private string? _lastHold;

    /// <summary>Looks at the programs regularly.</summary>
    /// <param name="untilCalm">Returns when no program has a symptom.</param>
    /// <param name="cancel">Ends it.</param>
    public async Task RunAsync(bool untilCalm, CancellationToken cancel)
    {
        // After a failure, the samples before it do not count.
        _rule = null;
        while (true)
        {
            // Read each time, so that restarts can be turned off without one.
            var settings = InstalledNode.Settings();
            var isOn = settings.Daemon.RestartAfterSeconds > 0;
            var interval = isOn ? RestartRule.Interval(settings.Daemon.RestartAfterSeconds) : LongestWait;
            var next = Task.Delay(interval, cancel);
            _rule = isOn ? _rule ?? new(settings.Name) : null;
            var hasSymptom = _rule is not null && await StepAsync(_rule, settings, interval, cancel);
            if (untilCalm && !hasSymptom)
                return;
            await next;
        }
    }

    /// <returns>Whether a program has a symptom.</returns>
    private async Task<bool> StepAsync(RestartRule rule, NodeSettings settings, TimeSpan interval, CancellationToken cancel)
    {
        // The ring first, so that little time passes between the last sample and a restart.
        var ring = rule.NeedsRing ? await SituationReader.RingAsync(settings, _isDaemonSilent, cancel) : null;
        var samples = await LookAsync(await SymptomsAsync(interval, cancel), cancel);
        var situation = samples.Count > 0 ? SituationReader.Read(settings, _vitals, ring) : new();
        var earlier = WatcherFiles.ReadRestarts();
        if (rule.Step(DateTimeOffset.UtcNow, interval, samples, situation, earlier) is (var restart, var hold))
        {
            hold ??= await TryAsync(rule, settings, restart, earlier, cancel);
            if (hold is not null && hold != _lastHold)
                Say(restart.Look.Program, $"The {restart.Name()} is not restarted, because {hold}. Its fault: {restart.Reason()}.");
            _lastHold = hold;
        }
        _excused = samples
            .Where(sample => sample.Excuse != Excuse.None)
            .ToDictionary(sample => sample.Program, sample => _excused.GetValueOrDefault(sample.Program) + 1);
        foreach (var sample in samples.Where(sample => _excused.GetValueOrDefault(sample.Program) == RestartRule.Samples))
            Say(sample.Program, $"{ServiceProcesses.UnitOf(sample.Program)} is silent, but not restarted. Its state: {sample.Excuse}.");
        if (samples.Count == 0)
            _lastHold = null;
        return samples.Count > 0;
    }

    private async Task<IReadOnlyDictionary<NodeProgram, Symptom>> SymptomsAsync(TimeSpan interval, CancellationToken cancel)
    {
        var wait = TimeSpan.FromTicks(Math.Clamp(interval.Ticks, ShortestWait.Ticks, LongestWait.Ticks));
        var ring = InstalledNode.Connect(TextWriter.Null);
        try
        {
            _vitals = (await ring.Daemon(ring.Urls[0]).GetAsync("/v1/vitals", cancel, wait)).Read<Vitals>();
            _isDaemonSilent = false;
            return _vitals.Symptoms;
        }
        catch (Exception e) when (e is DaemonUnreachableException or DaemonRefusedException)
        {
            _vitals = null;
            // A refused connection, a wrong certificate and an error are no silence.
            _isDaemonSilent = e.InnerException is OperationCanceledException || e.GetBaseException() is TimeoutException;
            return _isDaemonSilent ? new Dictionary<NodeProgram, Symptom> { [NodeProgram.Daemon] = Symptom.Silent } : [];
        }
    }

    private async Task<List<ProgramSample>> LookAsync(IReadOnlyDictionary<NodeProgram, Symptom> symptoms, CancellationToken cancel)
    {
        var (before, elapsed) = (_processes.ToDictionary(), Stopwatch.GetElapsedTime(_sampledAt));
        _processes.Clear();
        _sampledAt = Stopwatch.GetTimestamp();
        List<ProgramSample> samples = [];
        foreach (var (program, symptom) in symptoms)
        {
            if (await ServiceProcesses.OfAsync(program, cancel) is not { } processes)
                continue;
            _processes[program] = processes;
            var identity = processes.Samples[0].Identity;
            var excuse = program switch
            {
                _ when symptom != Symptom.Silent => Excuse.None,
                NodeProgram.Database when _vitals?.StartedServer != identity => Excuse.Starting,
                NodeProgram.Database when _vitals is { WaitsForLock: true } => Excuse.WaitsForLock,
                _ => processes.ExcuseSince(before.GetValueOrDefault(program), elapsed),
            };
            samples.Add(new(program, identity, symptom, excuse));
        }
        return samples;
    }

    /// <returns>Why it was not done; null if it was.</returns>
    private async Task<string?> TryAsync(
        RestartRule rule,
        NodeSettings settings,
        ProgramRestart restart,
        ProgramRestart[] earlier,
        CancellationToken cancel
    )
    {
        using var turn = TryTakeTurn();
        if (turn is null)
            return "another command changes this machine";
        if (restart is not { GaveUp: false, Look.Symptom: Symptom.BrokenAccounts })
            return await CarryOutAsync(restart, earlier, cancel);
        return await underLease(InstalledNode.Connect(TextWriter.Null), settings.Name, AfterDrainAsync, cancel);

        async Task<string?> AfterDrainAsync(CancellationToken held)
        {
            var ring = await SituationReader.RingAsync(settings, fromOthers: false, cancel);
            var symptoms = await SymptomsAsync(LongestWait, cancel); // also renews the vitals
            if (!symptoms.Contains(new(restart.Look.Program, Symptom.BrokenAccounts)))
                return "its accounts are no longer reported as broken";
            var situation = SituationReader.Read(settings, _vitals, ring);
            var process = (await ServiceProcesses.OfAsync(restart.Look.Program, cancel))?.Samples[0].Identity;
            held.ThrowIfCancellationRequested();
            return rule.HoldAfterDrain(restart.Look, process, situation) ?? await CarryOutAsync(restart, earlier, cancel);
        }
    }

    /// <inheritdoc cref="TryAsync"/>
    private async Task<string?> CarryOutAsync(ProgramRestart restart, ProgramRestart[] earlier, CancellationToken cancel)
    {
        // First, so that nothing is restarted if the count cannot be written.
        var next = WatcherFiles.Restarts + ".new";
        var all = earlier.Append(restart).TakeLast(WatcherFiles.MaxRestarts);
        await File.WriteAllTextAsync(next, JsonSerializer.Serialize(all, DaemonJson.Options), cancel);
        var processes = _processes[restart.Look.Program];
        var fate = restart.GaveUp ? "not restarted any more" : "being restarted";
        Say(restart.Look.Program, $"The {restart.Name()} is {fate}: {restart.Reason()}.");
        if (restart.Look.Symptom == Symptom.Silent)
        {
            foreach (var line in processes.DescribeThreads())
                Say(restart.Look.Program, line);
        }
        // SIGKILL leaves no memory dump, which would have posts and secrets. The server recovers as after a power failure.
        if (restart is { GaveUp: false, Look.Symptom: Symptom.Silent } && !processes.Main.Send(Signal.Kill))
            return "it has ended meanwhile";
        File.Move(next, WatcherFiles.Restarts, overwrite: true);
        if (restart is { GaveUp: false, Look.Symptom: Symptom.BrokenAccounts })
        {
            Services.MarkOutdated(Installation.DatabaseService);
            await Services.ReloadIfOutdatedAsync(Installation.DatabaseService, cancel);
        }
        return null;
    }

    private static FileStream? TryTakeTurn()
    {
        try
        {
            return MachineSetup.TakeTurn(TimeSpan.Zero);
        }
        catch (SettingsException)
        {
            return null;
        }
    }

    /// <summary>Writes to the journal, or to the log that <c>connect run</c> keeps for the program.</summary>
    private void Say(NodeProgram about, string line)
    {
        if (Installation.IsForeground)
            new ServiceLog("watcher", new SupervisedService(ServiceProcesses.UnitOf(about)).LogFile, output).Write(line);
        else
            output.WriteLine(line);
    }
}
