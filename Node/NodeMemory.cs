namespace Connect.Node;

/// <summary>The one budget of a node: it divides the memory among the programs (docs/operate/memory.md).</summary>
/// <param name="MiB">The memory for all programs of the node.</param>
public readonly record struct NodeMemory(long MiB)
{
    /// <summary>The unit in which the database servers allocate.</summary>
    public const int PoolChunkMiB = 128;

    /// <summary>The value in config/haproxy.cfg. Each open request can take three buffers of 112 KiB.</summary>
    public const int FullOpenRequests = 2500;

    /// <summary>With this much memory, the caches and HAProxy have their full limits.</summary>
    private const int FullMiB = 4096;

    /// <summary>MySQL rounds a larger pool up to a multiple of this.</summary>
    private const int LargeChunkMiB = 1024;

    /// <summary>With less memory, a whole chunk would leave too little for the second server of a verified backup.</summary>
    private const int SmallMiB = 704;

    /// <summary>No cache gets smaller than this, so limits that count values stay as they are. 4 MiB.</summary>
    private const long MinCacheBytes = 4 << 20;

    /// <summary>Room for the largest email or upload beside the caches.</summary>
    private const int MinHeapMiB = 384;

    /// <summary>A board keeps about 1.3 KB for each topic, with the words of its title. It cannot drop them like a cache.</summary>
    private const int TopicsPerStep = 50_000,
        HeapStepMiB = 64;

    /// <summary>More than the queue of a board's guests, so that the board decides who is turned away.</summary>
    private const int MinOpenRequests = 400;

    /// <summary>The machine's memory, or three quarters of the limit of its control group (version 1 or 2).</summary>
    public static NodeMemory Here { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20);

    /// <summary>Its limit: a quarter of the first 4 GiB, and half of the rest. The search index needs the file cache.</summary>
    public int BufferPoolMiB
    {
        get
        {
            if (MiB < SmallMiB)
                return PoolChunkMiB / 2;
            var size = (int)((Math.Min(MiB, FullMiB) / 4) + (Math.Max(0, MiB - FullMiB) / 2));
            var unit = size < LargeChunkMiB ? PoolChunkMiB : LargeChunkMiB;
            return size / unit * unit;
        }
    }

    /// <summary>The limit for the board's objects, including its caches and its garbage.</summary>
    public long BoardHeapMiB => Math.Min(MiB, Math.Max(MinHeapMiB, MiB * 2 / 5));

    /// <summary>HAProxy admits guests while fewer requests are open.</summary>
    public int OpenRequests => (int)Math.Max(MinOpenRequests, Scaled(FullOpenRequests));

    /// <summary>The pages that one client can have waiting. They must not use up <see cref="OpenRequests"/>.</summary>
    public int WaitingOfClient => OpenRequests * 4 / 5;

    /// <summary>Uploads at the same time. Each can take 50 MiB, and all get half of the heap.</summary>
    public int Uploads => (int)Math.Clamp(BoardHeapMiB / 100, 3, 8);

    /// <summary><see cref="BoardHeapMiB"/> with room for the topics of a large board.</summary>
    public long BoardHeapMiBWith(int topics) => Math.Min(MiB, BoardHeapMiB + (topics / TopicsPerStep * HeapStepMiB));

    /// <summary>The limit for one of the board's caches.</summary>
    /// <param name="bytes">Its limit on a large machine.</param>
    public long CacheOf(long bytes) => Math.Max(Math.Min(bytes, MinCacheBytes), Scaled(bytes));

    private long Scaled(long full) => MiB >= FullMiB ? full : (long)((double)full * MiB / FullMiB);
}
