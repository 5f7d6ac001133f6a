using Connect.RingDaemon.Gossip;

namespace Connect.RingDaemon.Checks;

/// <summary>How far this machine's clock is ahead of the time that the node uses. Pure.</summary>
/// <param name="Ahead">Negative if it is behind.</param>
/// <param name="Of">The other members that use that time.</param>
public sealed record ClockDifference(TimeSpan Ahead, IReadOnlyList<string> Of)
{
    /// <summary>Smaller differences are not reported. Comparing two clocks has an error of up to half a second, and the order of posts
    /// does not need more.</summary>
    public static readonly TimeSpan Noticeable = TimeSpan.FromSeconds(5);

    /// <summary>A drifting clock needs minutes to pass the limit. Meanwhile, some packets are rejected already, and this node sees no other
    /// member. So the limit is reached this much earlier. One second.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    /// <summary>Other members reject this node's packets, or will soon.</summary>
    public bool IsTooLarge => Ahead.Duration() >= SealedPackets.Window - Margin;
}
