using System.Collections.Concurrent;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Net.Security;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Node.Security;

namespace Connect.Node.Ring;

/// <summary>Calls the API of a daemon (docs/reference/daemon-api.md). Every call has a deadline.</summary>
/// <param name="url">The URL of the daemon.</param>
/// <param name="token">The cluster's API token; null where none is needed.</param>
/// <param name="caFile">The file with the trusted certificate authority for https.</param>
public sealed class DaemonClient(string url, string? token, string? caFile = null)
{
    /// <summary>
    /// The deadline of a query. 6 s: the daemon asks the other members for up to two seconds, and longer on a busy machine.
    /// </summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(6);

    /// <summary>Only for the TCP connection, which the kernel of an overloaded machine still accepts. The TLS handshake can take much
    /// longer there, and has the deadline of its call.</summary>
    private static readonly TimeSpan ToConnect = TimeSpan.FromSeconds(5);

    /// <summary>The deadline of an operator action. 70 s, longer than the daemon waits for its completion.</summary>
    public static readonly TimeSpan ActionDeadline = TimeSpan.FromSeconds(70);

    /// <summary>Callers with the same settings share an HTTP client and its connections. A renewed authority gets a new one.</summary>
    private static readonly ConcurrentDictionary<(bool IsBoard, string? CaFile, DateTime Written), HttpClient> Clients = new();

    private HttpClient Http =>
        Clients.GetOrAdd((IsBoard, caFile, string.IsNullOrEmpty(caFile) ? default : File.GetLastWriteTimeUtc(caFile)), key =>
            Connect(key.IsBoard ? new() : ClusterTls.Trust(key.CaFile))
        );

    /// <summary>True for the API of a board. Its certificate is for users, so the authorities of this system are trusted.</summary>
    public bool IsBoard { get; init; }

    public string Url { get; } = url.TrimEnd('/');

    /// <exception cref="DaemonUnreachableException">The daemon cannot be reached or did not answer in time.</exception>
    /// <exception cref="DaemonRefusedException">The daemon answered with an error.</exception>
    public Task<JsonNode> GetAsync(string path, CancellationToken cancel, TimeSpan? deadline = null) =>
        SendAsync(HttpMethod.Get, path, null, deadline ?? Deadline, cancel);

    /// <inheritdoc cref="GetAsync"/>
    public Task<JsonNode> PostAsync(string path, JsonNode body, CancellationToken cancel, TimeSpan? deadline = null) =>
        SendAsync(HttpMethod.Post, path, JsonContent.Create(body), deadline ?? ActionDeadline, cancel);

    /// <summary>Posts the contents of a file.</summary>
    /// <inheritdoc cref="GetAsync"/>
    public Task<JsonNode> UploadAsync(string path, string file, TimeSpan deadline, CancellationToken cancel) =>
        SendAsync(HttpMethod.Post, path, new StreamContent(File.OpenRead(file)), deadline, cancel);

    private static HttpClient Connect(SslClientAuthenticationOptions tls) =>
        new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                ConnectCallback = OpenAsync,
                SslOptions = tls,
            }.WrapSocketErrors()
        )
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };

    private static async ValueTask<Stream> OpenAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, cancel).AsTask().WaitAsync(ToConnect, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception e)
        {
            socket.Dispose();
            if (e is TimeoutException)
                throw new TimeoutException($"no connection within {ToConnect.TotalSeconds:0} s", e);
            throw;
        }
    }

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, HttpContent? body, TimeSpan deadline, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(method, Url + path) { Content = body };
        // A daemon refuses a large body without reading it. Its reason would be lost if the body were already being sent.
        request.Headers.ExpectContinue = body is StreamContent;
        if (token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        request.Headers.Add(OperatorName.Header, OperatorName.OfThisProcess);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(deadline);
        try
        {
            using var response = await Http.SendAsync(request, limit.Token);
            var text = await response.Content.ReadAsStringAsync(limit.Token);
            if (!response.IsSuccessStatusCode)
                throw new DaemonRefusedException(Url, path, (int)response.StatusCode, Problem(text), IsBoard);
            return JsonNode.Parse(text) ?? new JsonObject();
        }
        catch (HttpRequestException e)
        {
            throw new DaemonUnreachableException($"{Url} cannot be reached: {(e.InnerException?.Message ?? e.Message).TrimEnd('.')}.", e);
        }
        catch (OperationCanceledException e) when (!cancel.IsCancellationRequested)
        {
            throw new DaemonUnreachableException($"{Url} did not answer {path} within {deadline.TotalSeconds:0.#} s.", e);
        }
        catch (JsonException e)
        {
            throw new DaemonUnreachableException($"The answer of {Url}{path} is not JSON. Check that this is the address of a daemon.", e);
        }
    }

    /// <summary>The message of a problem document; empty if the text is none.</summary>
    private static string Problem(string text)
    {
        try
        {
            var problem = JsonNode.Parse(text);
            return problem?["detail"]?.GetValue<string>() ?? problem?["title"]?.GetValue<string>() ?? "";
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return "";
        }
    }
}
