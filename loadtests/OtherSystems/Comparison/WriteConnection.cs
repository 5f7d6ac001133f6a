using System.Net.Sockets;
using Connect.LoadTests.Load;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>A connection of the <see cref="LightClient"/>, with one write at a time. Its methods throw <see cref="SocketException"/> if
/// the connection has ended.</summary>
internal abstract class WriteConnection : IDisposable
{
    private const int MaxAnswerBytes = 16 << 10;

    private const int TimeoutMilliseconds = 30_000;

    private readonly byte[] _buffer = new byte[MaxAnswerBytes];
    private int _length;

    protected WriteConnection(string host, int port)
    {
        Socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveTimeout = TimeoutMilliseconds };
        Socket.Connect(host, port);
    }

    public Socket Socket { get; }

    /// <summary>When the last write was sent, on the <see cref="Clock"/>.</summary>
    public long SentAt { get; private set; }

    public void Send()
    {
        var request = NextRequest();
        (_length, SentAt) = (0, Clock.Now);
        Socket.Send(request);
    }

    /// <summary>Reads what has arrived.</summary>
    /// <param name="id">Of the row or post; null if it was not accepted.</param>
    /// <returns>False if the answer is not complete yet.</returns>
    public bool Receive(out Guid? id)
    {
        var read = Socket.Receive(_buffer.AsSpan(_length));
        _length += read > 0 ? read : throw new SocketException((int)SocketError.ConnectionReset);
        return TryRead(_buffer.AsSpan(0, _length), out id);
    }

    public void Dispose() => Socket.Dispose();

    protected abstract byte[] NextRequest();

    /// <inheritdoc cref="Receive"/>
    protected abstract bool TryRead(ReadOnlySpan<byte> answer, out Guid? id);
}
