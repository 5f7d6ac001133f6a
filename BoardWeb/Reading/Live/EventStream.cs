using System.Collections.Concurrent;
using System.Globalization;
using System.Net.ServerSentEvents;
using System.Text;

namespace Connect.BoardWeb.Reading.Live;

/// <summary>
/// A response of server-sent events. Thousands of streams send the same event at the same time, so they share its bytes. The framework's
/// result formats it for each stream, in a buffer that the stream keeps. With 5,000 streams, that kept the garbage collector busy for
/// seconds. Events that are ready together leave in one packet, because sending costs more than making them.
/// </summary>
/// <param name="events">They must end when the request is aborted.</param>
internal sealed class EventStream(IAsyncEnumerable<SseItem<string>> events) : IResult
{
    /// <summary>The latest event of each type.</summary>
    private static readonly ConcurrentDictionary<string, Formatted> Latest = new();

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var cancel = httpContext.RequestAborted;
        await using var connection = await EventConnection.OpenAsync(httpContext);
        await using var items = events.GetAsyncEnumerator(cancel);
        while (true)
        {
            var next = items.MoveNextAsync();
            // It cannot throw, because the events must not be disposed while they are making the next one.
            if (!next.IsCompleted)
                await connection.FlushAsync();
            if (!await next)
                break;
            var item = items.Current;
            if (!Latest.TryGetValue(item.EventType, out var formatted) || !formatted.Is(item))
                Latest[item.EventType] = formatted = new(item, Format(item));
            await connection.AddAsync(formatted.Bytes, cancel);
        }
        await connection.FlushAsync();
    }

    /// <summary>The same bytes as from <see cref="SseFormatter"/>, which needs several buffers for them.</summary>
    private static byte[] Format(SseItem<string> item)
    {
        var data = item
            .Data.Replace("\r\n", "\n", StringComparison.Ordinal)
            .Replace('\r', '\n')
            .Replace("\n", "\ndata: ", StringComparison.Ordinal);
        var id = item.EventId is null ? "" : $"id: {item.EventId}\n";
        var retry = item.ReconnectionInterval is { } wait
            ? string.Create(CultureInfo.InvariantCulture, $"retry: {(long)wait.TotalMilliseconds}\n")
            : "";
        return Encoding.UTF8.GetBytes($"event: {item.EventType}\ndata: {data}\n{id}{retry}\n");
    }

    private sealed record Formatted(SseItem<string> Item, byte[] Bytes)
    {
        public bool Is(SseItem<string> other) =>
            (Item.Data, Item.EventId, Item.ReconnectionInterval) == (other.Data, other.EventId, other.ReconnectionInterval);
    }
}
