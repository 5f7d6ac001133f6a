using System.Net;
using System.Text.RegularExpressions;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Pages;

/// <summary>Fills one node with years of discussion, and measures the start of its board and its pages.</summary>
public sealed partial class PagesRun(RingUnderTest ring, BigBoard board, int requests, int constantPort, TextWriter progress)
{
    private const int WarmUp = 15;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60),
        IndexTimeout = TimeSpan.FromMinutes(30);

    private readonly Random _random = new(2026);
    private readonly string _url = ring.Nodes[0].Settings.Web.Url;
    private int _asked;

    public async Task<PagesNumbers> RunAsync(int topics, int posts, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        var engine = (await daemons.HealthyAsync(Timeout, cancel)).Nodes[0].Engine;
        var began = Clock.Now;
        await board.FillAsync(ring.Nodes[0], progress, cancel);
        var filled = Clock.Milliseconds(began, Clock.Now) / 1000;
        // The running board would read these posts in order of arrival, and answer 503 until it has them all. A start is faster.
        await RestartAsync("after the posts were inserted", cancel);
        using var newcomer = Reader();
        using var guest = Reader();
        using var member = Reader();
        using var thorough = Reader();
        using var program = Reader();
        var token = $"connect_{Guid.NewGuid():N}";
        var password = await newcomer.SignUpAsync("reader", cancel);
        await board.AddMemberAsync(ring.Nodes[0], 1, 0.3, "reader", token, cancel);
        await board.AddMemberAsync(ring.Nodes[0], 2, 1, "reader", $"connect_{Guid.NewGuid():N}", cancel);
        await progress.WriteLineAsync($"inserted in {filled:0} s");

        // The search index has just begun to read all these posts.
        var starts = new List<BoardStart> { await RestartAsync("while posts are indexed", cancel) };
        await member.SignInAsync("person1", password, cancel);
        await thorough.SignInAsync("person2", password, cancel);
        program.Http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        var pages = new List<PageTimes>();
        await ReadAsync("front page while posts are indexed", member, () => "/");
        began = Clock.Now;
        while (!(await member.TextAsync($"/search?q={board.LastWord}", cancel)).Contains("<mark>", StringComparison.Ordinal))
        {
            if (Clock.Milliseconds(began, Clock.Now) > IndexTimeout.TotalMilliseconds)
                throw new MeasurementException($"The last post cannot be found after {IndexTimeout.TotalMinutes:0} minutes.");
            await Task.Delay(500, cancel);
        }
        var indexed = Clock.Milliseconds(began, Clock.Now) / 1000;
        await progress.WriteLineAsync($"in the search index {indexed:0} s later");
        starts.Add(await RestartAsync("with a complete index", cancel));

        var big = $"/t/{board.BigTopic}";
        await ReadAsync("front page", member, () => "/");
        var earlier = await LaterPagesAsync(member, "/", cancel);
        await ReadAsync("front page, later pages", member, () => Any(earlier));
        await ReadAsync("unread topics", member, () => "/unread");
        await ReadAsync("unread topics of somebody who read everything", thorough, () => "/unread");
        await ReadAsync("next unread post", member, () => "/unread?handler=next");
        await ReadAsync("list of channels", member, () => "/channels");
        await ReadAsync("a channel", member, () => $"/c/{Channel()}");
        var cursors = await LaterPagesAsync(member, $"/c/{Channel()}", cancel);
        await ReadAsync("a channel, later pages", member, () => Any(cursors));
        await ReadAsync("any topic", member, () => $"/t/{Any(board.Topics)}");
        await ReadAsync("a long topic, first page", member, () => $"/t/{Any(board.LongTopics)}");
        await ReadAsync("a long topic, at a number", member, () => $"/t/{Any(board.LongTopics)}?number={_random.Next(1, posts / 200)}");
        await ReadAsync("a long topic, last page", member, () => $"/t/{Any(board.LongTopics)}?end=1");
        await ReadAsync("the big topic, first page", member, () => big);
        await ReadAsync("the big topic, somewhere in the middle", member, () => $"{big}?at={Any(board.BigTopicSamples)}");
        await ReadAsync("the big topic, at a day", member, () =>
            $"{big}?date={DateTime.UtcNow.AddDays(-_random.Next(1, 1000)):yyyy-MM-dd}"
        );
        await ReadAsync("the big topic, last page", member, () => big + "?end=1");
        await ReadAsync("a profile", member, () => $"/u/{Any(board.People)}");
        await ReadAsync("people", member, () => "/people");
        await ReadAsync("notifications", member, () => "/notifications");
        await ReadAsync("private messages", member, () => "/messages");
        await ReadAsync("drafts", member, () => "/drafts");
        await ReadAsync("search: a common word", member, () => $"/search?q={board.WordAt(_random.Next(40))}");
        await ReadAsync("search: a rare word", member, () => $"/search?q={board.WordAt(4000 + _random.Next(2000))}");
        await ReadAsync("search: two common words", member, () =>
            $"/search?q={board.WordAt(_random.Next(40))}+{board.WordAt(_random.Next(40))}"
        );
        await ReadAsync("search: two rare words", member, () =>
            $"/search?q={board.WordAt(3000 + _random.Next(1000))}+{board.WordAt(4000 + _random.Next(1000))}"
        );
        await ReadAsync("search in the big topic", member, () => $"/search?topic={board.BigTopic}&q={board.WordAt(_random.Next(4000))}");
        await ReadAsync("front page, guest", guest, () => "/");
        await ReadAsync("any topic, guest", guest, () => $"/t/{Any(board.Topics)}");
        await ReadAsync("feed of the board", guest, () => "/feed");
        await ReadAsync("feed of a topic", guest, () => $"/t/{Any(board.Topics)}/feed");
        await ReadAsync("API: topics", program, () => "/api/v1/topics");
        await ReadAsync("API: topics of a channel", program, () => $"/api/v1/channels/{Channel()}/topics");
        await ReadAsync("API: posts of a topic", program, () => $"/api/v1/topics/{Any(board.Topics)}/posts");
        await ReadAsync("API: notifications", program, () => "/api/v1/notifications");
        var memory = ProcessUsage.KilobytesOf(Web().Pid, "status", "VmRSS") / 1000;

        var hot = new List<HotPage>();
        foreach (var encoding in (string[])["br", "identity"])
            hot.Add(await HotPageRun.RunAsync(ring.Nodes[0], big + "?end=1", encoding, constantPort, cancel));
        var index = new FileInfo(ring.Nodes[0].Settings.Resolve(ring.Nodes[0].Settings.Web.SearchFile)).Length / 1_000_000;
        return new(engine, topics, posts, board.BigTopicPosts, filled, indexed, index, memory, starts, pages, hot);

        async Task ReadAsync(string kind, Browser reader, Func<string> address)
        {
            var (took, sizes) = (new List<double>(), new List<double>());
            for (var i = 0; i < requests + WarmUp; i++)
            {
                var path = address();
                var since = Clock.Now;
                // A new address for each request, so that cached pages are not used.
                using var answer = await reader.Http.GetAsync(
                    $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}n={++_asked}",
                    cancel
                );
                var size = (await answer.Content.ReadAsByteArrayAsync(cancel)).Length;
                if (!answer.IsSuccessStatusCode)
                    throw new MeasurementException($"{path} answered {(int)answer.StatusCode}.");
                if (i < WarmUp)
                    continue;
                took.Add(Clock.Milliseconds(since, Clock.Now));
                sizes.Add(size);
            }
            var times = new PageTimes(
                kind,
                Summary.Of(took),
                (int)new Percentiles(sizes)[50],
                string.Join(' ', took.Select(t => t.ToString("0.#")))
            );
            pages.Add(times);
            await progress.WriteLineAsync($"{kind}: median {times.Latency.P50:0.0}, p99 {times.Latency.P99:0.0} ms");
        }
    }

    private string Channel() => BigBoard.SlugOf(_random.Next(BigBoard.Channels));

    private T Any<T>(IReadOnlyList<T> of) => of[_random.Next(of.Count)];

    private Browser Reader() => new(_url, Timeout);

    private RingProcess Web() =>
        ring.Nodes[0].Process("web") ?? throw new MeasurementException($"The board of {ring.Nodes[0].Name} is not running.");

    /// <summary>Kills the board and starts it again.</summary>
    private async Task<BoardStart> RestartAsync(string when, CancellationToken cancel)
    {
        var (node, killed) = (ring.Nodes[0], Web());
        killed.Send(KillSignal.Kill);
        var starting = ConnectCommand.RunAsync(Timeout, cancel, "start", node.Name, "--no-wait", "--data", ring.Folder);
        using var reader = Reader();
        var deadline = Clock.After(Clock.Now, Timeout);
        double? ready = null,
            page = null;
        while (ready is null || page is null)
        {
            if (Clock.Now > deadline)
                throw new MeasurementException($"The board did not start within {Timeout.TotalSeconds:0} s.");
            await Task.Delay(10, cancel);
            if (node.Process("web") is not { } started || started == killed)
                continue;
            ready ??= await AnswersAsync("/health/ready") ? Seconds(started) : null;
            page ??= await AnswersAsync("/") ? Seconds(started) : null;
        }
        await starting;
        await progress.WriteLineAsync($"started {when}: first page after {page:0.0} s, ready after {ready:0.0} s");
        return new(when, page.Value, ready.Value);

        static double Seconds(RingProcess process) => Clock.Milliseconds(process.StartedAt, Clock.Now) / 1000;

        async Task<bool> AnswersAsync(string path)
        {
            try
            {
                using var answer = await reader.Http.GetAsync(path, cancel);
                return answer.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }

    /// <summary>The addresses of the pages after a list of topics, found by following its links.</summary>
    private static async Task<List<string>> LaterPagesAsync(Browser reader, string first, CancellationToken cancel)
    {
        var found = new List<string>();
        for (
            var page = first;
            found.Count < 40 && Next().Match(await reader.TextAsync(page, cancel)) is { Success: true } next;
            found.Add(page)
        )
            page = WebUtility.HtmlDecode(next.Groups[1].Value);
        return found.Count > 0 ? found : throw new MeasurementException($"{first} has only one page.");
    }

    [GeneratedRegex("<a rel=\"next\" href=\"([^\"]+)\"")]
    private static partial Regex Next();
}
