using System.Collections.Concurrent;

namespace Connect.LoadTests.Load;

/// <summary>The open parts of a load: the due time of every request is known before anything is sent, so no request delays
/// another.</summary>
/// <param name="send">Gets the due time.</param>
internal sealed class OpenLoad(Scenario scenario, SampleLog samples, Func<long, Task> send)
{
    private readonly ConcurrentDictionary<long, long> _underWay = new();
    private int _overflow;

    /// <summary>Ends with the last part of the load, also if that is closed.</summary>
    /// <returns>The number of requests not sent.</returns>
    public Task<int> GenerateAsync(long began, CancellationToken stop)
    {
        // The generator has its own thread, because a busy thread pool would delay it.
        var generated = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() =>
        {
            Generate(began, stop);
            generated.SetResult(_overflow);
        })
        {
            IsBackground = true,
            Name = "load generator",
            Priority = ThreadPriority.AboveNormal,
        }.Start();
        return generated.Task;
    }

    private void Generate(long began, CancellationToken stop)
    {
        var number = 0L;
        var part = began;
        foreach (var simulation in scenario.Simulations)
        {
            foreach (var arrival in simulation.Arrivals())
            {
                var due = Clock.After(part, arrival);
                if (!WaitUntil(due, stop))
                    return;
                Send(number++, due);
            }
            part = Clock.After(part, simulation.During);
            if (!WaitUntil(part, stop))
                return;
        }
    }

    private void Send(long number, long due)
    {
        if (_underWay.Count >= scenario.MaxInFlight)
        {
            _overflow++;
            return;
        }
        _underWay[number] = due;
        ThreadPool.UnsafeQueueUserWorkItem(
            async _ =>
            {
                await send(due);
                _underWay.TryRemove(number, out long _);
            },
            null
        );
    }

    public async Task DrainAsync()
    {
        var deadline = Clock.After(Clock.Now, LoadRunner.Drain);
        while (!_underWay.IsEmpty && Clock.Now < deadline)
            await Task.Delay(10);
        // Requests that have not ended count with the time they have taken so far.
        foreach (var (_, due) in _underWay)
            samples.Add(new(scenario.CountsSteps ? scenario.Name : null, due, due, Clock.Now, Outcome.Failed, "never ended"));
    }

    /// <returns>False if the run was stopped.</returns>
    private static bool WaitUntil(long due, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var left = Clock.Milliseconds(Clock.Now, due);
            if (left <= 0)
                return true;
            // Long waits check for a stop. The last part uses the kernel's timer, which is about 0.1 ms late. A busy loop would take
            // processor time from the ring.
            if (left > 50)
                stop.WaitHandle.WaitOne((int)left - 40);
            else
                Thread.Sleep(TimeSpan.FromMilliseconds(Math.Max(1, Math.Floor(left))));
        }
        return false;
    }
}
