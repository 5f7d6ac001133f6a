using System.Collections.Concurrent;

namespace Connect.BoardWeb.Data;

/// <summary>
/// Lets requests that need the same result at the same time share it: the first one does the work, and the others wait. It keeps no
/// results. Thread-safe.
/// </summary>
/// <typeparam name="TKey">Must contain the version of the data, so that no request gets a result that was begun too early.</typeparam>
public sealed class SharedWork<TKey, TValue>
    where TKey : notnull
{
    private readonly ConcurrentDictionary<TKey, Task<TValue>> _running = new();

    /// <param name="work">Must have a deadline, and must not end with its request. All waiting callers get its exception.</param>
    /// <param name="cancel">Ends the wait for another caller.</param>
    public async Task<TValue> RunAsync(TKey key, Func<Task<TValue>> work, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var own = new TaskCompletionSource<TValue>(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = _running.GetOrAdd(key, own.Task);
        if (running != own.Task)
            return await running.WaitAsync(cancel);
        try
        {
            var value = await work();
            _running.TryRemove(key, out _);
            own.SetResult(value);
        }
        catch (Exception e)
        {
            _running.TryRemove(key, out _);
            own.SetException(e);
        }
        return await own.Task;
    }
}
