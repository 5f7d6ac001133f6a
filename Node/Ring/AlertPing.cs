using Connect.Node.Settings;

namespace Connect.Node.Ring;

/// <summary>Calls the address in <see cref="RingSettings.AlertPingUrl"/>. Only an operator can set it, so unlike a webhook it can be in a
/// private network.</summary>
public static class AlertPing
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>Sends one GET. A redirect is a failure, because it often leads to a page for signing in.</summary>
    /// <returns>Why the call failed; null if it was accepted. It never has the address, which is a secret.</returns>
    public static async Task<string?> CallAsync(Uri url, CancellationToken cancel)
    {
        using var sockets = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
        };
        using var http = new HttpClient(sockets.WrapSocketErrors()) { Timeout = Deadline };
        http.DefaultRequestHeaders.UserAgent.Add(new("Connect", "1"));
        try
        {
            using var answer = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancel);
            return answer.IsSuccessStatusCode ? null : $"it answered with HTTP status {(int)answer.StatusCode}";
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return $"it did not answer within {Deadline.TotalSeconds:0} s";
        }
        catch (HttpRequestException e)
        {
            return $"the connection failed ({e.HttpRequestError})";
        }
    }
}
