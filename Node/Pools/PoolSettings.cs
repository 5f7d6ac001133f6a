using System.Text.Json.Serialization;
using Connect.Node.Ring;

namespace Connect.Node.Pools;

/// <summary>Which items a full cache node removes.</summary>
[JsonConverter(typeof(WordConverter<Eviction>))]
public enum Eviction
{
    /// <summary>The least recently used ones.</summary>
    Lru,
    Random,
}

/// <summary>What operators and automatic policies have decided about both pools. Every daemon has a copy.</summary>
/// <param name="Version">The copy with the highest version counts.</param>
/// <param name="CapacityMegabytes">The capacity of each cache node, in MiB.</param>
public sealed record PoolSettings(long Version, PoolPolicy Cache, PoolPolicy Board, int CapacityMegabytes, Eviction Eviction)
{
    /// <summary>The largest capacity of a cache node. 64 GiB.</summary>
    public const int MaxCapacityMegabytes = 65_536;

    public static PoolSettings Default { get; } = new(0, PoolPolicy.ForCache, PoolPolicy.ForBoards, 64, Eviction.Lru);

    [JsonIgnore]
    public bool IsOn => Cache.Mode != PoolMode.Off || Board.Mode != PoolMode.Off;

    public PoolPolicy Of(PoolKind pool) => pool == PoolKind.Cache ? Cache : Board;

    public PoolSettings With(PoolKind pool, PoolPolicy policy) =>
        pool == PoolKind.Cache ? this with { Cache = policy } : this with { Board = policy };

    /// <summary>The settings of one pool in words.</summary>
    public string Describe(PoolKind pool) =>
        pool == PoolKind.Cache ? $"{Cache}; {CapacityMegabytes} MB per node, eviction {Eviction.Word()}" : Board.ToString();

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults() =>
        [
            .. Cache.Faults(PoolKind.Cache),
            .. Board.Faults(PoolKind.Board),
            .. CapacityMegabytes is < 1 or > MaxCapacityMegabytes
                ? [$"The capacity must be 1 to {MaxCapacityMegabytes} MB."]
                : Array.Empty<string>(),
        ];
}
