using Connect.Cli.Targets;
using Connect.Cli.Upgrades;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.RingDaemon.Tests.Cli;
using Connect.RingDaemon.Tests.Local;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Connect.RingDaemon.Tests.Upgrades;

/// <summary>One web server plays the daemons and the boards of a ring whose load balancer Connect does not manage.</summary>
[Trait("Run", "slow")]
public sealed class NodeDrainTests : IAsyncLifetime
{
    private const int NoAnswer = 0;

    /// <summary>Under this name, the server plays the board of a second node.</summary>
    private const string SecondHost = "localhost";

    private readonly TemporaryFolder _folder = new();
    private WebApplication _node = null!;
    private UpgradeJournal _journal = new();
    private int _nodes = 1;
    private int _starts;
    private int _health;
    private Func<int> _secondHealth = () => 200;
    private bool _daemonReachesBoard = true;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Url => _node.Urls.Single();

    public async ValueTask InitializeAsync()
    {
        ClusterKeys.Create(_folder.At("key"));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _node = builder.Build();
        _node.Urls.Add("http://127.0.0.1:0");
        _node.MapGet("/v1/status", () => Json(Status()));
        _node.MapGet("/v1/node", () => Json(new { WebUp = _daemonReachesBoard }));
        _node.MapPost("/v1/maintenance", () => Json(new OperatorAnswer(true, "ended", [])));
        _node.MapGet("/v1/upgrade", () => Json(new UpgradeReport("n1", "0.1.1", _journal, null, null) { StartId = $"start {_starts}" }));
        _node.MapPost("/v1/upgrade/lease", (LeaseRequest request) => Json(_journal = request.Journal));
        _node.MapPost("/v1/upgrade/restart", () => Json(new { Starts = ++_starts }));
        _node.MapPost("/v1/upgrade/installer", () => "{}");
        _node.MapGet("/health/ready", (HttpContext context) =>
        {
            if (context.Request.Host.Host == SecondHost)
                context.Response.StatusCode = _secondHealth();
            else if (_health == NoAnswer)
                context.Abort();
            else
                context.Response.StatusCode = _health;
            return Task.CompletedTask;
        });
        await _node.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(503, true, "the board of n1 is not ready")]
    [InlineData(NoAnswer, false, "the board of n1 does not answer")]
    [InlineData(502, false, "the board of n1 does not answer")]
    public async Task A_restart_fails_if_the_board_stays_unready_but_ends_its_drain(int health, bool daemonReachesBoard, string missing)
    {
        _health = health;
        _daemonReachesBoard = daemonReachesBoard;
        var error = await Assert.ThrowsAsync<UpgradeException>(RestartAsync);
        Assert.Contains(missing, error.Message, StringComparison.Ordinal);
        Assert.Contains("restart n1", error.Message, StringComparison.Ordinal);
        Assert.Null(_journal.Node);
    }

    [Theory]
    [InlineData(200)]
    [InlineData(NoAnswer)]
    public async Task A_restart_succeeds_if_the_board_is_ready_or_behind_a_firewall(int health)
    {
        _health = health;
        Assert.True((await RestartAsync()).Done);
    }

    [Fact]
    public async Task An_unready_board_is_restarted_also_after_an_interrupted_restart()
    {
        _health = 503;
        _journal = new() { Node = "n1" };
        await Assert.ThrowsAsync<UpgradeException>(RestartAsync);
        Assert.Equal(1, _starts);
    }

    [Theory]
    [InlineData("n1", false)]
    [InlineData(null, false)]
    [InlineData(null, true)]
    public async Task No_other_node_is_restarted_while_a_board_is_unready(string? interrupted, bool dryRun)
    {
        (_nodes, _health) = (2, 503);
        _journal = new() { Node = interrupted };
        var restart = new RollingRestart(await MembersAsync(), null, SilentProgress.Instance);
        var error = await Assert.ThrowsAsync<UpgradeException>(() => restart.RunAsync(["n2", "n1"], dryRun, Cancel));
        Assert.StartsWith("n2 was not restarted", error.Message, StringComparison.Ordinal);
        Assert.Contains("the board of n1 is not ready", error.Message, StringComparison.Ordinal);
        Assert.Contains("restart n1", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, _starts);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_board_that_is_ready_only_once_is_not_restarted_while_another_is_unready(int readyCheck)
    {
        var asked = 0;
        (_nodes, _health, _secondHealth) = (2, 503, () => ++asked == readyCheck ? 200 : 503);
        var restart = new RollingRestart(await MembersAsync(TimeSpan.FromSeconds(1)), null, SilentProgress.Instance);
        var error = await Assert.ThrowsAsync<UpgradeException>(() => restart.RunAsync(["n2"], dryRun: false, Cancel));
        Assert.StartsWith("n2 was not restarted", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, _starts);
    }

    [Fact]
    public async Task Of_two_unready_boards_one_can_be_restarted_and_the_other_is_named()
    {
        (_nodes, _health, _secondHealth) = (2, 503, () => _starts == 0 ? 503 : 200);
        var restart = new RollingRestart(await MembersAsync(), null, SilentProgress.Instance);
        var error = await Assert.ThrowsAsync<UpgradeException>(() => restart.RunAsync(["n2"], dryRun: false, Cancel));
        Assert.Equal(1, _starts);
        Assert.StartsWith("The restarts are done, but", error.Message, StringComparison.Ordinal);
        Assert.Contains("restart n1", error.Message, StringComparison.Ordinal);
        Assert.Null(_journal.Node);
    }

    [Fact]
    public async Task A_dry_run_after_an_interrupted_restart_does_not_claim_to_have_checked_the_ring()
    {
        _journal = new() { Node = "n1" };
        var answer = await new RollingRestart(await MembersAsync(), null, SilentProgress.Instance).RunAsync(["n1"], dryRun: true, Cancel);
        Assert.Equal("The ring is checked only when n1 is back in service. Nothing was changed.", answer.Message);
    }

    [Fact]
    public async Task An_upgrade_fails_if_the_board_stays_unready_and_can_put_the_node_back()
    {
        _health = 503;
        var members = await MembersAsync();
        await using var lease = await UpgradeLease.TakeAsync(members, new(), Cancel);
        var upgrade = new NodeUpgrade("n1", members, new MachineInstaller(members, null), lease, SilentProgress.Instance);
        var error = await Assert.ThrowsAsync<UpgradeException>(() => upgrade.RunAsync("0.1.0", "0.1.1"));
        Assert.Contains("the board of n1 is not ready", error.Message, StringComparison.Ordinal);

        await new NodeDrain("n1", members, lease, SilentProgress.Instance).EndAsync("n1 was put back into service");
        Assert.Null(lease.Journal.Node);
    }

    [Fact]
    public async Task An_upgrade_that_is_no_dry_run_says_what_the_operator_must_do()
    {
        const string Changelog = "### From 0.1.0 or earlier\n\n**You must:**\n\n- Check your rule.\n";
        await File.WriteAllTextAsync(_folder.At("CHANGELOG.md"), Changelog, Cancel);
        // It was interrupted when its only node had the new version.
        _journal = new()
        {
            Version = "0.1.1",
            Before = new Dictionary<string, string> { ["n1"] = "0.1.0" },
        };
        var members = await MembersAsync();
        var installer = new MachineInstaller(members, null);
        var upgrade = new RollingUpgrade(members, installer, new(installer, null, SilentProgress.Instance), SilentProgress.Instance);
        Assert.True((await upgrade.RunAsync(new("0.1.1", Programs: _folder.Path), dryRun: false, Cancel)).Done);
        Assert.Equal(["Check your rule."], upgrade.Notes);
    }

    private static string Json<T>(T answer) => DaemonJson.Write(answer).ToJsonString();

    private async Task<OperatorAnswer> RestartAsync() =>
        await new RollingRestart(await MembersAsync(), null, SilentProgress.Instance).RunAsync(["n1"], dryRun: false, Cancel);

    /// <summary>Without a wait, each check runs once.</summary>
    private Task<UpgradeMembers> MembersAsync(TimeSpan wait = default)
    {
        var ring = new RingConnection(null, null, [Url], _folder.At("key"), null, RingCommands.InFolder(_folder.Path), TextWriter.Null);
        return UpgradeMembers.FindAsync(ring, wait, Cancel);
    }

    private RingReport Status()
    {
        var ring = Reports.Ring(_nodes);
        string[] boards = [Url, Url.Replace("127.0.0.1", SecondHost, StringComparison.Ordinal)];
        return ring with
        {
            Ring = ring.Ring with { View = 0 }, // otherwise the command would save the address in the user's cache
            LoadBalancer = new(LoadBalancerKind.None, true),
            Nodes = [.. ring.Nodes.Zip(boards, Played)],
        };

        NodeStatus Played(NodeStatus node, string board) =>
            node with
            {
                InLoadBalancer = false,
                Web = new(board, true),
                Daemon = new(Url, true),
            };
    }
}
