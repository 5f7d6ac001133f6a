using System.Net;
using Connect.LoadTests.Load;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Crawlers;

/// <summary>Crawlers that pose as browsers, ignore <c>Retry-After</c>, follow links to the sign-in, and send invalid cookies.</summary>
internal sealed class CrawlerCrowd : IDisposable
{
    /// <summary>The detail of a served sign-in page. It is cheap, so it does not count as a page that guests got.</summary>
    public const string SignInPage = "sign-in page";

    private const string Headers =
        "User-Agent: Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36\r\n"
        + "Accept: text/html\r\nAccept-Language: en\r\nAccept-Encoding: gzip\r\n";

    private static readonly IPAddress First = IPAddress.Parse("127.1.0.1");

    private readonly CrawlerAddress[] _addresses;
    private readonly Guid[] _topics;
    private readonly List<Guid> _people;
    private readonly string _cookie;
    private int _visited;

    /// <param name="cookie">A valid session. Its copies differ in the middle, so the board must check each of them completely.</param>
    public CrawlerCrowd(string url, int addresses, BoardSamples samples, string cookie)
    {
        var board = IPEndPoint.Parse(new Uri(url).Authority);
        _addresses = [.. Enumerable.Range(0, addresses).Select(i => new CrawlerAddress(SourceAddress.After(First, i), board))];
        _topics = [.. samples.Topics.Shuffle()];
        _people = samples.People[CrowdMembers.First..^CrowdMembers.First];
        _cookie = cookie;
    }

    private Guid NextTopic => _topics[Interlocked.Increment(ref _visited) % _topics.Length];

    /// <summary>One request: 70 % topics, 15 % profiles, 5 % searches and 10 % sign-in pages. Half of the addresses send cookies.</summary>
    public async Task<Response> AskAsync(ScenarioContext context)
    {
        var random = Random.Shared;
        var (address, kind) = (random.Next(_addresses.Length), random.Next(100));
        var path = kind switch
        {
            < 10 => $"/signin?returnUrl=%2Ft%2F{NextTopic}",
            < 15 => $"/search?q={GeneratedText.WordAt(random.Next(100, 6000))}",
            < 30 => $"/u/{_people[random.Next(_people.Count)]}",
            _ => $"/t/{NextTopic}",
        };
        var cookie = address % 2 == 0 ? "" : $"Cookie: connect={_cookie[..100]}{random.Next():x8}{_cookie[108..]}\r\n";
        var response = await _addresses[address].GetAsync(path, Headers + cookie, context.Ending);
        return kind < 10 && response.Outcome == Outcome.Ok ? response with { Detail = SignInPage } : response;
    }

    public void Dispose() => Array.ForEach(_addresses, address => address.Dispose());
}
