using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Convergence;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>One ring for all stories of a collection, which run one after the other: <c>[Collection&lt;MariaDbRing&gt;]</c>. It
/// starts after the other quick tests, because <see cref="RingPlace"/> sets variables that they would read too.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class MariaDbRing() : TestRing(Engine.MariaDB), ICollectionFixture<MariaDbRing>;

/// <inheritdoc cref="MariaDbRing"/>
[CollectionDefinition]
public sealed class MySqlRing() : TestRing(Engine.MySQL), ICollectionFixture<MySqlRing>;

/// <summary>A whole ring as <c>connect up</c> starts it: real servers, daemons and boards behind HAProxy. Stories break it and observe it
/// through its HTTP interfaces.</summary>
public abstract class TestRing(Engine engine, int nodes = 3, bool namespaces = false, int? zones = null) : IAsyncLifetime
{
    private static readonly TimeSpan RingDeadline = TimeSpan.FromSeconds(120);

    private readonly RingPlace _place = new(engine);
    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            ConnectTimeout = TimeSpan.FromSeconds(2),
        }.WrapSocketErrors()
    )
    {
        Timeout = TimeSpan.FromMinutes(5),
    };
    private readonly ConcurrentDictionary<string, string> _acknowledged = new();
    private LocalRing? _local;
    private readonly SemaphoreSlim _oneTopic = new(1);
    private string? _topic;
    private bool _isBroken;

    /// <summary>When each node first accepted a request at an address in this story.</summary>
    private readonly ConcurrentDictionary<(string? Node, string Path), long> _found = new();

    public LocalRing Local => _local ?? throw new InvalidOperationException("The ring is not up.");

    public string Folder => _place.Folder;

    public int Port => _place.Port;

    public Engine Engine => engine;

    public string Balancer => Local.Description.BoardUrl;

    public IReadOnlyList<string> Names => [.. Local.Description.Nodes.Select(n => n.Name)];

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200); // each check asks every daemon

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await UpAsync();

    public async ValueTask DisposeAsync()
    {
        if (_local is not null)
        {
            Evidence.Keep(_local.Folder); // a failed story does not always know that its ring is the reason
            await _local.DownAsync(wipe: true);
            _local = null;
        }
        _http.Dispose();
        _oneTopic.Dispose();
        _place.Dispose();
        GC.SuppressFinalize(this);
    }

    public async Task UpAsync(bool reseed = false) =>
        _local = await LocalRing.UpAsync(
            new UpOptions(Folder)
            {
                Engine = engine,
                Port = _place.Port,
                Nodes = nodes,
                Zones = zones,
                Namespaces = namespaces,
                Reseed = reseed,
                RepairByItself = false, // it would hide rows that a fault has left out
            },
            SilentProgress.Instance
        );

    /// <summary>Takes over the ring that another program has started in <see cref="Folder"/>.</summary>
    public void Attach() => _local = LocalRing.Open(Folder);

    /// <summary>An administrator's SQL client on a node's server.</summary>
    public AdministratorSql Administrator(string node) => new(Local, node);

    public string DaemonOf(string node) => Local.Description.DaemonUrl(Local.Description.Node(node));

    public string BoardOf(string node) => Local.Description.WebUrl(Local.Description.Node(node));

    public Task KillAsync(string node, Target what = Target.Node, Signal signal = Signal.Kill) =>
        Local.KillAsync(node, what, signal, Cancel);

    /// <summary>Starts the node and waits until the whole ring is healthy.</summary>
    public async Task StartAsync(string node)
    {
        try
        {
            await Local.StartAsync(node, SilentProgress.Instance, RingDeadline, Cancel);
        }
        catch (LocalRingException e)
        {
            Assert.Fail($"{e.Message} {Evidence.Keep(Local.Folder)}");
        }
        await HealthyAsync();
    }

    /// <summary>The number of posts acknowledged in this story.</summary>
    public int AcknowledgedPosts => _acknowledged.Count;

    /// <summary>The status with which <see cref="AcknowledgedAsync"/> last ended: 201 or 202.</summary>
    public HttpStatusCode LastStatus { get; private set; }

    /// <summary>The ring's status as the first node that answers reports it. Null if none answers.</summary>
    public async Task<RingReport?> StatusAsync(string? from = null)
    {
        foreach (var node in from is null ? Names : [from])
        {
            try
            {
                return await AskDaemonAsync<RingReport>(HttpMethod.Get, node, "/v1/status");
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !Cancel.IsCancellationRequested)
            {
                // Ask the next node.
            }
        }
        return null;
    }

    /// <summary>Waits until the status meets the condition. If the deadline passes, the story fails with the last status, and gets no
    /// second run: a slow machine does not explain a ring that stays in the wrong state for minutes.</summary>
    public async Task<RingReport> UntilAsync(Func<RingReport, bool> condition, string what, TimeSpan? deadline = null, string? from = null)
    {
        RingReport? last = null;
        await Eventually.MustAsync(
            async () => (last = await StatusAsync(from)) is { } status && condition(status),
            () => $"{what}: not reached. {Evidence.Keep(Local.Folder)}. Last: {JsonSerializer.Serialize(last)}",
            LookEvery,
            deadline
        );
        return last!;
    }

    /// <summary>Waits until these nodes, and no others, form a closed ring behind the load balancer.</summary>
    public Task<RingReport> RingOfAsync(params string[] nodes) =>
        UntilAsync(
            s =>
                s.Ring.Closed
                && s.Nodes.Where(n => n.State == NodeState.Alive && n.InLoadBalancer)
                    .Select(n => n.Name)
                    .Order()
                    .SequenceEqual(nodes.Order()),
            $"a closed ring of {string.Join(", ", nodes)}"
        );

    /// <summary>Starts a story with a healthy ring of three nodes and a new topic. If the previous story left anything else, the ring is
    /// created again. The story fails if it does not leave a healthy ring.</summary>
    public async Task BeginAsync()
    {
        _topic = null;
        _acknowledged.Clear();
        _found.Clear();
        RingMustRecoverAttribute.Watch(this);
        if (_local is { } before)
        {
            if (Names.Count == 3 && !_isBroken)
            {
                await HealthyAsync();
                return;
            }
            Evidence.Keep(before.Folder);
            await before.DownAsync(wipe: true);
            _local = null;
        }
        await UpAsync();
        _isBroken = false;
        await HealthyAsync();
    }

    internal async Task EndAsync(bool hasFailed)
    {
        if (_local is null)
            return; // the story has deleted its own ring
        if (hasFailed)
            Evidence.Keep(_local.Folder);
        _isBroken = true;
        await UntilAsync(IsHealthy, "a healthy ring after the story");
        _isBroken = false;
    }

    /// <summary>Waits until every node is alive, gets traffic, is part of one closed ring and has the same rows.</summary>
    public async Task HealthyAsync() => await UntilAsync(IsHealthy, "a healthy ring");

    private static bool IsHealthy(RingReport? status) =>
        status is { Ring.Closed: true, Converged: true } && status.Nodes.All(n => n is { State: NodeState.Alive, InLoadBalancer: true });

    /// <summary>Fails if the rows of the nodes differ.</summary>
    public async Task EqualAsync()
    {
        var alive = await UntilAsync(s => s.Nodes.Any(n => n.State == NodeState.Alive), "an alive node");
        var report = await CompareAsync(alive.Nodes.First(n => n.State == NodeState.Alive).Name);
        if (!report.Equal)
            Assert.Fail($"{JsonSerializer.Serialize(report)} {Evidence.Keep(Local.Folder)}");
    }

    /// <summary>Lets a node compare all rows of all nodes. On a busy machine a member may not answer in time; then they are compared
    /// again.</summary>
    public async Task<ChecksumReport> CompareAsync(string node)
    {
        ChecksumReport? report = null;
        await Eventually.IsTrueAsync(
            async () =>
            {
                report = await AskDaemonAsync<ChecksumReport>(HttpMethod.Get, node, "/v1/checksum");
                return report is { Equal: true } or { Differences.Count: > 0, Unheard.Count: 0 };
            },
            () => $"The comparison has no result: {JsonSerializer.Serialize(report)}",
            pause: LookEvery
        );
        return report!;
    }

    public async Task<T> AskDaemonAsync<T>(HttpMethod method, string node, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(method, DaemonOf(node) + path)
        {
            Content = body is null ? null : JsonContent.Create(body),
        };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", ClusterKeys.Load(Local.Folder.KeyFile).ApiToken);
        using var response = await _http.SendAsync(request, Cancel);
        response.EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync<T>(Cancel))!;
    }

    /// <summary>Posts until the post is acknowledged. Every attempt has the same idempotency key.</summary>
    /// <param name="board">The address of a node's board or of the load balancer.</param>
    /// <param name="body">The text.</param>
    /// <param name="confirmed">Also repeats the post if it was saved, but no other node confirmed its copy in time (202).</param>
    /// <returns>The post's id, and the number of other nodes that had it at the time of the answer.</returns>
    public async Task<(string Id, int Copies)> PostAsync(string board, string body, bool confirmed = false)
    {
        var topic = await TopicAsync(board);
        var answer = await AcknowledgedAsync(board, $"/api/v1/topics/{topic}/posts", new { body }, confirmed);
        _acknowledged[body] = (string)answer["id"]!;
        return ((string)answer["id"]!, (int)answer["copies"]!);
    }

    /// <summary>Posts once through one node's board. A post that it accepts (201 or 202) must reach every node.</summary>
    /// <returns>False if the board refused the post or did not answer. The post may be saved even then.</returns>
    public async Task<bool> TryPostAsync(string board, string body, Action<string>? failed = null)
    {
        try
        {
            using var response = await SendAsync(
                board,
                $"/api/v1/topics/{await TopicAsync(Balancer)}/posts",
                new { body },
                Guid.NewGuid().ToString()
            );
            Assert.NotEqual(HttpStatusCode.InternalServerError, response.StatusCode);
            if (response.StatusCode is not (HttpStatusCode.Created or HttpStatusCode.Accepted))
            {
                failed?.Invoke($"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync(Cancel)}");
                return false;
            }
            _acknowledged[body] = (string)(await response.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["id"]!;
            return true;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !Cancel.IsCancellationRequested)
        {
            failed?.Invoke(e.Message);
            return false;
        }
    }

    /// <summary>Sends a request of the API with the administrator's token until it is accepted, and returns the answer.</summary>
    public async Task<JsonNode> AcknowledgedAsync(string board, string path, object content, bool confirmed = false)
    {
        var key = Guid.NewGuid().ToString();
        JsonNode? answer = null;
        await Eventually.IsTrueAsync(
            async () =>
            {
                try
                {
                    var sent = Stopwatch.GetTimestamp();
                    using var response = await SendAsync(board, path, content, key);
                    var place = (response.Headers.TryGetValues("X-Connect-Node", out var nodes) ? nodes.First() : null, path);
                    if (response.StatusCode == HttpStatusCode.Accepted && confirmed)
                        return false;
                    if (response.StatusCode is HttpStatusCode.Created or HttpStatusCode.Accepted)
                    {
                        answer = await response.Content.ReadFromJsonAsync<JsonNode>(Cancel);
                        LastStatus = response.StatusCode;
                        _found.TryAdd(place, Stopwatch.GetTimestamp());
                    }
                    else
                        Assert.True(
                            response.StatusCode switch
                            {
                                // A failover.
                                HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout => true,
                                // A new topic may not have arrived at a node. But a node that had it must not lose it.
                                HttpStatusCode.NotFound => !_found.TryGetValue(place, out var since) || since > sent,
                                _ => false,
                            },
                            $"{(int)response.StatusCode}: {await response.Content.ReadAsStringAsync(Cancel)}"
                        );
                }
                catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !Cancel.IsCancellationRequested)
                {
                    // The connection broke, so the result is unknown. Send it again with the same key.
                }
                return answer is not null;
            },
            () => $"{path} with {content} was never taken",
            pause: TimeSpan.FromMilliseconds(100)
        );
        return answer!;
    }

    /// <summary>The posts of the story's topic that one node's board shows: ids and bodies.</summary>
    public async Task<Dictionary<string, string>> PostsOnAsync(string node)
    {
        var posts = new Dictionary<string, string>();
        if (_topic is null)
            return posts; // nobody has posted
        string? after = null;
        do
        {
            var url =
                $"{BoardOf(node)}/api/v1/topics/{_topic}/posts?limit=200{(after is null ? "" : $"&after={Uri.EscapeDataString(after)}")}";
            using var request = WithToken(new(HttpMethod.Get, url));
            using var response = await _http.SendAsync(request, Cancel);
            if (response.StatusCode == HttpStatusCode.ServiceUnavailable)
                return posts; // the board is busy; the caller tries again
            response.EnsureSuccessStatusCode();
            var page = (await response.Content.ReadFromJsonAsync<JsonNode>(Cancel))!;
            foreach (var item in page["items"]!.AsArray())
                posts.Add((string)item!["id"]!, (string)item["body"]!);
            after = (string?)page["next"];
        } while (after is not null);
        return posts;
    }

    /// <summary>Waits until every node shows every acknowledged post exactly once. Posts are compared by body: if one request left rows on
    /// two nodes, the board shows the earlier row, whose id may differ from the one in the answer.</summary>
    public async Task EverywhereAsync(params string[] nodes)
    {
        string[] wanted = [.. _acknowledged.Keys]; // people may go on posting
        foreach (var node in nodes.Length > 0 ? nodes : [.. Names])
        {
            Dictionary<string, string> shown = [];
            await Eventually.RowsAsync(
                async () => !wanted.Except((shown = await PostsOnAsync(node)).Values).Any(),
                () => $"{node} lacks {string.Join(", ", wanted.Except(shown.Values))}",
                pause: LookEvery
            );
            Assert.Empty(
                shown.Values.GroupBy(body => body).Where(g => g.Count() > 1).Select(g => $"{node} shows '{g.Key}' {g.Count()} times")
            );
        }
    }

    public async Task<HttpResponseMessage> GetAsync(string url) => await _http.GetAsync(url, Cancel);

    /// <summary>Creates the story's topic once, also if several posts ask for it at the same time.</summary>
    public async Task<string> TopicAsync(string board)
    {
        if (_topic is not null)
            return _topic;
        await _oneTopic.WaitAsync(Cancel);
        try
        {
            return _topic ??= (string)
                (await AcknowledgedAsync(board, "/api/v1/channels/general/topics", new { title = "Stories", body = "the first post" }))[
                    "id"
                ]!;
        }
        finally
        {
            _oneTopic.Release();
        }
    }

    private HttpRequestMessage WithToken(HttpRequestMessage request)
    {
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", SecretFile.Read(Local.Folder.TokenFile).Trim());
        return request;
    }

    private async Task<HttpResponseMessage> SendAsync(string board, string path, object body, string key)
    {
        using var request = WithToken(new(HttpMethod.Post, board + path) { Content = JsonContent.Create(body) });
        request.Headers.Add("Idempotency-Key", key);
        return await _http.SendAsync(request, Cancel);
    }
}
