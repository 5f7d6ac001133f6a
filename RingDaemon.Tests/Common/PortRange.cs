using System.Net;
using System.Net.Sockets;

namespace Connect.Tests;

/// <summary>A range of ports that no other test run on this machine uses. The range is claimed by listening on its first port.</summary>
internal sealed class PortRange : IDisposable
{
    private readonly TcpListener _claim;
    private readonly int _first;
    private readonly int _count;
    private int _tried = -1;

    private PortRange(TcpListener claim, int first, int size) => (_claim, _first, _count) = (claim, first + 1, size - 1);

    /// <summary>Claims the first free range of this size between <paramref name="from"/> and <paramref name="to"/> (exclusive).</summary>
    public static PortRange Claim(int from, int to, int size)
    {
        for (var first = from; first + size <= to; first += size)
        {
            if (Listen(first) is { } claim)
                return new(claim, first, size);
        }
        throw new InvalidOperationException($"Every range of {size} ports from {from} to {to} is in use.");
    }

    /// <summary>A free port of this range. A port is returned again only after all the others were tried.</summary>
    public int Next()
    {
        for (var i = 0; i < _count; i++)
        {
            var port = _first + Interlocked.Increment(ref _tried) % _count;
            using var probe = Listen(port);
            if (probe is not null)
                return port;
        }
        throw new InvalidOperationException($"All {_count} ports from {_first} are in use.");
    }

    public void Dispose() => _claim.Dispose();

    /// <summary>Null if the port is in use.</summary>
    private static TcpListener? Listen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
