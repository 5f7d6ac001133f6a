using System.Collections.Concurrent;
using System.Net;
using Connect.LoadTests.Ring;
using Connect.Node;

namespace Connect.LoadTests.Performance.Live;

/// <summary>Many open pages of one topic, from many addresses.</summary>
public sealed class OpenPages : IDisposable
{
    /// <summary>So few that a board and its load balancer do not slow down the address.</summary>
    private const int PagesOfOneAddress = 25;

    /// <summary>The number of addresses that open their pages at the same time.</summary>
    private const int OpeningAtOnce = 32;

    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(10);
    private static readonly IPAddress FirstAddress = IPAddress.Parse("127.0.2.1");

    private readonly ConcurrentQueue<HttpClient> _clients = new();
    private readonly ConcurrentQueue<OpenPage> _pages = new();

    public IReadOnlyCollection<OpenPage> All => _pages;

    /// <param name="urls">Boards or load balancers on this machine. They get the same number of pages.</param>
    /// <exception cref="MeasurementException">A page was refused.</exception>
    public async Task OpenAsync(IReadOnlyList<string> urls, Guid topic, int count, CancellationToken cancel)
    {
        var groups = Enumerable
            .Range(0, count)
            .GroupBy(i => urls[i % urls.Count])
            .SelectMany(pages => pages.Chunk(PagesOfOneAddress).Select(some => (Url: pages.Key, Count: some.Length)));
        try
        {
            await Parallel.ForEachAsync(
                groups.Index(),
                new ParallelOptions { MaxDegreeOfParallelism = OpeningAtOnce, CancellationToken = cancel },
                async (group, stop) =>
                {
                    var http = Connect(group.Item.Url, SourceAddress.After(FirstAddress, group.Index));
                    for (var i = 0; i < group.Item.Count; i++)
                        _pages.Enqueue(await OpenPage.OpenAsync(http, topic, stop));
                }
            );
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            throw new MeasurementException(
                $"Only {_pages.Count:n0} of {count:n0} pages could be opened: {e.Message} Each page needs one open file of this program "
                    + "and two of a load balancer. Raise ulimit -Hn, or use more --balancers.",
                e
            );
        }
    }

    public void Dispose()
    {
        foreach (var page in _pages)
            page.Dispose();
        foreach (var client in _clients)
            client.Dispose();
    }

    private HttpClient Connect(string url, IPAddress from)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            MaxResponseDrainSize = 0,
        };
        var http = new HttpClient(handler.From(from).WrapSocketErrors()) { BaseAddress = new(url), Timeout = OpenTimeout };
        http.DefaultRequestHeaders.Accept.ParseAdd("text/event-stream");
        _clients.Enqueue(http);
        return http;
    }
}
