using Connect.LoadTests.Load;

namespace Connect.LoadTests.Scenarios;

/// <summary>Decides which requests of a scenario are posts. Thread-safe.</summary>
public sealed class PostPace(BoardScenario scenario)
{
    private readonly Lock _gate = new();
    private long? _began;
    private long _posts;

    /// <param name="number">Of the request, from 0.</param>
    /// <param name="now">A time stamp of <see cref="Clock"/>.</param>
    public bool IsPost(long number, long now)
    {
        if (scenario.PostsPerSecond == 0)
            return scenario.PostEvery > 0 && number % scenario.PostEvery == 0;
        lock (_gate)
        {
            _began ??= now;
            var isDue = _posts <= Clock.Milliseconds(_began.Value, now) / 1000 * scenario.PostsPerSecond;
            if (isDue)
                _posts++;
            return isDue;
        }
    }
}
