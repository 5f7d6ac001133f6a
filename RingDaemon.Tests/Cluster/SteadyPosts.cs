using System.Diagnostics;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Posts at a steady rate; the ring records acknowledged posts. Through the load balancer a post is repeated until it is accepted.
/// Through a single node it is sent once.</summary>
internal sealed class SteadyPosts : IAsyncDisposable
{
    /// <summary>While so many posts wait for an answer, no more are sent. Otherwise a slow machine would get more and more load.</summary>
    private const int MaxUnderWay = 10;

    private readonly TestRing _ring;
    private readonly string? _node;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public SteadyPosts(TestRing ring, int postsPerSecond, string? node = null)
    {
        (_ring, _node) = (ring, node);
        _running = Task.Run(() => PostAsync(postsPerSecond));
    }

    /// <summary>Stops posting and waits for open requests.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task PostAsync(int postsPerSecond)
    {
        var started = Stopwatch.GetTimestamp();
        var underWay = new List<Task>();
        for (var n = 0; !_stop.IsCancellationRequested; n++)
        {
            // Posts follow a schedule, so a slow answer does not delay the next post.
            var due = TimeSpan.FromSeconds((double)n / postsPerSecond) - Stopwatch.GetElapsedTime(started);
            if (due > TimeSpan.Zero)
                await Task.Delay(due, TestContext.Current.CancellationToken);
            underWay.RemoveAll(t => t.IsCompletedSuccessfully);
            if (underWay.Count >= MaxUnderWay)
                continue;
            var body = $"ledger {Guid.NewGuid()}";
            underWay.Add(_node is null ? _ring.PostAsync(_ring.Balancer, body) : _ring.TryPostAsync(_ring.BoardOf(_node), body));
        }
        await Task.WhenAll(underWay);
    }
}
