using System.Collections.Concurrent;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Live;

/// <summary>The time from a post on one node to its event on open pages of other nodes.</summary>
/// <param name="From">The node on which the posts are made.</param>
/// <param name="To">The number of open pages that each node serves.</param>
/// <param name="Balancers">The number of load balancers through which the pages are opened; 0 if they connect to the boards.</param>
/// <param name="Arrival">From the time a post was due to its event, in ms, for each post and page.</param>
/// <param name="AfterAcknowledgement">From the author's answer to the event, in ms. Negative if the event came first.</param>
/// <param name="Missing">Events of acknowledged posts that did not arrive in time, counted for each page.</param>
/// <param name="Posting">The posting client's results.</param>
/// <param name="RawArrivals">The last arrival of each post in ms, in the order of posting, separated by spaces.</param>
public sealed record LiveNumbers(
    string From,
    IReadOnlyDictionary<string, int> To,
    int Balancers,
    int Posts,
    double PerSecond,
    Summary Arrival,
    Summary AfterAcknowledgement,
    int Missing,
    LoadResult Posting,
    string RawArrivals
)
{
    public int Pages => To.Values.Sum();

    public IReadOnlyList<Verdict> Verdicts =>
        [
            Pages == 1
                ? new("p99 from POST to the event on another node's page, ms", 300, Arrival.Count > 0 ? Arrival.P99 : null)
                : new($"p99 from POST to the event on {Pages:n0} pages, ms", 1000, Arrival.Count > 0 ? Arrival.P99 : null),
            new("acknowledged posts without an event", 0, Missing),
        ];

    public string Body() =>
        $"{Posts} posts, {PerSecond:0.##} a second, to the board of {From}. "
        + $"Open pages of guests, all on the same topic: {string.Join(", ", To.Select(n => $"{n.Value:n0} on {n.Key}"))}. "
        + $"Load balancers between them and the boards: {Balancers}. There is no other load.\n\n"
        + SummaryTable.Of(
            "ms",
            ("from the POST (planned send time) to the event", Arrival),
            ("from the response to the author to the event", AfterAcknowledgement),
            ("from the POST to the response to the author", Posting.Latency)
        );
}

/// <summary>Measures the delay of live updates.</summary>
/// <param name="to">The nodes on which pages are opened, in turn, if there are no <paramref name="balancers"/>.</param>
/// <param name="balancers">The number of load balancers through which pages are opened. The first is that of the ring.</param>
public sealed class LiveRun(RingUnderTest ring, string from, IReadOnlyList<string> to, int balancers)
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(10);

    public async Task<LiveNumbers> RunAsync(int open, int posts, double perSecond, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        await daemons.HealthyAsync(TimeSpan.FromSeconds(60), cancel);
        using var http = PostingClient.Connect(ring[from].Settings.Web.Url, ring.BoardToken);
        var topic = await BoardTopic.CreateAsync(http, "Live", cancel);
        await daemons.HealthyAsync(TimeSpan.FromSeconds(60), cancel);
        using var further = new FurtherBalancers(ring);
        List<string> urls = balancers == 0 ? [.. to.Select(node => ring[node].Settings.Web.Url)] : [ring.BoardUrl];
        while (urls.Count < balancers)
            urls.Add(await further.StartAsync(cancel));
        using var opened = new OpenPages();
        await opened.OpenAsync(urls, topic.Id, open, cancel);
        List<OpenPage> pages = [.. opened.All];

        var ledger = new Ledger();
        var client = new PostingClient(http, topic.Id, ledger);
        var due = new ConcurrentDictionary<string, long>();
        var began = Clock.Now;
        var load = await LoadRunner.RunAsync(
            Scenario
                .Create("posts on one node", context =>
                {
                    var token = LedgerJudge.NewToken();
                    due[token] = context.Due;
                    return client.PostAsync(token);
                })
                .WithWarmUp(WarmUp)
                .WithLoad(LoadSimulation.Inject(perSecond, WarmUp + TimeSpan.FromSeconds(posts / perSecond))),
            cancel
        );

        var counted = ledger.Acknowledged.Where(a => due[a.Token] >= Clock.After(began, WarmUp)).OrderBy(a => due[a.Token]).ToArray();
        var deadline = Clock.After(Clock.Now, ArrivalTimeout);
        // The latest post first, so that waiting takes little processor time from the ring.
        while (Enumerable.Reverse(counted).Any(a => pages.Any(p => p.SeenAt(a.Token) is null)) && Clock.Now < deadline)
            await Task.Delay(50, cancel);
        foreach (var ((node, end), count) in pages.Where(p => p.End is not null).CountBy(p => (p.Node, p.End)))
            Console.WriteLine($"{count:n0} streams of {node} are closed: {end}");
        var seen = counted
            .Select(a => (Due: due[a.Token], a.At, Seen: pages.Select(p => p.SeenAt(a.Token)).OfType<long>().ToArray()))
            .ToArray();
        return new(
            from,
            new SortedDictionary<string, int>(pages.CountBy(p => p.Node).ToDictionary(), StringComparer.Ordinal),
            balancers,
            counted.Length,
            perSecond,
            Summary.Of(seen.SelectMany(s => s.Seen.Select(at => Clock.Milliseconds(s.Due, at)))),
            Summary.Of(seen.SelectMany(s => s.Seen.Select(at => Clock.Milliseconds(s.At, at)))),
            seen.Sum(s => pages.Count - s.Seen.Length),
            load,
            string.Join(' ', seen.Select(s => s.Seen.Length > 0 ? Clock.Milliseconds(s.Due, s.Seen.Max()).ToString("0.##") : "none"))
        );
    }
}
