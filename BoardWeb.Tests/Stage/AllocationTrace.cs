using System.Diagnostics;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>
/// Counts the bytes that threads allocate while they work for one trace, such as that of a <see cref="SqlTrace"/>. Other boards, tests and
/// clients of the process are left out. Create it before the work begins.
/// </summary>
public sealed class AllocationTrace : IDisposable
{
    /// <summary>Work for the trace changes threads at each <c>await</c>. This value follows it, and reports each change.</summary>
    private readonly AsyncLocal<bool> _isTraced;

    /// <summary>What a thread had allocated when it began to work for the trace; null while it does not.</summary>
    private readonly ThreadLocal<long?> _began = new();

    private readonly ActivityTraceId _trace;
    private long _bytes;
    private int _threads;

    public AllocationTrace(ActivityTraceId trace)
    {
        _trace = trace;
        // Other threads inherit the value from the work that starts them, and keep it while they wait.
        _isTraced = new(change => Switch(change.CurrentValue && Thread.CurrentThread.IsThreadPoolThread));
        Activity.CurrentChanged += Follow;
    }

    /// <summary>The sum so far. A thread adds its part when it turns to other work, so this waits until none works for the trace.</summary>
    public long Bytes =>
        SpinWait.SpinUntil(() => Volatile.Read(ref _threads) == 0, Wait.Deadline)
            ? Interlocked.Read(ref _bytes)
            : throw new TimeoutException("A thread does not end its work for the trace.");

    public void Dispose() => Activity.CurrentChanged -= Follow;

    private void Follow(object? sender, ActivityChangedEventArgs change)
    {
        var isTraced = change.Current?.TraceId == _trace;
        // The threads of database connections set the activity for each call.
        if (Thread.CurrentThread.IsThreadPoolThread)
            _isTraced.Value = isTraced;
        else
            Switch(isTraced);
    }

    private void Switch(bool isTraced)
    {
        var (began, now) = (_began.Value, GC.GetAllocatedBytesForCurrentThread());
        if (isTraced == began.HasValue)
            return;
        _began.Value = isTraced ? now : null;
        Interlocked.Add(ref _bytes, now - began ?? 0);
        Interlocked.Add(ref _threads, isTraced ? 1 : -1);
    }
}
