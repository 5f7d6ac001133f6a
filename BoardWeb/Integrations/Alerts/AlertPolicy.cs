using Connect.Node.Ring;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>
/// Decides from the reports of <c>status</c> when this node sends an alert (docs/operate/alerts.md). One node reports new problems. The
/// node that has reported a problem also reports its end, so nodes share no state. Pure.
/// </summary>
/// <param name="node">The name of this node.</param>
/// <param name="delay">How long a problem must last. It is also the shortest time between two alerts.</param>
/// <param name="settle">How long this node must have been the sender before it reports new problems.</param>
public sealed class AlertPolicy(string node, TimeSpan delay, TimeSpan settle)
{
    /// <summary>A problem has ended when it was absent for so many delays. The number doubles each time that it ends.</summary>
    private const int FirstQuiet = 2;

    /// <summary>The doubling stops here: about an hour by default.</summary>
    private const int LongestQuiet = 64;

    /// <summary>A problem is forgotten when it was absent for so many delays: about two hours by default.</summary>
    private const int Remembered = 2 * LongestQuiet;

    /// <summary>By node and page of the runbook, because the name can change: "board down" becomes "board and daemon down".</summary>
    private readonly Dictionary<(string Node, string Kind), History> _known = [];

    /// <summary>Null while another node is the sender.</summary>
    private TimeSpan? _senderFor;

    /// <summary>Null before the first alert.</summary>
    private TimeSpan? _sinceAlert;

    /// <summary>
    /// The first node by name whose board and daemon run; null if there is none. Alive nodes come first. Unlike <see
    /// cref="SenderSelection"/> it need not accept writes, because that can be the problem.
    /// </summary>
    public static string? FindSender(RingReport report) =>
        report
            .Nodes.Where(n => n.Web.Up && n.Daemon.Up && n.State != NodeState.Left)
            .OrderBy(n => n.State != NodeState.Alive)
            .ThenBy(n => n.Name, StringComparer.Ordinal)
            .FirstOrDefault()
            ?.Name;

    /// <summary>Processes a report. Returns the alert that this node must send now, or null.</summary>
    /// <param name="report">The state of the ring.</param>
    /// <param name="elapsed">The time since the previous report; zero if the previous request failed.</param>
    public Alert? Step(RingReport report, TimeSpan elapsed)
    {
        _sinceAlert += elapsed;
        _senderFor = FindSender(report) == node ? (_senderFor + elapsed ?? TimeSpan.Zero) : null;
        Record(report.Problems.ToLookup(p => (p.Node, KindOf(p))), elapsed);
        History[] begun = [.. _known.Values.Where(h => _senderFor >= settle && !h.IsReported && h.IsPresent && h.Lasted >= delay)];
        History[] resolved = [.. _known.Values.Where(h => h.IsReported && !h.IsPresent && h.Absent >= delay * h.Quiet)];
        if (begun.Length + resolved.Length == 0 || _sinceAlert < delay)
            return null;
        var alert = new Alert(Problems(begun), Problems(_known.Values.Where(h => h.IsReported).Except(resolved)), Problems(resolved));
        _sinceAlert = TimeSpan.Zero;
        foreach (var history in begun)
            history.IsReported = true;
        foreach (var history in resolved)
            (history.IsReported, history.Quiet) = (false, Math.Min(history.Quiet * 2, LongestQuiet));
        return alert;
    }

    private void Record(ILookup<(string, string), RingProblem> present, TimeSpan elapsed)
    {
        foreach (var (key, history) in _known.Where(k => !present.Contains(k.Key)).ToArray())
        {
            (history.IsPresent, history.Absent) = (false, history.Absent + elapsed);
            if (history.Absent >= delay * FirstQuiet)
                history.Lasted = TimeSpan.Zero;
            if (history.Absent >= delay * Remembered && !history.IsReported)
                _known.Remove(key);
        }
        foreach (var problems in present)
        {
            if (_known.TryGetValue(problems.Key, out var history))
                history.Lasted += history.Absent < delay * FirstQuiet ? elapsed : TimeSpan.Zero;
            else
                _known[problems.Key] = history = new();
            (history.Problems, history.IsPresent, history.Absent) = ([.. problems], true, TimeSpan.Zero);
        }
    }

    /// <summary>The problems of backups share a page, but each one is news.</summary>
    private static string KindOf(RingProblem problem) =>
        ProblemKind.Of(problem.Problem) is { IsAboutBackups: false } kind ? kind.Runbook : problem.Problem;

    private static RingProblem[] Problems(IEnumerable<History> histories) =>
        [.. histories.SelectMany(h => h.Problems).OrderBy(p => p.Node.Length == 0).ThenBy(p => p.Node, StringComparer.Ordinal)];

    /// <summary>What this node has seen of one kind of problem on one node.</summary>
    private sealed class History
    {
        /// <summary>As in the last report that had them.</summary>
        public RingProblem[] Problems { get; set; } = [];

        public bool IsPresent { get; set; }

        /// <summary>This node has reported it, and not yet its end.</summary>
        public bool IsReported { get; set; }

        /// <summary>How long it was present. Short gaps do not reset this, so a problem that comes and goes is reported too.</summary>
        public TimeSpan Lasted { get; set; }

        public TimeSpan Absent { get; set; }

        /// <summary>It has ended when it was absent for so many delays.</summary>
        public int Quiet { get; set; } = FirstQuiet;
    }
}
