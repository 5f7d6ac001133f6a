using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Connect.RingDaemon.Tests.NameServers;

/// <summary>Answers the health checks of gdnsd in place of a machine's HAProxy.</summary>
internal sealed class HealthDouble : IDisposable
{
    private readonly TcpListener _listener;

    public HealthDouble(string address, int port, string state)
    {
        State = state;
        _listener = new(IPAddress.Parse(address), port);
        _listener.Start();
        _ = AcceptAsync();
    }

    /// <summary><c>ready</c>, <c>readable</c>, <c>down</c> or <c>silent</c>.</summary>
    public string State { get; set; }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = AnswerAsync(await _listener.AcceptSocketAsync());
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            // It was disposed.
        }
    }

    private async Task AnswerAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(stream);
        try
        {
            var path = (await reader.ReadLineAsync())?.Split(' ')[1];
            var status = State == "ready" || (State == "readable" && path == "/health/dns/readable") ? 200 : 503;
            if (State != "silent")
                await stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} Checked\r\nContent-Length: 0\r\n\r\n"));
            await reader.ReadToEndAsync();
        }
        catch (IOException)
        {
            // gdnsd reads only the status.
        }
    }
}
