using System.Net;
using System.Net.WebSockets;
using Connect.Node.Ring;
using Connect.Node.Security;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.RingDaemon.Tests.Api;

/// <summary>The connections on which a board asks about copies.</summary>
public sealed class AckEndpointTests : IAsyncLifetime
{
    private static readonly AckCall Local = new("1-1-5", "local", 0);

    private readonly DaemonAlone _daemon = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => _daemon.InitializeAsync();

    public ValueTask DisposeAsync() => _daemon.DisposeAsync();

    [Fact]
    public async Task A_connection_answers_calls_until_one_is_not_valid_and_a_request_says_why()
    {
        using var socket = await OpenAsync(_daemon.Token);
        Assert.True((await AskAsync(socket, Local)).Satisfied);
        Assert.Equal(0, (await AskAsync(socket, Local with { Level = "one" })).Copies);
        await Assert.ThrowsAsync<WebSocketException>(() => AskAsync(socket, Local with { Level = "some" }));
        const string Call = """{ "position": "1-1-5", "level": "some", "waitMilliseconds": 0 }""";
        Assert.Equal(HttpStatusCode.BadRequest, await _daemon.CallAsync("POST", "/v1/ack", new("Bearer", _daemon.Token), Call));
        Assert.Equal(HttpStatusCode.BadRequest, await _daemon.CallAsync("GET", "/v1/ack", new("Bearer", _daemon.Token), null));
    }

    [Fact]
    public async Task A_connection_needs_a_token_and_ends_with_its_key()
    {
        await Assert.ThrowsAsync<WebSocketException>(() => OpenAsync(new string('0', _daemon.Token.Length)));
        using var socket = await OpenAsync(_daemon.Token);
        await AskAsync(socket, Local);
        var settings = _daemon.Services.GetRequiredService<Connect.Node.Settings.NodeSettings>();
        var file = settings.Resolve(settings.KeyFile);
        ClusterKeys.Create($"{file}.next");
        File.Move($"{file}.next", file, overwrite: true);
        _daemon.Services.GetRequiredService<ClusterKeyFile>().Refresh();
        await Assert.ThrowsAsync<WebSocketException>(() => AskAsync(socket, Local));
    }

    private static async Task<AckResult> AskAsync(JsonSocket socket, AckCall call)
    {
        await socket.SendAsync(call, Cancel);
        return await socket.ReceiveAsync<AckResult>(Cancel);
    }

    private async Task<JsonSocket> OpenAsync(string token)
    {
        var socket = new ClientWebSocket { Options = { Proxy = null } };
        socket.Options.SetRequestHeader("Authorization", $"Bearer {token}");
        await socket.ConnectAsync(new($"ws://127.0.0.1:{_daemon.Port}/v1/ack"), Cancel);
        return new(socket);
    }
}
