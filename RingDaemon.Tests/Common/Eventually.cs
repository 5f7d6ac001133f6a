using System.Diagnostics;
using Connect.Node.Database;

namespace Connect.RingDaemon.Tests;

/// <summary>Waits for a condition instead of a fixed time. A wait that runs out fails the test.</summary>
internal static class Eventually
{
    /// <summary>Only ends a test that hangs. A test names a deadline of its own if it needs a longer one.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Throws a <see cref="TimeoutException"/> with the text of <paramref name="describe"/> if the deadline passes. After that
    /// exception, <c>scripts/test</c> gives a story a second try.</summary>
    public static async Task IsTrueAsync(
        Func<Task<bool>> condition,
        Func<Task<string>> describe,
        TimeSpan? pause = null,
        TimeSpan? deadline = null
    )
    {
        if (!await BecomesTrueAsync(condition, pause, deadline))
            throw new TimeoutException($"It did not become true. {await describe()}");
    }

    public static Task IsTrueAsync(
        Func<Task<bool>> condition,
        Func<string>? describe = null,
        TimeSpan? pause = null,
        TimeSpan? deadline = null
    ) => IsTrueAsync(condition, () => Task.FromResult(describe?.Invoke() ?? ""), pause, deadline);

    public static Task IsTrueAsync(
        Func<bool> condition,
        Func<string>? describe = null,
        TimeSpan? pause = null,
        TimeSpan? deadline = null
    ) => IsTrueAsync(() => Task.FromResult(condition()), describe, pause, deadline);

    /// <summary>Waits for what must happen on any machine, like the healing of a ring. If it does not, an assertion fails, and there is no
    /// second try.</summary>
    public static async Task MustAsync(Func<Task<bool>> condition, Func<string> describe, TimeSpan? pause = null, TimeSpan? deadline = null)
    {
        if (!await BecomesTrueAsync(condition, pause, deadline))
            Assert.Fail(describe());
    }

    /// <summary>Waits for rows to arrive, to agree or to vanish. There is no second try.</summary>
    public static Task RowsAsync(Func<Task<bool>> condition, Func<string> describe, TimeSpan? pause = null) =>
        MustAsync(condition, describe, pause);

    private static async Task<bool> BecomesTrueAsync(Func<Task<bool>> condition, TimeSpan? pause, TimeSpan? deadline)
    {
        var started = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(started) > (deadline ?? Deadline))
                return false;
            await Task.Delay(pause ?? Pause, TestContext.Current.CancellationToken);
        }
        return true;
    }

    /// <summary>Repeats a call to a server for as long as the server is too slow for the product's deadlines, which are short.</summary>
    public static async Task<T> AnsweredAsync<T>(Func<Task<T>> call)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return await call();
            }
            catch (DatabaseUnavailableException) when (Stopwatch.GetElapsedTime(started) < Deadline)
            {
                await Task.Delay(Pause);
            }
        }
    }

    /// <inheritdoc cref="AnsweredAsync{T}"/>
    public static Task AnsweredAsync(Func<Task> call) =>
        AnsweredAsync(async () =>
        {
            await call();
            return true;
        });
}
