using System.Security.Cryptography;
using System.Text;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>Decides from the reports of <c>status</c> when this node sends the warnings of <see cref="ProblemKind.Reminded"/> and <see
/// cref="ProblemKind.Announced"/>. Their end is noted, but not sent. Pure.</summary>
/// <inheritdoc cref="AlertPolicy" path="/param"/>
public sealed class WarningPolicy(string node, TimeSpan delay, TimeSpan settle, SentAlerts sent)
{
    /// <summary>So many delays a warning must last if it can pass by itself: ten minutes by default.</summary>
    private const int Passing = 10;

    /// <summary>So many delays an operator's work on a node can take before it counts as forgotten: four hours by default.</summary>
    private const int Planned = 240;

    /// <summary>A warning that returns within so many delays is still the same, like that of a disk which a job fills every night: two days
    /// by default.</summary>
    private const int Remembered = 2880;

    private readonly AlertSlot _slot = new(node, delay, settle);
    private readonly Dictionary<FindingKey, FindingHistory> _seen = [];

    /// <inheritdoc cref="ProblemKind.Announced"/>
    public IReadOnlySet<ProblemKind> Announced { get; init; } = ProblemKind.Announced;

    /// <inheritdoc cref="AlertPolicy.Step"/>
    public Alert? Step(RingReport report, TimeSpan elapsed, DateTimeOffset now)
    {
        _slot.Record(report, elapsed);
        Record(report, elapsed);
        if (!_slot.IsSender || _slot.IsTooSoon)
            return null;
        foreach (var key in sent.Lasting(Severity.Warning).Keys.Where(HasEnded))
            sent.Note(key, key.Kind, lasts: false, now);
        var told = sent.Lasting(Severity.Warning);
        FindingKey[] lasting = [.. _seen.Keys.Where(key => _seen[key].IsPresent && _seen[key].Lasted >= delay * WaitOf(key, report))];
        FindingKey[] begun = [.. lasting.Except(told.Keys)];
        FindingKey[] continuing = [.. lasting.Except(begun).Where(key => !IsAnnounced(key))];
        if (begun.Length == 0 && !Array.Exists(continuing, key => told[key].IsOld(now)))
            return null;
        _slot.Sent();
        // The email names all of them, so they share the next reminder.
        foreach (var key in begun.Concat(continuing))
            sent.Note(key, key.Kind, lasts: true, now);
        var alert = begun.Length > 0 ? new Alert(Warnings(begun), Warnings(continuing), []) : new(Warnings(continuing), [], []);
        return alert with { IsWarning = true, IsReminder = begun.Length == 0 };
    }

    private RingProblem[] Warnings(FindingKey[] keys) => FindingHistory.Sorted(keys.SelectMany(key => _seen[key].Findings));

    private static bool IsAnnounced(FindingKey key) => key.ReasonHash.Length > 0;

    private static string HashOf(string reason) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(reason)), 0, 8);

    private bool HasEnded(FindingKey key) => _seen[key].Absent >= delay * (IsAnnounced(key) ? Passing : Remembered);

    /// <returns>The number of delays for which the warning must last.</returns>
    private static int WaitOf(FindingKey key, RingReport report)
    {
        if (IsAnnounced(key))
            return 0;
        var kind = ProblemKind.Of(key.Kind)!;
        if (kind.Page == ProblemKind.DiskAlmostFull.Page || kind.Page == ProblemKind.ExpiresSoon.Page)
            return 1;
        var isWorkedOn = report.Nodes.Any(n => n.Name == key.Node && n.State is NodeState.Maintenance or NodeState.Leaving);
        var isPlanned = kind == ProblemKind.InMaintenance || kind == ProblemKind.TablesDiffer || kind == ProblemKind.ReplacedPrograms;
        return isWorkedOn || isPlanned ? Planned : Passing;
    }

    private void Record(RingReport report, TimeSpan elapsed)
    {
        NodeStatus[] members = [.. report.Nodes.Where(n => n.State != NodeState.Left)];
        // While all nodes have the same warning, status shows it once for the ring. That is no new warning.
        var present = (
            from warning in report.Warnings
            let kind = ProblemKind.Of(warning.Problem)
            where kind is not null && (ProblemKind.Reminded.Contains(kind) || Announced.Contains(kind))
            let hash = Announced.Contains(kind!) ? HashOf(warning.Reason) : ""
            from name in warning.Node.Length > 0 ? [warning.Node] : Array.ConvertAll(members, n => n.Name)
            select (Key: new FindingKey(Severity.Warning, name, warning.Problem, hash), Warning: warning)
        ).ToLookup(found => found.Key, found => found.Warning);
        var told = sent.Lasting(Severity.Warning);
        foreach (var key in present.Select(found => found.Key).Concat(told.Keys))
            _seen.TryAdd(key, new());
        foreach (var (key, history) in _seen.ToArray())
        {
            // A node that does not answer says nothing about its warnings.
            var isUnknown = !present.Contains(key) && Array.Exists(members, n => n.Name == key.Node && !n.Daemon.Up);
            history.Record([.. present[key]], isUnknown ? TimeSpan.Zero : elapsed, delay);
            if (history.Absent >= delay * FindingHistory.ShortGap && !told.ContainsKey(key))
                _seen.Remove(key);
        }
    }
}
