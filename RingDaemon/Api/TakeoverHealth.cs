using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Api;

/// <summary>Says why a board sends nothing, and that two boards run after a takeover. The latter is a problem until the operator has
/// chosen one. Pure.</summary>
public static class TakeoverHealth
{
    /// <param name="isSilent">As <see cref="NodeSettings.IsSilent"/>.</param>
    /// <param name="decision">That of the ring; null if it knows of no takeover.</param>
    /// <param name="nodes">As for <see cref="BackupHealth.WithBackups"/>.</param>
    public static RingReport WithTakeover(
        this RingReport report,
        bool isSilent,
        Succession? decision,
        IReadOnlyList<NodeBackup> nodes,
        RingCommands commands
    )
    {
        if (isSilent && decision is not { IsReplaced: true })
        {
            const string Reason = "it sends no emails, webhooks, push messages or alerts, because it may be a second board";
            var fix = $"if it is the real board and the original is off: {commands.Verb($"settings unset {RingSettings.Silent}")}";
            report = report with { Warnings = [.. report.Warnings, new("", ProblemKind.Silent, Reason, fix)] };
        }
        if (decision is null)
            return report;
        var seen = nodes.Select(node => node.Sender?.Takeover).OfType<TakeoverReport>().ToList();
        var unaware = seen.SelectMany(one => one.Unaware).ToHashSet();
        var findings = decision.IsReplaced
            ? [Replaced(decision, commands)]
            : seen.SelectMany(one => one.Writing).Distinct().Select(ring => Returned(decision, ring, unaware.Contains(ring), commands));
        var allowsProblems = nodes.All(node => node.AllowsProblems);
        var areProblems = findings.ToLookup(found => found.IsOpen && allowsProblems, found => found.Finding);
        return report with
        {
            Problems = [.. report.Problems, .. areProblems[true]],
            Warnings = [.. report.Warnings, .. areProblems[false]],
        };
    }

    private static (RingProblem Finding, bool IsOpen) Replaced(Succession decision, RingCommands commands)
    {
        var reason =
            $"the ring {decision.GoesOn} goes on in place of this one ({decision.Own}). This board sends only alerts, and reads no "
            + "mailbox. It still takes posts, which the other one does not get";
        var fix = decision.IsConfirmed
            ? $"turn this board off; or, to go on with it after all: {Keep(decision.Own, commands)}"
            : Choose(decision.Own, decision.GoesOn, commands);
        return (new("", ProblemKind.Replaced, reason, fix), !decision.IsConfirmed);
    }

    private static (RingProblem Finding, bool IsOpen) Returned(Succession decision, string other, bool isUnaware, RingCommands commands)
    {
        var sends = isUnaware
            ? "It has not confirmed that it knows, so it may still send emails and read the mailbox"
            : "It sends only alerts";
        var reason =
            $"the ring {other} still writes backups, although this one ({decision.Own}) has replaced it. {sends}. "
            + "It takes posts, which this board does not get";
        var fix = decision.IsConfirmed ? "turn that board off" : Choose(decision.Own, other, commands);
        return (new("", ProblemKind.ReplacedRuns, reason, fix), !decision.IsConfirmed || isUnaware);
    }

    private static string Choose(string own, string other, RingCommands commands) =>
        $"to go on with this board: {Keep(own, commands)}; or with the other one: {Keep(other, commands)}";

    private static string Keep(string ring, RingCommands commands) => commands.Verb($"keep-board {ring}");
}
