using System.Net;
using Connect.LoadTests.Ring;
using Connect.Node;

namespace Connect.LoadTests.Harness;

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

    /// <summary>A page as it is transferred.</summary>
    public static async Task<byte[]> CopyAsync(string url, string encodings, CancellationToken cancel)
    {
        using var http = Connect(TimeSpan.FromSeconds(60));
        http.DefaultRequestHeaders.Add("Accept-Encoding", encodings);
        return await http.GetByteArrayAsync(url, cancel);
    }

    /// <summary>False after a status that is no success, and without an answer.</summary>
    public static async Task<bool> SucceedsAsync(this HttpClient http, string address, CancellationToken cancel)
    {
        try
        {
            using var answer = await http.GetAsync(address, cancel);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Waits until a request succeeds.</summary>
    /// <exception cref="MeasurementException">None did in time.</exception>
    public static async Task WaitForAsync(this HttpClient http, string address, TimeSpan timeout, CancellationToken cancel)
    {
        if (!await Poll.WithinAsync(timeout, TimeSpan.FromMilliseconds(20), () => http.SucceedsAsync(address, cancel), cancel))
            throw new MeasurementException($"{http.BaseAddress} does not show {address} after {timeout.TotalSeconds:0} s.");
    }
}
