using System.Net;
using System.Net.Sockets;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Lets nodes in network namespaces reach a server on the machine's loopback.</summary>
internal sealed class PortRelay : IDisposable
{
    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _stop = new();

    /// <param name="address">The machine's address in the ring's network.</param>
    public PortRelay(string address, int serverPort)
    {
        _listener = new(IPAddress.Parse(address), 0);
        _listener.Start();
        _ = AcceptAsync(serverPort, _stop.Token);
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    public void Dispose()
    {
        _stop.Cancel();
        _listener.Dispose();
        _stop.Dispose();
    }

    private static async Task RelayAsync(TcpClient accepted, int port, CancellationToken stop)
    {
        using var node = accepted;
        using var server = new TcpClient { NoDelay = true };
        node.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, port, stop);
        var (near, far) = (node.GetStream(), server.GetStream());
        await Task.WhenAny(near.CopyToAsync(far, stop), far.CopyToAsync(near, stop));
    }

    private async Task AcceptAsync(int port, CancellationToken stop)
    {
        while (true)
            _ = RelayAsync(await _listener.AcceptTcpClientAsync(stop), port, stop);
    }
}
