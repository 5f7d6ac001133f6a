using Connect.Node.Ring;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>Whether this node may send an alert now. Pure.</summary>
/// <param name="delay">The shortest time between two alerts.</param>
/// <param name="settle">How long this node must have been the sender before it reports anything new.</param>
public sealed class AlertSlot(string node, TimeSpan delay, TimeSpan settle)
{
    /// <summary>Null while another node is the sender.</summary>
    private TimeSpan? _senderFor;

    /// <summary>Null before the first alert.</summary>
    private TimeSpan? _sinceAlert;

    public bool IsSender => _senderFor >= settle;

    public bool IsTooSoon => _sinceAlert < delay;

    /// <summary>
    /// The first node by name whose board and daemon run; null if there is none. Alive nodes come first. Unlike <see
    /// cref="SenderSelection"/> it need not accept writes, because that can be the problem.
    /// </summary>
    public static string? FindSender(RingReport report) =>
        report
            .Nodes.Where(CanSend)
            .OrderBy(n => n.State != NodeState.Alive)
            .ThenBy(n => n.Name, StringComparer.Ordinal)
            .FirstOrDefault()
            ?.Name;

    public static bool CanSend(NodeStatus status) => status.Web.Up && status.Daemon.Up && status.State != NodeState.Left;

    public void Record(RingReport report, TimeSpan elapsed)
    {
        _sinceAlert += elapsed;
        _senderFor = FindSender(report) == node ? (_senderFor + elapsed ?? TimeSpan.Zero) : null;
    }

    public void Sent() => _sinceAlert = TimeSpan.Zero;
}
