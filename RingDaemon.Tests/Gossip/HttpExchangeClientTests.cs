using System.Net;
using System.Net.Sockets;
using System.Text;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.RingDaemon.Tests.Gossip;

public sealed class HttpExchangeClientTests : IDisposable
{
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);
    private readonly FakeTimeProvider _time = new();
    private readonly HttpExchangeClient _client;

    public HttpExchangeClientTests() => _client = new(_time, new(), connectTimeout: TimeSpan.FromMinutes(1));

    [Theory]
    [InlineData("200 OK", true)]
    [InlineData("400 Bad Request", false)]
    public async Task The_body_of_an_answer_is_used_only_if_the_request_succeeded(string status, bool counts)
    {
        var question = _client.ExchangeAsync(Listen(), [1, 2, 3], TestContext.Current.CancellationToken);
        using var connection = await _server.AcceptTcpClientAsync(TestContext.Current.CancellationToken);
        var stream = connection.GetStream();
        var received = new byte[1024];
        var text = "";
        while (!text.EndsWith("\u0001\u0002\u0003", StringComparison.Ordinal))
        {
            var count = await stream.ReadAtLeastAsync(received, 1, cancellationToken: TestContext.Current.CancellationToken);
            text += Encoding.Latin1.GetString(received, 0, count);
        }
        Assert.StartsWith("POST /v1/exchange HTTP/1.1", text);
        await stream.WriteAsync(
            Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Length: 2\r\n\r\nok"),
            TestContext.Current.CancellationToken
        );
        var answer = await question;
        Assert.Equal(counts ? "ok"u8.ToArray() : null, answer.Body);
        Assert.False(answer.Refused);
    }

    [Fact]
    public async Task A_refused_connection_is_reported_as_refused() =>
        Assert.Equal(
            new ExchangeAnswer(null, true),
            await _client.ExchangeAsync("http://127.0.0.1:1", [1], TestContext.Current.CancellationToken)
        );

    [Fact]
    public async Task A_peer_that_accepts_a_connection_but_never_answers_is_given_up()
    {
        var question = _client.ExchangeAsync(Listen(), [1], TestContext.Current.CancellationToken);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(new ExchangeAnswer(null, false), await question);
    }

    public void Dispose()
    {
        _client.Dispose();
        _server.Dispose();
    }

    private string Listen()
    {
        _server.Start();
        return $"http://127.0.0.1:{((IPEndPoint)_server.LocalEndpoint).Port}";
    }
}
