using System.Net;
using System.Text.RegularExpressions;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Scenarios;

/// <summary>Simulated people who read pages. Every fourth page is the front page, and the others are random topics on it.</summary>
internal sealed partial class PageReaders : IDisposable
{
    private const int FrontPageEvery = 4,
        People = 20;

    /// <summary>Boards of earlier releases accept only 10 sign-ups per minute from one address.</summary>
    private const int MembersFromOneAddress = 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30),
        TopicsTimeout = TimeSpan.FromSeconds(10),
        TopicsPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Longer than a minute, because failed attempts count for the limit on sign-ups.</summary>
    private static readonly TimeSpan SignUpTimeout = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan SignUpPause = TimeSpan.FromSeconds(2);

    private readonly List<Browser> _browsers = [];
    private IReadOnlyList<string> _topics = [];
    private long _read = -1;

    private PageReaders() { }

    /// <summary>Signs up the members of a scenario, and finds topics.</summary>
    /// <exception cref="MeasurementException">The board does not answer, has no topics, or does not accept new members.</exception>
    public static async Task<PageReaders> CreateAsync(LoadTarget target, bool signedIn, CancellationToken cancel)
    {
        var readers = new PageReaders();
        try
        {
            var people = signedIn && target.Ring is null ? MembersFromOneAddress : People;
            for (var i = 0; i < people; i++)
            {
                var browser = new Browser(target.Url, Timeout);
                readers._browsers.Add(browser);
                if (signedIn)
                    await SignUpAsync(browser, target.Ring, i, cancel);
            }
            readers._topics = target.Topics ?? await TopicsAsync(readers._browsers[0], target.Url, cancel);
            return readers;
        }
        catch
        {
            readers.Dispose();
            throw;
        }
    }

    /// <summary>Requests one page as the person of this copy, or else as the next one. A person stays on one node, so a copy that changed
    /// between people would make all wait for the slowest node.</summary>
    public Task<Response> ReadAsync(ScenarioContext context)
    {
        var number = Interlocked.Increment(ref _read);
        var browser = _browsers[(int)((context.Copy ?? number) % _browsers.Count)];
        return number % FrontPageEvery == 0
            ? context.StepAsync("front page", () => PageAsync(browser, "/"))
            : context.StepAsync("topic", () => PageAsync(browser, _topics[Random.Shared.Next(_topics.Count)]));
    }

    public void Dispose() => _browsers.ForEach(b => b.Dispose());

    /// <summary>The topics on the front page. On a new board, they may not have reached every node yet.</summary>
    public static async Task<string[]> TopicsAsync(Browser browser, string url, CancellationToken cancel)
    {
        var deadline = Clock.After(Clock.Now, TopicsTimeout);
        while (true)
        {
            var (status, page) = await browser.PageAsync("/", cancel);
            string[] topics = [.. TopicLink().Matches(page).Select(m => m.Groups[1].Value).Distinct()];
            if (topics.Length > 0)
                return topics;
            if (Clock.Now > deadline)
                throw new MeasurementException(
                    status == HttpStatusCode.OK
                        ? $"The front page of {url} shows no topics. Create one first."
                        : $"The front page of {url} answers with status {(int)status}. Try again when it opens in a browser."
                );
            await Task.Delay(TopicsPause, cancel);
        }
    }

    private static async Task SignUpAsync(Browser browser, RingUnderTest? ring, int number, CancellationToken cancel)
    {
        var deadline = Clock.After(Clock.Now, SignUpTimeout);
        while (true)
        {
            try
            {
                await SignUpOnceAsync(browser, ring, number, cancel);
                browser.ForgetLastWrite(); // otherwise a page would be more work on a ring than on a single node
                return;
            }
            catch (MeasurementException) when (browser.WasBusy && Clock.Now < deadline)
            {
                await Task.Delay(SignUpPause, cancel);
            }
        }
    }

    /// <summary>Uses a new name, because a failed attempt may have created its account.</summary>
    private static async Task SignUpOnceAsync(Browser browser, RingUnderTest? ring, int number, CancellationToken cancel)
    {
        var name = $"load-{Guid.NewGuid().ToString("N")[..12]}";
        if (ring is null)
            await browser.SignUpAsync(name, cancel);
        else // Each member has an address of their own, like real people.
            await browser.SignUpAsync(name, cancel, ring.Nodes[number % ring.Nodes.Count].Settings.Web.Url, $"10.99.0.{number + 1}");
    }

    private static async Task<Response> PageAsync(Browser browser, string path)
    {
        using var answer = await browser.Http.GetAsync(path);
        var response = answer.StatusCode == HttpStatusCode.OK ? Response.Ok() : Response.Unexpected((int)answer.StatusCode);
        return response with { Node = NodeHeader.Of(answer) };
    }

    [GeneratedRegex("href=\"(/t/[^\"?#]+)")]
    private static partial Regex TopicLink();
}
