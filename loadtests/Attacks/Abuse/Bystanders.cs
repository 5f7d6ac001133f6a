using System.Net;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>Ordinary guests and members, each with an address of their own. They use all that the attacker tries to use up.</summary>
internal sealed class Bystanders : IDisposable
{
    public const int ReadsPerSecond = 20,
        PostsPerSecond = 2;

    /// <summary>With this many, each member stays within the limit for posts, and each person reads 90 pages a minute.</summary>
    private const int Members = 7,
        Guests = 6;

    private const int FileBytes = 50_000;

    /// <summary>The kinds of requests repeat after this many. It has no factor in common with the number of people.</summary>
    private const int Cycle = 20;

    /// <summary>Every n-th request is an export. A multiple of <see cref="Cycle"/>.</summary>
    private const int ExportEvery = 100;

    private readonly List<Browser> _browsers = [];
    private readonly List<HttpClient> _writers = [];
    private string _file = "";
    private long _reads,
        _posts;

    private Bystanders(Guid topic) => Topic = topic;

    /// <summary>The topic that they read and post in.</summary>
    public Guid Topic { get; }

    public Ledger Ledger { get; } = new();

    public static async Task<Bystanders> CreateAsync(AbuseTarget target, CancellationToken cancel)
    {
        var people = new Bystanders((await target.NewTopicAsync("Abuse: ordinary people", cancel)).Id)
        {
            _file = await HostileContent.UploadAsync(target, FileBytes, cancel),
        };
        var members = new List<Member>();
        for (var i = 0; i < Members; i++)
            members.Add(await target.NewMemberAsync(cancel));
        foreach (var member in members)
        {
            var address = target.NewAddress();
            people._browsers.Add(await target.SignInAsync(member, address, cancel));
            people._writers.Add(PostingClient.Connect(target.Url, member.Token, address));
        }
        for (var i = 0; i < Guests; i++)
            people._browsers.Add(target.NewBrowser());
        return people;
    }

    /// <summary>Reads and posts for this time.</summary>
    public async Task<(LoadResult Reads, LoadResult Posts)> RunAsync(TimeSpan during, CancellationToken cancel)
    {
        var reads = RunAsync("reads", ReadAsync, ReadsPerSecond);
        var posts = RunAsync("posts", _ => PostAsync(), PostsPerSecond);
        return (await reads, await posts);

        // A late request is measured from its planned time. So lateness can only make the result worse.
        Task<LoadResult> RunAsync(string name, Func<ScenarioContext, Task<Response>> request, int rate) =>
            LoadRunner.RunAsync(
                Scenario.Create(name, request).WithMaxLateness(TimeSpan.MaxValue).WithLoad(LoadSimulation.Inject(rate, during)),
                cancel
            );
    }

    public void Dispose()
    {
        _browsers.ForEach(b => b.Dispose());
        _writers.ForEach(w => w.Dispose());
    }

    private Task<Response> PostAsync() =>
        new PostingClient(_writers[(int)(Interlocked.Increment(ref _posts) % Members)], Topic, Ledger).PostAsync(LedgerJudge.NewToken());

    private Task<Response> ReadAsync(ScenarioContext context)
    {
        var number = Interlocked.Increment(ref _reads);
        var isExport = number % ExportEvery == 0;
        var browser = _browsers[(int)(number % (isExport ? Members : _browsers.Count))];
        var (step, path) = (number % Cycle) switch
        {
            _ when isExport => ("export", "/account/export"),
            1 => ("download", _file),
            2 => ("search", "/search?q=measured"),
            3 => ("live stream", $"/t/{Topic}/live"),
            var other when other % 3 == 0 => ("front page", "/"),
            _ => ("topic", $"/t/{Topic}?end=1"),
        };
        return context.StepAsync(step, () => GetAsync(browser, path));
    }

    private static async Task<Response> GetAsync(Browser browser, string path)
    {
        var until = path.EndsWith("/live", StringComparison.Ordinal)
            ? HttpCompletionOption.ResponseHeadersRead
            : HttpCompletionOption.ResponseContentRead;
        using var answer = await browser.Http.GetAsync(path, until);
        return answer.StatusCode == HttpStatusCode.OK ? Response.Ok() : Response.Fail($"{(int)answer.StatusCode}");
    }
}
