namespace Connect.BoardWeb.Reading.Search;

/// <summary>Limits the queries that read the index at the same time. After a second, a query moves to one of the places for long ones, so
/// that a few of them keep no other waiting.</summary>
public sealed class SearchSlots(TimeProvider time) : IDisposable
{
    /// <summary>So many queries can begin at once, and as many long ones can go on.</summary>
    public const int Places = 3;

    public static readonly TimeSpan ShortTime = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _short = new(Places, Places),
        _long = new(Places, Places);

    /// <param name="query">It may block, and must end soon after the cancellation.</param>
    public async Task<TResult> RunAsync<TResult>(Func<TResult> query, CancellationToken cancel)
    {
        await _short.WaitAsync(cancel);
        var held = _short;
        try
        {
            var running = OnOwnThreadAsync(query, cancel);
            while (held == _short && !await EndsSoonAsync(running))
                if (await _long.WaitAsync(0, CancellationToken.None))
                {
                    held = _long;
                    _short.Release();
                }
            return await running;
        }
        finally
        {
            held.Release();
        }
    }

    public void Dispose()
    {
        _short.Dispose();
        _long.Dispose();
    }

    /// <summary>SQLite blocks, and pages and posts need the threads of the pool.</summary>
    internal static Task<TResult> OnOwnThreadAsync<TResult>(Func<TResult> query, CancellationToken cancel)
    {
        const TaskCreationOptions Blocking = TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;
        return Task.Factory.StartNew(query, cancel, Blocking, TaskScheduler.Default);
    }

    private async Task<bool> EndsSoonAsync(Task running)
    {
        await running.WaitAsync(ShortTime, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return running.IsCompleted;
    }
}
