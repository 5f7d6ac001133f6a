namespace Connect.BoardWeb.Reading.Live;

/// <summary>
/// Decides how long open lists wait before they load their numbers of unread posts again. These numbers need queries for each reader. So
/// the pause grows with the number of lists, and the work of the node has a limit.
/// </summary>
public sealed class UnreadPace
{
    /// <summary>The pages per second that all lists of a node load together, on average, if all are visible.</summary>
    public const int MaxPerSecond = 50;

    /// <summary>Milliseconds. Browsers wait at least half of it, and by then the cached latest posts of the board have expired.</summary>
    private const int MinPause = 4000;

    private int _lists;

    /// <summary>The average pause in milliseconds.</summary>
    public int Pause => Math.Max(MinPause, Volatile.Read(ref _lists) * 1000 / MaxPerSecond);

    /// <summary>Counts the open list of a member until the result is disposed.</summary>
    public IDisposable Open()
    {
        Interlocked.Increment(ref _lists);
        return new OpenList(this);
    }

    private sealed class OpenList(UnreadPace pace) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref pace._lists);
    }
}
