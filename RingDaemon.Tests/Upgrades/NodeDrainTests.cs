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

/// <summary>One web server plays the daemon and the board of a node whose load balancer Connect does not manage.</summary>
public sealed class NodeDrainTests : IAsyncLifetime
{
    private const int NoAnswer = 0;

    private readonly TemporaryFolder _folder = new();
    private WebApplication _node = null!;
    private int _health;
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
        _node.MapPost("/v1/upgrade/lease", () => "{}");
        _node.MapGet("/health/ready", (HttpContext context) =>
        {
            if (_health == NoAnswer)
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
    public async Task A_drain_does_not_end_before_the_board_is_ready(int health, bool daemonReachesBoard, string missing)
    {
        _health = health;
        _daemonReachesBoard = daemonReachesBoard;
        var error = await Assert.ThrowsAsync<UpgradeException>(() => EndAsync(failure: null));
        Assert.Contains(missing, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(200, null)]
    [InlineData(NoAnswer, null)]
    [InlineData(503, "n2 has failed")]
    public async Task A_drain_ends_if_the_board_is_ready_or_behind_a_firewall_and_in_a_rollback(int health, string? failure)
    {
        _health = health;
        Assert.Null((await EndAsync(failure)).Node);
    }

    private static string Json<T>(T answer) => DaemonJson.Write(answer).ToJsonString();

    /// <summary>Makes each check once.</summary>
    private async Task<UpgradeJournal> EndAsync(string? failure)
    {
        var ring = new RingConnection(null, null, [Url], _folder.At("key"), null, RingCommands.InFolder(_folder.Path), TextWriter.Null);
        var members = await UpgradeMembers.FindAsync(ring, TimeSpan.Zero, Cancel);
        await using var lease = await UpgradeLease.TakeAsync(members, new() { Node = "n1", Failure = failure }, Cancel);
        await new NodeDrain("n1", members, lease, SilentProgress.Instance).EndAsync("n1 was restarted");
        return lease.Journal;
    }

    private RingReport Status()
    {
        var ring = Reports.Ring(1);
        return ring with
        {
            Ring = ring.Ring with { View = 0 }, // otherwise the command would save the address in the user's cache
            LoadBalancer = new(LoadBalancerKind.None, true),
            Nodes = [ring.Nodes[0] with { InLoadBalancer = false, Web = new(Url, true), Daemon = new(Url, true) }],
        };
    }
}
