using Connect.LoadTests.Load;

namespace Connect.LoadTests.Ring;

/// <summary>Waits for a condition.</summary>
public static class Poll
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>A wait that takes longer has failed. It is long enough for a busy machine. 120 s.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    /// <param name="what">The condition in words, for the error.</param>
    /// <exception cref="MeasurementException">The condition was not met in time.</exception>
    public static async Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancel)
    {
        if (!await WithinAsync(Timeout, Interval, condition, cancel))
            throw new MeasurementException($"After {Timeout.TotalSeconds:0} s, this is still not true: {what}.");
    }

    /// <returns>False if the condition was not met in time.</returns>
    public static async Task<bool> WithinAsync(TimeSpan timeout, TimeSpan interval, Func<Task<bool>> condition, CancellationToken cancel)
    {
        var deadline = Clock.After(Clock.Now, timeout);
        while (!await condition())
        {
            if (Clock.Now > deadline)
                return false;
            await Task.Delay(interval, cancel);
        }
        return true;
    }
}
