using Connect.Node.Ring;

namespace Connect.RingDaemon.Api.History;

/// <summary>The stored samples of one node, as daemons exchange them.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Hour">Steps of <see cref="Sample.EverySeconds"/>.</param>
/// <param name="Day">Steps of <see cref="RingHistory.DayStepSeconds"/>.</param>
public sealed record NodeSamples(string Node, IReadOnlyList<Sample> Hour, IReadOnlyList<Sample> Day);

/// <summary>
/// The figures of all nodes in memory: one hour in steps of 10 s, and one day in steps of 5 minutes. So a node has about 650 samples.
/// Adding a sample twice changes nothing. Thread-safe.
/// </summary>
public sealed class RingHistory(TimeProvider time)
{
    /// <summary>A chart of one day then has about one point for each pixel.</summary>
    public const int DayStepSeconds = 300;

    /// <summary>Twice the largest ring, because nodes that have left stay for a day.</summary>
    public const int MaxNodes = 64;

    private const int HourSeconds = 3600,
        DaySeconds = 86_400;

    /// <summary>The clocks of members agree within 30 s. Samples that are further in the future come from a wrong clock.</summary>
    private const int AheadSeconds = 30;

    /// <summary>The step of a member's newest sample began up to 32 s ago. An older sample does not describe the present.</summary>
    private const int FreshSeconds = 35;

    /// <summary>Reports about more nodes have longer steps, so their size does not grow with the ring.</summary>
    private const int NodesWithAllSteps = 6;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, Series> _nodes = new(StringComparer.Ordinal);

    private long Now => time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Adds a measurement of this node, and updates the step of the day that contains it.</summary>
    public void Record(string node, Sample sample)
    {
        lock (_gate)
        {
            var start = Floor(sample.At, DayStepSeconds);
            var earlier = _nodes.GetValueOrDefault(node)?.Hour.Values.Where(s => s.At >= start && s.At < sample.At) ?? [];
            Merge([new(node, [sample], [Sample.Combine(start, [.. earlier, sample])])]);
        }
    }

    /// <summary>Adds samples of a member or a file. Of two samples for one step, the one with more measurements is kept.</summary>
    public void Merge(IEnumerable<NodeSamples?>? nodes)
    {
        lock (_gate)
        {
            var now = Now;
            foreach (var node in nodes ?? [])
            {
                if (node?.Node is not { } name || (_nodes.Count >= MaxNodes && !_nodes.ContainsKey(name)))
                    continue;
                if (!_nodes.TryGetValue(name, out var series))
                    _nodes[name] = series = new([], []);
                Add(series.Hour, node.Hour, Sample.EverySeconds);
                Add(series.Day, node.Day, DayStepSeconds);
            }
            foreach (var (name, series) in _nodes.ToArray())
            {
                Trim(series.Hour, now - HourSeconds, now + AheadSeconds);
                Trim(series.Day, now - DaySeconds, now + AheadSeconds);
                if (series.Hour.Count + series.Day.Count == 0)
                    _nodes.Remove(name);
            }
        }
    }

    /// <summary>The start of a node's newest sample in seconds since 1970; 0 if it has none in the last hour.</summary>
    public long NewestOf(string node)
    {
        lock (_gate)
            return _nodes.GetValueOrDefault(node)?.Newest?.At ?? 0;
    }

    /// <summary>The samples that are newer than <paramref name="after"/>.</summary>
    /// <param name="node">Only this node's; null for all nodes.</param>
    /// <param name="after">Seconds since 1970.</param>
    public IReadOnlyList<NodeSamples> Export(string? node = null, long after = 0)
    {
        lock (_gate)
        {
            return
            [
                .. _nodes
                    .Where(n => node is null || n.Key == node)
                    .Select(n => new NodeSamples(
                        n.Key,
                        [.. n.Value.Hour.Values.Where(s => s.At > after)],
                        [.. n.Value.Day.Values.Where(s => s.At + DayStepSeconds > after)]
                    )),
            ];
        }
    }

    /// <summary>The figures for charts.</summary>
    public HistoryReport Report(HistoryRange range)
    {
        var (seconds, shortest) = range switch
        {
            HistoryRange.Day => (DaySeconds, DayStepSeconds),
            HistoryRange.Hour => (HourSeconds, Sample.EverySeconds),
            _ => (0, Sample.EverySeconds),
        };
        lock (_gate)
        {
            var now = Now;
            var step = shortest * Math.Max(1, (_nodes.Count + NodesWithAllSteps - 1) / NodesWithAllSteps);
            var steps = seconds / step;
            var end = Floor(now, step) + step;
            var from = end - (steps * step);
            return new(from, step, steps, [.. _nodes.Select(n => FiguresOf(n.Key, n.Value))]);

            NodeFigures FiguresOf(string node, Series series) =>
                new(
                    node,
                    series.Newest is { } newest && now - newest.At <= FreshSeconds ? newest : null,
                    [
                        .. (range == HistoryRange.Day ? series.Day : series.Hour)
                            .Values.Where(s => s.At >= from && s.At < end)
                            .GroupBy(s => Floor(s.At, step))
                            .Select(parts => Sample.Combine(parts.Key, [.. parts])),
                    ]
                );
        }
    }

    /// <summary>The start of the step that contains a time.</summary>
    internal static long Floor(long seconds, int step) => seconds - (seconds % step);

    private static void Add(SortedList<long, Sample> series, IEnumerable<Sample?>? samples, int step)
    {
        foreach (var sample in samples ?? [])
        {
            if (sample is not null && sample.At % step == 0 && sample.Count > (series.GetValueOrDefault(sample.At)?.Count ?? 0))
                series[sample.At] = sample;
        }
    }

    private static void Trim(SortedList<long, Sample> series, long first, long last)
    {
        while (series.Count > 0 && series.GetKeyAtIndex(0) < first)
            series.RemoveAt(0);
        while (series.Count > 0 && series.GetKeyAtIndex(series.Count - 1) > last)
            series.RemoveAt(series.Count - 1);
    }

    private sealed record Series(SortedList<long, Sample> Hour, SortedList<long, Sample> Day)
    {
        public Sample? Newest => Hour.Count > 0 ? Hour.GetValueAtIndex(Hour.Count - 1) : null;
    }
}
