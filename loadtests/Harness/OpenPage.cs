namespace Connect.LoadTests.Harness;

/// <summary>An open page of a guest, which reads and discards the server-sent events of <c>GET /t/{topic}/live</c>.</summary>
public sealed class OpenPage : IDisposable
{
    private readonly HttpResponseMessage _answer;

    private OpenPage(HttpResponseMessage answer) => _answer = answer;

    /// <summary>Why the stream has ended; null while it is open.</summary>
    public string? End { get; private set; }

    /// <summary>Opens the stream. Returns when the node has answered.</summary>
    /// <exception cref="HttpRequestException">The board refused the request.</exception>
    public static async Task<OpenPage> OpenAsync(HttpClient http, Guid topic, CancellationToken cancel)
    {
        var answer = await http.GetAsync($"/t/{topic}/live", HttpCompletionOption.ResponseHeadersRead, cancel);
        var page = new OpenPage(answer.EnsureSuccessStatusCode());
        _ = page.ListenAsync(await answer.Content.ReadAsStreamAsync(cancel));
        return page;
    }

    public void Dispose() => _answer.Dispose();

    private async Task ListenAsync(Stream events)
    {
        try
        {
            await events.CopyToAsync(Stream.Null);
            End = "ended by the board";
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            End = e.GetBaseException().Message;
        }
    }
}
