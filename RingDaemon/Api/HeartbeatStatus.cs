using Connect.Node.Ring;
using Connect.RingDaemon.Health.Heartbeats;

namespace Connect.RingDaemon.Api;

/// <summary>Adds to a node's status what the heartbeats of all members say about it.</summary>
internal static class HeartbeatStatus
{
    /// <param name="node">The status without heartbeats.</param>
    /// <param name="answers">What the members answered, by name.</param>
    public static NodeStatus WithHeartbeats(this NodeStatus node, IReadOnlyDictionary<string, NodeReport> answers)
    {
        if (answers.GetValueOrDefault(node.Name)?.Heartbeats is not { } own)
            return node;
        var behind = new SortedDictionary<string, double>(StringComparer.Ordinal);
        foreach (var writer in answers.Values.Where(a => a.Name != node.Name && a is { Heartbeats: not null, CanBeSource: true }))
        {
            if (HeartbeatLag.Seconds(own, writer.Heartbeats!, writer.ServerId) is { } seconds)
                behind[writer.Name] = Math.Round(seconds, 1);
        }
        return node with
        {
            Behind = behind,
            // Without heartbeats only the server's own figure is known: it counts from the node's source, not from the writer.
            LagSeconds = behind.Count > 0 ? behind.Values.Max() : node.LagSeconds,
            CannotWrite = own.CannotWrite,
            Writable = node.Writable && own.CannotWrite is null,
        };
    }
}
