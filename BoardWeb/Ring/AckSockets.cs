using System.Net.WebSockets;
using Connect.Node.Ring;
using Connect.Node.Security;

namespace Connect.BoardWeb.Ring;

/// <summary>The kept connections on which the daemon confirms copies. Each carries one call at a time, so a slow wait delays no other.
/// Thread-safe.</summary>
/// <param name="http">Its base address is the daemon.</param>
internal sealed class AckSockets(HttpClient http, IClusterKeys keys) : IDisposable
{
    public const string Path = "/v1/ack";

    /// <summary>More batches wait at the same time only while copies are late.</summary>
    private const int MaxIdle = 8;

    private readonly Uri _address = new UriBuilder(new Uri(http.BaseAddress!, Path))
    {
        Scheme = http.BaseAddress!.Scheme == Uri.UriSchemeHttps ? Uri.UriSchemeWss : Uri.UriSchemeWs,
    }.Uri;

    private readonly Stack<JsonSocket> _idle = [];
    private readonly Lock _gate = new();

    /// <returns>Null if the call must be sent as a request. Asking twice does no harm.</returns>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public async Task<AckResult?> AskAsync(AckCall call, CancellationToken cancel)
    {
        if ((Take() ?? await OpenAsync(cancel)) is not { } socket)
            return null;
        try
        {
            await socket.SendAsync(call, cancel);
            var answer = await socket.ReceiveAsync<AckResult>(cancel);
            Keep(socket);
            return answer;
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
            // Its answer could still come, and would be taken for that of the next call.
            socket.Dispose();
            cancel.ThrowIfCancellationRequested();
            CloseIdle(); // after a restart of the daemon, or a new key, they have ended too
            return null;
        }
    }

    public void Dispose() => CloseIdle();

    private JsonSocket? Take()
    {
        lock (_gate)
            return _idle.TryPop(out var socket) ? socket : null;
    }

    private void Keep(JsonSocket socket)
    {
        lock (_gate)
            if (_idle.Count < MaxIdle)
                _idle.Push(socket);
            else
                socket.Dispose();
    }

    private void CloseIdle()
    {
        while (Take() is { } socket)
            socket.Dispose();
    }

    private async Task<JsonSocket?> OpenAsync(CancellationToken cancel)
    {
        var socket = new ClientWebSocket();
        socket.Options.KeepAliveInterval = TimeSpan.Zero;
        socket.Options.SetRequestHeader("Authorization", $"Bearer {keys.Current.ApiToken}");
        try
        {
            await socket.ConnectAsync(_address, http, cancel);
            return new(socket);
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
            socket.Dispose();
            cancel.ThrowIfCancellationRequested();
            return null;
        }
    }
}
