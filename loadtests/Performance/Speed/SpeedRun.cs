using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Speed;

/// <summary>Measures how many pages and posts one node can serve, in turns with what each is compared with.</summary>
public sealed class SpeedRun(RingUnderTest ring, TextWriter progress, CancellationToken cancel) : IDisposable
{
    public const int Rounds = 3;

    /// <summary>The connections that request pages, and those that post.</summary>
    public const int Readers = 32,
        Writers = 64;

    /// <summary>The rate of the posts in another topic.</summary>
    public const int PostsPerSecond = 50;

    /// <summary>The length of turns. Everything together takes about three minutes.</summary>
    private const int TurnSeconds = 3,
        ShortSeconds = 1;

    /// <summary>The runtime optimizes code only after it has run for some seconds.</summary>
    private const int WarmUpSeconds = 8;

    /// <summary>What browsers send.</summary>
    private const string Encodings = "gzip, deflate, br, zstd";

    private const string Text = "A short reply of one or two sentences, as most replies are. It mentions nobody and has no link.";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60),
        LongestRest = TimeSpan.FromSeconds(8);

    private readonly BigBoard _board = new(topics: 1500, posts: 6000, bigTopicPosts: 300);
    private readonly RingMember _node = ring.Nodes[0];
    private readonly HttpClient _api = PostingClient.Connect(ring.Nodes[0].Settings.Web.Url, ring.BoardToken);
    private readonly List<string> _cookies = [];
    private readonly List<double> _elsewhere = [];

    private string Url => _node.Settings.Web.Url;

    /// <param name="rates">Of the posts in another topic.</param>
    public static IReadOnlyList<string> VoidOf(IReadOnlyList<double> rates) =>
        rates.Min() < 0.9 * PostsPerSecond ? [$"only {rates.Min():0} posts per second arrived elsewhere"] : [];

    /// <exception cref="MeasurementException">A request failed, or an acknowledged post is missing.</exception>
    public async Task<SpeedNumbers> RunAsync(int constantPort)
    {
        using var daemons = new DaemonApi(ring);
        var engine = (await daemons.HealthyAsync(Timeout, cancel)).Nodes[0].Engine;
        var pages = await ReadAsync(await PrepareAsync(), constantPort);
        return new(engine, pages, await PostAsync(await BoardTopic.CreateAsync(_api, "Posts", cancel)), _elsewhere);
    }

    public void Dispose() => _api.Dispose();

    /// <summary>Waits until the node uses less than a fifth of a core. After its turn, it still compiles code or indexes posts.</summary>
    private async Task RestAsync()
    {
        var look = TimeSpan.FromMilliseconds(250);
        for (var end = Clock.After(Clock.Now, LongestRest); Clock.Now < end; )
        {
            var before = TicksOf(PidOf("web")).Sum();
            await Task.Delay(look, cancel);
            if (TicksOf(PidOf("web")).Sum() - before < ProcessUsage.TicksPerSecond * look.TotalSeconds / 5)
                return;
        }
        await progress.WriteLineAsync($"{Url} is still busy, which slows the next turn");
    }

    /// <summary>Fills the board, and signs its members in.</summary>
    private async Task<Kind[]> PrepareAsync()
    {
        await _board.FillAsync(_node, progress, cancel);
        var password = await _board.AddReadersAsync(_node, cancel);
        for (var i = 0; i < BigBoard.Accounts; i++)
        {
            using var browser = new Browser(Url, Timeout);
            await browser.SignInAsync($"person{i}", password, cancel, address: $"10.99.1.{i + 1}");
            _cookies.Add(browser.CookieHeader);
        }
        await progress.WriteLineAsync($"{_cookies.Count} members have signed in");
        var elsewhere = new PostingClient(_api, (await BoardTopic.CreateAsync(_api, "Elsewhere", cancel)).Id, new Ledger());
        var (topic, front, channel, one) = ($"{Url}/t/{_board.BigTopic}", $"{Url}/", $"{Url}/c/{BigBoard.SlugOf(0)}", _cookies[..1]);
        return
        [
            new(SpeedNumbers.GuestTopic, topic, []) { HasConstant = true },
            new(SpeedNumbers.MemberTopic, topic, _cookies),
            new(SpeedNumbers.BalancedGuestTopic, $"{ring.BoardUrl}/t/{_board.BigTopic}", []),
            new(SpeedNumbers.MemberFront, front, _cookies),
            new(SpeedNumbers.MemberChannel, channel, _cookies),
            new(SpeedNumbers.OneMemberTopic, topic, one),
            new(SpeedNumbers.OneMemberFront, front, one),
            new(SpeedNumbers.OneMemberChannel, channel, one),
            new(SpeedNumbers.GuestTopicWhilePosting, topic, [], elsewhere) { HasConstant = true },
            new(SpeedNumbers.MemberTopicWhilePosting, topic, _cookies, elsewhere),
            new(SpeedNumbers.MemberFrontWhilePosting, front, _cookies, elsewhere),
        ];
    }

    private async Task<List<Comparison>> ReadAsync(Kind[] kinds, int constantPort)
    {
        var copies = new List<byte[]>();
        foreach (var kind in kinds)
        {
            var seconds = kind.Cookies.Count == 1 || kind.Posts is not null ? ShortSeconds : TurnSeconds;
            await TurnAsync(kind, copies.Count < 2 ? WarmUpSeconds : seconds, counts: false);
            copies.Add(await CopyAsync(kind, Encodings));
        }
        using var constant = await ConstantPages.StartAsync(constantPort, copies, cancel);
        var ofGuests = Wrk.Reading(Encodings, []);
        await Wrk.RunAsync(constant.UrlOf(0), ofGuests, Readers, TurnSeconds, cancel);
        var pages = kinds.Select((k, i) => new Comparison(k.Name, copies[i].Length, [], [])).ToList();
        foreach (var (_, i, kind) in kinds.InTurns(Rounds))
        {
            await RestAsync(); // the posts of the turn before must not slow a quiet one
            pages[i].Board.Add(await TurnAsync(kind, TurnSeconds, counts: true));
            if (kind.HasConstant)
                pages[i].Baseline.Add((await TimedAsync(constant.Pid, constant.UrlOf(i), ofGuests, Readers, ShortSeconds)).Turn);
            await progress.WriteLineAsync($"{kind.Name}: {pages[i].Board[^1].Rate:n0}/s, p99 {pages[i].Board[^1].P99:0.0} ms");
        }
        // A member whose session had ended would have got the page for guests.
        foreach (var cookie in _cookies)
            await CheckSignedInAsync(cookie);
        return [.. pages.Select(page => page.Baseline.Count > 0 ? page : page with { Baseline = pages[0].Board })];
    }

    /// <param name="counts">False for a warm-up.</param>
    private async Task<Turn> TurnAsync(Kind kind, int seconds, bool counts)
    {
        var reading = TimedAsync(PidOf("web"), kind.Url, Wrk.Reading(Encodings, kind.Cookies), Readers, seconds);
        if (kind.Posts is null)
            return (await reading).Turn;
        var (sent, began) = (new List<Task<Response>>(), Clock.Now);
        for (; !reading.IsCompleted; await Task.Delay(1000 / PostsPerSecond, cancel))
            while (sent.Count < Clock.Milliseconds(began, Clock.Now) * PostsPerSecond / 1000)
                sent.Add(kind.Posts.PostAsync($"{Guid.NewGuid():N}"));
        if (counts)
            _elsewhere.Add(sent.Count(p => p is { IsCompleted: true, Result.Outcome: Outcome.Ok }) / (double)seconds);
        await Task.WhenAll(sent);
        return (await reading).Turn;
    }

    /// <summary>The rows come first, because the board indexes posts for the search after their turn.</summary>
    private async Task<Comparison> PostAsync(BoardTopic topic)
    {
        var posts = new Comparison("posts", Text.Length, [], []);
        for (var round = 0; round < Rounds; round++)
        {
            var before = TicksOf(PidOf("web"));
            var (rows, seconds) = await SingleRows.InsertAsync(_node, Text, Writers, TimeSpan.FromSeconds(TurnSeconds), cancel);
            posts.Baseline.Add(TurnOf(rows, seconds, null, before, TicksOf(PidOf("web"))));
        }
        var acknowledged = (await PostAsync(topic, WarmUpSeconds)).Requests;
        for (var round = 0; round < Rounds; round++)
        {
            var (turn, requests) = await PostAsync(topic, TurnSeconds);
            posts.Board.Add(turn);
            acknowledged += requests;
        }
        await ReportAsync(posts);
        var saved = await _node.CountAsync($"post WHERE topic_id = x'{topic.Id:N}'", cancel) - 1;
        return saved >= acknowledged
            ? posts
            : throw new MeasurementException($"{acknowledged} posts were acknowledged, but {saved} exist.");
    }

    private Task<(Turn Turn, long Requests)> PostAsync(BoardTopic topic, int seconds) =>
        TimedAsync(PidOf("web"), $"{Url}/api/v1/topics/{topic.Id}/posts", Wrk.Posting(ring.BoardToken, Text), Writers, seconds);

    private async Task<(Turn Turn, long Requests)> TimedAsync(int server, string url, string script, int connections, int seconds)
    {
        var before = TicksOf(server);
        var result = await Wrk.RunAsync(url, script, connections, seconds, cancel);
        return (TurnOf(result.Requests, result.Seconds, result.P99, before, TicksOf(server)), result.Requests);
    }

    private static Turn TurnOf(long count, double seconds, double? p99, long[] before, long[] after)
    {
        var each = after.Zip(before, (a, b) => (a - b) * 1e6 / ProcessUsage.TicksPerSecond / count).ToArray();
        return new(count / seconds, p99, each[0], each[1], each[2]);
    }

    /// <summary>The processor times of a web server, the database server and the daemon.</summary>
    private long[] TicksOf(int server) =>
        Array.ConvertAll([server, PidOf("mysql"), PidOf("daemon")], pid =>
            ProcessUsage.TryRead(pid)?.CpuTicks ?? throw new MeasurementException($"Process {pid} has ended.")
        );

    private int PidOf(string part) => _node.Running([part])[0].Pid;

    private Task<byte[]> CopyAsync(Kind kind, string encodings) =>
        PlainHttp.CopyAsync(kind.Url, encodings, kind.Cookies.FirstOrDefault(), cancel);

    private async Task CheckSignedInAsync(string cookie)
    {
        if ((await PlainHttp.CopyAsync($"{Url}/channels", "identity", cookie, cancel)).AsSpan().IndexOf("/signout"u8) < 0)
            throw new MeasurementException("A member is not signed in any more.");
    }

    private Task ReportAsync(Comparison c) =>
        progress.WriteLineAsync($"{c.Kind}: {c.Rate:n0}/s, p99 {c.P99:0.0} ms; beside it {c.Baseline.Median(t => t.Rate):n0}/s");

    /// <param name="Cookies">Of the members who read in turn; none for guests.</param>
    /// <param name="Posts">Posts at the same time, if it is not null.</param>
    private sealed record Kind(string Name, string Url, List<string> Cookies, PostingClient? Posts = null)
    {
        /// <summary>The baseline is a constant page, instead of the first kind.</summary>
        public bool HasConstant { get; init; }
    }
}
