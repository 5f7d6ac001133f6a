using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.LoadTests.Harness;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

public sealed class MariaDbClockStories(MariaDbClockStories.Own own) : ClockStories(own), IClassFixture<MariaDbClockStories.Own>
{
    public sealed class Own() : SteppedRing(Engine.MariaDB);
}

public sealed class MySqlClockStories(MySqlClockStories.Own own) : ClockStories(own), IClassFixture<MySqlClockStories.Own>
{
    public sealed class Own() : SteppedRing(Engine.MySQL);
}

/// <summary>A ring of three nodes whose clocks can be set. Another process starts them, because they need a library.</summary>
public abstract class SteppedRing(Engine engine) : IAsyncLifetime
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(5);

    public TestRing Ring { get; } = new OwnRing(engine, nodes: 3);

    public SteppedClocks Clocks { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Clocks = await SteppedClocks.CreateAsync(["n1", "n2", "n3"], CancellationToken.None);
        await ConnectAsync(0, "up", "--detach", "--engine", $"{Ring.Engine}".ToLowerInvariant(), "--port", $"{Ring.Port}");
        Ring.Attach();
    }

    public async ValueTask DisposeAsync()
    {
        await Ring.DisposeAsync();
        Clocks?.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <param name="offset">The setting <c>clockOffsetSeconds</c> for the programs that the command starts.</param>
    public async Task ConnectAsync(int offset, params string[] arguments)
    {
        var environment = new Dictionary<string, string>(Clocks.Environment)
        {
            ["CONNECT__ClockOffsetSeconds"] = $"{offset}",
            ["CONNECT__Daemon__RepairByItself"] = "false", // it would hide rows that a fault has left out
        };
        var result = await Tool.RunAsync(
            ["dotnet", Programs.Find().Cli, .. arguments, "--data", Ring.Folder],
            Deadline,
            default,
            environment
        );
        Assert.True(result.ExitCode == 0, result.Output);
    }
}

/// <summary>Clocks jump, and are corrected. These stories expect no failover, so they need an idle machine.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public abstract class ClockStories(SteppedRing stepped) : IDisposable
{
    private const string Expiry = "SELECT @@GLOBAL.binlog_expire_logs_seconds";

    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    private readonly TestRing _ring = stepped.Ring;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string AdministratorToken => SecretFile.Read(_ring.Local.Folder.TokenFile).Trim();

    public void Dispose()
    {
        SetAll(TimeSpan.Zero);
        _http.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task After_a_clock_was_an_hour_ahead_a_closed_topic_is_closed_and_a_revoked_token_is_refused()
    {
        var sources = await BeginAsync();
        var id = await _ring.TopicAsync(_ring.BoardOf("n2"));
        var (topic, page) = ($"/api/v1/topics/{id}", $"/t/{id}");
        await ChangeAsync("n2", HttpMethod.Patch, topic, new { audience = "moderators" });
        stepped.Clocks.Set("n2", TimeSpan.FromHours(1));
        await PostWithRightTimeAsync("n2");
        await NamedAsync("n2", "it is 3600 s ahead of n1 and n3");
        stepped.Clocks.Set("n2", TimeSpan.Zero);

        await ChangeAsync("n2", HttpMethod.Patch, topic, new { audience = "everybody", allowMoreReaders = true });
        var token = await ChangeAsync("n2", HttpMethod.Post, "/api/v1/tokens", new { label = "for a moment" });
        await AllAnswerAsync(HttpStatusCode.OK, page, null);
        await AllAnswerAsync(HttpStatusCode.OK, "/api/v1/tokens", (string)token["token"]!);
        await ChangeAsync("n1", HttpMethod.Patch, topic, new { audience = "moderators" });
        await ChangeAsync("n1", HttpMethod.Delete, $"/api/v1/tokens/{token["id"]}", null);
        await AllAnswerAsync(HttpStatusCode.NotFound, page, null);
        await AllAnswerAsync(HttpStatusCode.Unauthorized, "/api/v1/tokens", (string)token["token"]!);
        await EndAsync(sources);
    }

    [Theory]
    [InlineData(30)]
    [InlineData(1500)]
    public async Task A_clock_that_is_days_ahead_hides_no_post_and_lets_no_binary_log_expire(int days)
    {
        var sources = await BeginAsync();
        var server = _ring.Administrator("n2");
        await server.ExecuteAsync("FLUSH LOCAL BINARY LOGS");
        var oldest = (await server.RunAsync(BinaryLogFiles.Ends))[0].File;
        stepped.Clocks.Set("n2", TimeSpan.FromDays(days));
        await PostWithRightTimeAsync("n2");
        await NamedAsync("n2", $"it is {days * 86_400} s ({days} days) ahead of n1 and n3");
        await Eventually.IsTrueAsync(async () => await server.ScalarAsync<int>(Expiry) == 0, () => "its logs expire");
        await server.ExecuteAsync("FLUSH LOCAL BINARY LOGS");
        Assert.Equal(oldest, (await server.RunAsync(BinaryLogFiles.Ends))[0].File);
        await _ring.EverywhereAsync();
        stepped.Clocks.Set("n2", TimeSpan.Zero);

        for (var i = 0; i < 36; i++)
            await _ring.PostAsync(_ring.Balancer, $"after the correction {i}");
        await Eventually.IsTrueAsync(async () => await server.ScalarAsync<int>(Expiry) == 604_800, () => "its logs never expire");
        await EndAsync(sources);
    }

    [Fact]
    public async Task A_node_whose_clock_is_a_month_behind_shows_all_posts_and_compares_its_rows()
    {
        var sources = await BeginAsync();
        stepped.Clocks.Set("n2", -Month);
        await NamedAsync("n2", "it is 2592000 s (30 days) behind n1 and n3");
        await _ring.EqualAsync();
        await PostWithRightTimeAsync("n2");
        await PostWithRightTimeAsync("n1");
        await _ring.EverywhereAsync();
        stepped.Clocks.Set("n2", TimeSpan.Zero);
        await EndAsync(sources);
    }

    [Theory]
    [InlineData(30, 0)]
    [InlineData(0, -300)]
    public async Task A_node_that_starts_with_a_wrong_clock_serves_with_the_time_of_the_members(int days, int setting)
    {
        await BeginAsync();
        await _ring.KillAsync("n3");
        stepped.Clocks.Set("n3", TimeSpan.FromDays(days));
        await stepped.ConnectAsync(setting, "start", "n3", "--no-wait");
        await PostWithRightTimeAsync("n3");
        await NamedAsync("n3", "it is ");
        await _ring.WholeAsync();
        stepped.Clocks.Set("n3", TimeSpan.Zero);
        if (setting != 0)
        {
            await _ring.KillAsync("n3");
            await stepped.ConnectAsync(0, "start", "n3");
        }
        await EndAsync(sources: null);
    }

    [Fact]
    public async Task When_all_clocks_jump_the_ring_follows_them_and_returns_without_a_failover_or_a_hidden_post()
    {
        var sources = await BeginAsync();
        await using var posts = new SteadyPosts(_ring, postsPerSecond: 2);
        SetAll(Month);
        await _ring.FindingAsync(ProblemKind.TimeJumped);
        await AllUseAsync(Month);
        await _ring.PostAsync(_ring.Balancer, "a month ahead");
        SetAll(TimeSpan.Zero);
        await AllUseAsync(TimeSpan.Zero);
        await _ring.PostAsync(_ring.Balancer, "after the correction");
        await posts.StopAsync();
        await EndAsync(sources);
    }

    /// <summary>The errors of these stories are five minutes and more.</summary>
    private static bool IsNow(DateTimeOffset time) => (time - DateTimeOffset.UtcNow).Duration() < TimeSpan.FromMinutes(3);

    private void SetAll(TimeSpan ahead)
    {
        foreach (var node in _ring.Names)
            stepped.Clocks.Set(node, ahead);
    }

    private async Task<int> BeginAsync()
    {
        await _ring.BeginAsync();
        await _ring.PostAsync(_ring.BoardOf("n2"), "before the step");
        await _ring.EverywhereAsync();
        return await ChangesOfSourcesAsync();
    }

    /// <param name="sources">The result of <see cref="BeginAsync"/>, if there must have been no failover since.</param>
    private async Task EndAsync(int? sources)
    {
        await _ring.WholeAsync();
        await _ring.UntilAsync(
            s => s.Healthy && !s.Warnings.Any(w => ProblemKind.Of(w.Problem)?.Page is "clock" or "skipped-rows"),
            "no finding"
        );
        if (sources is not null)
            Assert.Equal(sources, await ChangesOfSourcesAsync());
    }

    private async Task<int> ChangesOfSourcesAsync() =>
        (await Task.WhenAll(_ring.Names.Select(_ring.AuditAsync))).Sum(audit =>
            audit.Count(entry => entry.Action.StartsWith("replicate from", StringComparison.Ordinal))
        );

    private async Task PostWithRightTimeAsync(string node)
    {
        var (id, _) = await _ring.PostAsync(_ring.BoardOf(node), $"through {node}, while a clock is wrong");
        Assert.True(IsNow(Uuid7.TimeOf(Guid.Parse(id))), $"The post has the time {Uuid7.TimeOf(Guid.Parse(id))}.");
        using var answer = await _ring.GetAsync($"{_ring.BoardOf(node)}/health/live");
        Assert.True(IsNow(answer.Headers.Date!.Value), $"The answer has the time {answer.Headers.Date}.");
    }

    /// <summary>Waits until the status of every node names this clock, and no other.</summary>
    private async Task NamedAsync(string node, string reason)
    {
        foreach (var asked in _ring.Names)
        {
            var status = await _ring.UntilAsync(
                s => s.Problems.Any(p => p.Problem == ProblemKind.WrongClock.Name && p.Reason.StartsWith(reason, StringComparison.Ordinal)),
                reason,
                from: asked
            );
            Assert.Equal((false, node), (status.Healthy, status.Problems.Single(p => p.Problem == ProblemKind.WrongClock.Name).Node));
        }
    }

    private async Task AllUseAsync(TimeSpan ahead)
    {
        foreach (var node in _ring.Names)
            await Eventually.IsTrueAsync(
                async () => IsNow((await _ring.AskDaemonAsync<ClockReport>(HttpMethod.Get, node, "/v1/clock")).Now - ahead),
                () => $"{node} has another time",
                TimeSpan.FromMilliseconds(200)
            );
    }

    private async Task<JsonNode> ChangeAsync(string node, HttpMethod method, string path, object? body)
    {
        using var answer = await SendAsync(node, method, path, AdministratorToken, body);
        var text = await answer.Content.ReadAsStringAsync(Cancel);
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!;
    }

    private async Task AllAnswerAsync(HttpStatusCode wanted, string path, string? token)
    {
        foreach (var node in _ring.Names)
        {
            HttpStatusCode? last = null;
            await Eventually.RowsAsync(
                async () =>
                {
                    using var answer = await SendAsync(node, HttpMethod.Get, path, token, null);
                    last = answer.StatusCode;
                    return last == wanted;
                },
                () => $"{node} answers {last} to {path}",
                TimeSpan.FromMilliseconds(200)
            );
        }
    }

    private async Task<HttpResponseMessage> SendAsync(string node, HttpMethod method, string path, string? token, object? body)
    {
        using var request = new HttpRequestMessage(method, $"{_ring.BoardOf(node)}{path}");
        request.Content = body is null ? null : JsonContent.Create(body);
        request.Headers.Authorization = token is null ? null : new("Bearer", token);
        return await _http.SendAsync(request, Cancel);
    }
}
