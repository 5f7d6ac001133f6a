using System.Buffers;
using System.Net.WebSockets;
using System.Text.Json;

namespace Connect.Node.Ring;

/// <summary>A WebSocket on which each message is one value in <see cref="DaemonJson"/>. One call at a time. Cancelling a call closes
/// it.</summary>
public sealed class JsonSocket(WebSocket socket) : IDisposable
{
    /// <summary>As for the body of a request to a daemon. 1 MiB.</summary>
    public const int MaxBytes = 1 << 20;

    private const int UsualBytes = 1024;

    private readonly ArrayBufferWriter<byte> _received = new(UsualBytes);

    /// <exception cref="WebSocketException">The connection is broken.</exception>
    public ValueTask SendAsync<T>(T value, CancellationToken cancel) =>
        socket.SendAsync(
            new ReadOnlyMemory<byte>(JsonSerializer.SerializeToUtf8Bytes(value, DaemonJson.Options)),
            WebSocketMessageType.Text,
            endOfMessage: true,
            cancel
        );

    /// <exception cref="WebSocketException">The connection is closed or broken, or the message is too long or of another form.</exception>
    public async ValueTask<T> ReceiveAsync<T>(CancellationToken cancel)
    {
        _received.ResetWrittenCount();
        ValueWebSocketReceiveResult part;
        do
        {
            part = await socket.ReceiveAsync(_received.GetMemory(UsualBytes), cancel);
            _received.Advance(part.Count);
            if (part.MessageType == WebSocketMessageType.Close)
                throw new WebSocketException("The other side has closed the connection.");
            if (_received.WrittenCount > MaxBytes)
                throw new WebSocketException($"A message can have at most {MaxBytes} bytes.");
        } while (!part.EndOfMessage);
        try
        {
            return JsonSerializer.Deserialize<T>(_received.WrittenSpan, DaemonJson.Options) ?? throw new JsonException("It is null.");
        }
        catch (JsonException e)
        {
            throw new WebSocketException($"A message is not valid: {e.Message}", e);
        }
    }

    public void Dispose() => socket.Dispose();
}
