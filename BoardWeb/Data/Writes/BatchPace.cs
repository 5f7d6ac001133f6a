namespace Connect.BoardWeb.Data.Writes;

/// <summary>
/// Decides how long a batch collects writes. Each batch costs a disk flush on every node and a wait for copies, whatever its size. So the
/// next one waits until the writers of the one before have their answers, and a moment for their next writes. A busy ring gets fewer and
/// larger batches, while a write on a quiet ring waits for nothing.
/// </summary>
/// <param name="least">The shortest wait behind an earlier batch. Zero commits each write as soon as possible.</param>
public sealed class BatchPace(TimeSpan least, TimeProvider time)
{
    /// <summary>The longest wait for the batch before. Without copies, it has no answers for seconds.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(100);

    private Task _before = Task.CompletedTask;
    private volatile TaskCompletionSource? _allBack;
    private int _away;

    /// <summary>Call it after a write has joined the queue. Thread-safe.</summary>
    public void Arrived()
    {
        if (Interlocked.Decrement(ref _away) == 0)
            _allBack?.TrySetResult();
    }

    /// <param name="answered">Completes when the writers of the batch have their answers.</param>
    /// <param name="commit">How long its commit took.</param>
    public void Committed(int writes, Task answered, TimeSpan commit) =>
        _before = writes == 1 ? answered : ReturnAsync(writes, answered, commit);

    /// <summary>Call it when the first write of a batch is waiting.</summary>
    public async Task CollectAsync()
    {
        if (least > TimeSpan.Zero && !_before.IsCompleted)
            await Task.WhenAll(Task.Delay(least, time), _before.WaitAsync(MaxWait, time))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Waits for the answers, and then for as many writes, but at most half as long as the batch took.</summary>
    private async Task ReturnAsync(int writes, Task answered, TimeSpan commit)
    {
        var began = time.GetTimestamp();
        await answered.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var allBack = _allBack = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Volatile.Write(ref _away, writes);
        await allBack
            .Task.WaitAsync((commit + time.GetElapsedTime(began)) / 2, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
