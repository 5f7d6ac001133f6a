using Connect.Node;

namespace Connect.LoadTests.Ring;

/// <summary>HTTP clients that use no proxy, keep no cookies and decompress nothing.</summary>
public static class PlainClient
{
    public static HttpClient Create(TimeSpan timeout) =>
        new(new SocketsHttpHandler { UseProxy = false, UseCookies = false }.WrapSocketErrors()) { Timeout = timeout };

    /// <summary>A page as it is transferred.</summary>
    /// <param name="cookie">Null for a guest.</param>
    public static async Task<byte[]> CopyAsync(string url, string encodings, string? cookie, CancellationToken cancel)
    {
        using var http = Create(TimeSpan.FromSeconds(60));
        http.DefaultRequestHeaders.Add("Accept-Encoding", encodings);
        if (cookie is not null)
            http.DefaultRequestHeaders.Add("Cookie", cookie);
        return await http.GetByteArrayAsync(url, cancel);
    }
}
