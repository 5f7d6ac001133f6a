using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.ServerSentEvents;

namespace Connect.RingDaemon.Tests.Machines;

/// <summary>The live stream of an open topic. It reconnects like a browser with <c>board.js</c>: after the pause that the server has named,
/// and with the id of the last event.</summary>
internal sealed class ReconnectingPage(HttpClient browser, string topic)
{
    private readonly ConcurrentQueue<(long At, string Data)> _posts = [];
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the first event.</summary>
    public Task Opened => _opened.Task;

    /// <summary>The timestamp at which a post with this text arrived; null if none has.</summary>
    public long? ArrivalOf(string text) =>
        _posts.Where(post => post.Data.Contains(text, StringComparison.Ordinal)).Select(post => (long?)post.At).FirstOrDefault();

    /// <summary>Listens until it is cancelled.</summary>
    public async Task ListenAsync(CancellationToken cancel)
    {
        var (last, pause) = ("", TimeSpan.FromSeconds(1));
        while (true)
        {
            try
            {
                await using var stream = await browser.GetStreamAsync($"/t/{topic}/live?after={Uri.EscapeDataString(last)}", cancel);
                await foreach (var item in SseParser.Create(stream).EnumerateAsync(cancel))
                {
                    (last, pause) = (item.EventId ?? last, item.ReconnectionInterval ?? pause);
                    _posts.Enqueue((Stopwatch.GetTimestamp(), item.Data));
                    _opened.TrySetResult();
                }
            }
            catch (Exception e) when (e is HttpRequestException or IOException)
            {
                // The next attempt follows.
            }
            await Task.Delay(pause, cancel);
        }
    }
}
