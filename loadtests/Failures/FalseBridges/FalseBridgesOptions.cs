namespace Connect.LoadTests.Failures.FalseBridges;

/// <summary>How long the machine is saturated, and which pauses follow.</summary>
/// <param name="Saturated">The length of the first part, in which every core is busy with other work.</param>
/// <param name="Busy">The number of processes that do this work.</param>
/// <param name="Rate">Posts per second through the load balancer.</param>
/// <param name="ShortPauses">The number of pauses of up to a second, of each kind.</param>
/// <param name="LongPauses">The number of pauses of several seconds, of each kind.</param>
/// <param name="Seed">Seed for the lengths of the pauses and the delays before them.</param>
public sealed record FalseBridgesOptions(TimeSpan Saturated, int Busy, double Rate, int ShortPauses, int LongPauses, int Seed)
{
    /// <summary>A pause of up to this length must not change any source. 1 s.</summary>
    public static readonly TimeSpan Unnoticed = TimeSpan.FromSeconds(1);

    /// <summary>Short pauses last from this to <see cref="Unnoticed"/>. 0.2 s.</summary>
    public static readonly TimeSpan Shortest = TimeSpan.FromSeconds(0.2);

    /// <summary>The range of long pauses. 3 to 20 s.</summary>
    public static readonly TimeSpan FromSeconds = TimeSpan.FromSeconds(3),
        ToSeconds = TimeSpan.FromSeconds(20);

    /// <summary>The minimum time between a pause and the next one, so that late reactions are counted for the right pause.</summary>
    public static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(5);

    /// <summary>The time a ring may take to be healthy after a long pause: the longest hold-down and a reserve.</summary>
    public static readonly TimeSpan ToHeal = TimeSpan.FromMinutes(7);
}
