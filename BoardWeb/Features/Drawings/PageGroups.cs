namespace Connect.BoardWeb.Features.Drawings;

/// <summary>
/// The open pages of one drawing. They get its changes in groups that take turns, because thousands of writes at the same moment would
/// delay all other work of the node. The pages of a group share their events. Not thread-safe, except where a member says so.
/// </summary>
public sealed class PageGroups(TimeProvider time)
{
    /// <summary>The maximum number of pages in a group. One group is then due at about each step of the feed.</summary>
    public const int GroupSize = 100;

    /// <summary>Each open page adds this to the time between two events, so that one drawing causes at most 3,300 writes per
    /// second.</summary>
    public static readonly TimeSpan PausePerPage = TimeSpan.FromMilliseconds(0.3);

    /// <summary>Less than the idle timeout of proxies and of stream.js. 10 s.</summary>
    private static readonly TimeSpan PingEvery = TimeSpan.FromSeconds(10);

    private readonly long _began = time.GetTimestamp();

    /// <summary>The one that has waited longest is the first.</summary>
    private readonly List<Group> _groups = [];

    /// <summary>When the pauses of all earlier writes end. After a quiet time, there is room for one write to each page at once.</summary>
    private TimeSpan _pausedUntil;
    private int _count;

    /// <summary>The number of pages. Thread-safe.</summary>
    public int Count => Volatile.Read(ref _count);

    private TimeSpan Now => time.GetElapsedTime(_began);

    public Page Add(Drawing drawing)
    {
        var group = _groups.Find(other => other.Pages < GroupSize);
        if (group is null)
        {
            group = new(new(0, [], drawing.Count, drawing.PositionAt(time.GetUtcNow()), null)) { SentAt = Now };
            _groups.Add(group);
        }
        group.Pages++;
        _count++;
        return new(group);
    }

    public void Remove(Page page)
    {
        _count--;
        if (--page.Group.Pages == 0)
            _groups.Remove(page.Group);
    }

    /// <summary>Sends the changes or a ping to the groups whose turn has come.</summary>
    public void SendChanges(Drawing drawing)
    {
        var now = Now;
        if (now - (PausePerPage * _count) is var earliest && earliest > _pausedUntil)
            _pausedUntil = earliest;
        while (
            _groups is [var group, ..]
            && (group.Latest.Edits < drawing.Count || now - group.SentAt >= PingEvery)
            && _pausedUntil + (PausePerPage * group.Pages) <= now
        )
        {
            var before = group.Latest;
            var position = before.Edits < drawing.Count ? drawing.PositionAt(time.GetUtcNow()) : before.Position;
            var next = before.Edits < drawing.Count ? ChangesAfter(before, drawing, drawing.Count, position) : DrawingEvent.Ping();
            group.Send(next, drawing.Count, position, before.Notice);
            group.SentAt = now;
            _pausedUntil += PausePerPage * group.Pages;
            _groups.RemoveAt(0);
            _groups.Add(group);
        }
    }

    /// <summary>Sends an event to all pages at once. A page that is behind gets only the latest of these.</summary>
    public void Send(DrawingEvent notice)
    {
        foreach (var group in _groups)
            group.Send(notice, group.Latest.Edits, group.Latest.Position, notice);
    }

    private static DrawingEvent ChangesAfter(State before, Drawing drawing, int edits, DrawingPosition position) =>
        DrawingEvent.Of(drawing.Describe(Enumerable.Range(before.Edits, edits - before.Edits), new($"{before.Position}", $"{position}")));

    /// <summary>One live stream. Only that stream uses it.</summary>
    public sealed class Page
    {
        private State _state;

        internal Page(Group group) => (Group, _state) = (group, group.Latest);

        /// <summary>Completes when it has events to take.</summary>
        public Task News => _state.Outdated.Task;

        /// <summary>The position at which its next changes begin.</summary>
        internal DrawingPosition Position => _state.Position;

        internal Group Group { get; }

        /// <summary>The next event; null if more than one is waiting. Thread-safe.</summary>
        internal DrawingEvent[]? TakeOnly()
        {
            var latest = Group.Latest;
            if (latest.Number != _state.Number + 1)
                return null;
            _state = latest;
            return latest.Events;
        }

        /// <summary>At most two events that replace all waiting ones, so that a slow page catches up.</summary>
        internal DrawingEvent[] TakeAll(Drawing drawing)
        {
            var (before, latest) = (_state, Group.Latest);
            // On an overloaded node, all pages of a group miss the same events.
            if (before.Merged.UpTo != latest.Number)
                before.Merged = (latest.Number, Merge(before, latest, drawing));
            _state = latest;
            return before.Merged.Events;
        }

        private static DrawingEvent[] Merge(State before, State latest, Drawing drawing)
        {
            if (latest.Notice is { IsLast: true })
                return latest.Events;
            var events = new List<DrawingEvent>();
            if (latest.Edits > before.Edits)
                events.Add(ChangesAfter(before, drawing, latest.Edits, latest.Position));
            if (latest.Notice is { } notice && notice != before.Notice)
                events.Add(notice);
            return events.Count > 0 ? [.. events] : latest.Events;
        }
    }

    internal sealed class Group(State first)
    {
        private volatile State _latest = first;

        public State Latest => _latest;

        public int Pages { get; set; }

        public TimeSpan SentAt { get; set; }

        public void Send(DrawingEvent next, int edits, DrawingPosition position, DrawingEvent? notice)
        {
            var before = _latest;
            _latest = new(before.Number + 1, [next], edits, position, notice);
            before.Outdated.SetResult();
        }
    }

    /// <summary>What a page has after an event of its group. It does not refer to later ones, so a slow page keeps none in
    /// memory.</summary>
    /// <param name="Events">That event.</param>
    /// <param name="Edits">The number of edits of the drawing.</param>
    /// <param name="Notice">The latest event that all pages got at once.</param>
    internal sealed record State(long Number, DrawingEvent[] Events, int Edits, DrawingPosition Position, DrawingEvent? Notice)
    {
        public TaskCompletionSource Outdated { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The events that lead from here to a later state.</summary>
        public (long UpTo, DrawingEvent[] Events) Merged { get; set; } = (Number, Array.Empty<DrawingEvent>());
    }
}
