using Connect.Node.Ring;

namespace Connect.RingDaemon.Health.Heartbeats;

/// <summary>What a node must do if it is too far behind.</summary>
public enum LagRemedy
{
    /// <summary>Nothing, because all other nodes are too far behind as well.</summary>
    None,

    /// <summary>Catch up. Until then it gets no traffic.</summary>
    CatchUp,

    /// <summary>Use another source, because its source lacks the same data.</summary>
    LeaveSource,
}

/// <summary>Judges the lag of one node. Pure.</summary>
/// <param name="Writer">The node whose data is missing longest.</param>
/// <param name="Seconds">The age of the oldest data that is missing.</param>
/// <param name="Remedy">What the node must do.</param>
public sealed record LagVerdict(string Writer, double Seconds, LagRemedy Remedy)
{
    /// <summary>The other nodes that lack the same data, so this node cannot get it from them.</summary>
    public IReadOnlyCollection<string> Behind { get; private init; } = [];

    /// <param name="me">The node.</param>
    /// <param name="source">The node that it replicates from, or null.</param>
    /// <param name="reports">The reports of all nodes, by name.</param>
    /// <param name="limit">The allowed lag in seconds.</param>
    /// <returns>Null if the lag is within the limit, or not known.</returns>
    public static LagVerdict? Of(string me, string? source, IReadOnlyDictionary<string, NodeReport> reports, double limit)
    {
        var mine = LagsOf(me, reports);
        if (mine.Count == 0)
            return null;
        var (writer, seconds) = mine.MaxBy(lag => lag.Value);
        if (seconds <= limit)
            return null;
        // At least one node must remain in service.
        var good = reports
            .Values.Where(r => r.Name != me && r.Phase == NodePhase.Serving && LagsOf(r.Name, reports).Values.All(lag => lag <= limit))
            .Select(r => r.Name)
            .ToArray();
        if (good.Length == 0)
            return new(writer, seconds, LagRemedy.None);
        string[] behind =
        [
            .. reports.Keys.Where(n => n != me && !good.Contains(n) && LagsOf(n, reports).GetValueOrDefault(writer) > limit / 2),
        ];
        return new(writer, seconds, behind.Contains(source) ? LagRemedy.LeaveSource : LagRemedy.CatchUp) { Behind = behind };
    }

    private static Dictionary<string, double> LagsOf(string reader, IReadOnlyDictionary<string, NodeReport> reports)
    {
        var lags = new Dictionary<string, double>(StringComparer.Ordinal);
        if (reports.GetValueOrDefault(reader)?.Heartbeats is not { } heard)
            return lags;
        // No node may replicate from a server that is out of service, so what only that one has is no lag.
        foreach (var writer in reports.Values.Where(r => r.Name != reader && r is { Heartbeats: not null, CanBeSource: true }))
        {
            if (HeartbeatLag.Seconds(heard, writer.Heartbeats!, writer.ServerId) is { } seconds)
                lags[writer.Name] = seconds;
        }
        return lags;
    }
}
