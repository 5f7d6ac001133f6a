using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Machines;

/// <summary>Keeps the program of one service running while it is wanted (<see cref="SupervisedService"/>).</summary>
internal sealed class ProgramKeeper(string unit, TextWriter output)
{
    /// <summary>The program gets a session of its own, so Ctrl-C reaches only the supervisor. A watcher kills all its processes when the
    /// pipe from the supervisor closes, also after SIGKILL. It is no child of the program, because HAProxy waits for all of those.
    /// Limits that need privileges are left out silently.</summary>
    private const string Launch = """
        exec 3<&0 </dev/null 2>&1
        ({ read -r _ <&3; kill -s KILL 0; } >/dev/null 2>&1 &)
        {
          [ -z "$1" ] || ulimit -n "$1"
          [ -z "$2" ] || echo "$2" >/proc/self/oom_score_adj
          [ -z "$3" ] || renice "$3" $$
        } >/dev/null 2>&1
        shift 3
        exec "$@" 3<&-
        """;

    /// <summary>A program that fails at once must not keep a core busy, but is back soon after the cause is mended.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    /// <summary>After a program has run this long, the pause is the shortest again.</summary>
    private static readonly TimeSpan Steady = TimeSpan.FromMinutes(1);

    /// <summary>HAProxy finishes the requests that other nodes answer. It ends itself before this time (<c>hard-stop-after</c>).</summary>
    private static readonly TimeSpan LastRequests = TimeSpan.FromSeconds(35);

    /// <summary>For what is already written. Without other nodes, HAProxy would then wait only for idle connections.</summary>
    private static readonly TimeSpan LastOutput = TimeSpan.FromSeconds(2);

    private readonly SupervisedService _service = new(unit);
    private readonly ServiceUnit _unit = new(unit);
    private readonly ServiceLog _log = new(unit["connect-".Length..], new SupervisedService(unit).LogFile, output);

    private bool IsBalancer => unit == Installation.BalancerService;

    private bool IsDatabase => unit == Installation.DatabaseService;

    /// <summary>The time after which the program is killed if it was asked to end.</summary>
    private TimeSpan StopTakes =>
        IsBalancer ? (NodeDuties.HasOtherMembers ? LastRequests : LastOutput) : _unit.StopTimeout ?? Services.Deadline;

    /// <summary>The pause before a restart. It doubles with each early end.</summary>
    /// <param name="last">The pause before the last start; zero if there was none.</param>
    /// <param name="ran">How long the program ran.</param>
    /// <param name="shortest">The first pause.</param>
    internal static TimeSpan PauseAfter(TimeSpan last, TimeSpan ran, TimeSpan shortest) =>
        ran >= Steady ? shortest : TimeSpan.FromTicks(Math.Clamp(last.Ticks * 2, shortest.Ticks, LongestPause.Ticks));

    /// <param name="end">Stops the program, and ends this.</param>
    public async Task RunAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            if (IsWanted(end))
            {
                Note(() => File.WriteAllText(_service.ActiveFile, ""));
                await KeepAsync(end);
                Note(() => File.Delete(_service.ActiveFile));
            }
            await Task.Delay(SupervisedService.Pause, CancellationToken.None);
        }
    }

    private bool IsWanted(CancellationToken end) => !end.IsCancellationRequested && File.Exists(_service.WantedFile);

    private async Task KeepAsync(CancellationToken end)
    {
        for (var pause = TimeSpan.Zero; IsWanted(end); )
        {
            var began = Stopwatch.GetTimestamp();
            if (await RunOnceAsync(end) is not { } fault)
                continue;
            pause = PauseAfter(pause, Stopwatch.GetElapsedTime(began), _unit.RestartAfter);
            _log.Write($"{fault} It is started again in {pause.TotalSeconds:0.#} s.");
            Note(() => SecretFile.Write(_service.RestartsFile, (_service.Restarts + 1).ToString(CultureInfo.InvariantCulture)));
            await Eventually.TrueAsync(
                _ => Task.FromResult(!IsWanted(end) || File.Exists(_service.ReloadFile)),
                pause,
                SupervisedService.Pause,
                CancellationToken.None
            );
        }
    }

    /// <returns>Why the program has ended; null if it was told to.</returns>
    private async Task<string?> RunOnceAsync(CancellationToken end)
    {
        try
        {
            var ownLog = IsDatabase ? new FileInfo(Path.Combine(Installation.DataFolder, OptionFile.ErrorLog)) : null;
            var copied = ownLog is { Exists: true } ? ownLog.Length : 0;
            Note(() => File.Delete(_service.ReloadFile));
            using var process = Process.Start(Prepare())!;
            var printing = PrintAsync(process.StandardOutput);
            var identity = ProcessIdentity.Of(process.Id);
            if (identity is not null)
                Note(() => _service.Process.Write(identity));
            long? asked = null;
            while (!process.HasExited)
            {
                await Task.Delay(SupervisedService.Pause, CancellationToken.None);
                asked = Obey(identity, asked, end);
                copied = ownLog is null ? 0 : _log.Copy(ownLog.FullName, copied);
            }
            process.StandardInput.Close();
            // A child in another session can keep the pipe open.
            await Task.WhenAny(printing, Task.Delay(LastOutput, CancellationToken.None));
            Note(() => File.Delete(_service.Process.Path));
            return asked is null ? $"The program ended with exit code {process.ExitCode}." : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception or LocalRingException)
        {
            return $"The program cannot be started: {e.Message}";
        }
    }

    /// <summary>Passes the orders on to the running program.</summary>
    /// <param name="program">Null if it has ended at once.</param>
    /// <param name="asked">The timestamp at which it was asked to end; null if it was not.</param>
    /// <param name="end">Ends the supervisor.</param>
    /// <returns>The next value of <paramref name="asked"/>.</returns>
    private long? Obey(ProcessIdentity? program, long? asked, CancellationToken end)
    {
        if (asked is { } since)
        {
            if (Stopwatch.GetElapsedTime(since) > StopTakes)
                program?.Send(Signal.Kill);
            return asked;
        }
        var reloads = File.Exists(_service.ReloadFile);
        if (!IsWanted(end) || (reloads && !IsBalancer && unit != Installation.DnsService))
        {
            program?.Send(IsBalancer ? Signal.User1 : Signal.Term);
            program?.Send(Signal.Cont); // a frozen process would not handle the signal
            return Stopwatch.GetTimestamp();
        }
        if (reloads)
        {
            program?.Send(Signal.User2);
            Note(() => File.Delete(_service.ReloadFile));
        }
        return null;
    }

    private ProcessStartInfo Prepare()
    {
        if (IsDatabase)
        {
            DataFolder.ForgetSocket(Installation.DataFolder);
            DataFolder.ForgetReplacedPages(Installation.DataFolder);
        }
        var haproxy = ServerPrograms.OnPath("haproxy") ?? "haproxy";
        string[] command = unit switch
        {
            Installation.DatabaseService => ServerPrograms.OfNode(
                Installation.DataFolder,
                MachineDatabase.Executable,
                $"--defaults-file={MachineDatabase.Options}"
            ),
            Installation.BalancerService => [haproxy, "-W", "-db", "-f", MachineBalancer.Configuration],
            Installation.DnsService => MachineDns.Command,
            Installation.DaemonService => [Programs.Runtime, Programs.Find().Daemon, "--settings", Installation.SettingsFile],
            _ => [Programs.Runtime, Programs.Find().Board, "--settings", Installation.SettingsFile],
        };
        string[] arguments = ["/bin/sh", "-c", Launch, unit, .. _unit.Limits, .. command];
        var start = new ProcessStartInfo("setsid", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            WorkingDirectory = Installation.Home,
        };
        foreach (var (name, value) in IsBalancer ? HaproxyLimits.Fitting(HaproxyLimits.Descriptors()) : _unit.Environment)
            start.Environment[name] = value;
        return start;
    }

    private async Task PrintAsync(StreamReader lines)
    {
        while (await lines.ReadLineAsync() is { } line)
            _log.Write(line);
    }

    /// <summary>Changes a file of the service's state. With a full disk, the program must run nevertheless.</summary>
    private void Note(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _log.Write($"Its state cannot be saved: {e.Message}");
        }
    }
}
