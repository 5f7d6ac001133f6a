using System.Net;
using System.Net.Sockets;
using Connect.Cli.Local;
using Xunit;

namespace Connect.RingDaemon.Tests.Local;

public sealed class PortsTests
{
    [Theory]
    [InlineData(8080, 1, 8081, 7081, 13306)]
    [InlineData(8080, 3, 8083, 7083, 13308)]
    [InlineData(8080, 32, 8112, 7112, 13337)]
    [InlineData(22080, 1, 22081, 21081, 27306)]
    public void All_ports_follow_from_the_boards_port(int board, int index, int web, int daemon, int mysql) =>
        Assert.Equal(new NodePorts(web, daemon, mysql), Ports.Of(board, index));

    [Fact]
    public void Two_rings_a_hundred_ports_apart_share_no_port()
    {
        var first = Ports.All(8080, Enumerable.Range(1, Ports.MaxNodes)).ToHashSet();
        Assert.Equal(1 + (3 * Ports.MaxNodes), first.Count);
        Assert.Empty(first.Intersect(Ports.All(8180, Enumerable.Range(1, Ports.MaxNodes))));
    }

    [Theory]
    [InlineData(32_768, 27_510)]
    [InlineData(49_152, 43_894)]
    [InlineData(1024, 60_000)] // all ports are used for outgoing connections
    public void No_port_of_a_ring_is_one_that_the_system_uses_for_outgoing_connections(int outgoing, int highest)
    {
        Assert.Equal(highest, Ports.HighestBelow(outgoing));
        var last = outgoing > UpOptions.DefaultPort ? outgoing - 1 : 65_535;
        Assert.All([Ports.Lowest, highest], board =>
            Assert.All(Ports.All(board, [1, Ports.MaxNodes]), port => Assert.InRange(port, 1025, last))
        );
    }

    [Fact]
    public void A_port_in_use_is_reported_with_its_process()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var busy = Assert.Single(Ports.Busy([port]));
        Assert.Equal(port, busy.Port);
        Assert.Contains($"(process {Environment.ProcessId})", busy.ToString(), StringComparison.Ordinal);
    }

    [Fact, Trait("Run", "slow")]
    public void A_port_that_is_in_use_only_over_UDP_is_reported()
    {
        using var socket = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        Assert.Single(Ports.Busy([((IPEndPoint)socket.Client.LocalEndPoint!).Port]));
    }
}
