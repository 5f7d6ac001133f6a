using System.Runtime.InteropServices;

namespace Connect.Node;

/// <summary>Returns free memory to the system while this process rests. The collector and the C library would keep what the start or the
/// last load has needed, although the other programs of the node share the memory.</summary>
public sealed class IdleMemory : IDisposable
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(10);

    /// <summary>A process rests if it allocates less between two looks. Health checks and heartbeats do.</summary>
    private const long RestingBytes = 16 << 20;

    /// <summary>Less growth is not worth a collection.</summary>
    private const long GrowthBytes = 4 << 20;

    /// <summary>The collection stops all threads. With a larger heap, that could take as long as a health check may.</summary>
    private const long MaxHeapBytes = 64 << 20;

    /// <summary>A few readers also count as rest, and should seldom meet a collection.</summary>
    private const int LooksBetween = 2;

    private readonly Timer _timer;
    private long _allocated,
        _resident;
    private int _looksToSkip;

    public IdleMemory() => _timer = new(_ => Look(), null, Every, Every);

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        var before = _allocated;
        _allocated = GC.GetTotalAllocatedBytes();
        if (_looksToSkip > 0)
        {
            _looksToSkip--;
            return;
        }
        if (_allocated - before > RestingBytes || Environment.WorkingSet < _resident + GrowthBytes)
            return;
        if (GC.GetTotalMemory(forceFullCollection: false) < MaxHeapBytes)
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        try
        {
            _ = malloc_trim(0);
        }
        catch (EntryPointNotFoundException)
        {
            // Only glibc has it.
        }
        _resident = Environment.WorkingSet;
        _looksToSkip = LooksBetween;
    }

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int malloc_trim(nuint pad);
}
