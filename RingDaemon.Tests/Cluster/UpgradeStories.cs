using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Its nodes get other programs, so no other story can use it.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class RingOfFour() : TestRing(Engine.MariaDB, nodes: 4), ICollectionFixture<RingOfFour>;

/// <summary><c>connect upgrade</c> in a local ring. The releases are the programs of this build with other version numbers.</summary>
[Collection<RingOfFour>, Trait("Run", "all"), Trait("Needs", "idle machine"), Trait("Part", "upgrades")]
public sealed class UpgradeStories(RingOfFour ring, ITestOutputHelper output) : IDisposable
{
    /// <summary>Low by default, because four nodes share one machine.</summary>
    private static readonly int PostsPerSecond = int.Parse(Environment.GetEnvironmentVariable("CONNECT_UPGRADE_POSTS_PER_SECOND") ?? "5");

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(20);

    private readonly TemporaryFolder _releases = new();

    public void Dispose() => _releases.Dispose();

    [Fact]
    public async Task A_killed_upgrade_continues_and_all_nodes_go_back_if_the_release_fails_on_one()
    {
        var before = await VersionsAsync();
        var release = await ReleaseOfThisBuildAsync(_releases, "0.2.1");
        await using var users = await Users.StartAsync(ring, PostsPerSecond);
        await KillUpgradeAtAsync("Waiting for n2 to start", release);
        await Eventually.IsTrueAsync(async () => (await ReportAsync("n1")).HeldBy is null, deadline: Deadline);

        // Running programs keep the old file. So n1 still works, and the release fails on n2.
        var board = Programs.OfNode(ring.Local.Folder, "n1")!.Board;
        File.Delete(board);
        await File.WriteAllTextAsync(board, "not a program");
        var (code, result) = await UpgradeAsync();
        Assert.Equal(ExitCodes.Failed, code);
        Assert.StartsWith("0.2.1 failed on n2: its board has ended", (string?)result["message"], StringComparison.Ordinal);
        Assert.EndsWith("All nodes run their previous version.", (string?)result["message"], StringComparison.Ordinal);
        Assert.Equal(before, await VersionsAsync());
        await users.VerifyAsync(output);

        await File.WriteAllTextAsync(_releases.At($"connect_0.2.1_{Installation.Architecture}.tar.gz"), "");
        (code, result) = await UpgradeAsync("--from", _releases.Path);
        Assert.Equal((ExitCodes.Done, "There is no new release to install."), (code, (string?)result["message"]));
    }

    [Fact]
    public async Task Four_nodes_are_upgraded_and_go_back_without_a_failed_request()
    {
        var (before, release) = (await VersionsAsync(), await ReleaseOfThisBuildAsync(_releases, "0.2.0"));
        await using var users = await Users.StartAsync(ring, PostsPerSecond);
        Assert.Equal(ExitCodes.Done, (await UpgradeAsync(release)).Code);
        Assert.All(await VersionsAsync(), version => Assert.Equal("0.2.0", version));
        Assert.Equal(ExitCodes.Done, (await UpgradeAsync(before[0])).Code);
        Assert.Equal(before, await VersionsAsync());
        await users.VerifyAsync(output);
    }

    [Fact]
    public async Task A_killed_restart_is_finished_by_the_next_one_without_a_failed_request()
    {
        await using var users = await Users.StartAsync(ring, PostsPerSecond);
        List<ProcessIdentity?> Servers() => [.. ring.Names.Select(name => ring.Local.Folder.Node(name).Process(NodePart.Mysql).Running)];
        var before = Servers();
        string[] arguments = [Programs.Find().Cli, "restart", "--data", ring.Folder];
        using (var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardError = true })!)
        {
            try
            {
                await ReadUntilAsync(process, "Waiting for n1 to serve", output);
            }
            finally
            {
                process.Kill();
            }
        }
        await Eventually.IsTrueAsync(async () => (await ReportAsync("n2")).HeldBy is null, deadline: Deadline);
        await Eventually.IsTrueAsync(async () => (await ReportAsync("n1")).HeldBy is null, deadline: Deadline);

        using var text = new StringWriter();
        Assert.Equal(ExitCodes.Usage, await CommandLine.RunAsync([.. arguments[1..], "n9"], text, text));
        Assert.True(await CommandLine.RunAsync([.. arguments[1..], "n3"], text, text) == ExitCodes.Done, $"{text}");
        Assert.True(Servers().Zip(before, (now, then) => now == then).ToArray() is [false, _, false, true]);
        await users.VerifyAsync(output);
    }

    /// <summary>Starts an upgrade, checks that it keeps a second one out, and kills it when it prints a step.</summary>
    private async Task KillUpgradeAtAsync(string step, string release)
    {
        string[] arguments = [Programs.Find().Cli, "upgrade", release, "--data", ring.Folder];
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardError = true })!;
        try
        {
            await ReadUntilAsync(process, "Draining n1", output);
            using var error = new StringWriter();
            Assert.Equal(ExitCodes.Failed, await CommandLine.RunAsync(arguments[1..], error, error));
            Assert.Contains($"An upgrade by {OperatorName.OfThisProcess} is running", error.ToString(), StringComparison.Ordinal);
            await ReadUntilAsync(process, step, output);
        }
        finally
        {
            process.Kill();
        }
    }

    internal static async Task ReadUntilAsync(Process process, string wanted, ITestOutputHelper output)
    {
        string? line;
        do
        {
            line = await process.StandardError.ReadLineAsync().WaitAsync(Deadline);
            output.WriteLine(line ?? throw new InvalidOperationException($"The upgrade has ended before '{wanted}'."));
        } while (!line.EndsWith(wanted, StringComparison.Ordinal));
    }

    private async Task<(int Code, JsonNode Result)> UpgradeAsync(params string[] arguments)
    {
        using var result = new StringWriter();
        using var steps = new StringWriter();
        var code = await CommandLine.RunAsync(["upgrade", .. arguments, "--json", "--data", ring.Folder], result, steps);
        output.WriteLine($"{steps}{result}");
        return (code, JsonNode.Parse(result.ToString())!);
    }

    private Task<UpgradeReport> ReportAsync(string node) => ring.AskDaemonAsync<UpgradeReport>(HttpMethod.Get, node, "/v1/upgrade");

    private async Task<string[]> VersionsAsync() => [.. (await Task.WhenAll(ring.Names.Select(ReportAsync))).Select(node => node.Version)];

    /// <summary>A folder with the programs, like <c>opt/connect</c> in the archive.</summary>
    internal static async Task<string> ReleaseOfThisBuildAsync(TemporaryFolder parent, string version)
    {
        var (folder, built) = (parent.At("opt/connect"), Programs.Find());
        Directory.CreateDirectory(folder);
        await RunAsync("cp", "-r", $"{Path.GetDirectoryName(built.Cli)}/.", $"{Path.GetDirectoryName(built.Board)}/.", folder);
        await RunAsync("cp", "-r", Path.Combine(Programs.Repository, "config"), folder);
        await File.WriteAllTextAsync(Path.Combine(folder, ReleaseVersion.FileName), version + "\n");
        return folder;
    }

    private static async Task RunAsync(params string[] command)
    {
        var result = await Tool.RunAsync(command, Deadline, default);
        Assert.True(result.ExitCode == 0, result.Output);
    }

    /// <summary>Posts through the load balancer on a schedule. Each request is sent once. Half of them have the cookie that keeps a user on
    /// one node, as a browser has.</summary>
    private sealed class Users(TestRing ring) : IAsyncDisposable
    {
        private const int Clients = 16;

        /// <summary>For each node. Four boards that all compile their code under full load miss their health checks on two cores.</summary>
        private const int WarmUpPosts = 40;

        private readonly HttpClient[] _clients = [.. Enumerable.Range(0, Clients).Select(n => ClientOf(ring, cookies: n % 2 == 0))];
        private readonly ConcurrentBag<string> _saved = [];
        private readonly ConcurrentQueue<string> _failures = [];
        private readonly CancellationTokenSource _stop = new();
        private Task _posting = Task.CompletedTask;
        private int _pending;

        public static async Task<Users> StartAsync(TestRing ring, int postsPerSecond)
        {
            await ring.HealthyAsync();
            for (var n = 0; n < WarmUpPosts; n++)
                await Task.WhenAll(ring.Names.Select(node => ring.PostAsync(ring.BoardOf(node), $"before the upgrade {Guid.NewGuid()}")));
            await ring.EverywhereAsync();
            var users = new Users(ring);
            users._posting = Task.Run(() => users.PostAsync(postsPerSecond));
            return users;
        }

        /// <summary>Stops, and checks that no request has failed and that every node has every post.</summary>
        public async Task VerifyAsync(ITestOutputHelper output)
        {
            await _stop.CancelAsync();
            await _posting;
            output.WriteLine($"{_saved.Count} posts were saved, {_pending} of them with a pending copy; {_failures.Count} requests failed");
            Assert.True(_failures.IsEmpty, $"{string.Join('\n', _failures.Take(20))} {Evidence.Keep(ring.Local.Folder)}");
            Assert.NotEmpty(_saved);
            await ring.HealthyAsync();
            foreach (var node in ring.Names)
                await Eventually.RowsAsync(
                    async () => !_saved.Except((await ring.PostsOnAsync(node)).Values).Any(),
                    () => $"{node} lacks posts"
                );
            await ring.EqualAsync();
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _posting;
            _stop.Dispose();
            foreach (var client in _clients)
                client.Dispose();
        }

        private static HttpClient ClientOf(TestRing ring, bool cookies) =>
            new(new SocketsHttpHandler { UseProxy = false, UseCookies = cookies }.WrapSocketErrors())
            {
                BaseAddress = new(ring.Balancer),
                DefaultRequestHeaders = { Authorization = new("Bearer", SecretFile.Read(ring.Local.Folder.TokenFile).Trim()) },
            };

        private async Task PostAsync(int postsPerSecond)
        {
            var path = $"/api/v1/topics/{await ring.TopicAsync(ring.Balancer)}/posts";
            var (clock, underWay) = (Stopwatch.StartNew(), new List<Task>());
            for (var n = 0; !_stop.IsCancellationRequested; n++)
            {
                if (TimeSpan.FromSeconds((double)n / postsPerSecond) - clock.Elapsed is { Ticks: > 0 } due)
                    await Task.Delay(due);
                underWay.RemoveAll(post => post.IsCompletedSuccessfully);
                underWay.Add(PostOnceAsync(_clients[n % Clients], path));
            }
            await Task.WhenAll(underWay);
        }

        private async Task PostOnceAsync(HttpClient client, string path)
        {
            var body = $"during the upgrade {Guid.NewGuid()}";
            try
            {
                using var answer = await client.PostAsJsonAsync(path, new { body });
                if (answer.StatusCode == HttpStatusCode.Accepted)
                    Interlocked.Increment(ref _pending);
                if (answer.IsSuccessStatusCode)
                    _saved.Add(body);
                else
                    Fail($"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}");
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                Fail(e.GetBaseException().Message);
            }

            void Fail(string why) => _failures.Enqueue($"{DateTime.UtcNow:HH:mm:ss.fff} {why[..Math.Min(why.Length, 300)]}");
        }
    }
}
