using System.Collections.Concurrent;
using System.Text;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;

namespace Connect.LoadTests.Performance.Live;

/// <summary>
/// An open page of a guest: reads the server-sent events of <c>GET /t/{topic}/live</c> and records when each post's token arrived. It only
/// searches the bytes, because thousands of pages share the machine with the ring.
/// </summary>
public sealed class OpenPage : IDisposable
{
    /// <summary>Enough for the event of a short post.</summary>
    private const int BufferBytes = 4096;

    private static readonly byte[] Marker = Encoding.ASCII.GetBytes(PostingClient.BodyStart);
    private static readonly int TokenBytes = LedgerJudge.NewToken().Length;

    private readonly ConcurrentDictionary<string, long> _seen = new(concurrencyLevel: 1, capacity: 0);
    private readonly HttpResponseMessage _answer;

    private OpenPage(HttpResponseMessage answer) => _answer = answer;

    /// <summary>The name of the node that serves the page.</summary>
    public string Node => _answer.Headers.GetValues("X-Connect-Node").First();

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

    /// <summary>When the post with this token arrived; null if it has not arrived.</summary>
    public long? SeenAt(string token) => _seen.TryGetValue(token, out var at) ? at : null;

    public void Dispose() => _answer.Dispose();

    private async Task ListenAsync(Stream events)
    {
        var (buffer, kept) = (new byte[BufferBytes], 0);
        try
        {
            while (await events.ReadAsync(buffer.AsMemory(kept)) is > 0 and var read)
                kept = Record(buffer.AsSpan(0, kept + read));
            End = "ended by the board";
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            End = e.GetBaseException().Message; // later posts count as missing
        }
    }

    /// <summary>Records the tokens, and moves the last bytes to the start, because they can be the first part of another one.</summary>
    /// <returns>The number of these bytes.</returns>
    private int Record(Span<byte> bytes)
    {
        var rest = bytes;
        var length = Marker.Length + TokenBytes;
        while (rest.IndexOf(Marker) is >= 0 and var at && at + length <= rest.Length)
        {
            _seen.TryAdd(Encoding.ASCII.GetString(rest.Slice(at + Marker.Length, TokenBytes)), Clock.Now);
            rest = rest[(at + length)..];
        }
        var last = rest[Math.Max(0, rest.Length - length)..];
        last.CopyTo(bytes);
        return last.Length;
    }
}
