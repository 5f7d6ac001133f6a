using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Checks;

/// <summary>Tells operators what the watcher has done, in the audit log and in <c>status</c>.</summary>
/// <param name="known">The restarts that are in the audit log, the latest last.</param>
public sealed class RestartReport(NodeSettings settings, StoredNote<ProgramRestart[]> known, IAudit audit, RingCommands commands)
{
    /// <summary>The name of the file in the state folder.</summary>
    public const string File = "restarts.json";

    /// <summary>How long <c>status</c> shows a restart. That is enough to send an alert, and the audit log keeps it.</summary>
    private static readonly TimeSpan Shown = TimeSpan.FromHours(1);

    /// <summary>Writes the restarts to the audit log that it does not have yet.</summary>
    public void Add(IEnumerable<ProgramRestart> restarts)
    {
        foreach (var restart in restarts.Except(known.Current ?? []).ToArray())
        {
            audit.Add(
                $"restart the {restart.Name()}",
                restart.Reason(),
                restart.GaveUp ? "given up" : $"done at {restart.At.UtcDateTime:u}"
            );
            known.Change(before => [.. (before ?? []).Append(restart).TakeLast(WatcherFiles.MaxRestarts)]);
        }
    }

    /// <param name="faulty">The programs that have a symptom now.</param>
    public CheckResult Findings(IEnumerable<NodeProgram> faulty)
    {
        var (all, now) = (known.Current ?? [], settings.Clock.Machine);
        var latest = faulty.Select(program => all.LastOrDefault(one => one.Look.Program == program)).OfType<ProgramRestart>();
        var givenUp = latest.Where(one => one.GaveUp && one.Counts(now));
        var restarted = all.Where(one => !one.GaveUp && (now - one.At).Duration() < Shown).GroupBy(one => one.Look.Program);
        return new([.. givenUp.Select(Problem)], [.. restarted.Select(same => Warning(same.Last()))]);
    }

    private RingProblem Warning(ProgramRestart restart) =>
        new(settings.Name, ProblemKind.Restarted.With(restart.Name()), $"at {restart.At.UtcDateTime:u}, because {restart.Reason()}", "");

    private RingProblem Problem(ProgramRestart restart) =>
        new(
            settings.Name,
            ProblemKind.RestartsGivenUp.With(restart.Name()),
            restart.Reason(),
            restart.Look.Program switch
            {
                NodeProgram.Database => commands.RestartDatabase(settings.Name),
                NodeProgram.Balancer => commands.StartLoadBalancer(settings.Name),
                _ => commands.Restart(settings.Name, server: false, daemon: false, board: true),
            }
        );
}
