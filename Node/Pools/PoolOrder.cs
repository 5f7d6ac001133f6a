using System.Text.Json.Serialization;

namespace Connect.Node.Pools;

/// <summary>The body of <c>POST /v1/pools</c>: an operator's request. Exactly one of its three actions is set.</summary>
public sealed record PoolOrder
{
    public PoolChange? Change { get; init; }

    /// <summary>The name of a worker that is to be killed.</summary>
    public string? Kill { get; init; }

    /// <summary>Removes all items from the cache.</summary>
    public bool Clear { get; init; }

    /// <summary>Only checks, and lists the steps.</summary>
    public bool DryRun { get; init; }
}

/// <summary>New values for the <see cref="PoolSettings"/> of one pool. Null keeps a value.</summary>
public sealed record PoolChange
{
    public PoolKind Pool { get; init; }

    public PoolMode? Mode { get; init; }

    /// <summary>It counts only for a manual pool.</summary>
    public int? Size { get; init; }

    public int? Minimum { get; init; }

    public int? Maximum { get; init; }

    public PoolMetric? Metric { get; init; }

    public double? High { get; init; }

    public double? Low { get; init; }

    public int? EverySeconds { get; init; }

    public int? GrowAfterSeconds { get; init; }

    public int? ShrinkAfterSeconds { get; init; }

    public double? GrowRatio { get; init; }

    public double? ShrinkRatio { get; init; }

    public int? CapacityMegabytes { get; init; }

    public Eviction? Eviction { get; init; }

    /// <summary>False for "NaN" and "Infinity", which parsers accept but JSON cannot contain.</summary>
    [JsonIgnore]
    public bool IsFinite => new[] { High, Low, GrowRatio, ShrinkRatio }.All(value => double.IsFinite(value ?? 0));

    /// <summary>The settings with these values. They may not be valid.</summary>
    public PoolSettings ApplyTo(PoolSettings settings)
    {
        var old = settings.Of(Pool);
        var policy = old with
        {
            Mode = Mode ?? old.Mode,
            Minimum = Minimum ?? old.Minimum,
            Maximum = Maximum ?? old.Maximum,
            Metric = Metric ?? old.Metric,
            High = High ?? old.High,
            Low = Low ?? old.Low,
            EverySeconds = EverySeconds ?? old.EverySeconds,
            GrowAfterSeconds = GrowAfterSeconds ?? old.GrowAfterSeconds,
            ShrinkAfterSeconds = ShrinkAfterSeconds ?? old.ShrinkAfterSeconds,
            GrowRatio = GrowRatio ?? old.GrowRatio,
            ShrinkRatio = ShrinkRatio ?? old.ShrinkRatio,
        };
        var size = policy.Mode switch
        {
            PoolMode.Manual => Size ?? old.Size,
            PoolMode.Automatic when policy.Minimum >= 1 && policy.Minimum <= policy.Maximum => old.Mode == PoolMode.Off
                ? policy.Minimum
                : Math.Clamp(old.Size, policy.Minimum, policy.Maximum),
            _ => old.Size,
        };
        return settings.With(Pool, policy with { Size = size }) with
        {
            CapacityMegabytes = CapacityMegabytes ?? settings.CapacityMegabytes,
            Eviction = Eviction ?? settings.Eviction,
        };
    }
}
