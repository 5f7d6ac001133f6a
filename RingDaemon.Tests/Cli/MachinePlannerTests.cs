using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Local;
using Connect.Simulator.Network;

namespace Connect.RingDaemon.Tests.Cli;

/// <summary>The settings of a node in the foreground from one start to the next. No node runs, and nothing is sent.</summary>
[Trait("Run", "all")]
public sealed class MachinePlannerTests : IDisposable
{
    private const string Address = "203.0.113.1";

    private static readonly SetupRequest Announced = new(Address, null, null, null, DryRun: false, TimeSpan.Zero);
    private static readonly SetupRequest Alone = Announced with { Address = null, IsAlone = true };

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_has_the_usual_ports_only_while_it_announces_an_address()
    {
        AssertAlone(await StartAsync(Alone));

        var announced = await StartAsync(Announced);
        AssertAnnounced(announced);
        Assert.Equal("127.0.0.1", Assert.Single(announced.Web.TrustedProxies));

        AssertAlone(await StartAsync(Alone));
    }

    [Fact]
    public async Task A_member_that_is_started_without_an_address_keeps_its_own()
    {
        var node = await StartAsync(Announced);
        new MembershipStore(node.StateFolder).Save([new(SimulatedNode.FactsOf("n2"), 1, 1, Liveness.Alive, false)]);
        AssertAnnounced(await StartAsync(Alone));
    }

    [Fact]
    public async Task The_public_URL_of_the_ring_is_the_default_of_later_starts()
    {
        const string OfRing = "http://board.example";
        Assert.Equal(OfRing, (await StartAsync(Announced, new("n2", "connect", OfRing, default, null, 3306))).Web.PublicUrl);
        Assert.Equal(OfRing, (await StartAsync(Announced)).Web.PublicUrl);
        Assert.Equal("http://other.example", (await StartAsync(Announced with { PublicUrl = new("http://other.example") })).Web.PublicUrl);
        Assert.Equal(OfRing, (await StartAsync(Announced)).Web.PublicUrl);
    }

    [Fact]
    public async Task A_public_URL_of_its_own_ends_with_the_option()
    {
        Assert.False((await StartAsync(Alone with { PublicUrl = new("http://board.example") })).Web.HasLocalLinks);
        Assert.True((await StartAsync(Alone)).Web.HasLocalLinks);
    }

    private static void AssertAlone(NodeSettings node)
    {
        Assert.Equal(("127.0.0.1", ""), (node.Database.Host, node.Listen));
        var ports = InnerPorts.Of(node);
        int[] all = [ports.Database, ports.Daemon, ports.Board, ports.BoardTls];
        Assert.All(all, port => Assert.InRange(port, 20_000, 29_999));
    }

    private static void AssertAnnounced(NodeSettings node)
    {
        Assert.Equal((Address, $"https://{Address}:7081", $"http://{Address}:8081"), (node.Database.Host, node.Daemon.Url, node.Web.Url));
        Assert.Equal(MachineNetwork.All, node.ListenAddress());
        Assert.Equal(InnerPorts.Usual, InnerPorts.Of(node));
    }

    /// <summary>The steps of <see cref="MachineSetup"/> that write the settings.</summary>
    /// <param name="offer">What a member tells a node that joins; null for any other start.</param>
    private async Task<NodeSettings> StartAsync(SetupRequest request, Enrollment? offer = null)
    {
        Installation.Use(_folder.Path);
        Directory.CreateDirectory(Installation.SettingsFolder);
        Directory.CreateDirectory(Installation.RunFolder);
        var current = File.Exists(Installation.SettingsFile) ? NodeSettings.Load(Installation.SettingsFile) : null;
        var planner = new MachinePlanner(request, current);
        MachinePlan plan;
        if (offer is not null)
        {
            var engine = (await ServerPrograms.InstalledAsync(null, default))!.Engine;
            plan = await planner.NewcomerAsync("203.0.113.2", new("", engine, default), offer, default);
        }
        else
        {
            plan = current is null ? await planner.FounderAsync(default) : await planner.CurrentAsync(default);
        }
        var changes = new MachineChanges(dryRun: false, SilentProgress.Instance, default);
        if (plan.IsNew)
            await changes.WriteAsync(Installation.SettingsFile, MachineSettings.Text(plan), null);
        if (plan.FormerAddress is { } former)
            await MachineSettings.ChangeAsync(changes, settings => AddressChange.Replace(settings, former, plan.Address, plan.Listen));
        await MachineSettings.ApplyAsync(plan, changes);
        return NodeSettings.Load(Installation.SettingsFile);
    }
}
