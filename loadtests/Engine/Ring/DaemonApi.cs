using System.Net.Http.Json;
using System.Text.Json;
using Connect.LoadTests.Load;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.LoadTests.Ring;

/// <summary>A client for the daemons of a ring (docs/reference/daemon-api.md).</summary>
public sealed class DaemonApi : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly RingUnderTest _ring;
    private readonly HttpClient _http;

    /// <param name="connectTimeout">Null for none. Without one, a connection that hangs can also delay later requests.</param>
    public DaemonApi(RingUnderTest ring, TimeSpan? connectTimeout = null)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectTimeout = connectTimeout ?? Timeout.InfiniteTimeSpan };
        _ring = ring;
        _http = new(handler.WrapSocketErrors()) { Timeout = TimeSpan.FromMinutes(10) };
        _http.DefaultRequestHeaders.Authorization = new("Bearer", ring.DaemonToken);
    }

    /// <summary>The answer of a daemon; null if it does not answer in time.</summary>
    public Task<T?> GetAsync<T>(RingMember node, string path, TimeSpan timeout, CancellationToken cancel)
        where T : class => ReadAsync<T>(limit => _http.GetAsync(node.Settings.Daemon.Url + path, limit), timeout, cancel);

    /// <summary>Sends a command to a daemon; null if it refuses or does not answer in time.</summary>
    public Task<T?> PostAsync<T>(RingMember node, string path, object body, TimeSpan timeout, CancellationToken cancel)
        where T : class => ReadAsync<T>(limit => _http.PostAsJsonAsync(node.Settings.Daemon.Url + path, body, limit), timeout, cancel);

    /// <summary>
    /// Waits until the ring is complete: all nodes are alive and in the load balancer, each replicates from its predecessor, and the ring
    /// is closed and converged. All daemons must report this twice in a row.
    /// </summary>
    /// <exception cref="MeasurementException">The ring was not complete in time. The message says what was missing.</exception>
    public async Task<RingReport> HealthyAsync(TimeSpan timeout, CancellationToken cancel)
    {
        var deadline = Clock.After(Clock.Now, timeout);
        var names = _ring.Nodes.Select(n => n.Name).ToArray();
        var good = 0;
        while (true)
        {
            var (missing, state) = await SampleAsync(names, cancel);
            good = missing.Length == 0 ? good + 1 : 0;
            if (good >= 2)
                return state!;
            if (Clock.Now > deadline)
                throw new MeasurementException($"After {timeout.TotalSeconds:0} s the ring is not healthy: {missing}.");
            await Task.Delay(Pause, cancel);
        }
    }

    public void Dispose() => _http.Dispose();

    private static async Task<T?> ReadAsync<T>(
        Func<CancellationToken, Task<HttpResponseMessage>> send,
        TimeSpan timeout,
        CancellationToken cancel
    )
        where T : class
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limited.CancelAfter(timeout);
        try
        {
            using var response = await send(limited.Token);
            return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<T>(DaemonJson.Options, limited.Token);
        }
        catch (Exception e)
            when (e is HttpRequestException or JsonException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return null;
        }
    }

    private async Task<(string Missing, RingReport? State)> SampleAsync(string[] names, CancellationToken cancel)
    {
        RingReport? state = null;
        foreach (var node in _ring.Nodes)
        {
            state = await GetAsync<RingReport>(node, "/v1/status", TimeSpan.FromSeconds(5), cancel);
            if (state is null)
                return ($"the daemon of {node.Name} does not answer", null);
            if (state.Incomplete(names) is { Length: > 0 } missing)
                return ($"{missing} (says {node.Name})", null);
        }
        return ("", state);
    }
}
