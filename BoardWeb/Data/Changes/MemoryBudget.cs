using Connect.Node;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>The board's part of <see cref="NodeMemory"/>.</summary>
public static class MemoryBudget
{
    /// <summary>An operator's own limit for the heap. The variables of .NET would also apply to the node's other programs.</summary>
    private const string Variable = "CONNECT_BOARD_HEAP_MB";

    /// <summary>What a board needs to start, and 1 TiB.</summary>
    private const int MinOwnMiB = 128,
        MaxOwnMiB = 1 << 20;

    private static readonly Lock Raising = new();

    /// <summary>The limit of the heap; null unless it follows the budget.</summary>
    private static long? _heapMiB;

    /// <inheritdoc cref="NodeMemory.CacheOf"/>
    public static long Of(long bytes) => NodeMemory.Here.CacheOf(bytes);

    /// <summary>Otherwise the collector takes all memory of the node for its own. A limit of the operator stays.</summary>
    public static void LimitHeap()
    {
        string[] own = ["DOTNET_GCHeapHardLimit", "DOTNET_GCHeapHardLimitPercent"];
        if (own.Any(name => Environment.GetEnvironmentVariable(name) is not null))
            return;
        // First, because the collector afterwards reports its limit as the machine's memory.
        var mebibytes = NodeMemory.Here.BoardHeapMiB;
        var chosen = Environment.GetEnvironmentVariable(Variable);
        if (!string.IsNullOrEmpty(chosen) && !(long.TryParse(chosen, out mebibytes) && mebibytes is >= MinOwnMiB and <= MaxOwnMiB))
            throw new SettingsException($"{Variable} is '{chosen}'. It must be a number of MiB from {MinOwnMiB} to {MaxOwnMiB}.");
        _heapMiB = string.IsNullOrEmpty(chosen) ? mebibytes : null;
        SetLimit(mebibytes);
    }

    /// <summary>Raises the limit of the heap as the board grows. Otherwise a large board could not start on a small machine.</summary>
    public static void MakeRoomFor(int topics)
    {
        var needed = NodeMemory.Here.BoardHeapMiBWith(topics);
        lock (Raising)
        {
            if (_heapMiB is null || needed <= _heapMiB)
                return;
            _heapMiB = needed;
            SetLimit(needed);
        }
    }

    private static void SetLimit(long mebibytes)
    {
        AppContext.SetData("GCHeapHardLimit", (ulong)mebibytes << 20);
        GC.RefreshMemoryLimit();
    }
}
