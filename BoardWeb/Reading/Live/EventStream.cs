using System.Collections.Concurrent;
using System.Net.ServerSentEvents;

namespace Connect.BoardWeb.Reading.Live;

/// <summary>
/// A response of server-sent events. Thousands of streams send the same event at the same time, so they share its bytes. The framework's
/// result formats it for each stream, in a buffer that the stream keeps. With 5,000 streams, that kept the garbage collector busy for
/// seconds.
/// </summary>
internal sealed class EventStream(IAsyncEnumerable<SseItem<string>> events) : IResult
{
    /// <summary>The latest event of each type.</summary>
    private static readonly ConcurrentDictionary<string, Formatted> Latest = new();

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var cancel = httpContext.RequestAborted;
        await using var connection = await EventConnection.OpenAsync(httpContext);
        await foreach (var item in events.WithCancellation(cancel))
        {
            if (!Latest.TryGetValue(item.EventType, out var formatted) || !formatted.Is(item))
                Latest[item.EventType] = formatted = await FormatAsync(item);
            await connection.WriteAsync(formatted.Bytes, cancel);
        }
    }

    private static async Task<Formatted> FormatAsync(SseItem<string> item)
    {
        using var bytes = new MemoryStream();
        await SseFormatter.WriteAsync(new[] { item }.ToAsyncEnumerable(), bytes);
        return new(item, bytes.ToArray());
    }

    private sealed record Formatted(SseItem<string> Item, byte[] Bytes)
    {
        public bool Is(SseItem<string> other) =>
            (Item.Data, Item.EventId, Item.ReconnectionInterval) == (other.Data, other.EventId, other.ReconnectionInterval);
    }
}
