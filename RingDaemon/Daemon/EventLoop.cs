using System.Data.Common;
using System.Threading.Channels;
using Connect.Node.Database;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// Handles events one at a time, so that their handlers need no locks. Longer work runs in parallel, and its result is an event again.
/// </summary>
public sealed partial class EventLoop(ILogger log)
{
    /// <summary>If so many events wait, the loop is stuck, and events that repeat are dropped.</summary>
    private const int MaxWaiting = 4096;

    private readonly Channel<Action> _inbox = Channel.CreateUnbounded<Action>();
    private CancellationToken _stopping;

    /// <summary>Handles events until <paramref name="stop"/> is cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        _stopping = stop;
        try
        {
            // Do not use ReadAllAsync: it leaves the caller's synchronization context, which the simulator needs.
            while (await _inbox.Reader.WaitToReadAsync(stop))
            while (_inbox.Reader.TryRead(out var handle))
                Handle(handle);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    /// <summary>Adds an event that happens once: a change, or the end of an action. It is never dropped. Never waits.</summary>
    public void Post(Action handle) => _inbox.Writer.TryWrite(handle);

    /// <summary>Adds an event that a timer will send again. Only these could fill the memory while the loop is stuck.</summary>
    public void PostRepeated(Action handle)
    {
        if (_inbox.Reader.Count < MaxWaiting)
            Post(handle);
        else
            Log.InboxFull(log, MaxWaiting);
    }

    /// <summary>Handles the result of <paramref name="work"/> when it is complete, or <paramref name="failed"/> if it throws.</summary>
    public void RunInBackground<T>(Task<T> work, Action<T> then, Action? failed = null) =>
        _ = RunInBackgroundAsync(
            async () =>
            {
                var result = await work;
                Post(() => then(result));
            },
            failed
        );

    /// <summary>The same for work without a result.</summary>
    public void RunInBackground(Task work, Action then, Action failed) =>
        _ = RunInBackgroundAsync(
            async () =>
            {
                await work;
                Post(then);
            },
            failed
        );

    /// <summary>Handles <paramref name="then"/> when <paramref name="work"/> has ended, whether or not it throws.</summary>
    public void RunInBackground(Task work, Action then) => RunInBackground(work, then, then);

    private void Handle(Action handle)
    {
        try
        {
            handle();
        }
        catch (Exception e)
        {
            // One event that fails must not end the daemon.
            Log.EventFailed(log, e);
        }
    }

    private async Task RunInBackgroundAsync(Func<Task> work, Action? failed)
    {
        try
        {
            await work();
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // Stopping.
        }
        catch (Exception e)
        {
            if (e is DatabaseUnavailableException or DbException or IOException or TimeoutException)
                Log.BackgroundFailed(log, e.Message);
            else
                Log.Unexpected(log, e);
            if (failed is not null)
                Post(failed);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(103, LogLevel.Warning, "A task of the daemon failed: {Reason}")]
        public static partial void BackgroundFailed(ILogger logger, string reason);

        [LoggerMessage(109, LogLevel.Error, "A task of the daemon failed unexpectedly")]
        public static partial void Unexpected(ILogger logger, Exception e);

        [LoggerMessage(104, LogLevel.Error, "More than {Most} events are waiting; one that repeats was dropped")]
        public static partial void InboxFull(ILogger logger, int most);

        [LoggerMessage(105, LogLevel.Error, "An event could not be handled")]
        public static partial void EventFailed(ILogger logger, Exception e);
    }
}
