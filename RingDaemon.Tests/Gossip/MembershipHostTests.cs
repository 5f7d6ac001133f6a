using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Connect.Node.Security;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Membership.Wire;
using Connect.RingDaemon.Tests.Membership;
using Connect.Simulator.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Connect.RingDaemon.Tests.Gossip;

/// <summary>Uses real sockets on the loopback interface and real time. Exchanges call the other host directly instead of over
/// HTTP.</summary>
public sealed class MembershipHostTests : IAsyncLifetime
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("connect-gossip-").FullName;
    private readonly ClusterKeys _keys = new([RandomNumberGenerator.GetBytes(32)]);
    private readonly Dictionary<string, MembershipHost> _hosts = [];
    private readonly PortRange _range;
    private readonly int[] _ports;

    public MembershipHostTests()
    {
        _range = PortRange.Claim(from: 19_000, to: 20_000, size: 10);
        _ports = [.. Enumerable.Range(0, 4).Select(_ => _range.Next())];
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    [Fact, Trait("Run", "slow")]
    public async Task Three_members_find_each_other_detect_a_failure_and_accept_the_member_again()
    {
        await Found();

        await Remove("n2");
        await Until(() => Sees("n1", "n2") == Liveness.Unreachable && Sees("n3", "n2") == Liveness.Unreachable);

        // It has no seed addresses this time and uses the members it remembers.
        await Start("n2");
        await Until(AllAlive);

        await _hosts["n3"].LeaveAsync(Deadline);
        await Remove("n3");
        await Until(() => Sees("n1", "n3") == Liveness.Left && Sees("n2", "n3") == Liveness.Left);
    }

    [Fact]
    public async Task Members_that_have_all_moved_find_each_other_among_their_peers()
    {
        await Found();
        string[] names = ["n1", "n2", "n3"];
        foreach (var name in names)
            await Remove(name);
        for (var i = 0; i < names.Length; i++)
        {
            _ports[i] = _range.Next();
            await Start(names[i]);
        }
        string[] moved = [Url(1), Url(2), Url(3)];
        await Until(() =>
        {
            foreach (var host in _hosts.Values)
                host.LookAt([Url(4), .. moved]);
            return AllAlive() && _hosts.Values.All(h => h.Current.Members.Select(m => m.Facts.DaemonUrl).ToHashSet().SetEquals(moved));
        });
    }

    /// <summary>Each daemon used to stop searching after the first answer, so a ring of five became one of three and one of two.</summary>
    [Fact, Trait("Run", "slow")]
    public async Task Two_groups_of_members_merge_into_one()
    {
        await Start("n1");
        await Start("n2");
        _hosts["n1"].Join([Url(2), Url(3)]);
        await Until(AllAlive);
        await Start("n3");
        await Start("n4");
        _hosts["n4"].Join([Url(3)]);
        await Until(() => _hosts.Values.All(h => h.Current.Members.Length == 4) && AllAlive());
    }

    [Fact]
    public async Task Facts_and_hard_evidence_reach_all_members_and_a_live_member_refutes_a_false_report()
    {
        await Found();
        var changes = _hosts["n3"].Subscribe();
        _hosts["n1"].SetFacts(Facts("n1") with { Source = "n3", SourceRunning = true });
        await Until(() => changes.TryRead(out var view) && view.Find("n1") is { Facts: { Source: "n3", SourceRunning: true } });

        var before = _hosts.Values.Max(h => h.Current.Find("n2")!.Incarnation);
        await Until(() =>
        {
            // It is ignored while n2 is unreachable for another reason, which can happen on a busy machine.
            _hosts["n1"].HardEvidence("n2", before, "a mistake");
            return _hosts["n3"].Current.Find("n2") is { Liveness: Liveness.Alive } m && m.Incarnation > before;
        });
    }

    [Fact]
    public async Task Packets_from_outside_the_cluster_are_dropped_and_counted()
    {
        await Start("n1");
        using var stranger = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var to = new IPEndPoint(IPAddress.Loopback, _ports[0]);
        using var otherKey = new SealedPackets(
            new ClusterKeys([RandomNumberGenerator.GetBytes(32)]),
            "connect",
            "gossip",
            WireLimits.Packet,
            TimeProvider.System
        );
        using var ourKey = new SealedPackets(_keys, "connect", "gossip", WireLimits.Packet, TimeProvider.System);
        var replayed = ourKey.Seal([1, 2, 3]);
        stranger.SendTo([], to);
        stranger.SendTo([1, 2, 3], to);
        stranger.SendTo(new byte[3000], to);
        stranger.SendTo(otherKey.Seal([1, 2, 3]), to);
        stranger.SendTo(replayed, to);
        stranger.SendTo(replayed, to);
        await Until(() => _hosts["n1"].Stats.Gossip is { Garbage: 3, WrongKey: 1, Replayed: 1, TooLarge: 1 });
        Assert.Null(_hosts["n1"].HandleExchange([1, 2, 3]));
        Assert.Null(_hosts["n1"].HandleExchange(otherKey.Seal([1, 2, 3])));
    }

    [Fact]
    public async Task Facts_that_do_not_fit_into_a_packet_are_refused_when_they_are_set()
    {
        await Start("n1");
        var facts = Facts("n1");
        Assert.Throws<ArgumentException>(() => _hosts["n1"].SetFacts(facts with { WebUrl = new string('x', 256) }));
        Assert.Throws<ArgumentException>(() => _hosts["n1"].SetFacts(facts with { Name = "n2" }));
        Assert.Throws<ArgumentException>(() => _hosts["n1"].SetFacts(facts with { Source = "Not A Name" }));
        Assert.Throws<ArgumentException>(() => _hosts["n1"].SetFacts(facts with { Unreached = new(["n2", "n3", "n4", "n5", "n6"]) }));
        // Space is reserved for names that may be added later.
        var full = new string('x', 255);
        Assert.Throws<ArgumentException>(() =>
            _hosts["n1"].SetFacts(facts with { WebUrl = full, Zone = full, EngineVersion = full, MysqlHost = full })
        );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts.Values)
            await host.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
        _range.Dispose();
    }

    private MemberFacts Facts(string name) => SimulatedNode.FactsOf(name) with { DaemonUrl = Url(int.Parse(name[1..])) };

    private string Url(int node) => $"http://127.0.0.1:{_ports[node - 1]}";

    private static async Task Until(Func<bool> condition)
    {
        using var late = new CancellationTokenSource(Deadline);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!condition())
            Assert.True(await poll.WaitForNextTickAsync(late.Token));
    }

    private async Task Found()
    {
        foreach (var name in new[] { "n1", "n2", "n3" })
        {
            await Start(name);
            _hosts[name].Join([Url(1)]);
        }
        await Until(() => _hosts.Values.All(h => h.Current.Members.Length == 3) && AllAlive());
    }

    private Task Start(string name)
    {
        var setup = new MembershipSetup
        {
            Facts = Facts(name),
            Cluster = "connect",
            Keys = _keys,
            StateFolder = Path.Combine(_folder, name),
        };
        var host = new MembershipHost(setup, new Direct(this), NullLogger<MembershipHost>.Instance, TimeProvider.System);
        lock (_hosts)
            _hosts[name] = host;
        host.Start();
        return Task.CompletedTask;
    }

    private async Task Remove(string name)
    {
        MembershipHost? host;
        lock (_hosts)
            _hosts.Remove(name, out host);
        await host!.DisposeAsync();
    }

    private Liveness? Sees(string observer, string subject) => _hosts[observer].Current.Find(subject)?.Liveness;

    private bool AllAlive() => _hosts.Keys.All(a => _hosts.Keys.All(b => Sees(a, b) == Liveness.Alive));

    private sealed class Direct(MembershipHostTests tests) : IExchangeClient
    {
        public Task<ExchangeAnswer> ExchangeAsync(string daemonUrl, byte[] sealedBody, CancellationToken cancel)
        {
            lock (tests._hosts)
            {
                var host = tests._hosts.Values.FirstOrDefault(h =>
                    h.Current.Members.Any(m => m.Facts.DaemonUrl == daemonUrl && tests._hosts.GetValueOrDefault(m.Name) == h)
                );
                return Task.FromResult(host is null ? new ExchangeAnswer(null, true) : new(host.HandleExchange(sealedBody), false));
            }
        }
    }
}
