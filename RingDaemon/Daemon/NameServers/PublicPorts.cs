using System.Net.Sockets;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Repeats gdnsd's health checks. If a firewall stops all of them, the answers look right, but would keep a dead
/// machine.</summary>
public static class PublicPorts
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(8);

    /// <summary>The public addresses at which this machine does not get the board, in sentences without a full stop.</summary>
    public static async Task<IReadOnlyList<string>> FindingsAsync(DnsPlan plan, CancellationToken cancel)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false }.WrapSocketErrors());
        return [.. (await Task.WhenAll(plan.Checkable().Select(address => FaultAsync(http, plan, address, cancel)))).OfType<string>()];
    }

    private static async Task<string?> FaultAsync(HttpClient http, DnsPlan plan, string address, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Deadline);
        var port = plan.HttpPort;
        try
        {
            var url = new Uri($"http://{HostName.InUrl(address)}:{port}/health/has-nodes");
            using var answer = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            answer.EnsureSuccessStatusCode();
            if (plan.TlsPort is not { } tls)
                return null;
            port = tls;
            using var socket = await HostAddresses.Shared.ConnectAsync(address, port, limit.Token);
            return null;
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return $"{address} fails the health check on port {port}";
        }
    }
}
