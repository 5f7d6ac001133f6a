using Connect.RingDaemon.Gossip;

namespace Connect.RingDaemon.Checks;

/// <summary>How far this node's clock is ahead of the clocks of other members. Pure.</summary>
/// <param name="Ahead">Negative if it is behind; zero if most members agree with it.</param>
/// <param name="Of">The members that disagree with it; empty if most agree.</param>
public sealed record ClockDifference(TimeSpan Ahead, IReadOnlyList<string> Of)
{
    /// <summary>Smaller differences are not reported. Comparing two clocks has an error of up to half a second, and the order of posts
    /// does not need more.</summary>
    public static readonly TimeSpan Noticeable = TimeSpan.FromSeconds(5);

    public static ClockDifference None { get; } = new(TimeSpan.Zero, []);

    /// <summary>A drifting clock needs minutes to pass the limit. Meanwhile, some packets are rejected already, and this node sees no other
    /// member. So the limit is reached this much earlier. One second.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    /// <summary>Other members reject this node's packets, or will soon.</summary>
    public bool IsTooLarge => Ahead.Duration() >= SealedPackets.Window - Margin;

    /// <summary>The majority is right. If there is none, as in a ring of two, every clock may be wrong.</summary>
    /// <param name="clocks">How far the clock of each other member is ahead of this node's clock.</param>
    public static ClockDifference Between(IReadOnlyDictionary<string, TimeSpan> clocks)
    {
        var different = clocks.Where(c => c.Value.Duration() >= Noticeable).OrderBy(c => c.Value).ToArray();
        var agreeing = 1 + clocks.Count - different.Length;
        return agreeing > different.Length
            ? None
            : new(-different[different.Length / 2].Value, [.. different.Select(c => c.Key).Order(StringComparer.Ordinal)]);
    }
}
