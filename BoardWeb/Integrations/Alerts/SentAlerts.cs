namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>The two lists of <c>status</c>. Each has its own alerts.</summary>
public static class Severity
{
    public const string Problem = "problem",
        Warning = "warning";
}

/// <summary>What counts as the same finding in two reports.</summary>
/// <param name="Node">Empty for the whole ring.</param>
/// <param name="ReasonHash">Empty, unless another reason makes it another finding.</param>
public readonly record struct FindingKey(string Severity, string Node, string Kind, string ReasonHash = "");

/// <summary>The last that operators were told about a finding.</summary>
/// <param name="Title">Its name in <c>status</c>.</param>
/// <param name="Lasts">False if it has ended.</param>
/// <param name="Sender">The node that has told them.</param>
public sealed record AlertNote(FindingKey Key, string Title, bool Lasts, string Sender, DateTimeOffset At)
{
    /// <summary>The time until a finding that lasts is sent again.</summary>
    public static readonly TimeSpan RemindAfter = TimeSpan.FromDays(7);

    /// <summary>A week has passed, or the clock was set back by more than that.</summary>
    public bool IsOld(DateTimeOffset now) => (now - At).Duration() >= RemindAfter;
}

/// <summary>What this node and the others have sent. Its own notes count at once, also while <see cref="AlertLog"/> cannot save them.
/// Pure.</summary>
public sealed class SentAlerts(string node)
{
    private readonly Dictionary<FindingKey, AlertNote> _latest = [];
    private readonly HashSet<FindingKey> _unsaved = [];

    /// <summary>The notes that other nodes do not know yet.</summary>
    public IReadOnlyList<AlertNote> Unsaved => [.. _unsaved.Select(key => _latest[key])];

    /// <summary>The findings that were sent, and have not ended.</summary>
    public Dictionary<FindingKey, AlertNote> Lasting(string severity) =>
        _latest.Where(note => note.Key.Severity == severity && note.Value.Lasts).ToDictionary();

    /// <summary>The note replaces the known one even if this node's clock is behind.</summary>
    public void Note(FindingKey key, string title, bool lasts, DateTimeOffset now)
    {
        now = DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds()); // as in its row
        var at = _latest.TryGetValue(key, out var known) && known.At >= now && !known.IsOld(now) ? known.At.AddMilliseconds(1) : now;
        _latest[key] = new(key, title, lasts, node, at);
        _unsaved.Add(key);
    }

    public void MarkSaved(IEnumerable<AlertNote> notes) => _unsaved.ExceptWith(notes.Select(note => note.Key));

    /// <summary>Adds saved notes, in any order. One from a clock that was far ahead would hide all others, so it is left out.</summary>
    public void Learn(IEnumerable<AlertNote> saved, DateTimeOffset now)
    {
        foreach (var note in saved.Where(note => note.At - now < AlertNote.RemindAfter))
        {
            // Its own note is among them if a write has arrived without an answer.
            if (_latest.TryGetValue(note.Key, out var known) && known.At >= note.At && known != note)
                continue;
            _latest[note.Key] = note;
            _unsaved.Remove(note.Key);
        }
    }
}
