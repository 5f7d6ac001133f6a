using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Backup;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Upgrades a ring from the real programs of earlier releases to those of this build, and opens what they have saved.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine"), Trait("Part", "upgrades")]
public sealed class ReleaseStories(ITestOutputHelper output) : IAsyncDisposable
{
    private const string NewVersion = "0.2.0",
        Secret = "Only for its readers";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(20);

    private readonly OwnRing _ring = new(Engine.MariaDB, nodes: 3);
    private readonly TemporaryFolder _build = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false }.WrapSocketErrors());
    private readonly Visitor _reader = new(),
        _outsider = new();
    private readonly List<string> _privateTopics = [];
    private string _programToken = "";
    private Engine _engine = Engine.MariaDB;

    /// <summary>The folders with the programs of the earlier release and of this build.</summary>
    private string _old = "",
        _new = "";

    private string OldVersion => ReleaseVersion.In(_old)!;

    public async ValueTask DisposeAsync()
    {
        await _ring.DisposeAsync();
        foreach (var part in new IDisposable[] { _build, _http, _reader, _outsider })
            part.Dispose();
    }

    [Fact]
    public async Task A_ring_of_e8f6dad4_is_upgraded_under_posts_and_goes_back_until_it_has_a_ban()
    {
        await StartAsync("e8f6dad4");
        await using var posts = new SteadyPosts(_ring, postsPerSecond: 2);
        await MixReleasesAsync();
        await FinishUpgradeAsync();
        await GoBackAndForthAsync(posts);

        await BanAsync();
        await AssertNoWayBackAsync(_new, _old);
    }

    [Fact]
    public async Task A_ring_of_f47e6262_is_upgraded_under_posts_and_goes_back_with_a_ban_until_it_has_a_note_for_staff()
    {
        await StartAsync("f47e6262");
        await using var posts = new SteadyPosts(_ring, postsPerSecond: 2);
        await MixReleasesAsync();
        var board = _ring.BoardOf("n1");
        var topic = await _ring.AcknowledgedAsync(board, "/api/v1/channels/general/topics", new { title = "Noted", body = "Noted" });
        var (notes, note) = ($"/api/v1/topics/{topic["id"]}/notes", new { body = Secret });
        using var early = new HttpRequestMessage(HttpMethod.Post, board + notes) { Content = JsonContent.Create(note) };
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(early, SecretFile.Read(_ring.Local.Folder.TokenFile).Trim()));
        await FinishUpgradeAsync();
        await BanAsync();
        await GoBackAndForthAsync(posts);

        Assert.NotNull((await _ring.AcknowledgedAsync(board, notes, note))["id"]);
        await AssertNoWayBackAsync(_new, _old);
    }

    [Fact]
    public async Task A_ring_of_67a56ec2_is_upgraded_under_posts_and_goes_back_with_a_ban_and_a_note_for_staff()
    {
        await StartAsync("67a56ec2");
        await using var posts = new SteadyPosts(_ring, postsPerSecond: 2);
        await MixReleasesAsync();
        var board = _ring.BoardOf("n1");
        var topic = await _ring.AcknowledgedAsync(board, "/api/v1/channels/general/topics", new { title = "Noted", body = "Noted" });
        // Each later check searches for its text as an outsider.
        var note = await _ring.AcknowledgedAsync(board, $"/api/v1/topics/{topic["id"]}/notes", new { body = Secret });
        await FinishUpgradeAsync();
        await BanAsync();
        await GoBackAndForthAsync(posts);

        var kept = await AsAdministratorAsync(HttpMethod.Get, $"posts/{note["id"]}");
        Assert.Contains(Secret, await kept.ReadAsStringAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public Task A_ring_of_b75edffa_is_upgraded_under_posts_and_both_releases_continue_each_other_s_backups(Engine engine) =>
        UpgradeWithBackupsAsync("b75edffa", engine);

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public Task A_ring_of_47427c06_is_upgraded_under_posts_and_both_releases_continue_each_other_s_backups(Engine engine) =>
        UpgradeWithBackupsAsync("47427c06", engine);

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public Task A_ring_of_73929277_is_upgraded_under_posts_and_both_releases_continue_each_other_s_backups(Engine engine) =>
        UpgradeWithBackupsAsync("73929277", engine);

    private async Task UpgradeWithBackupsAsync(string commit, Engine engine)
    {
        await StartAsync(commit, engine);
        var (target, passphrase) = (_build.At("backups"), TestBackups.PassphraseOptions(_build.Path));
        await ConnectAsync(_old, ExitCodes.Done, "settings", "set", $"backup:target={target}", $"backup:passphraseFile={passphrase[1]}");
        await ProtectedAsync();
        await using var posts = new SteadyPosts(_ring, postsPerSecond: 2);
        await MixReleasesAsync();
        await FinishUpgradeAsync();
        await ProtectedAsync();
        await ConnectAsync(_new, ExitCodes.Done, "backup", "--keep", "1");
        var fulls = Directory.GetFiles(target, "*.age");
        await GoBackAndForthAsync(posts);

        await ProtectedAsync();
        await ConnectAsync(_new, ExitCodes.Done, "status");
        Assert.Equal(fulls, Directory.GetFiles(target, "*.age"));
        var count = await _ring.Administrator("n1").ScalarAsync<long>("SELECT COUNT(*) FROM post");
        var restored = await ConnectAsync(_new, ExitCodes.Done, ["restore", target, "--verify-only", .. passphrase]);
        Assert.Contains($"Posts: {count:N0}.", restored, StringComparison.Ordinal);

        Task ProtectedAsync()
        {
            var now = DateTimeOffset.UtcNow;
            return _ring.UntilAsync(s => s.Backup?.Best?.Sender?.Reachable is [.., var last] && last.Until > now, "a backup", Deadline);
        }
    }

    [Theory]
    [InlineData("67a56ec2")]
    [InlineData("b75edffa")]
    [InlineData("47427c06")]
    [InlineData("73929277")]
    public async Task The_folder_of_connect_run_keeps_its_posts_and_sessions_from_a_release_to_this_build_and_back(string commit)
    {
        await GetProgramsAsync(commit);
        await using var node = new ForegroundNode { Programs = Programs.In(_old) };
        node.Start();
        await node.ReadyAsync();
        var token = node.Token;
        var topic = await node.TopicAsync(token);
        await _reader.SignUpAsync(node.Url, "Annabel");
        var posts = await node.PostsAsync(topic, token);

        foreach (var programs in new[] { _new, _old })
        {
            posts.Add(await node.PostAsync(topic, token));
            Assert.Equal(ExitCodes.Done, await node.StopAsync());
            node.Programs = Programs.In(programs);
            node.Start();
            await node.ReadyAsync();
            await node.RingAsync(1);
            var board = await File.ReadAllTextAsync(
                $"/proc/{node.ProcessOf(Installation.BoardService)!.Pid}/cmdline",
                TestContext.Current.CancellationToken
            );
            Assert.Contains(node.Programs.Board, board, StringComparison.Ordinal);
            Assert.Equal(posts, await node.PostsAsync(topic, token));
            Assert.True(await _reader.IsSignedInAsync(node.Url), node.Output);
        }
    }

    [Theory]
    [InlineData("e8f6dad4")]
    [InlineData("f47e6262")]
    [InlineData("67a56ec2")]
    [InlineData("b75edffa")]
    [InlineData("47427c06")]
    [InlineData("73929277")]
    public async Task The_backup_and_the_export_of_a_running_release_give_new_rings_with_every_post(string commit)
    {
        await StartAsync(commit);
        await CheckUnderPostsAsync(OldVersion);
        var (backups, export, passphrase) = (_build.At("backups"), _build.At("board.jsonl"), TestBackups.PassphraseOptions(_build.Path));
        await ConnectAsync(_old, ExitCodes.Done, ["backup", backups, .. passphrase]);
        await ConnectAsync(_old, ExitCodes.Done, "export", "--out", export);

        await _ring.Local.DownAsync(wipe: true);
        await CreateRingAsync(_new, "up", "--detach");
        await ConnectAsync(_new, ExitCodes.Done, "import", export);
        await AssertImportedAsync();

        await _ring.Local.DownAsync(wipe: true);
        await CreateRingAsync(_new, ["restore", backups, .. passphrase]);
        await CheckUnderPostsAsync(NewVersion);
    }

    private async Task CreateRingAsync(string programs, params string[] command)
    {
        await ConnectAsync(programs, ExitCodes.Done, [.. command, "--engine", $"{_engine}".ToLowerInvariant(), "--port", $"{_ring.Port}"]);
        _ring.Attach();
    }

    /// <summary>Afterwards nobody posts, and all nodes have every acknowledged post.</summary>
    private async Task CheckUnderPostsAsync(string version)
    {
        await using var posts = new SteadyPosts(_ring, postsPerSecond: 2);
        await CheckAsync(version, version, version);
        await posts.StopAsync();
        await _ring.WholeAsync();
    }

    private async Task AssertImportedAsync()
    {
        await _ring.HealthyAsync();
        using var guest = new Visitor();
        var topic = await _ring.TopicAsync(_ring.Balancer);
        foreach (var board in _ring.Names.Select(_ring.BoardOf))
        {
            await Eventually.RowsAsync(() => guest.SeesAsync($"{board}/t/{topic}", "the first post"), () => $"{board} lacks {topic}");
            foreach (var hidden in _privateTopics)
                Assert.False(await guest.SeesAsync($"{board}/t/{hidden}", Secret), $"{board} shows {hidden} to a guest");
        }
        await _ring.WholeAsync();
    }

    private async Task GetProgramsAsync(string commit)
    {
        _old = (await RunAsync(ExitCodes.Done, Path.Combine(Programs.Repository, "scripts/get-release"), commit)).Trim();
        _new = await UpgradeStories.ReleaseOfThisBuildAsync(_build, NewVersion);
    }

    private async Task StartAsync(string commit, Engine engine = Engine.MariaDB)
    {
        _engine = engine;
        await GetProgramsAsync(commit);
        await CreateRingAsync(_old, "up", "--detach");
        await _reader.SignUpAsync(_ring.BoardOf("n1"), "Annabel");
        await _outsider.SignUpAsync(_ring.BoardOf("n1"), "Bartholomew");
        var program = await _ring.AcknowledgedAsync(_ring.BoardOf("n1"), "/api/v1/tokens", new { account = "A program", label = "old" });
        _programToken = (string)program["token"]!;
    }

    /// <summary>Afterwards only n1 runs this build.</summary>
    private async Task MixReleasesAsync()
    {
        await CheckAsync(OldVersion, OldVersion, OldVersion);
        await UpgradeFirstNodeAsync(_old, _new);
        await CheckAsync(NewVersion, OldVersion, OldVersion);
        await ConnectAsync(_old, ExitCodes.Done, "checksum");
        await ConnectAsync(_new, ExitCodes.Done, "checksum");
    }

    private async Task FinishUpgradeAsync()
    {
        await ConnectAsync(_old, ExitCodes.Done, "upgrade");
        await CheckAsync(NewVersion, NewVersion, NewVersion);
    }

    private async Task GoBackAndForthAsync(SteadyPosts posts)
    {
        var bookmarked = await BookmarkAsync();
        await ConnectAsync(_new, ExitCodes.Done, "upgrade", _old);
        await CheckAsync(OldVersion, OldVersion, OldVersion);

        await ConnectAsync(_old, ExitCodes.Done, "upgrade", _new);
        await posts.StopAsync();
        await _ring.EverywhereAsync();
        Assert.Contains(
            bookmarked,
            await (await AsAdministratorAsync(HttpMethod.Get, "bookmarks")).ReadAsStringAsync(),
            StringComparison.Ordinal
        );
    }

    /// <param name="commands">The releases whose <c>connect upgrade</c> is tried.</param>
    private async Task AssertNoWayBackAsync(params string[] commands)
    {
        await _ring.EqualAsync();
        foreach (var programs in commands)
        {
            Assert.Contains("restrictions", await ConnectAsync(programs, ExitCodes.Failed, "upgrade", _old), StringComparison.Ordinal);
            Assert.All(await ReportsAsync(), node =>
                Assert.Equal((NewVersion, null, null), (node.Version, node.Journal.Version, node.HeldBy))
            );
        }
    }

    /// <summary>Kills the command after the first node, so that the releases stay mixed.</summary>
    private async Task UpgradeFirstNodeAsync(string programs, string release)
    {
        string[] arguments = [Programs.In(programs).Cli, "upgrade", release, "--data", _ring.Folder];
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardError = true })!;
        try
        {
            await UpgradeStories.ReadUntilAsync(process, "Draining n2", output);
        }
        finally
        {
            process.Kill();
        }
        await Eventually.IsTrueAsync(async () => (await ReportsAsync()).All(node => node.HeldBy is null), pause: TimeSpan.FromSeconds(1));
    }

    /// <summary>Adds private places through the first and the last node. Then every node must have all rows, know all people, and show
    /// each private place to its reader only.</summary>
    private async Task CheckAsync(params string[] versions)
    {
        Assert.Equal(versions, (await ReportsAsync()).Select(node => node.Version));
        await _ring.UntilAsync(status => status.Healthy, "a healthy ring");
        var before = _ring.AcknowledgedPosts;
        await Eventually.IsTrueAsync(() => _ring.AcknowledgedPosts > before + 5, () => "Posts do not go on.");
        await _ring.EverywhereAsync();
        await AddPrivatePlacesAsync(_ring.BoardOf("n1"));
        await AddPrivatePlacesAsync(_ring.BoardOf("n3"));
        foreach (var node in _ring.Names)
        {
            var board = _ring.BoardOf(node);
            using var returning = new Visitor();
            await returning.SignInAsync(board, "Annabel");
            Assert.True(await _outsider.IsSignedInAsync(board), $"{node} does not accept the cookie");
            foreach (var topic in _privateTopics)
            {
                await Eventually.RowsAsync(() => _reader.SeesAsync($"{board}/t/{topic}", Secret), () => $"{node} does not show {topic}");
                Assert.False(await _outsider.SeesAsync($"{board}/t/{topic}", Secret), $"{node} shows {topic} to an outsider");
                Assert.Equal(
                    HttpStatusCode.NotFound,
                    await StatusAsync(new(HttpMethod.Get, $"{board}/api/v1/topics/{topic}/posts"), _programToken)
                );
            }
            foreach (var list in new[] { "/", "/messages", "/search?q=readers" })
                Assert.False(await _outsider.SeesAsync(board + list, "Only for its"), $"{list} on {node} shows a private topic");
            var comparison = await _ring.CompareAsync(node);
            Assert.True(comparison.Equal, DaemonJson.Write(comparison).ToJsonString());
        }
    }

    private async Task AddPrivatePlacesAsync(string board)
    {
        string[] people = ["Annabel"];
        var slug = $"private-{_privateTopics.Count}";
        await _ring.AcknowledgedAsync(
            board,
            "/api/v1/channels",
            new
            {
                slug,
                title = slug,
                audience = "people",
                people,
            }
        );
        JsonNode[] topics =
        [
            await _ring.AcknowledgedAsync(board, $"/api/v1/channels/{slug}/topics", new { title = Secret, body = Secret }),
            await _ring.AcknowledgedAsync(
                board,
                "/api/v1/conversations",
                new
                {
                    to = people,
                    title = Secret,
                    body = Secret,
                }
            ),
        ];
        _privateTopics.AddRange(topics.Select(topic => (string)topic["id"]!));
    }

    /// <summary>Adds a row to a table that e8f6dad4 does not know.</summary>
    private async Task<string> BookmarkAsync()
    {
        var topic = await _ring.AcknowledgedAsync(
            _ring.BoardOf("n1"),
            "/api/v1/channels/general/topics",
            new { title = "Kept", body = "Kept" }
        );
        await AsAdministratorAsync(HttpMethod.Put, $"posts/{topic["postId"]}/bookmark");
        return (string)topic["postId"]!;
    }

    private async Task<HttpContent> AsAdministratorAsync(HttpMethod method, string path)
    {
        using var request = new HttpRequestMessage(method, $"{_ring.BoardOf("n1")}/api/v1/{path}");
        request.Headers.Authorization = new("Bearer", SecretFile.Read(_ring.Local.Folder.TokenFile).Trim());
        return (await _http.SendAsync(request)).EnsureSuccessStatusCode().Content;
    }

    private async Task BanAsync()
    {
        const string Name = "Cuthbert";
        using var rude = new Visitor();
        await rude.SignUpAsync(_ring.BoardOf("n1"), Name);
        var account = Guid.Parse(
            (await _ring.Administrator("n1").ScalarAsync<string>($"SELECT HEX(id) FROM account WHERE name = '{Name}'"))!
        );
        var ban = JsonContent.Create(new { until = DateTimeOffset.UtcNow.AddDays(1), reason = "Spam" });
        var status = await StatusAsync(
            new(HttpMethod.Put, $"{_ring.BoardOf("n1")}/api/v1/accounts/{account}/ban") { Content = ban },
            SecretFile.Read(_ring.Local.Folder.TokenFile).Trim()
        );
        Assert.InRange((int)status, 200, 202);
    }

    private async Task<HttpStatusCode> StatusAsync(HttpRequestMessage request, string token)
    {
        request.Headers.Authorization = new("Bearer", token);
        using var answer = await _http.SendAsync(request);
        return answer.StatusCode;
    }

    private Task<UpgradeReport[]> ReportsAsync() =>
        Task.WhenAll(_ring.Names.Select(node => _ring.AskDaemonAsync<UpgradeReport>(HttpMethod.Get, node, "/v1/upgrade")));

    private Task<string> ConnectAsync(string programs, int exitCode, params string[] arguments) =>
        RunAsync(exitCode, ["dotnet", Programs.In(programs).Cli, .. arguments, "--data", _ring.Folder]);

    private async Task<string> RunAsync(int exitCode, params string[] command)
    {
        var result = await Tool.RunAsync(command, Deadline, default);
        output.WriteLine($"{string.Join(' ', command)}\n{result.Output}");
        Assert.True(result.ExitCode == exitCode, $"Exit code {result.ExitCode}: {result.Output}");
        return result.Output;
    }
}
