using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using Connect.Node;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Membership.Wire;

namespace Connect.RingDaemon.Gossip;

/// <summary><see cref="IExchangeClient"/> over HTTP. Each exchange has a deadline of one second.</summary>
/// <param name="time">The clock.</param>
/// <param name="trust">Verifies certificates of https addresses.</param>
/// <param name="connectTimeout">Ends an attempt to connect, by the system's clock. By default it is the deadline of an exchange.</param>
public sealed class HttpExchangeClient(TimeProvider time, SslClientAuthenticationOptions trust, TimeSpan? connectTimeout = null)
    : IExchangeClient,
        IDisposable
{
    /// <summary>The path of the exchange, relative to a daemon's address.</summary>
    public const string Path = "/v1/exchange";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            SslOptions = trust,
            ConnectCallback = HostAddresses.Shared.OpenAsync,
            ConnectTimeout = connectTimeout ?? Deadline,
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30),
        }.WrapSocketErrors()
    )
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = WireLimits.Exchange,
    };

    public async Task<ExchangeAnswer> ExchangeAsync(string daemonUrl, byte[] sealedBody, CancellationToken cancel)
    {
        using var late = new CancellationTokenSource(Deadline, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancel);
        try
        {
            using var body = new ByteArrayContent(sealedBody);
            body.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
            using var answer = await _http.PostAsync(new Uri(new Uri(daemonUrl), Path), body, either.Token);
            return new(answer.StatusCode == HttpStatusCode.OK ? await answer.Content.ReadAsByteArrayAsync(either.Token) : null, false);
        }
        catch (HttpRequestException e)
        {
            return new(null, e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused });
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return new(null, false);
        }
    }

    public void Dispose() => _http.Dispose();
}
