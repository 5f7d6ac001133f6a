using Connect.LoadTests.Load;

namespace Connect.LoadTests.Ring;

/// <summary>A thread that repeats an action at a fixed interval. If an action takes longer, the next one starts at once.</summary>
internal sealed class PacedThread(string name, TimeSpan pace, Action turn) : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Thread? _thread;

    public void Start()
    {
        _thread = new Thread(Run) { IsBackground = true, Name = name };
        _thread.Start();
    }

    /// <summary>Returns after the thread has ended.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _thread?.Join();
        _stop.Dispose();
    }

    private void Run()
    {
        var due = Clock.Now;
        while (!_stop.IsCancellationRequested)
        {
            turn();
            due = Math.Max(Clock.After(due, pace), Clock.Now);
            var left = Clock.Milliseconds(Clock.Now, due);
            if (left > 0)
                Thread.Sleep(TimeSpan.FromMilliseconds(left));
        }
    }
}
