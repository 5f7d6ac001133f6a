using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>
/// Lets the people who draw wait together for steps of the feed. A step costs as much as dozens of edits. So one person gets a step at
/// once, and a crowd shares those that the live streams cause anyway. Thread-safe.
/// </summary>
/// <param name="nextStep"><see cref="ChangeFeed.NextStep"/></param>
/// <param name="reach"><see cref="ChangeFeed.ReachAsync"/></param>
public sealed class SharedSteps(Func<long> nextStep, Func<long, Task> reach, TimeProvider time)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource? _waiting;
    private bool _isRunning;

    /// <summary>Completes after a step that began after this call, and fails with it.</summary>
    public Task NextAsync()
    {
        Task next;
        lock (_gate)
        {
            _waiting ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            next = _waiting.Task;
            if (_isRunning)
                return next;
            _isRunning = true;
        }
        _ = RunAsync();
        return next;
    }

    private async Task RunAsync()
    {
        for (var pause = TimeSpan.Zero; Take() is { } waiting; pause = FeedPace.Busy)
        {
            var step = StepAsync(pause);
            await step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            waiting.SetFromTask(step);
        }
    }

    private async Task StepAsync(TimeSpan pause)
    {
        var step = nextStep();
        await Task.Delay(pause, time);
        await reach(step);
    }

    private TaskCompletionSource? Take()
    {
        lock (_gate)
        {
            var waiting = _waiting;
            _waiting = null;
            _isRunning = waiting is not null;
            return waiting;
        }
    }
}
