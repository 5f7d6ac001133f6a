using System.Globalization;

namespace Connect.Cli.Local;

/// <summary>Chooses the size of InnoDB's cache. A server uses this memory only as far as it has data.</summary>
public static class BufferPool
{
    /// <summary>The environment variable with an operator's own size for each node of a local ring, in MiB.</summary>
    public const string Variable = "CONNECT_BUFFER_POOL_MB";

    /// <summary>The smallest size, and the unit in which MySQL allocates.</summary>
    private const int ChunkMiB = 128;

    /// <summary>MySQL rounds a larger size up to a multiple of this.</summary>
    private const int LargeChunkMiB = 1024;

    /// <summary>Up to this much memory, the board's caches grow too, so the server gets only a quarter.</summary>
    private const int SharedMiB = 4096;

    /// <summary>A smaller local ring leaves room for nodes that join.</summary>
    private const int MinNodes = 3;

    /// <summary>The limits of an own size: what both servers need to start, and 16 TiB.</summary>
    private const int MinOwnMiB = 16,
        MaxOwnMiB = 16 << 20;

    /// <summary>The machine's memory, or three quarters of the limit of its control group.</summary>
    public static long MemoryMiB => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20;

    /// <summary>A quarter of the first 4 GiB, and half of the rest. The search index needs the file cache of the system.</summary>
    /// <param name="memoryMiB">The memory for all programs of the node.</param>
    /// <returns>MiB.</returns>
    public static int OfNode(long memoryMiB)
    {
        var size = (int)((Math.Min(memoryMiB, SharedMiB) / 4) + (Math.Max(0, memoryMiB - SharedMiB) / 2));
        var unit = size < LargeChunkMiB ? ChunkMiB : LargeChunkMiB;
        return Math.Max(ChunkMiB, size / unit * unit);
    }

    /// <summary>The size for each node of a local ring, in MiB.</summary>
    /// <param name="own">The value of <see cref="Variable"/>; null or empty if it is not set.</param>
    /// <exception cref="LocalRingException">The own value is not valid.</exception>
    public static int OfLocalNode(long memoryMiB, int nodes, string? own)
    {
        if (string.IsNullOrWhiteSpace(own))
            return OfNode(memoryMiB / Math.Max(nodes, MinNodes));
        return int.TryParse(own, NumberStyles.Integer, CultureInfo.InvariantCulture, out var size) && size is >= MinOwnMiB and <= MaxOwnMiB
            ? size
            : throw new LocalRingException($"{Variable} is '{own}'. It must be a number of MiB from {MinOwnMiB} to {MaxOwnMiB}.");
    }
}
