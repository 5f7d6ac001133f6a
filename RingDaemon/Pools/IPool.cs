using Connect.Node.Pools;

namespace Connect.RingDaemon.Pools;

/// <summary>Brings the workers of one kind to the wanted size. Only one call runs at a time.</summary>
public interface IPool
{
    PoolKind Kind { get; }

    /// <summary>Why this ring cannot have such workers; null if it can.</summary>
    string? WhyImpossible { get; }

    /// <summary>The number of nodes that the pool has not added, and never removes.</summary>
    int FixedNodes { get; }

    /// <summary>Looks at the workers, and takes the next step towards the settings. Long steps continue in the background.</summary>
    /// <exception cref="WorkerException">The workers could not be listed.</exception>
    Task<PoolState> StepAsync(PoolSettings settings, CancellationToken cancel);

    /// <summary>Kills a worker of the last <see cref="StepAsync"/>, as a crash would.</summary>
    /// <exception cref="WorkerException">It failed.</exception>
    Task KillAsync(string name, CancellationToken cancel);

    /// <summary>The work of the pool's nodes since the last call.</summary>
    /// <param name="boards">The work of all boards in that time.</param>
    Usage TakeUsage(Usage boards);

    /// <summary>This node does not control the pool any more.</summary>
    void Release();
}

/// <summary>Workers could not be listed, started or stopped. The message is for an operator.</summary>
public sealed class WorkerException(string message, Exception? inner = null) : Exception(message, inner);
