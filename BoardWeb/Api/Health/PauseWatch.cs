using Connect.Node;

namespace Connect.BoardWeb.Api.Health;

/// <summary>Notices that this process has not run for a while, for example after SIGSTOP or while its machine was swapping.</summary>
public sealed class PauseWatch(TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(250);

    /// <summary>The shortest pause that counts. HAProxy needs 1 s to remove a silent node.</summary>
    public static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(900);

    /// <summary>Timestamps; 0 until there is one.</summary>
    private long _ran,
        _resumed;

    /// <summary>The current timestamp.</summary>
    public long Now => time.GetTimestamp();

    /// <summary>The time from the end of the last pause to this timestamp. It is negative if the pause ended later.</summary>
    public TimeSpan SinceResumed(long timestamp)
    {
        // A request can run before the timer does.
        if (Volatile.Read(ref _ran) != 0)
            Note();
        return Volatile.Read(ref _resumed) is not 0 and var resumed ? time.GetElapsedTime(resumed, timestamp) : TimeSpan.MaxValue;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            Note();
            await time.NextTickAsync(Every, stoppingToken);
        }
    }

    private void Note()
    {
        var (ran, now) = (Volatile.Read(ref _ran), Now);
        if (ran != 0 && time.GetElapsedTime(ran, now) >= Shortest)
            Volatile.Write(ref _resumed, now);
        Volatile.Write(ref _ran, now);
    }
}
