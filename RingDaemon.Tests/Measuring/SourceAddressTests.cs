using System.Net;
using System.Net.Sockets;
using Connect.LoadTests.Ring;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class SourceAddressTests
{
    /// <summary>HttpClient asks a new connection for its peer, and does not turn a failure into its own exception.</summary>
    [Fact]
    public async Task A_connection_still_knows_its_peer_after_a_reset()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var address = (IPEndPoint)server.LocalEndpoint;
        using var client = await SourceAddress.ConnectAsync(IPAddress.Parse("127.0.0.2"), new("127.0.0.1", address.Port), cancel);

        (await server.AcceptSocketAsync(cancel)).Close(timeout: 0);

        Assert.True(client.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead));
        Assert.Equal(address, client.RemoteEndPoint);
    }
}
