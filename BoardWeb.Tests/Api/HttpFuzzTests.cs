using System.Net;
using System.Net.Sockets;
using System.Text;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Api;

/// <summary>Sends mutated requests to real routes over plain sockets, with and without a token. CONNECT_FUZZ_SEED repeats a
/// run.</summary>
public sealed class HttpFuzzTests(MariaDbStage stage)
{
    private static readonly string[] Bodies =
    [
        "{}",
        """{ "title": "t", "body": "b" }""",
        """{ "slug": "s", "title": "t" }""",
        """{ "body": "b", "inReplyTo": "00000000-0000-0000-0000-000000000000" }""",
        """{ "account": "x", "label": "y" }""",
        "[]",
        "null",
        "{",
        """{ "title": 1, "body": [] }""",
        """{ "title": "\u0000\ud800", "body": "\u202e" }""",
        "Name=x&Password=y&__RequestVerificationToken=z",
        "[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[",
    ];

    private static readonly string[] Values =
    [
        "general",
        "1",
        "00000000-0000-0000-0000-000000000000",
        "%00",
        "..%2f..",
        "💥",
        "'",
        "a%20b",
        "AAAAAAAAAAAAAAAA",
        "-1",
    ];

    /// <summary>Fuzzing found this one: a multipart form without a boundary.</summary>
    [Fact]
    public async Task A_form_that_cannot_be_parsed_returns_400()
    {
        using var http = stage.A.Client();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/c/general") { Content = new ByteArrayContent("Name=x"u8.ToArray()) };
        request.Content.Headers.TryAddWithoutValidation("Content-Type", "multipart/form-data");
        Assert.Equal(HttpStatusCode.BadRequest, (await http.SendAsync(request)).StatusCode);
    }

    [Theory, Trait("Run", "slow")]
    [InlineData(500)]
    [InlineData(1500, Traits = ["Run", "all"])]
    public async Task Mutated_requests_cause_no_server_error_and_the_board_stays_ready(int requests)
    {
        var seed = Environment.GetEnvironmentVariable("CONNECT_FUZZ_SEED") is { Length: > 0 } value
            ? int.Parse(value)
            : Random.Shared.Next();
        var topic = (await stage.TopicAsync("Fuzzed", "its first post")).ToString();
        var routes = stage
            .A.App.Services.GetServices<EndpointDataSource>()
            .SelectMany(s => s.Endpoints)
            .OfType<RouteEndpoint>()
            .SelectMany(e =>
                (e.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET", "POST"]).Select(m =>
                    (Method: m, Path: "/" + e.RoutePattern.RawText!.TrimStart('/'))
                )
            )
            .Distinct()
            .ToList();
        Assert.True(routes.Count > 15, $"only {routes.Count} routes");
        var answered = 0;
        for (var i = 0; i < requests; i++)
        {
            var random = new Random(seed + i);
            var (request, mustAnswer) = Request(random, routes, topic);
            var status = await SendAsync(request, mustAnswer ? TimeSpan.FromSeconds(60) : TimeSpan.FromMilliseconds(100));
            Assert.False(
                status >= 500 && status is not 501 and not 503 and not 505,
                $"seed {seed + i}: answered {status} to\n{Encoding.Latin1.GetString(request)}"
            );
            Assert.False(status == 0 && mustAnswer, $"seed {seed + i}: no answer within 60 s to\n{Encoding.Latin1.GetString(request)}");
            if (status > 1)
                answered++;
        }
        Assert.True(answered > requests / 3, $"only {answered} of {requests} were answered: the fuzzer asks for nothing");
        using var admin = stage.Admin(stage.A);
        Assert.Equal(HttpStatusCode.OK, (await admin.GetAsync($"/t/{topic}")).StatusCode);
        await stage.A.ReadyAsync();
    }

    /// <summary>The framework threw an exception on jQuery's syntax for nested names, and again on the error page.</summary>
    [Theory]
    [InlineData("POST", "/c/general", "[[[=x")]
    [InlineData("POST", "/signin", "a[=x&Name[0]=y")]
    [InlineData("GET", "/c/general?a[=x", null)]
    [InlineData("TRACE", "/c/general", null)] // pages were rendered even without a handler for the method
    [InlineData("PUT", "/c/general", "{}")]
    [InlineData("OPTIONS", "/", null)]
    public async Task Requests_found_by_fuzzing_cause_no_server_error(string method, string path, string? form)
    {
        using var http = stage.A.Client();
        using var request = new HttpRequestMessage(new(method), path)
        {
            Content = form is null ? null : new StringContent(form, Encoding.UTF8, "application/x-www-form-urlencoded"),
        };
        Assert.InRange((int)(await http.SendAsync(request)).StatusCode, 200, 499);
    }

    /// <returns>The bytes, and whether the board must answer them.</returns>
    private (byte[] Bytes, bool MustAnswer) Request(Random random, List<(string Method, string Path)> routes, string topic)
    {
        var (method, pattern) = routes[random.Next(routes.Count)];
        var path = System.Text.RegularExpressions.Regex.Replace(pattern, @"\{\*?([^}]*)\}", _ =>
            random.Next(2) == 0 ? topic : Values[random.Next(Values.Length)]
        );
        if (random.Next(6) == 0)
            path += new[]
            {
                "?after=%ff",
                "?limit=99999999999999999999",
                "?returnUrl=//evil.example",
                "?page=-1&after=" + new string('A', 5000),
                "/..",
                "//",
            }[random.Next(6)];
        if (random.Next(10) == 0)
            method = new[] { "PUT", "DELETE", "OPTIONS", "HEAD", "TRACE" }[random.Next(5)];
        var body = Encoding.UTF8.GetBytes(Bodies[random.Next(Bodies.Length)]);
        if (random.Next(2) == 0)
            body = Mutate(random, body);
        var target = Uri.EscapeDataString(path)
            .Replace("%2F", "/", StringComparison.Ordinal)
            .Replace("%3F", "?", StringComparison.Ordinal)
            .Replace("%25", "%", StringComparison.Ordinal);
        var headers = new StringBuilder($"{method} {target} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n");
        if (random.Next(3) > 0)
            headers.Append(
                $"Authorization: Bearer {(random.Next(5) == 0 ? "connect_" + new string('x', random.Next(200)) : stage.Token)}\r\n"
            );
        headers.Append(
            random.Next(4) switch
            {
                0 => "Cookie: connect=CfDJ8AAAA; connect-form=x; connect-seen=%00\r\n",
                1 => $"Idempotency-Key: {new string('k', random.Next(400))}\r\n",
                2 => "Last-Event-ID: 1:x,2:\r\nX-Forwarded-For: ::1, x\r\n",
                _ => "",
            }
        );
        headers.Append(
            random.Next(4) switch
            {
                0 => "Content-Type: application/x-www-form-urlencoded\r\n",
                1 => "Content-Type: multipart/form-data\r\n",
                _ => "Content-Type: application/json\r\n",
            }
        );
        headers.Append($"Content-Length: {body.Length}\r\n\r\n");
        byte[] bytes = [.. Encoding.Latin1.GetBytes(headers.ToString()), .. body];
        // A live stream does not end, and mutated bytes may not be a complete request.
        return random.Next(4) == 0 ? (Mutate(random, bytes), false) : (bytes, !pattern.EndsWith("/live", StringComparison.Ordinal));
    }

    private static byte[] Mutate(Random random, byte[] bytes)
    {
        for (var left = 1 + random.Next(3); left > 0 && bytes.Length > 0; left--)
        {
            var at = random.Next(bytes.Length);
            bytes = random.Next(4) switch
            {
                0 => [.. bytes[..at], (byte)(bytes[at] ^ (1 << random.Next(8))), .. bytes[(at + 1)..]],
                1 => bytes[..at],
                2 => [.. bytes[..at], .. bytes[Math.Max(0, at - 20)..]],
                _ => [.. bytes[..at], (byte)random.Next(256), .. bytes[at..]],
            };
        }
        return bytes;
    }

    /// <returns>The status; 0 after a timeout; 1 if the board closed the connection, which is allowed.</returns>
    private async Task<int> SendAsync(byte[] request, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout);
        // These requests use up the limits of their address, for example for signing in. Other tests need those of 127.0.0.1.
        using var client = new TcpClient(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        var (answer, received) = (new byte[4096], 0);
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, new Uri(stage.A.Url).Port, deadline.Token);
            await client.GetStream().WriteAsync(request, deadline.Token);
            while (received < 12 && await client.GetStream().ReadAsync(answer.AsMemory(received), deadline.Token) is > 0 and var read)
                received += read;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return 1;
        }
        catch (OperationCanceledException)
        {
            return 0;
        }
        return received >= 12 && int.TryParse(Encoding.Latin1.GetString(answer, 9, 3), out var status) ? status : 1;
    }
}
