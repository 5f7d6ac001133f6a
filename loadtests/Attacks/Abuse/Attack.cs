using System.Net.Http.Json;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>One way in which an address tries to use up a shared resource.</summary>
/// <param name="Name">The name on the command line and in the report.</param>
/// <param name="RunAsync">Runs until the attacker is stopped.</param>
internal sealed record Attack(string Name, string Description, Func<Attacker, HostileContent, Task> RunAsync)
{
    private static readonly TimeSpan LeaveAfter = TimeSpan.FromMilliseconds(30);

    /// <summary>The load balancer would block faster requests before the address has all the streams that it may have. 8 ms.</summary>
    private static readonly TimeSpan StreamEvery = TimeSpan.FromMilliseconds(8);

    /// <summary>An answer that the attacker must get at least once; null if slowing it down is enough.</summary>
    public string? Refusal { get; init; }

    /// <summary>The load balancer stops it, and all other requests of the address with it.</summary>
    public bool IsBlockedByBalancer { get; init; }

    public static IReadOnlyList<Attack> All { get; } =
    [
        new("streams", "opens up to 4,150 live streams, 125 in a second", (a, c) =>
            a.HoldAsync(4150, _ => Get($"/t/{c.Scratch}/live"), StreamEvery)
        )
        {
            IsBlockedByBalancer = true,
        },
        new("connections", "opens 4,150 connections and sends nothing", (a, _) => a.IdleAsync(4150))
        {
            Refusal = Attacker.Closed,
            IsBlockedByBalancer = true,
        },
        new("flood", "requests cached pages and missing pages, and tries tokens, on 200 connections", (a, _) => a.RepeatAsync(200, Cheap))
        {
            Refusal = "429",
            IsBlockedByBalancer = true,
        },
        new("slow-downloads", "begins 130 downloads of 4 MiB and reads none", (a, c) => a.HoldAsync(130, _ => Get(c.File))),
        new("fast-downloads", "downloads 4 MiB on 48 connections", (a, c) => a.RepeatAsync(48, _ => Get(c.File))),
        new("exports", "begins 40 exports of a channel with 20 accounts and reads none", (a, c) =>
            a.HoldAsync(40, i => As(c, i, Get("/api/v1/channels/measurements/export.mbox")))
        )
        {
            Refusal = "429",
        },
        new("history", "opens the history of long posts with 6 edits on 24 connections, and closes half of them early", (a, c) =>
            Task.WhenAll(a.RepeatAsync(12, i => History(c, i)), a.RepeatAsync(12, i => History(c, i), LeaveAfter))
        ),
        new("long-posts", "reads a topic of 40 posts of 32 KB with hostile Markdown on 24 connections, and avoids the cache", (a, c) =>
            a.RepeatAsync(24, _ => Get($"/t/{c.LongTopic}?at={AnyOf(c.LongPosts)}&x={Guid.NewGuid()}"))
        ),
        new("accounts", "reads that topic with 20 accounts on 80 connections", (a, c) =>
            a.RepeatAsync(80, i => As(c, i, Get($"/api/v1/topics/{c.LongTopic}/posts?limit=200")))
        ),
        new("missed-posts", "opens live streams that have missed that whole topic, on 24 connections", (a, c) =>
            a.RepeatAsync(24, _ => Get($"/t/{c.LongTopic}/live?after=1.{Guid.Empty:N}"))
        ),
        new("searches", "searches for a word in the long posts with 20 accounts on 20 connections", (a, c) =>
            a.RepeatAsync(20, i => As(c, i, Get($"/api/v1/search?q={HostileContent.Word}")))
        ),
        new("previews", "previews hostile Markdown with 4 accounts on 8 connections", (a, c) => a.RepeatAsync(8, i => Preview(c, i))),
        new("writes", "posts 32 KB with 20 accounts as often as possible", (a, c) => a.RepeatAsync(20, i => As(c, i, Post(c))))
        {
            Refusal = "429",
        },
        new("guesses", "guesses a password on 4 connections, with a false X-Forwarded-For", (a, c) => a.RepeatAsync(4, i => Guess(c, i)))
        {
            Refusal = "429",
        },
    ];

    private static T AnyOf<T>(IReadOnlyList<T> items) => items[Random.Shared.Next(items.Count)];

    private static HttpRequestMessage Get(string path) => new(HttpMethod.Get, path);

    private static HttpRequestMessage As(HostileContent content, int number, HttpRequestMessage request)
    {
        request.Headers.Authorization = new("Bearer", content.Accounts[number % content.Accounts.Count].Token);
        return request;
    }

    private static HttpRequestMessage Cheap(int number) =>
        (number % 3) switch
        {
            0 => Get("/"),
            1 => Get($"/t/{Guid.CreateVersion7()}"),
            _ => new(HttpMethod.Get, "/api/v1/channels") { Headers = { Authorization = new("Bearer", $"connect_{Guid.NewGuid():N}") } },
        };

    private static HttpRequestMessage History(HostileContent content, int number) =>
        Get($"/p/{content.EditedPosts[number % content.EditedPosts.Count]}?x={Guid.NewGuid()}");

    private static HttpRequestMessage Post(HostileContent content) =>
        new(HttpMethod.Post, $"/api/v1/topics/{content.Scratch}/posts")
        {
            Content = JsonContent.Create(new { body = AnyOf(HostileContent.HeavyTexts) }),
        };

    private static HttpRequestMessage Preview(HostileContent content, int number) =>
        Form(content, number, "/write/preview", new() { ["Body"] = AnyOf(HostileContent.HeavyTexts) });

    private static HttpRequestMessage Guess(HostileContent content, int number)
    {
        var request = Form(content, number, "/signin", new() { ["Name"] = content.Victim, ["Password"] = $"{Guid.NewGuid()}" });
        request.Headers.Add("X-Forwarded-For", $"198.51.100.{Random.Shared.Next(256)}");
        return request;
    }

    private static HttpRequestMessage Form(HostileContent content, int number, string path, Dictionary<string, string> fields)
    {
        var session = content.Sessions[number % content.Sessions.Count];
        fields[Ring.Browser.FormTokenField] = session.FormToken;
        return new(HttpMethod.Post, path) { Content = new FormUrlEncodedContent(fields), Headers = { { "Cookie", session.Cookies } } };
    }
}
