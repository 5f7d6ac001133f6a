using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership.Wire;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>, Trait("Run", "slow")]
public sealed class MariaDbKeyRotationStories(MariaDbRing ring) : KeyRotationStories(ring)
{
    /// <summary>With one engine only: what differs between them is in <c>AccountPasswordsTests</c>.</summary>
    [Fact]
    public Task A_locked_out_node_cannot_return_with_its_old_files_and_its_keys_open_nothing() => LockOutAsync();
}

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlKeyRotationStories(MySqlRing ring) : KeyRotationStories(ring);

/// <summary>The cluster key is rotated while people post and stay signed in.</summary>
[Trait("Part", "operations")]
public abstract class KeyRotationStories(TestRing ring)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(50);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact, Trait("Run", "all")]
    public async Task During_a_key_rotation_no_post_fails_no_member_is_suspected_and_people_stay_signed_in()
    {
        await ring.BeginAsync();
        var before = ClusterKeys.Load(ring.Local.Folder.KeyFile);
        using var ann = new Visitor();
        await ann.SignUpAsync(ring.BoardOf("n1"), $"Ann-{Guid.NewGuid():N}"[..12]);
        using var packets = new SealedPackets(before, ring.Local.Description.Cluster, "gossip", WireLimits.Packet, TimeProvider.System);
        var logs = ring.Names.ToDictionary(n => n, n => new FileInfo(ring.Local.Folder.Node(n).Log(NodePart.Daemon)).Length);
        var refused = await AllWrongKeysAsync();

        // The first post of a board compiles much code. On a busy machine, others that wait behind it would miss their deadlines.
        foreach (var node in ring.Names)
            await ring.PostAsync(ring.BoardOf(node), "before the rotation", confirmed: true);
        await using (var load = new StrictPosts(ring))
        {
            await load.AtLeastAsync(20);
            for (var i = 0; i < 2; i++)
            {
                Assert.Equal((ExitCodes.Done, ""), await RotateAsync("--data", ring.Folder));
                await load.AtLeastAsync(20);
            }
            Assert.True(!load.Failures.Any(), string.Join('\n', load.Failures));
        }

        var after = Assert.Single(ClusterKeys.Load(ring.Local.Folder.KeyFile).Keys);
        Assert.NotEqual(before.Keys[0].Id, after.Id);
        // On a busy machine a member can also be suspected because it is slow.
        var hadWrongKeys = await AllWrongKeysAsync() > refused;
        foreach (var node in ring.Names)
        {
            using var log = new StreamReader(
                ring.Local.Folder.Node(node).Log(NodePart.Daemon),
                new FileStreamOptions { Share = FileShare.ReadWrite }
            );
            log.BaseStream.Position = logs[node];
            if (hadWrongKeys)
                Assert.DoesNotContain("suspected", await log.ReadToEndAsync(Cancel), StringComparison.Ordinal);
            Assert.True(await ann.IsSignedInAsync(ring.BoardOf(node)), $"{node} does not know Ann any more");
        }
        await OldKeyIsRefusedAsync(packets, before.ApiToken);

        // A board that starts now knows only the new key, and reads the secrets that were sealed again with it.
        await ring.KillAsync("n2", Target.Web);
        await ring.StartAsync("n2");
        Assert.True(await ann.IsSignedInAsync(ring.BoardOf("n2")));
        await ring.EqualAsync();
        Assert.DoesNotContain(Secrets(before).Append(Convert.ToBase64String(after.Secret)), secret =>
            AllLogs(ring).Contains(secret, StringComparison.Ordinal)
        );
    }

    /// <summary>Every node has a key file of its own, as on several machines.</summary>
    [Fact, Trait("Run", "all")]
    public async Task Any_member_completes_an_interrupted_key_rotation_if_each_node_has_a_key_file()
    {
        await ring.BeginAsync();
        foreach (var node in ring.Names)
            await GiveOwnKeyFileAsync(node);
        await ring.HealthyAsync();
        var old = ClusterKeys.Load(KeyFileOf("n1")).Keys[0];

        // n1 added a key and then stopped. n2 takes over and has to request that key.
        var fresh = ClusterKey.New(DateTimeOffset.UtcNow);
        new ClusterKeys([old, fresh]).Save(KeyFileOf("n1"));
        await CompletesRotationAsync("n2", fresh.Id);

        // The rotation stops while the old key is removed. KeyPlanTests covers the other moments.
        var (a, b) = (ClusterKeys.Load(KeyFileOf("n1")).Keys[0], ClusterKey.New(DateTimeOffset.UtcNow));
        foreach (var held in new[] { "ab ab ab", "ba ba ba", "b ba ba" }) // the steps of a rotation, so the nodes keep a common key
            await WriteKeysAsync(held.Split(' '), a, b);
        await CompletesRotationAsync("n3", b.Id);

        // A member that cannot be asked would lose contact, so the rotation refuses.
        ClusterKeys.Load(KeyFileOf("n1")).Save(ring.Local.Folder.KeyFile); // the key that the test uses
        await ring.KillAsync("n3");
        await ring.UntilAsync(s => s.Nodes.Single(n => n.Name == "n3").State == NodeState.Unreachable, "n3 is unreachable", from: "n1");
        var (code, error) = await RotateAsync("--node", ring.DaemonOf("n1"), "--key-file", KeyFileOf("n1"));
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains("--without n3", error, StringComparison.Ordinal);
        Assert.Single(ClusterKeys.Load(KeyFileOf("n1")).Keys);

        // A node that was left out stays outside until it has the key.
        Assert.Equal(
            (ExitCodes.Done, ""),
            await RotateAsync("--node", ring.DaemonOf("n1"), "--key-file", KeyFileOf("n1"), "--without", "n3")
        );
        await ring.Local.StartAsync("n3", SilentProgress.Instance, patience: null, Cancel);
        using var http = new HttpClient(new SocketsHttpHandler().WrapSocketErrors());
        await Eventually.IsTrueAsync(
            async () => (await StatusAsync(http, ring.DaemonOf("n3"), ClusterKeys.Load(KeyFileOf("n3")).ApiToken)) == HttpStatusCode.OK,
            pause: LookEvery
        );
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(http, ring.DaemonOf("n1"), ClusterKeys.Load(KeyFileOf("n3")).ApiToken));
        ClusterKeys.Load(KeyFileOf("n1")).Save(KeyFileOf("n3"));
        ClusterKeys.Load(KeyFileOf("n1")).Save(ring.Local.Folder.KeyFile);
        await ring.HealthyAsync();
        await ring.EqualAsync();
        foreach (var node in ring.Names)
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(KeyFileOf(node)));
            await GiveSharedKeyFileAsync(node);
        }
        await ring.HealthyAsync();
    }

    /// <summary>As after a theft of the machine: the node starts again with its old key, passwords and data.</summary>
    protected async Task LockOutAsync()
    {
        await ring.BeginAsync();
        using var ann = new Visitor();
        await ann.SignUpAsync(ring.BoardOf("n1"), $"Out-{Guid.NewGuid():N}"[..12]);
        var thief = await ring.Local.JoinAsync(new(), SilentProgress.Instance, Cancel);
        var (description, keys) = (ring.Local.Description, ClusterKeys.Load(ring.Local.Folder.KeyFile));
        var passwords = DatabaseAccounts.Load(ring.Local.Folder.Node("n1").AccountsFile);
        var permission = await ring.AskDaemonAsync<OperatorCode>(HttpMethod.Post, thief, "/v1/settings/code", new { });

        // The second run is as after an interruption: the node is not a member any more.
        for (var run = 0; run < 2; run++)
        {
            var (code, error) = await RunAsync("lock-out", thief, "--data", ring.Folder);
            Assert.True(code == ExitCodes.Done, error);
        }
        await ring.RingOfAsync("n1", "n2", "n3");
        foreach (var node in ring.Names)
        {
            var file = new RingSettingsFile(NodeSettings.Load(ring.Local.Folder.Node(node).SettingsFile));
            var stored = file.TryRead(ClusterKeys.Load(ring.Local.Folder.KeyFile))!;
            Assert.False(OperatorCode.IsValid(stored, permission.Code, DateTimeOffset.UtcNow), $"{node} accepts the code of {thief}");
        }

        var place = ring.Local.Folder.Node(thief);
        Directory.Move(place.Path + ".left", place.Path);
        keys.Save(KeyFileOf(thief));
        await WriteKeyFileNameAsync(thief, "own.key");
        var without = ring.Local.Description;
        description.Save(ring.Local.Folder);
        using var http = new HttpClient(new SocketsHttpHandler().WrapSocketErrors());
        try
        {
            var refused = await WrongKeysAsync("n1");
            await ring.Local.StartAsync(thief, SilentProgress.Instance, patience: null, Cancel);
            await Eventually.IsTrueAsync(
                async () =>
                    await StatusAsync(http, description.DaemonUrl(description.Node(thief)), keys.ApiToken) == HttpStatusCode.OK
                    && await WrongKeysAsync("n1") > refused,
                () => $"{thief} does not try to return",
                pause: LookEvery
            );
            await ring.PostAsync(ring.BoardOf("n1"), "after the lock-out");
            await ring.EverywhereAsync("n1", "n2", "n3");
            var later = await ring.Administrator(thief).ScalarAsync<long>("SELECT COUNT(*) FROM post WHERE body = 'after the lock-out'");
            Assert.Equal(0, later);
            foreach (var node in without.Nodes.Select(n => n.Name))
            {
                var members = await ring.AskDaemonAsync<MembersReport>(HttpMethod.Get, node, "/v1/members");
                Assert.DoesNotContain(members.Members, m => m.Name == thief && m.Liveness != MemberLiveness.Left);
                Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(http, ring.DaemonOf(node), keys.ApiToken));
                foreach (var account in passwords.Shared)
                    Assert.False(await PasswordStories.CanLogInAsync(ring, node, account), $"{account} can log in to {node}");
                await Eventually.IsTrueAsync(
                    async () => !await ann.IsSignedInAsync(ring.BoardOf(node)),
                    () => $"{node} accepts cookies that {thief} could have made",
                    pause: LookEvery
                );
            }
        }
        finally
        {
            await ring.KillAsync(thief);
            without.Save(ring.Local.Folder);
            Directory.Delete(place.Path, recursive: true);
        }
        await ring.HealthyAsync();
        await ring.EqualAsync();
    }

    /// <summary>Runs everything that handles secrets: starting a ring, signing up, posting with a token, changing the source, a restart, a
    /// rotation, and creating a token with the CLI.</summary>
    [Fact, Trait("Run", "all")]
    public async Task No_secret_appears_in_a_log_a_process_list_an_environment_or_a_readable_file()
    {
        await ring.BeginAsync();
        var secrets = new Dictionary<string, string>();
        void Keep(string name, ClusterKeys keys)
        {
            foreach (var key in keys.Keys)
                (secrets[$"{name} {key.Id}"], secrets[$"{name} {key.Id} in hexadecimal"]) = (
                    Convert.ToBase64String(key.Secret),
                    Convert.ToHexString(key.Secret)
                );
            secrets[$"{name}: API token"] = keys.ApiToken;
        }
        Keep("old key", ClusterKeys.Load(ring.Local.Folder.KeyFile));
        using var ann = new Visitor();
        await ann.SignUpAsync(ring.BoardOf("n1"), $"Sec-{Guid.NewGuid():N}"[..12]);
        await ring.KillAsync("n2");
        await ring.PostAsync(ring.BoardOf("n1"), $"while n2 is away {Guid.NewGuid()}");
        await ring.StartAsync("n2");
        Assert.Equal((ExitCodes.Done, ""), await RotateAsync("--data", ring.Folder));
        var output = new StringWriter();
        Assert.Equal(
            ExitCodes.Done,
            await CommandLine.RunAsync(["token", "create", "--account", "grace", "--data", ring.Folder], output, new StringWriter())
        );

        Keep("new key", ClusterKeys.Load(ring.Local.Folder.KeyFile));
        secrets["token of the CLI"] = output.ToString().Trim();
        secrets["administrator's token"] = SecretFile.Read(ring.Local.Folder.TokenFile).Trim();
        secrets["Ann's password"] = Visitor.Password;
        foreach (var node in ring.Names)
        {
            var accounts = DatabaseAccounts.Load(ring.Local.Folder.Node(node).AccountsFile);
            foreach (var account in accounts.All)
                secrets[$"{account.User} of {node}"] = account.Password;
        }
        var places = new Dictionary<string, string> { ["the logs"] = AllLogs(ring) };
        var processes = ProcessTable.Marked(ring.Folder).ToList();
        Assert.True(processes.Count >= 10, $"only {processes.Count} processes of the ring were found");
        foreach (var process in processes)
        {
            foreach (var file in new[] { "cmdline", "environ" })
                places[$"{file} of {process.Pid}"] = await File.ReadAllTextAsync($"/proc/{process.Pid}/{file}", Cancel);
        }
        Assert.Contains("replicate from", places["the logs"], StringComparison.Ordinal); // the logs are not empty
        Assert.Empty(
            places.SelectMany(place =>
                secrets
                    .Where(s => place.Value.Contains(s.Value, StringComparison.OrdinalIgnoreCase))
                    .Select(s => $"{s.Key} is in {place.Key}")
            )
        );
        // Files that contain secrets are readable only by their owner.
        var open = Directory
            .EnumerateFiles(ring.Folder, "*", SearchOption.AllDirectories)
            .Where(f => !f.Contains("/data/", StringComparison.Ordinal) && !f.Contains("/data.tmp/", StringComparison.Ordinal))
            .Where(f => (File.GetUnixFileMode(f) & ~(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)) != 0);
        Assert.Empty(
            open.SelectMany(f =>
                secrets
                    .Where(s => File.ReadAllText(f).Contains(s.Value, StringComparison.OrdinalIgnoreCase))
                    .Select(s => $"{s.Key} is in {f}, which others may read")
            )
        );
    }

    private string KeyFileOf(string node) => Path.Combine(ring.Local.Folder.Node(node).Path, "own.key");

    private async Task CompletesRotationAsync(string at, string target)
    {
        Assert.Equal((ExitCodes.Done, ""), await RotateAsync("--node", ring.DaemonOf(at), "--key-file", KeyFileOf(at)));
        Assert.All(ring.Names, node => Assert.Equal(target, Assert.Single(ClusterKeys.Load(KeyFileOf(node)).Keys).Id));
    }

    /// <summary>Writes each node's keys, in the order of the nodes, and waits until its daemon and its board use them.</summary>
    private async Task WriteKeysAsync(string[] held, ClusterKey a, ClusterKey b)
    {
        using var http = new HttpClient(new SocketsHttpHandler().WrapSocketErrors());
        await Task.WhenAll(
            held.Select(
                async (has, i) =>
                {
                    var keys = new ClusterKeys(has.Select(k => k == 'a' ? a : b));
                    keys.Save(KeyFileOf($"n{i + 1}"));
                    await Eventually.IsTrueAsync(
                        async () =>
                        {
                            using var request = new HttpRequestMessage(HttpMethod.Get, ring.DaemonOf($"n{i + 1}") + "/v1/keys")
                            {
                                Headers = { Authorization = new("Bearer", keys.ApiToken) },
                            };
                            using var response = await http.SendAsync(request, Cancel);
                            var report = response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<JsonNode>(Cancel) : null;
                            var board = report?["board"]?.AsArray().Select(k => (string?)k);
                            return board is not null && board.SequenceEqual(keys.Keys.Select(k => k.Id));
                        },
                        () => $"n{i + 1} does not take {has}",
                        pause: LookEvery
                    );
                }
            )
        );
    }

    private async Task OldKeyIsRefusedAsync(SealedPackets old, string oldToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler().WrapSocketErrors());
        using var socket = new UdpClient();
        foreach (var node in ring.Names)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(http, ring.DaemonOf(node), oldToken));
            var before = await WrongKeysAsync(node);
            var daemon = new Uri(ring.DaemonOf(node));
            await socket.SendAsync(old.Seal([0xFF]), daemon.Host, daemon.Port, Cancel);
            await Eventually.IsTrueAsync(async () => await WrongKeysAsync(node) > before, pause: LookEvery);
        }
    }

    private async Task<double> AllWrongKeysAsync() => (await Task.WhenAll(ring.Names.Select(WrongKeysAsync))).Sum();

    private async Task<double> WrongKeysAsync(string node)
    {
        using var response = await ring.GetAsync(ring.DaemonOf(node) + "/metrics");
        var line = (await response.Content.ReadAsStringAsync(Cancel))
            .Split('\n')
            .Single(l => l.Contains("channel=\"udp\",fate=\"wrong_key\"", StringComparison.Ordinal));
        return double.Parse(line.Split(' ')[^1]);
    }

    private static async Task<HttpStatusCode> StatusAsync(HttpClient http, string daemon, string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, daemon + "/v1/members")
        {
            Headers = { Authorization = new AuthenticationHeaderValue("Bearer", token) },
        };
        try
        {
            using var response = await http.SendAsync(request, Cancel);
            return response.StatusCode;
        }
        catch (HttpRequestException)
        {
            return HttpStatusCode.ServiceUnavailable;
        }
    }

    private static Task<(int Code, string Error)> RotateAsync(params string[] where) => RunAsync(["key", "rotate", .. where]);

    private static async Task<(int Code, string Error)> RunAsync(params string[] args)
    {
        var (output, error) = (new StringWriter(), new StringWriter());
        var code = await CommandLine.RunAsync(args, output, error);
        return (code, error.ToString());
    }

    private Task GiveOwnKeyFileAsync(string node)
    {
        ClusterKeys.Load(ring.Local.Folder.KeyFile).Save(KeyFileOf(node));
        return UseKeyFileAsync(node, "own.key");
    }

    private async Task GiveSharedKeyFileAsync(string node)
    {
        ClusterKeys.Load(KeyFileOf(node)).Save(ring.Local.Folder.KeyFile);
        await UseKeyFileAsync(node, "../cluster.key");
    }

    private async Task UseKeyFileAsync(string node, string keyFile)
    {
        await WriteKeyFileNameAsync(node, keyFile);
        foreach (var part in new[] { Target.Daemon, Target.Web })
            await ring.KillAsync(node, part, Signal.Term);
        await ring.Local.StartAsync(node, SilentProgress.Instance, TimeSpan.FromSeconds(60), Cancel);
    }

    private async Task WriteKeyFileNameAsync(string node, string keyFile)
    {
        var settings = ring.Local.Folder.Node(node).SettingsFile;
        var json = JsonNode.Parse(await File.ReadAllTextAsync(settings, Cancel))!;
        json["keyFile"] = keyFile;
        await File.WriteAllTextAsync(settings, json.ToJsonString(), Cancel);
    }

    private static IEnumerable<string> Secrets(ClusterKeys keys) => keys.All.Select(Convert.ToBase64String).Append(keys.ApiToken);

    /// <summary>The text of all logs and audit logs of the ring.</summary>
    private static string AllLogs(TestRing ring) =>
        string.Concat(
            Directory
                .EnumerateFiles(ring.Folder, "*", SearchOption.AllDirectories)
                .Where(f => f.EndsWith(".log", StringComparison.Ordinal) || f.EndsWith(".jsonl", StringComparison.Ordinal))
                .Select(f =>
                {
                    using var reader = new StreamReader(f, new FileStreamOptions { Share = FileShare.ReadWrite | FileShare.Delete });
                    return reader.ReadToEnd();
                })
        );

    /// <summary>Sends twenty posts a second through the load balancer. Each must be accepted at the first attempt.</summary>
    private sealed class StrictPosts : IAsyncDisposable
    {
        /// <summary>A refusal that only shows a busy machine. Database servers do not use the cluster key.</summary>
        private const string SlowDatabase = "The database did not respond in time.";

        private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(50);

        private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false }.WrapSocketErrors())
        {
            Timeout = TimeSpan.FromSeconds(10),
        };
        private readonly CancellationTokenSource _stop = new();
        private readonly ConcurrentQueue<string> _failures = new();
        private readonly Task _running;
        private int _accepted;

        public StrictPosts(TestRing ring)
        {
            _http.DefaultRequestHeaders.Authorization = new("Bearer", SecretFile.Read(ring.Local.Folder.TokenFile).Trim());
            _running = Task.Run(() => RunAsync(ring));
        }

        public IEnumerable<string> Failures => _failures;

        public async Task AtLeastAsync(int more)
        {
            var goal = Volatile.Read(ref _accepted) + more;
            await Eventually.IsTrueAsync(() => Volatile.Read(ref _accepted) >= goal, () => string.Join("; ", _failures));
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _running;
            _http.Dispose();
            _stop.Dispose();
        }

        private async Task RunAsync(TestRing ring)
        {
            using var first = await _http.PostAsJsonAsync(
                ring.Balancer + "/api/v1/channels/general/topics",
                new { title = "Rotation", body = "begins" }
            );
            var topic = (string)(await first.Content.ReadFromJsonAsync<JsonNode>())!["id"]!;
            var (underWay, started) = (new List<Task>(), Stopwatch.GetTimestamp());
            for (var n = 0; !_stop.IsCancellationRequested; n++)
            {
                var due = (Every * n) - Stopwatch.GetElapsedTime(started);
                if (due > TimeSpan.Zero)
                    await Task.Delay(due);
                underWay.RemoveAll(t => t.IsCompletedSuccessfully);
                underWay.Add(PostAsync(ring, topic, n));
            }
            await Task.WhenAll(underWay);
        }

        private async Task PostAsync(TestRing ring, string topic, int n)
        {
            try
            {
                using var response = await _http.PostAsJsonAsync(
                    $"{ring.Balancer}/api/v1/topics/{topic}/posts",
                    new { body = $"post {n}" }
                );
                // 202 would mean that the second copy is not confirmed.
                if (response.StatusCode == HttpStatusCode.Created)
                    Interlocked.Increment(ref _accepted);
                else if (await response.Content.ReadAsStringAsync() is var body && !body.Contains(SlowDatabase, StringComparison.Ordinal))
                    _failures.Enqueue($"{DateTime.UtcNow:HH:mm:ss.fff} {(int)response.StatusCode} {body}");
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                _failures.Enqueue(e.Message);
            }
        }
    }
}
