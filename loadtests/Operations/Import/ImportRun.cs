using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Operations.Import;

/// <summary>Imports a forum into a new ring of three while guests read, after posts through the API under the same readers.</summary>
public sealed class ImportRun(RingUnderTest ring, CancellationToken cancel)
{
    public const int PagesPerSecond = 10,
        Writers = 64,
        PostingRounds = 3;

    /// <summary>Three new boards on two cores need this long to optimize their code. A cold API would flatter the import.</summary>
    private const int WarmUpSeconds = 35,
        PostingSeconds = 10;

    private const string Indexing = "still building its search index";

    private static readonly string Text = string.Join(' ', Enumerable.Repeat("ten letter", 30));

    private static readonly TimeSpan Timeout = TimeSpan.FromHours(1),
        PageTimeout = TimeSpan.FromSeconds(10),
        SearchInterval = TimeSpan.FromSeconds(2);

    /// <exception cref="MeasurementException">The import failed, or a node lacks posts.</exception>
    public static async Task<ImportNumbers> RunAsync(int posts, int port, CancellationToken cancel)
    {
        await using var temporary = new TemporaryRing();
        return await new ImportRun(await temporary.StartAsync(Engine.MariaDB, 3, port, cancel), cancel).MeasureAsync(posts);
    }

    private async Task<ImportNumbers> MeasureAsync(int posts)
    {
        var dump = Path.Combine(ring.Folder, "forum.sql.gz");
        new GeneratedForum(posts).Write(dump);
        using var api = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        var (read, written) = (await BoardTopic.CreateAsync(api, "Read", cancel), await BoardTopic.CreateAsync(api, "Posts", cancel));
        var (url, script) = ($"{ring.BoardUrl}/api/v1/topics/{written.Id}/posts", Wrk.Posting(ring.BoardToken, Text));
        await Wrk.RunAsync(url, script, Writers, WarmUpSeconds, cancel);
        var apiRate = 0.0;
        for (var round = 0; round < PostingRounds; round++)
        {
            var (posting, _) = await WhileReadingAsync(read, () => Wrk.RunAsync(url, script, Writers, PostingSeconds, cancel));
            apiRate = Math.Max(apiRate, posting.Rate);
        }

        var peak = 0.0;
        var (seconds, pages) = await WhileReadingAsync(read, async () =>
        {
            var began = Clock.Now;
            await ConnectCommand.ReadAsync(Timeout, ["import", dump, "--open", "--data", ring.Folder], watch: Watch, cancel: cancel);
            await Poll.UntilAsync("all nodes have all posts", () => AllHaveAsync(posts), cancel);
            return Clock.Milliseconds(began, Clock.Now) / 1000;
        });
        var searchSeconds = await SecondsUntilIndexedAsync();
        var web = ring.Nodes.Max(n => n.Process("web") is { } p ? ProcessUsage.MegabytesOf(p.Pid, "status", "VmHWM") : 0);
        var failed = pages.Samples.Count - pages.Outcomes[Outcome.Ok];
        return new(posts, seconds, searchSeconds, apiRate, peak, web, pages.Latency, failed);

        void Watch(int pid) => peak = Math.Max(peak, ProcessUsage.MegabytesOf(pid, "status", "VmHWM"));
    }

    private async Task<bool> AllHaveAsync(int posts)
    {
        foreach (var node in ring.Nodes)
            if (await node.CountAsync("post WHERE node = 0", cancel) != posts)
                return false;
        return true;
    }

    /// <summary>Indexing pauses during an import, and the page of the search says so.</summary>
    private async Task<double> SecondsUntilIndexedAsync()
    {
        using var http = PlainHttp.Connect(PageTimeout);
        var began = Clock.Now;
        foreach (var search in ring.Nodes.Select(node => $"{node.Settings.Web.Url}/search?q=nothing"))
            if (!await Poll.WithinAsync(Timeout, SearchInterval, () => IsCompleteAsync(search), cancel))
                throw new MeasurementException($"The index of {search} does not get complete.");
        return Clock.Milliseconds(began, Clock.Now) / 1000;

        async Task<bool> IsCompleteAsync(string search) =>
            !(await http.GetStringAsync(search, cancel)).Contains(Indexing, StringComparison.Ordinal);
    }

    /// <summary>Guests ask for the front page and a topic in turn.</summary>
    private async Task<(T Result, LoadResult Pages)> WhileReadingAsync<T>(BoardTopic topic, Func<Task<T>> work)
    {
        using var http = PlainHttp.Connect(PageTimeout);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var guests = Scenario.Create("guests", async request =>
        {
            using var page = await http.GetAsync(ring.BoardUrl + (request.Number % 2 == 0 ? "/" : $"/t/{topic.Id}"), cancel);
            return page.IsSuccessStatusCode ? Response.Ok() : Response.Fail($"{(int)page.StatusCode}");
        });
        var reading = LoadRunner.RunAsync(guests.WithLoad(LoadSimulation.Inject(PagesPerSecond, Timeout)), stop.Token);
        var working = work();
        await Task.WhenAny(working);
        await stop.CancelAsync();
        var pages = await reading;
        return (await working, pages);
    }
}
