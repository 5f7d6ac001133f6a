using System.Net;
using Connect.Node;

namespace Connect.LoadTests.Ring;

/// <summary>Clients without proxy and cookies. With the load balancer's cookie, all requests would go to one node.</summary>
internal static class PlainHttp
{
    /// <param name="url">Null if each request has a complete address.</param>
    /// <param name="from">An address of this machine; null for any.</param>
    public static HttpClient Connect(TimeSpan timeout, string? url = null, IPAddress? from = null)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, UseCookies = false };
        return new(handler.From(from).WrapSocketErrors()) { BaseAddress = url is null ? null : new(url), Timeout = timeout };
    }
}
