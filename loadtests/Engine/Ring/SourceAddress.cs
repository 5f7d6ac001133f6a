using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Connect.LoadTests.Ring;

/// <summary>Connects from a chosen address of this machine, because a board and its load balancer have limits for each address.</summary>
public static class SourceAddress
{
    /// <summary>The IPv4 address that comes <paramref name="count"/> after the first one.</summary>
    public static IPAddress After(IPAddress first, int count)
    {
        var bytes = first.GetAddressBytes();
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + (uint)count);
        return new(bytes);
    }

    /// <summary>Makes the handler connect from this address. Null leaves the choice to the system.</summary>
    public static SocketsHttpHandler From(this SocketsHttpHandler handler, IPAddress? address)
    {
        if (address is not null)
            handler.ConnectCallback = async (context, cancel) =>
                new NetworkStream(await ConnectAsync(address, context.DnsEndPoint, cancel), ownsSocket: true);
        return handler;
    }

    /// <exception cref="SocketException">This machine does not have the address, or the connection failed.</exception>
    public static async Task<Socket> ConnectAsync(IPAddress from, EndPoint to, CancellationToken cancel)
    {
        var socket = new Socket(from.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Bind(new IPEndPoint(from, 0));
            await socket.ConnectAsync(to, cancel);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
