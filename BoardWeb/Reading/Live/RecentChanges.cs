using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Reading.Live;

/// <summary>The latest rows that have changed posts, so that a stream which begins after a page finds what it has missed without a query.
/// Thread-safe, without I/O.</summary>
/// <param name="capacity">The number of rows, about 100 bytes each. Those with the lowest ids leave first.</param>
public sealed class RecentChanges(int capacity = 20_000)
{
    private readonly Dictionary<long, SortedSet<(Guid Id, Guid Post, Guid Topic)>> _origins = [];
    private readonly Lock _gate = new();
    private int _count;

    /// <summary>No row above these watermarks is left out. Null before the first reset.</summary>
    private Watermarks? _floor;

    /// <param name="floor">All rows above these watermarks will be added.</param>
    public void Reset(Watermarks floor)
    {
        lock (_gate)
        {
            _origins.Clear();
            _count = 0;
            _floor = floor;
        }
    }

    /// <param name="topic">The empty id if the post has not arrived yet.</param>
    public void Add(long origin, Guid id, Guid post, Guid topic)
    {
        lock (_gate)
        {
            if (!_origins.TryGetValue(origin, out var rows))
                _origins[origin] = rows = [];
            if (rows.Add((id, post, topic)) && ++_count > capacity)
                RemoveLowest();
        }
    }

    /// <summary>The rows above the watermarks that can be about a topic, by origin and id. Null if some may have been left out.</summary>
    /// <param name="last">Higher ids do not count.</param>
    public List<(long Origin, Guid Id, Guid Post)>? Beyond(Guid topic, Watermarks marks, Guid last)
    {
        lock (_gate)
        {
            if (_floor is null || _floor.Origins.Any(origin => marks[origin.Key] < origin.Value))
                return null;
            var found = new SortedSet<(long Origin, Guid Id, Guid Post)>();
            foreach (var (origin, rows) in _origins)
            {
                var mark = marks[origin];
                if (mark >= last)
                    continue;
                foreach (var row in rows.GetViewBetween((mark, Guid.Empty, Guid.Empty), (last, Guid.AllBitsSet, Guid.AllBitsSet)))
                    if (row.Id > mark && (row.Topic == topic || row.Topic == Guid.Empty))
                        found.Add((origin, row.Id, row.Post));
            }
            return [.. found];
        }
    }

    private void RemoveLowest()
    {
        var (origin, rows) = _origins.MinBy(each => each.Value.Min.Id);
        _floor = _floor?.With(origin, rows.Min.Id);
        rows.Remove(rows.Min);
        _count--;
        if (rows.Count == 0)
            _origins.Remove(origin);
    }
}
