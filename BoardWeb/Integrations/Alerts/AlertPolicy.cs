using Connect.Node.Ring;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>
/// Decides from the reports of <c>status</c> when this node sends an alert about problems (docs/operate/alerts.md). One node reports new
/// problems, and reminds of old ones. The node that has reported a problem also reports its end, if it can. Pure.
/// </summary>
/// <param name="node">The name of this node.</param>
/// <param name="delay">How long a problem must last. It is also the shortest time between two alerts.</param>
/// <param name="settle">How long this node must have been the sender before it reports new problems.</param>
public sealed class AlertPolicy(string node, TimeSpan delay, TimeSpan settle, SentAlerts sent)
{
    /// <summary>A problem has ended when it was absent for two delays. That time doubles whenever it ends, but only so often: to about an
    /// hour by default.</summary>
    private const int MaxDoublings = 5;

    /// <summary>A problem is forgotten when it was absent for so many delays: about two hours by default.</summary>
    private const int Remembered = 128;

    private readonly AlertSlot _slot = new(node, delay, settle);
    private readonly Dictionary<FindingKey, FindingHistory> _seen = [];

    /// <summary>Processes a report. Returns the alert that this node must send now, or null.</summary>
    /// <param name="report">The state of the ring.</param>
    /// <param name="elapsed">The time since the previous report; zero if the previous request failed.</param>
    public Alert? Step(RingReport report, TimeSpan elapsed, DateTimeOffset now)
    {
        _slot.Record(report, elapsed);
        var told = sent.Lasting(Severity.Problem);
        Record(report.Problems.ToLookup(KeyOf), told, elapsed);
        FindingKey[] lasting = [.. _seen.Where(s => _slot.IsSender && s.Value.IsPresent && s.Value.Lasted >= delay).Select(s => s.Key)];
        FindingKey[] begun = [.. lasting.Except(told.Keys)];
        FindingKey[] resolved = [.. told.Values.Where(note => HasEnded(note, report, now)).Select(note => note.Key)];
        var isReminder = begun.Length == 0 && Array.Exists(lasting, key => told[key].IsOld(now));
        if ((begun.Length + resolved.Length == 0 && !isReminder) || _slot.IsTooSoon)
            return null;
        _slot.Sent();
        begun = isReminder ? lasting : begun;
        FindingKey[] continuing = [.. told.Keys.Where(key => _slot.IsSender || told[key].Sender == node).Except([.. begun, .. resolved])];
        foreach (var key in begun)
        {
            sent.Note(key, _seen[key].Findings[0].Problem, lasts: true, now);
            _seen[key].NoteBegin();
        }
        foreach (var key in continuing.Where(key => _seen[key].IsPresent))
            sent.Note(key, told[key].Title, lasts: true, now);
        var ended = FindingHistory.Sorted(resolved.SelectMany(key => _seen[key].AnnouncedAs(told[key].Title) ?? TitleOnly(key)));
        foreach (var key in resolved)
        {
            sent.Note(key, told[key].Title, lasts: false, now);
            _seen[key].NoteEnd(delay);
        }
        return new(Problems(begun), Problems(continuing), ended) { IsReminder = isReminder };

        RingProblem[] Problems(FindingKey[] keys) => FindingHistory.Sorted(keys.SelectMany(LastSeen));

        RingProblem[] LastSeen(FindingKey key) => _seen[key].Findings is { Length: > 0 } found ? found : TitleOnly(key);

        RingProblem[] TitleOnly(FindingKey key) => [new(key.Node, told[key].Title, "", "")];
    }

    /// <summary>The sender stands in for a node that is down, or that has not reported the end for too long. If that node reports the
    /// problem again, it sees another ring. The sender then leaves the end to it, or both would send an alert every minute.</summary>
    private bool HasEnded(AlertNote note, RingReport report, DateTimeOffset now)
    {
        var history = _seen[note.Key];
        if (history.Absent < delay * (FindingHistory.ShortGap << Math.Min(history.Endings, MaxDoublings)))
            return false;
        var isLeftOver = history.Absent >= delay * Remembered || !report.Nodes.Any(n => n.Name == note.Sender && AlertSlot.CanSend(n));
        return note.Sender == node || (_slot.IsSender && isLeftOver && (!history.IsEndReported || note.IsOld(now)));
    }

    private void Record(ILookup<FindingKey, RingProblem> present, Dictionary<FindingKey, AlertNote> told, TimeSpan elapsed)
    {
        foreach (var key in present.Select(found => found.Key).Concat(told.Keys))
            _seen.TryAdd(key, new());
        foreach (var (key, history) in _seen.ToArray())
        {
            history.Record([.. present[key]], elapsed, delay);
            if (history.Absent >= delay * Remembered && !told.ContainsKey(key))
                _seen.Remove(key);
        }
    }

    /// <summary>By the page of the runbook, because the name can change: "board down" becomes "board and daemon down". The problems of
    /// backups share a page, but each one is news.</summary>
    private static FindingKey KeyOf(RingProblem problem)
    {
        var kind = ProblemKind.Of(problem.Problem) is { IsAboutBackups: false } known ? known.Runbook : problem.Problem;
        return new(Severity.Problem, problem.Node, kind);
    }
}
