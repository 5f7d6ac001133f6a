using Connect.Node.Pools;

namespace Connect.RingDaemon.Pools;

/// <summary>The result of a judgement.</summary>
/// <param name="Size">The size that the pool should have.</param>
/// <param name="Reason">Why, with its numbers.</param>
public sealed record Judgement(int Size, string Reason);

/// <summary>Decides the size of an automatic pool (docs/operate/pools.md#automatic-size). It has no clock and no connections.</summary>
public sealed class PoolJudge
{
    /// <summary>With fewer lookups in a period, the miss rate counts as 0.</summary>
    public const int MinLookups = 20;

    /// <summary>A pool shrinks only if the remaining nodes would use at most this share of the high threshold, or of their
    /// capacity.</summary>
    private const double Headroom = 0.8;

    /// <summary>Within <see cref="Calm"/> after growing, a pool shrinks only below this share of the load that made it grow.</summary>
    private const double Relief = 0.5;

    /// <summary>The largest factor for the time before shrinking.</summary>
    private const int MaxPatience = 16;

    /// <summary>Growing within this time after shrinking doubles the time before the next shrinking. 15 minutes.</summary>
    private static readonly TimeSpan TooSoon = TimeSpan.FromMinutes(15);

    /// <summary>After this time, the last growth does not delay shrinking any more. One hour.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromHours(1);

    private TimeSpan? _shrunkAt;
    private TimeSpan _grownAt;

    /// <summary>How many nodes the load filled when the pool last grew.</summary>
    private double _grownFor = double.MaxValue;
    private int _patience = 1;
    private int _secondsAbove,
        _secondsBelow;
    private double _peak;

    /// <summary>How long the metric must be below the low threshold at the moment.</summary>
    public int ShrinkAfterSeconds(PoolPolicy policy) => policy.ShrinkAfterSeconds * _patience;

    /// <summary>Forgets the earlier periods. Call it while a change has not taken effect, and when the policy has changed.</summary>
    public void Restart() => (_secondsAbove, _secondsBelow, _peak) = (0, 0, 0);

    /// <summary>Judges one period of <see cref="PoolPolicy.EverySeconds"/> in which the pool had the same size.</summary>
    /// <param name="usage">The work of all nodes in the period.</param>
    /// <param name="busyNodes">For misses: how many nodes the items would fill that were used within
    /// <see cref="ShrinkAfterSeconds"/>.</param>
    /// <param name="now">The time on a monotonic clock.</param>
    public Judgement Judge(PoolPolicy policy, int size, Usage usage, double busyNodes, TimeSpan now)
    {
        if (now - _grownAt > Calm)
            (_patience, _grownFor) = (1, double.MaxValue);
        var value = ValueOf(policy.Metric, usage);
        _secondsAbove = value > policy.High ? _secondsAbove + policy.EverySeconds : 0;
        (_secondsBelow, _peak) = value < policy.Low ? (_secondsBelow + policy.EverySeconds, Math.Max(_peak, value)) : (0, 0);
        var measured = $"{value:0.#} {policy.Unit}";
        if (_secondsAbove > 0)
            return Grow(policy, size, usage, $"{measured}, above {policy.High} for {_secondsAbove} s", now);
        if (_secondsBelow > 0)
            return Shrink(policy, size, busyNodes, $"{measured}, below {policy.Low} for {_secondsBelow} s", now);
        return new(size, $"{measured}, between {policy.Low} and {policy.High}");
    }

    private static double ValueOf(PoolMetric metric, Usage usage) =>
        metric switch
        {
            PoolMetric.Misses => usage.Lookups < MinLookups ? 0 : 100.0 * usage.Misses / usage.Lookups,
            _ when usage.Seconds <= 0 => 0,
            PoolMetric.Bytes => usage.ReceivedBytes / 1000.0 / usage.Seconds,
            PoolMetric.Processor => 100 * usage.ProcessorSeconds / usage.Seconds,
            _ => usage.Reads / usage.Seconds,
        };

    private Judgement Grow(PoolPolicy policy, int size, Usage usage, string reason, TimeSpan now)
    {
        if (size >= policy.Maximum)
            return new(size, $"{reason}; the pool has its maximum");
        if (_secondsAbove < policy.GrowAfterSeconds)
            return new(size, $"{reason}; it grows after {policy.GrowAfterSeconds} s");
        if (policy.Metric == PoolMetric.Misses && usage.Evictions == 0)
            return new(size, $"{reason}; the cache is still filling, so more nodes would not help");
        if (now - _shrunkAt < TooSoon)
            _patience = Math.Min(2 * _patience, MaxPatience);
        (_grownAt, _shrunkAt) = (now, null);
        // A cache that holds 80 % of the items that are read has about 80 % hits.
        _grownFor =
            size
            * (
                policy.Metric == PoolMetric.Misses
                    ? (double)usage.Lookups / Math.Max(1, usage.Hits)
                    : ValueOf(policy.Metric, usage) / policy.High
            );
        Restart();
        return new(Math.Min((int)Math.Ceiling(size * policy.GrowRatio), policy.Maximum), $"{reason}; ratio {policy.GrowRatio}");
    }

    private Judgement Shrink(PoolPolicy policy, int size, double busyNodes, string reason, TimeSpan now)
    {
        if (size <= policy.Minimum)
            return new(size, $"{reason}; the pool has its minimum");
        if (_secondsBelow < ShrinkAfterSeconds(policy))
            return new(size, $"{reason}; it shrinks after {ShrinkAfterSeconds(policy)} s");
        // Without this check, the pool would shrink, cross the high threshold, and grow again.
        var used = policy.Metric == PoolMetric.Misses ? busyNodes : _peak * size / policy.High;
        var next = Math.Max(Math.Max((int)(size * policy.ShrinkRatio), (int)Math.Ceiling(used / Headroom)), policy.Minimum);
        if (next >= size || used > Relief * _grownFor)
        {
            // A peak must not count for ever. The sample of the cache looks back by itself.
            if (policy.Metric != PoolMetric.Misses)
                Restart();
            var why =
                next >= size ? "so fewer would be too few" : "more than half of the load that made the pool grow within the last hour";
            return new(size, $"{reason}; but the load fills {used:0.0} nodes, {why}");
        }
        _shrunkAt = now;
        Restart();
        return new(next, $"{reason}; ratio {policy.ShrinkRatio}; the load fills {used:0.0} nodes");
    }
}
