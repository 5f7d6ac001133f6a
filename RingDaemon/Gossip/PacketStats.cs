namespace Connect.RingDaemon.Gossip;

/// <summary>Counts the received packets: valid ones, and dropped ones by reason.</summary>
/// <param name="Opened">Authentic, recent and readable.</param>
/// <param name="Garbage">Too short, of an unknown version, or encrypted by this cluster but not readable.</param>
/// <param name="WrongKey">Encrypted with another key or for another cluster.</param>
/// <param name="Replayed">Received before.</param>
/// <param name="Stale">The time in the packet differs by more than 30 seconds. Check the clocks.</param>
/// <param name="TooLarge">Longer than any packet of this protocol.</param>
public sealed record PacketStats(long Opened, long Garbage, long WrongKey, long Replayed, long Stale, long TooLarge)
{
    public long Dropped => Garbage + WrongKey + Replayed + Stale + TooLarge;
}
