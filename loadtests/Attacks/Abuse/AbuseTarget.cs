using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>An ordinary account. Its token is also its password.</summary>
internal sealed record Member(string Name, string Token);

/// <summary>The board that is attacked, as its administrator sees it, and the addresses from which clients connect.</summary>
/// <param name="url">The address of the load balancer.</param>
/// <param name="token">An administrator's token without limits.</param>
/// <param name="firstAddress">The first of <see cref="Addresses"/> consecutive IPv4 addresses of this machine.</param>
internal sealed class AbuseTarget(string url, string token, IPAddress firstAddress) : IDisposable
{
    /// <summary>The maximum number of source addresses in a run.</summary>
    public const int Addresses = 64;

    /// <summary>The time limit of a request that is not an attack. 30 s.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private int _used;

    public string Url => url;

    public string Token => token;

    /// <summary>Stays on one node, so that it finds what it has just created.</summary>
    public HttpClient Admin { get; } =
        new(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors())
        {
            BaseAddress = new(url),
            Timeout = Timeout,
            DefaultRequestHeaders = { Authorization = new("Bearer", token) },
        };

    public static string NewName() => $"abuse-{Guid.NewGuid().ToString("N")[..12]}";

    /// <summary>An address that no client of this run has used.</summary>
    public IPAddress NewAddress() =>
        Interlocked.Increment(ref _used) is <= Addresses and var number
            ? SourceAddress.After(firstAddress, number - 1)
            : throw new InvalidOperationException($"A run needs more than {Addresses} addresses.");

    public Browser NewBrowser(IPAddress? from = null) => new(url, Timeout, from: from ?? NewAddress());

    public async Task<Member> NewMemberAsync(CancellationToken cancel)
    {
        var name = NewName();
        var made = await CallAsync(HttpMethod.Post, "/api/v1/tokens", JsonContent.Create(new { account = name }), cancel);
        return new(name, (string)made["token"]!);
    }

    /// <summary>Creates an account with a password, as people do.</summary>
    /// <returns>Its name.</returns>
    public async Task<string> SignUpAsync(CancellationToken cancel)
    {
        using var browser = NewBrowser();
        var name = NewName();
        await browser.SignUpAsync(name, cancel);
        return name;
    }

    /// <summary>A browser in which this member has signed in.</summary>
    public async Task<Browser> SignInAsync(Member member, IPAddress? from, CancellationToken cancel)
    {
        var browser = NewBrowser(from);
        await browser.SignInAsync(member.Name, member.Token, cancel);
        return browser;
    }

    public Task<BoardTopic> NewTopicAsync(string title, CancellationToken cancel) => BoardTopic.CreateAsync(Admin, title, cancel);

    /// <returns>The id of the post.</returns>
    public async Task<Guid> PostAsync(Guid topic, string body, CancellationToken cancel) =>
        (Guid)(await CallAsync(HttpMethod.Post, $"/api/v1/topics/{topic}/posts", JsonContent.Create(new { body }), cancel))["id"]!;

    /// <summary>Calls the API as the administrator.</summary>
    /// <exception cref="MeasurementException">The board refused.</exception>
    public async Task<JsonNode> CallAsync(HttpMethod method, string path, HttpContent content, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(method, path) { Content = content };
        using var answer = await Admin.SendAsync(request, cancel);
        var text = await answer.Content.ReadAsStringAsync(cancel);
        return answer.IsSuccessStatusCode
            ? JsonNode.Parse(text)!
            : throw new MeasurementException($"{method} {path} was answered with {(int)answer.StatusCode}: {text}");
    }

    public void Dispose() => Admin.Dispose();
}
