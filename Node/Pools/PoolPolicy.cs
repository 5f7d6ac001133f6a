using System.Text.Json.Serialization;
using Connect.Node.Ring;

namespace Connect.Node.Pools;

/// <summary>The kind of workers in a pool. A ring has one pool of each kind (docs/operate/pools.md).</summary>
[JsonConverter(typeof(WordConverter<PoolKind>))]
public enum PoolKind
{
    /// <summary>A kind of a newer version.</summary>
    Unknown,

    /// <summary>Redis servers that hold pictures and files.</summary>
    Cache,

    /// <summary>Nodes of the ring.</summary>
    Board,
}

/// <summary>Who chooses the size of a pool.</summary>
[JsonConverter(typeof(WordConverter<PoolMode>))]
public enum PoolMode
{
    /// <summary>The pool has no workers.</summary>
    Off,
    Manual,
    Automatic,
}

/// <summary>What a policy compares with its thresholds. All but <see cref="Misses"/> are means for one node.</summary>
[JsonConverter(typeof(WordConverter<PoolMetric>))]
public enum PoolMetric
{
    /// <summary>Reads per second.</summary>
    Reads,

    /// <summary>The percentage of lookups that the cache cannot answer.</summary>
    Misses,

    /// <summary>Received kilobytes per second.</summary>
    Bytes,

    /// <summary>Processor time, as a percentage of one core.</summary>
    Processor,
}

/// <summary>The size of a pool, and the rules by which it changes.</summary>
public sealed record PoolPolicy
{
    public static PoolPolicy ForCache { get; } =
        new()
        {
            Size = 1,
            Minimum = 1,
            Maximum = 8,
            Metric = PoolMetric.Misses,
            High = 20,
            Low = 5,
            EverySeconds = 15,
            GrowAfterSeconds = 15,
            ShrinkAfterSeconds = 120,
            GrowRatio = 2,
            ShrinkRatio = 0.5,
        };

    public static PoolPolicy ForBoards { get; } =
        new()
        {
            Size = 3,
            Minimum = 3,
            Maximum = 6,
            Metric = PoolMetric.Reads,
            High = 500,
            Low = 150,
            EverySeconds = 10,
            GrowAfterSeconds = 120,
            ShrinkAfterSeconds = 300,
            GrowRatio = 1.25,
            ShrinkRatio = 0.75,
        };

    public PoolMode Mode { get; init; }

    /// <summary>The wanted number of nodes. For board nodes, it includes those that an operator added.</summary>
    public int Size { get; init; }

    /// <summary>The smallest automatic size.</summary>
    public int Minimum { get; init; }

    /// <summary>The largest automatic size.</summary>
    public int Maximum { get; init; }

    public PoolMetric Metric { get; init; }

    /// <summary>The pool grows above this value, in the unit of <see cref="Metric"/>.</summary>
    public double High { get; init; }

    /// <summary>The pool shrinks below this value.</summary>
    public double Low { get; init; }

    /// <summary>The time between two checks. Each uses the mean since the last one.</summary>
    public int EverySeconds { get; init; }

    /// <summary>How long all checks must be above <see cref="High"/>.</summary>
    public int GrowAfterSeconds { get; init; }

    /// <summary>How long all checks must be below <see cref="Low"/>.</summary>
    public int ShrinkAfterSeconds { get; init; }

    /// <summary>The size is multiplied by this and rounded up.</summary>
    public double GrowRatio { get; init; }

    /// <summary>The size is multiplied by this and rounded down.</summary>
    public double ShrinkRatio { get; init; }

    /// <summary>The unit of the thresholds, in words.</summary>
    [JsonIgnore]
    public string Unit =>
        Metric switch
        {
            PoolMetric.Misses => "% misses",
            PoolMetric.Bytes => "KB/s received per node",
            PoolMetric.Processor => "% of a core per node",
            _ => "reads/s per node",
        };

    /// <summary>The largest size. With more than 8 cache nodes, some would have only one of the 16 ranges. More than 12 board nodes were
    /// never measured (docs/start/scaling.md).</summary>
    public static int LargestOf(PoolKind pool) => pool == PoolKind.Cache ? 8 : 12;

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults(PoolKind pool)
    {
        var largest = LargestOf(pool);
        if (Size < 1 || Size > largest)
            yield return $"The size must be 1 to {largest}.";
        if (Minimum < 1 || Maximum > largest || Minimum > Maximum)
            yield return $"Minimum and maximum must be 1 to {largest}, and the minimum must not be larger.";
        if (Metric == PoolMetric.Misses && pool != PoolKind.Cache)
            yield return "Only the cache has misses. Use reads, bytes or processor.";
        if (!(Low >= 0 && Low < High && double.IsFinite(High)))
            yield return "The low threshold must be 0 or more, and less than the high one.";
        if (Metric == PoolMetric.Misses && High >= 100)
            yield return "The high threshold for misses must be less than 100 %.";
        if (EverySeconds is < 5 or > 3600)
            yield return "The time between checks must be 5 to 3600 seconds.";
        if (GrowAfterSeconds is < 5 or > 3600 || ShrinkAfterSeconds is < 5 or > 3600)
            yield return "The times before growing and shrinking must be 5 to 3600 seconds.";
        if (GrowRatio is not (> 1 and <= 8))
            yield return "The ratio for growing must be more than 1, and at most 8.";
        if (ShrinkRatio is not (> 0 and < 1))
            yield return "The ratio for shrinking must be between 0 and 1.";
    }

    /// <summary>The policy in words.</summary>
    public override string ToString() =>
        Mode switch
        {
            PoolMode.Off => "off",
            PoolMode.Manual => $"manual, size {Size}",
            _ => $"automatic, size {Minimum} to {Maximum}, checked every {EverySeconds} s; "
                + $"grows x{GrowRatio} after {GrowAfterSeconds} s above {High} {Unit}; "
                + $"shrinks x{ShrinkRatio} after {ShrinkAfterSeconds} s below {Low}",
        };
}
