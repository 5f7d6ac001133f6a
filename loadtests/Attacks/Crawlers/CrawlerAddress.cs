using System.Buffers;
using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Crawlers;

/// <summary>One address of a crowd, with as many connections as it needs. It reads only the status and the end of an answer, because
/// <see cref="HttpClient"/> would take much of the processor time that it shares with the ring. Thread-safe.</summary>
internal sealed class CrawlerAddress(IPAddress from, IPEndPoint to) : IDisposable
{
    /// <summary>The detail of status 503 with <c>Retry-After</c>.</summary>
    public const string TurnedAway = "turned away";

    private const int BufferBytes = 16 << 10;

    /// <summary>HAProxy closes an idle connection after 15 s.</summary>
    private const int MaxIdleMilliseconds = 10_000;

    private readonly ConcurrentStack<(Socket Socket, long Since)> _idle = [];

    private static ReadOnlySpan<byte> LastChunk => "\r\n0\r\n\r\n"u8;

    /// <param name="headers">Lines with their ends.</param>
    public async Task<Response> GetAsync(string path, string headers, CancellationToken cancel)
    {
        var (socket, buffer) = (await OpenAsync(cancel), ArrayPool<byte>.Shared.Rent(BufferBytes));
        try
        {
            var length = Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: {to}\r\n{headers}\r\n", buffer);
            await socket.SendAsync(buffer.AsMemory(0, length), cancel);
            var (response, closes) = await ReadAsync(socket, buffer, cancel);
            if (closes)
                socket.Dispose();
            else
                _idle.Push((socket, Clock.Now));
            return response;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    public void Dispose()
    {
        while (_idle.TryPop(out var idle))
            idle.Socket.Dispose();
    }

    /// <remarks>HAProxy writes the names of headers in lower case.</remarks>
    private static async Task<(Response, bool Closes)> ReadAsync(Socket socket, byte[] buffer, CancellationToken cancel)
    {
        var (filled, head) = (0, 0);
        while ((head = buffer.AsSpan(0, filled).IndexOf("\r\n\r\n"u8)) < 0)
            filled += await ReceiveAsync(filled);
        var response = Number("HTTP/1.1 "u8) switch
        {
            200 or 301 or 302 => Response.Ok(),
            503 when Number("\nretry-after: "u8) is not null => new(Outcome.Rejected, TurnedAway),
            var status => Response.Unexpected(status ?? 0),
        };
        var closes = buffer.AsSpan(0, head).IndexOf("\nconnection: close"u8) >= 0;
        if (Number("\ncontent-length: "u8) is { } length)
        {
            while (filled < head + 4 + length)
                filled += await ReceiveAsync(0);
            return (response, closes);
        }
        while (!buffer.AsSpan(0, filled).EndsWith(LastChunk))
        {
            var kept = LastChunk.Length;
            buffer.AsSpan(filled - kept, kept).CopyTo(buffer);
            filled = kept + await ReceiveAsync(kept);
        }
        return (response, closes);

        int? Number(ReadOnlySpan<byte> before) =>
            buffer.AsSpan(0, head).IndexOf(before) is >= 0 and var at
            && Utf8Parser.TryParse(buffer.AsSpan(at + before.Length), out int number, out _)
                ? number
                : null;

        async ValueTask<int> ReceiveAsync(int at) =>
            await socket.ReceiveAsync(buffer.AsMemory(at), cancel) is > 0 and var read ? read : throw new EndOfStreamException();
    }

    private async ValueTask<Socket> OpenAsync(CancellationToken cancel)
    {
        while (_idle.TryPop(out var idle))
        {
            if (Clock.Milliseconds(idle.Since, Clock.Now) < MaxIdleMilliseconds)
                return idle.Socket;
            idle.Socket.Dispose();
        }
        return await SourceAddress.ConnectAsync(from, to, cancel);
    }
}
