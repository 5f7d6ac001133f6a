using Connect.RingDaemon.Daemon;
using Microsoft.Extensions.Logging;

namespace Connect.RingDaemon.Tests.Daemon;

[Trait("Run", "slow")]
public sealed class EventLoopTests
{
    /// <summary>A loop that is stuck must not take the memory of the machine with it.</summary>
    [Fact]
    public async Task A_stuck_loop_keeps_4096_repeated_events_and_every_completion()
    {
        var log = new Counting();
        var loop = new EventLoop(log);
        using var stop = new CancellationTokenSource();
        using var stuck = new ManualResetEventSlim();
        var (handled, begun) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        loop.Post(() =>
        {
            begun.SetResult();
            stuck.Wait(TimeSpan.FromMinutes(5));
        });
        var running = Task.Run(() => loop.RunAsync(stop.Token));
        await begun.Task.WaitAsync(TimeSpan.FromMinutes(2));
        for (var i = 0; i < 5000; i++)
            loop.PostRepeated(() => Interlocked.Increment(ref handled));
        Assert.Equal(5000 - 4096, log.Errors);
        var ended = new List<string>();
        loop.RunInBackground(Task.FromResult("done"), ended.Add);
        loop.RunInBackground(Task.FromException(new IOException()), () => { }, () => ended.Add("failed"));
        stuck.Set();
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref handled) == 4096, TimeSpan.FromMinutes(2)), $"{handled} were handled");
        loop.PostRepeated(all.SetResult); // there is room again
        await all.Task.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(["done", "failed"], ended);
        await stop.CancelAsync();
        await running;
    }

    private sealed class Counting : ILogger
    {
        private int _errors;

        public int Errors => _errors;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (logLevel == LogLevel.Error)
                Interlocked.Increment(ref _errors);
        }
    }
}
