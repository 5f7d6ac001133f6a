using System.Text.Json.Serialization;

namespace Connect.Node.Pools;

/// <summary>The work of some nodes during some time. Sums are exact, also if the nodes report at different moments.</summary>
public sealed record Usage
{
    public static Usage None { get; } = new();

    /// <summary>The measured time of all nodes together.</summary>
    public double Seconds { get; init; }

    public long Reads { get; init; }

    /// <summary>For boards, the bodies of requests. For cache nodes, everything that they received.</summary>
    public long ReceivedBytes { get; init; }

    public double ProcessorSeconds { get; init; }

    public long Hits { get; init; }

    /// <summary>Includes lookups at cache nodes that did not answer.</summary>
    public long Misses { get; init; }

    /// <summary>The number of items that full cache nodes removed.</summary>
    public long Evictions { get; init; }

    [JsonIgnore]
    public long Lookups => Hits + Misses;

    public Usage Plus(Usage other) => Add(other, 1);

    public Usage Minus(Usage earlier) => Add(earlier, -1);

    private Usage Add(Usage other, int sign) =>
        new()
        {
            Seconds = Seconds + (sign * other.Seconds),
            Reads = Reads + (sign * other.Reads),
            ReceivedBytes = ReceivedBytes + (sign * other.ReceivedBytes),
            ProcessorSeconds = ProcessorSeconds + (sign * other.ProcessorSeconds),
            Hits = Hits + (sign * other.Hits),
            Misses = Misses + (sign * other.Misses),
            Evictions = Evictions + (sign * other.Evictions),
        };
}

/// <summary>The answer to <c>POST /v1/pools/usage</c>, with which a board reports its <see cref="Usage"/>.</summary>
/// <param name="IsOn">A pool is on, so the reports are needed.</param>
public sealed record UsageReceived(bool IsOn, CacheLayout Layout);
