using System.Text.Json.Serialization;
using Connect.Node.Ring;

namespace Connect.Node.Pools;

/// <summary>The answer to <c>GET /v1/pools</c>.</summary>
/// <param name="Controller">The node that controls the pools; null if none does.</param>
/// <param name="History">The last <see cref="PoolSample.Kept"/> samples, oldest first.</param>
public sealed record PoolReport(
    string? Controller,
    PoolSettings Settings,
    PoolState Cache,
    PoolState Board,
    IReadOnlyList<PoolSample> History
)
{
    public PoolState Of(PoolKind pool) => pool == PoolKind.Cache ? Cache : Board;
}

/// <summary>A pool as it is now.</summary>
/// <param name="Size">The number of nodes that it has. For board nodes, it includes those that an operator added.</param>
/// <param name="IsSettled">It has the wanted size, all workers are ready, and all keys have moved.</param>
/// <param name="Fault">Why it cannot get there; null if nothing is in the way.</param>
public sealed record PoolState(int Size, bool IsSettled, IReadOnlyList<Worker> Workers, string? Fault = null)
{
    public static PoolState Empty { get; } = new(0, true, []);

    /// <summary>The last judgement of an automatic policy, in words.</summary>
    public string? Judgement { get; init; }

    /// <summary>All its nodes: the workers, and the members that an operator added.</summary>
    public IReadOnlyList<Worker> Nodes { get; init; } = [];

    /// <summary>The number of <see cref="Nodes"/> that are ready; null if it is not known.</summary>
    public int? Ready { get; init; }

    /// <summary>What is wrong with the whole pool or ring, or why its state is not known; null if there is nothing.</summary>
    public string? Problem { get; init; }

    /// <summary>It is settled, all its nodes are ready, and it has no fault or problem.</summary>
    public bool Healthy { get; init; }

    /// <summary>True if the node is one of the <see cref="Workers"/>.</summary>
    public bool Has(Worker node) => Workers.Any(worker => worker.Name == node.Name);

    /// <summary>The state when the workers could not be checked again.</summary>
    public PoolState InDoubt() =>
        this with
        {
            IsSettled = false,
            Workers = [.. Workers.Select(w => w with { State = WorkerState.Unknown })],
        };
}

/// <summary>The state of a worker.</summary>
[JsonConverter(typeof(WordConverter<WorkerState>))]
public enum WorkerState
{
    /// <summary>It could not be checked, or has a state of a newer version.</summary>
    Unknown,
    Starting,
    Ready,
    Draining,
    Failed,

    /// <summary>A board node that runs, but takes no readers or no posts, for example in maintenance.</summary>
    Unready,
}

/// <summary>A node of a pool.</summary>
/// <param name="Name">Like <c>cache-2</c> or <c>n4</c>.</param>
/// <param name="Address">Empty if it has none yet.</param>
/// <param name="Host">What it runs as: a process or an instance. Empty if an operator added it.</param>
/// <param name="Items">The number of items of a cache node.</param>
/// <param name="Bytes">Their size in memory.</param>
public sealed record Worker(string Name, WorkerState State, string Address, string Host, long? Items = null, long? Bytes = null)
{
    /// <summary>Why a board node is not ready; null if it is.</summary>
    public string? Problem { get; init; }
}

/// <summary>Both pools during one step of time.</summary>
/// <param name="At">The end of the step, in seconds since 1970.</param>
/// <param name="Seconds">Its length.</param>
/// <param name="CacheNodes">Like the other sizes, at the end of the step.</param>
/// <param name="Usage">Of all boards.</param>
public sealed record PoolSample(long At, double Seconds, int CacheNodes, int BoardNodes, long Items, long Bytes, Usage Usage)
{
    public const int EverySeconds = 10;

    /// <summary>The number of samples in 30 minutes.</summary>
    public const int Kept = 180;

    /// <summary>How many of the <see cref="CacheNodes"/> answered; null in samples of an earlier release.</summary>
    public int? CacheReady { get; init; }

    /// <summary>How many of the <see cref="BoardNodes"/> served; null in samples of an earlier release.</summary>
    public int? BoardsReady { get; init; }

    /// <summary>The percentage of misses; null without lookups.</summary>
    [JsonIgnore]
    public double? MissRate => Usage.Lookups > 0 ? 100.0 * Usage.Misses / Usage.Lookups : null;

    public double PerMinute(long count) => Seconds > 0 ? 60 * count / Seconds : 0;
}
