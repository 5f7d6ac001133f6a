using Connect.Node;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>The board's part of <see cref="NodeMemory"/>.</summary>
public static class MemoryBudget
{
    /// <inheritdoc cref="NodeMemory.CacheOf"/>
    public static long Of(long bytes) => NodeMemory.Here.CacheOf(bytes);

    /// <summary>Otherwise the collector takes all memory of the node for its own. A limit of the operator stays.</summary>
    public static void LimitHeap()
    {
        string[] own = ["DOTNET_GCHeapHardLimit", "DOTNET_GCHeapHardLimitPercent"];
        if (own.Any(name => Environment.GetEnvironmentVariable(name) is not null))
            return;
        AppContext.SetData("GCHeapHardLimit", (ulong)NodeMemory.Here.BoardHeapMiB << 20);
        GC.RefreshMemoryLimit();
    }
}
