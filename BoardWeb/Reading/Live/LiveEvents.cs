using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Presence;

namespace Connect.BoardWeb.Reading.Live;

/// <summary>
/// Waits for the events of one live stream. A post wakes thousands of streams, so the waits that have not ended are kept for the next time.
/// Cancelling them would cost an exception for each stream.
/// </summary>
/// <param name="end">Cancelled when the stream ends.</param>
internal sealed class LiveEvents(
    ArrivalWatch.Subscription subscription,
    PresenceWatch.Subscription presence,
    ClaimsPrincipal user,
    CancellationToken end
) : IDisposable
{
    /// <summary>The time between two pings. 15 s, less than the idle timeout of proxies and of <c>openStream</c> in board.js.
    /// Events do not delay a ping, because the reader may not be allowed to see them.</summary>
    private static readonly TimeSpan PingEvery = TimeSpan.FromSeconds(15);

    /// <summary>As <see cref="PingEvery"/>, for moderators. Each ping checks how many entries wait for them. 3 s.</summary>
    private static readonly TimeSpan ModeratorPingEvery = TimeSpan.FromSeconds(3);

    private readonly PeriodicTimer _pings = new(Identity.MayModerate(user) ? ModeratorPingEvery : PingEvery);
    private Task _arrival = Task.CompletedTask,
        _line = Task.CompletedTask;
    private Task? _ping;

    private bool HasEvent => subscription.Arrivals.TryPeek(out _) || presence.Lines.TryPeek(out _);

    /// <summary>Waits for an event. Returns false if it is time for a ping or if the stream ends.</summary>
    public async ValueTask<bool> WaitAsync()
    {
        _ping ??= _pings.WaitForNextTickAsync(end).AsTask();
        // An earlier wait can end after its event has been read.
        while (!HasEvent && !_ping.IsCompleted)
        {
            if (_arrival.IsCompleted)
                _arrival = subscription.Arrivals.WaitToReadAsync(CancellationToken.None).AsTask();
            if (_line.IsCompleted)
                _line = presence.Lines.WaitToReadAsync(CancellationToken.None).AsTask();
            await Task.WhenAny(_arrival, _line, _ping);
        }
        if (!_ping.IsCompleted)
            return true;
        _ping = null;
        return false;
    }

    public void Dispose() => _pings.Dispose();
}
