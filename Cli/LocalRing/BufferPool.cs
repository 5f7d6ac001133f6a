using System.Globalization;
using Connect.Node;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>Chooses the size of InnoDB's cache in a local ring. A server uses this memory only as far as it has data.</summary>
public static class BufferPool
{
    /// <summary>The environment variable with an operator's own size for each node of a local ring, in MiB.</summary>
    public const string Variable = "CONNECT_BUFFER_POOL_MB";

    /// <summary>A smaller local ring leaves room for nodes that join.</summary>
    private const int MinNodes = 3;

    /// <summary>The limits of an own size: what both servers need to start, and 16 TiB.</summary>
    private const int MinOwnMiB = 16,
        MaxOwnMiB = 16 << 20;

    /// <summary>The size for each node of a local ring, in MiB.</summary>
    /// <param name="own">The value of <see cref="Variable"/>; null or empty if it is not set.</param>
    /// <exception cref="LocalRingException">The own value is not valid.</exception>
    public static int OfLocalNode(long memoryMiB, int nodes, string? own)
    {
        if (string.IsNullOrWhiteSpace(own))
            return Math.Max(BufferPoolSize.ChunkMiB, new NodeMemory(memoryMiB / Math.Max(nodes, MinNodes)).BufferPoolMiB);
        return int.TryParse(own, NumberStyles.Integer, CultureInfo.InvariantCulture, out var size) && size is >= MinOwnMiB and <= MaxOwnMiB
            ? size
            : throw new LocalRingException($"{Variable} is '{own}'. It must be a number of MiB from {MinOwnMiB} to {MaxOwnMiB}.");
    }
}
