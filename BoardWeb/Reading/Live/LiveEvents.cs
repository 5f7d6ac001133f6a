using System.Threading.Channels;
using Connect.BoardWeb.Reading.Presence;

namespace Connect.BoardWeb.Reading.Live;

/// <summary>Waits for the events of one live stream. A post wakes thousands of streams, so all sources share one cheap signal.</summary>
internal sealed class LiveEvents : IDisposable
{
    /// <summary>The time between two pings. 15 s, less than the idle timeout of proxies and of stream.js.
    /// Events do not delay a ping, because the reader may not be allowed to see them.</summary>
    private static readonly TimeSpan PingEvery = TimeSpan.FromSeconds(15);

    /// <summary>As <see cref="PingEvery"/>, for moderators. Each ping checks how many entries wait for them. 3 s.</summary>
    private static readonly TimeSpan ModeratorPingEvery = TimeSpan.FromSeconds(3);

    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(1);
    private readonly ArrivalWatch.Subscription? _subscription;
    private readonly PresenceWatch.Subscription? _presence;
    private readonly HeaderWatch.Subscription _header;
    private readonly CancellationTokenRegistration _onEnd;
    private readonly Timer _pings;
    private TaskCompletionSource? _pause;
    private bool _isPingDue;

    /// <param name="end">Cancelled when the stream ends.</param>
    public LiveEvents(
        ArrivalWatch.Subscription? subscription,
        PresenceWatch.Subscription? presence,
        HeaderWatch.Subscription header,
        CancellationToken end
    )
    {
        (_subscription, _presence, _header) = (subscription, presence, header);
        subscription?.Pushed += Wake;
        subscription?.Outdated += Ping;
        presence?.Pushed += Wake;
        header.Pushed += Wake;
        header.AccessChanged += CheckAccess;
        var every = header.Viewer.MaySomewhere(Right.ReadQueue) ? ModeratorPingEvery : PingEvery;
        _pings = new(_ => Ping(), null, every, every);
        _onEnd = end.Register(Ping);
    }

    /// <summary>Waits for an event. Returns false if it is time for a ping or if the stream ends.</summary>
    public async ValueTask<bool> WaitAsync()
    {
        while (!Interlocked.Exchange(ref _isPingDue, false))
        {
            if (_subscription?.Arrivals.TryPeek(out _) == true || _presence?.Lines.TryPeek(out _) == true || _header.HasNews)
                return true;
            await _signal.Reader.ReadAsync();
        }
        return false;
    }

    /// <summary>Lets events gather. A ping ends it early, so that a reader who has lost a channel is told at once.</summary>
    public Task PauseAsync(TimeSpan pause)
    {
        var ping = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.Exchange(ref _pause, ping);
        return Volatile.Read(ref _isPingDue) ? Task.CompletedTask : Task.WhenAny(ping.Task, Task.Delay(pause));
    }

    public void Dispose()
    {
        _pings.Dispose();
        _onEnd.Dispose();
    }

    /// <summary>Streams check the rights of their reader before each event.</summary>
    private void CheckAccess(string? reload)
    {
        if (reload is not null)
            _subscription?.Outdate(reload);
        Ping();
    }

    private void Ping()
    {
        Interlocked.Exchange(ref _isPingDue, true);
        _pause?.TrySetResult();
        Wake();
    }

    private void Wake() => _signal.Writer.TryWrite(true);
}
