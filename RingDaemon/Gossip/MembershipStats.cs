using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Gossip;

/// <summary>The statistics of membership for <c>/metrics</c>.</summary>
/// <param name="Gossip">UDP packets received.</param>
/// <param name="Exchanges">Bodies of full exchanges received, both as server and as client.</param>
/// <param name="Unsent">UDP packets that could not be sent.</param>
/// <param name="InboxDropped">Inputs dropped because the queue was full.</param>
/// <param name="Stalls">How often this process was paused for more than half a second.</param>
/// <param name="AwarenessScore">0 is healthy; see <see cref="Awareness"/>.</param>
/// <param name="OnlyByTcp">Members that answer over TCP, but not over UDP.</param>
public sealed record MembershipStats(
    PacketStats Gossip,
    PacketStats Exchanges,
    long Unsent,
    long InboxDropped,
    long Stalls,
    int AwarenessScore,
    IReadOnlyList<string> OnlyByTcp
);
