using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Convergence;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A ring of three with <c>minority: readonly</c>, each node in a network namespace of its own. It needs root.</summary>
[Collection("rings with wires"), Trait("Part", "networks")]
public sealed class MinorityStories : IAsyncDisposable
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(50);

    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            ConnectTimeout = TimeSpan.FromSeconds(2),
        }.WrapSocketErrors()
    )
    {
        Timeout = TimeSpan.FromSeconds(10),
    };
    private RingPlace? _place;
    private LocalRing? _local;
    private string _topic = "";

    private LocalRing Local => _local!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        if (_local is not null)
        {
            Evidence.Keep(_local.Folder);
            await _local.DownAsync(wipe: true);
        }
        _place?.Dispose();
        _http.Dispose();
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task The_smaller_side_refuses_posts_stays_readable_and_equals_the_others_after_healing(Engine engine)
    {
        _place = new RingPlace(engine);
        _local = await LocalRing.UpAsync(
            new UpOptions(_place.Folder)
            {
                Engine = engine,
                Port = _place.Port,
                Namespaces = true,
                Minority = MinorityPolicy.ReadOnly,
            },
            SilentProgress.Instance
        );
        await UntilAsync("n1", s =>
            s.Ring.Closed && s.Nodes.All(n => n is { State: NodeState.Alive, InLoadBalancer: true, ReadOnly: null })
        );
        var wires = new Wires(RingUnderTest.Open(_place.Folder));
        _topic = await TopicAsync();

        // n3 is cut off from the others. The load balancer reaches all three.
        foreach (var other in new[] { "n1", "n2" })
            await wires.CutBothAsync("n3", other, Cancel);
        var refused = await RefusesPostsAsync("n3");
        Assert.Contains("it sees 1 of 3 members", refused, StringComparison.Ordinal);
        await TakesPostsAsync(BoardOf("n1"), "from n1 while n3 is away", HttpStatusCode.Created);
        await TakesPostsAsync(BoardOf("n2"), "from n2 while n3 is away", HttpStatusCode.Created);
        await ReadableAsync("n3");
        // The load balancer sends requests only to nodes that accept posts.
        await UntilAsync("n1", s =>
            s.Nodes.Single(n => n.Name == "n3").InLoadBalancer is false && s.Nodes.Count(n => n.InLoadBalancer) == 2
        );
        for (var i = 0; i < 6; i++)
            await TakesPostsAsync(Local.Description.BoardUrl, $"by the load balancer, {i}", HttpStatusCode.Created);

        // Now the load balancer is cut off together with n3. The board stays readable and says why it saves nothing.
        foreach (var other in new[] { "n1", "n2" })
            await wires.CutBothAsync(other, Wires.Machine, Cancel);
        await Eventually.IsTrueAsync(
            async () => await StatusOfAsync(Local.Description.BoardUrl + "/") == HttpStatusCode.OK,
            () => "nobody can be read through the load balancer",
            pause: LookEvery
        );
        using (var post = await PostAsync(Local.Description.BoardUrl, "by the load balancer of the smaller side"))
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, post.StatusCode);
            Assert.Contains(
                "cannot reach most of the other servers",
                await post.Content.ReadAsStringAsync(Cancel),
                StringComparison.Ordinal
            );
        }

        await wires.MendAsync(Cancel);
        await UntilAsync("n3", s =>
            s.Ring.Closed && s.Converged && s.Nodes.All(n => n is { State: NodeState.Alive, InLoadBalancer: true, ReadOnly: null })
        );
        foreach (var node in Local.Description.Nodes)
            await TakesPostsAsync(BoardOf(node.Name), $"from {node.Name} after healing", HttpStatusCode.Created);
        var equal = await AskDaemonAsync<ChecksumReport>("n3", "/v1/checksum");
        Assert.True(equal.Equal, JsonSerializer.Serialize(equal));
        var audit = (await AskDaemonAsync<JsonNode>("n3", "/v1/audit"))["items"]!.AsArray().Select(e => (string)e!["action"]!).ToArray();
        Assert.Contains("become read-only", audit);
        Assert.Contains("become writable", audit);
    }

    /// <summary>Waits until the node refuses a post, and returns the reason.</summary>
    private async Task<string> RefusesPostsAsync(string node)
    {
        var why = "";
        await Eventually.IsTrueAsync(
            async () =>
            {
                using var answer = await PostAsync(BoardOf(node), $"{Guid.NewGuid()}");
                if (answer.StatusCode != HttpStatusCode.ServiceUnavailable)
                    return false;
                Assert.Equal("application/problem+json", answer.Content.Headers.ContentType?.MediaType);
                why = (string?)(await answer.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["detail"] ?? "";
                return why.Contains("cannot reach most", StringComparison.Ordinal);
            },
            () => $"{node} never refused a post: {why}",
            pause: LookEvery
        );
        return why;
    }

    private Task ReadableAsync(string node) =>
        Eventually.IsTrueAsync(
            async () =>
            {
                using var page = await _http.GetAsync($"{BoardOf(node)}/t/{_topic}", Cancel);
                return page.StatusCode == HttpStatusCode.OK
                    && (await page.Content.ReadAsStringAsync(Cancel)).Contains("is read-only", StringComparison.Ordinal)
                    && await StatusOfAsync(BoardOf(node) + "/health/ready") == HttpStatusCode.OK;
            },
            () => $"{node} is not ready, or shows no page that says that it is read-only."
        );

    private async Task TakesPostsAsync(string board, string body, HttpStatusCode wanted)
    {
        var last = "";
        await Eventually.IsTrueAsync(
            async () =>
            {
                using var answer = await PostAsync(board, body);
                last = $"{(int)answer.StatusCode}: {await answer.Content.ReadAsStringAsync(Cancel)}";
                return answer.StatusCode == wanted;
            },
            () => $"{board} did not answer {wanted} to '{body}': {last}",
            pause: LookEvery
        );
    }

    private async Task<string> TopicAsync()
    {
        JsonNode? made = null;
        await Eventually.IsTrueAsync(
            async () =>
            {
                using var answer = await SendAsync(
                    Local.Description.BoardUrl,
                    "/api/v1/channels/general/topics",
                    new { title = "Partitions", body = "the first post" }
                );
                made = answer.IsSuccessStatusCode ? await answer.Content.ReadFromJsonAsync<JsonNode>(Cancel) : null;
                return made is not null;
            },
            () => "no topic could be made",
            pause: LookEvery
        );
        return (string)made!["id"]!;
    }

    private Task<HttpResponseMessage> PostAsync(string board, string body) =>
        SendAsync(board, $"/api/v1/topics/{_topic}/posts", new { body });

    private async Task<HttpResponseMessage> SendAsync(string board, string path, object content)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, board + path) { Content = JsonContent.Create(content) };
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", SecretFile.Read(Local.Folder.TokenFile).Trim());
            return await _http.SendAsync(request, Cancel);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !Cancel.IsCancellationRequested)
        {
            return new(HttpStatusCode.BadGateway) { Content = new StringContent(e.Message) };
        }
    }

    private async Task<HttpStatusCode> StatusOfAsync(string url)
    {
        try
        {
            using var answer = await _http.GetAsync(url, Cancel);
            return answer.StatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !Cancel.IsCancellationRequested)
        {
            return HttpStatusCode.BadGateway;
        }
    }

    private string BoardOf(string node) => Local.Description.WebUrl(Local.Description.Node(node));

    private async Task<T> AskDaemonAsync<T>(string node, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Local.Description.DaemonUrl(Local.Description.Node(node)) + path);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", ClusterKeys.Load(Local.Folder.KeyFile).ApiToken);
        using var response = await _http.SendAsync(request, Cancel);
        response.EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync<T>(Cancel))!;
    }

    private async Task UntilAsync(string from, Func<RingReport, bool> condition)
    {
        RingReport? last = null;
        await Eventually.IsTrueAsync(
            async () =>
            {
                try
                {
                    last = await AskDaemonAsync<RingReport>(from, "/v1/status");
                    return condition(last);
                }
                catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !Cancel.IsCancellationRequested)
                {
                    return false;
                }
            },
            () => $"not reached: {JsonSerializer.Serialize(last)}",
            pause: LookEvery
        );
    }
}
