using System.Net;
using System.Net.Sockets;
using System.Text;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.NameServers;

/// <summary>A real gdnsd with Connect's files. No daemon runs, so all of this holds without one.</summary>
[Trait("Run", "slow")]
public sealed class GdnsdTests : IAsyncDisposable
{
    private const string One = "127.0.0.11",
        Two = "127.0.0.12",
        Three = "127.0.0.13",
        All = $"{One} {Two} {Three}";

    internal static readonly DnsMember[] Members =
    [
        new("n1", "west", One, [One]),
        new("n2", "east", Two, [Two]),
        new("n3", "east", Three, [Three]),
    ];

    private readonly TestNameServer _server = new("127.0.0.1", FreePorts.Next());
    private readonly int _httpPort = FreePorts.Next();
    private readonly List<HealthDouble> _machines = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _machines.ForEach(machine => machine.Dispose());
    }

    [Theory]
    [InlineData("ready ready ready", All)]
    [InlineData("ready down down", One)]
    [InlineData("readable ready ready", $"{Two} {Three}")]
    [InlineData("down readable down", Two)]
    [InlineData("down down down", All)]
    public async Task Answers_name_the_best_addresses_and_are_never_empty(string states, string expected)
    {
        await _server.StartAsync(Plan(states));
        await _server.AnswersAsync(expected);
    }

    [Theory]
    [InlineData("ready down ready", "ready", $"{One} {Three} ::1")]
    [InlineData("down ready ready", "down", $"{Two} {Three}")]
    [InlineData("down down down", "down", $"{All} ::1")]
    public async Task A_dead_IPv6_address_is_named_only_if_nothing_works(string states, string ofIPv6, string expected)
    {
        Assert.SkipWhen(!Socket.OSSupportsIPv6 || OwnAddress.IsMissing(IPAddress.IPv6Loopback), "This machine has no IPv6.");
        _machines.Add(new("::1", _httpPort, ofIPv6));
        await _server.StartAsync(Plan(states, new() { Addresses = [$"n1={One},::1"] }));
        await _server.AnswersAsync(expected);
    }

    [Theory]
    [InlineData("ready ready foreign", $"{One} {Two}")]
    [InlineData("200 readable 204", Two)]
    public async Task Answers_name_only_machines_that_prove_the_ring(string states, string expected)
    {
        await _server.StartAsync(Plan(states) with { Ring = HealthDouble.Ring });
        await _server.AnswersAsync(expected);
    }

    [Theory]
    [InlineData("foreign", "A node of another board")]
    [InlineData("200", "A server that is not a node of this board")]
    [InlineData("404", "A server that is not a node of this board")]
    [InlineData("ready", null)]
    [InlineData("down", null)]
    public async Task Another_server_at_the_address_of_an_unreachable_member_is_named_as_the_cause(string state, string? stranger)
    {
        var plan = Plan($"ready ready {state}") with { Ring = HealthDouble.Ring };
        var problem = await DelegationCheck.ReplacedAsync(plan, Members[2], RingCommands.InFolder("r"), Cancel);
        Assert.Equal(stranger, problem?.Reason.Split($" answers at {Three}")[0]);
        Assert.True(problem is null or { Node: "n3", IsCause: true, Fix: "./connect forget n3 --data r" });
        Assert.Equal(state == "ready" ? 0 : 1, (await PublicPorts.FindingsAsync(plan, Cancel)).Count);
    }

    [Fact]
    public async Task The_last_machine_behind_a_NAT_names_itself_although_it_cannot_reach_itself()
    {
        await _server.StartAsync(Plan("down down down") with { BehindNat = [Two] });
        await _server.AnswersAsync(Two);
    }

    [Fact]
    public async Task A_machine_with_a_closed_port_for_HTTPS_is_left_out_and_reported()
    {
        var tls = FreePorts.Next();
        var plan = Plan("ready ready down") with { TlsPort = tls };
        _machines.Add(new(Two, tls, "silent"));
        await _server.StartAsync(plan);
        await _server.AnswersAsync(Two);
        Assert.Equal(
            [$"{One} fails the health check on port {tls}", $"{Three} fails the health check on port {_httpPort}"],
            await PublicPorts.FindingsAsync(plan, Cancel)
        );
    }

    [Fact]
    public async Task The_server_answers_for_its_own_zone_only()
    {
        await _server.StartAsync(Plan("ready ready ready"));
        foreach (var other in new[] { "example.test", "mail.example.test", "other.test", "." })
            Assert.True(await _server.AskAsync(other, "A", "+recurse") is { Status: "REFUSED", Records: [] }, other);
        Assert.Equal("NXDOMAIN", (await _server.AskAsync($"www.{TestNameServer.Board}", "A"))?.Status);
        // A certificate authority gives up if this fails.
        Assert.True(await _server.AskAsync(TestNameServer.Board, "CAA") is { Status: "NOERROR", IsAuthoritative: true });
    }

    [Theory]
    [InlineData("ready ready ready", One, All)]
    [InlineData("down ready ready", $"{Two} {Three}", $"{Two} {Three}")]
    public async Task Visitors_get_their_zone_by_network_or_country_while_it_works(string states, string west, string others)
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllBytesAsync(folder.At("geo.mmdb"), GeoIpFile(), Cancel);
        string[] near = ["west=192.0.2.0/24,2001:db8::/32,na/us", "East=NA,10.1.0.0/16"];
        await _server.StartAsync(Plan(states, new() { Near = near, GeoIp = folder.At("geo.mmdb") }));
        foreach (var network in new[] { "192.0.2.0/24", "2001:db8::/56", "10.0.0.0/24" })
            await _server.AnswersAsync(west, $"+subnet={network}");
        await _server.AnswersAsync($"{Two} {Three}", "+subnet=10.1.0.0/24");
        await _server.AnswersAsync(others, "+subnet=203.0.113.0/24");
    }

    [Fact]
    public async Task A_damaged_GeoIP_file_is_found_and_the_networks_work_without_it()
    {
        using var folder = new TemporaryFolder();
        Installation.Use(folder.Path);
        await File.WriteAllTextAsync(folder.At("geo.mmdb"), "half a download", Cancel);
        var plan = Plan("ready ready ready", new() { Near = ["west=192.0.2.0/24,EU"], GeoIp = folder.At("geo.mmdb") });
        var fault = await Gdnsd.RejectionAsync($"{await TestNameServer.ProgramsAsync()}/gdnsd", plan, Cancel);
        Assert.Contains("geo.mmdb", fault, StringComparison.Ordinal);
        await _server.StartAsync(plan with { GeoIpFault = fault });
        await _server.AnswersAsync(One, "+subnet=192.0.2.0/24");
    }

    [Fact]
    public async Task A_silent_machine_leaves_the_answers_and_a_reload_loses_no_query()
    {
        var plan = Plan("ready ready ready");
        await _server.StartAsync(plan with { Members = Members[..2] }, reloads: true);
        await _server.AnswersAsync($"{One} {Two}");
        _machines[0].State = "silent";
        await _server.AnswersAsync(Two);
        _server.Reload(plan);
        await Eventually.IsTrueAsync(
            async () =>
            {
                var answer = await _server.AnswerAsync();
                Assert.DoesNotContain("silent", answer, StringComparison.Ordinal);
                return answer == $"{Two} {Three}";
            },
            () => _server.Log,
            TimeSpan.FromMilliseconds(200)
        );
    }

    [Theory]
    [InlineData(One, true)]
    [InlineData("0.0.0.0", true)]
    [InlineData("127.0.0.53", false)]
    public void The_port_is_taken_only_by_a_program_on_the_same_or_on_all_addresses(string other, bool isTaken)
    {
        var port = FreePorts.Next();
        using var program = new UdpClient(new IPEndPoint(IPAddress.Parse(other), port));
        Assert.Equal(isTaken, Gdnsd.PortFault(Plan("down down down", new() { Port = port })) is not null);
    }

    /// <summary>In MaxMind's format: a tree of one node, which puts the lower half of IPv4 into the United States.</summary>
    private static byte[] GeoIpFile()
    {
        static byte[] Text(string text) => [(byte)(0x40 | text.Length), .. Encoding.ASCII.GetBytes(text)];
        static byte[] Map(params (string Key, byte[] Value)[] pairs) =>
            [(byte)(0xE0 | pairs.Length), .. pairs.SelectMany(pair => Text(pair.Key).Concat(pair.Value))];
        var place = Map(("continent", Map(("code", Text("NA")))), ("country", Map(("iso_code", Text("US")))));
        var description = Map(
            ("node_count", [0xC1, 1]),
            ("record_size", [0xA1, 24]),
            ("ip_version", [0xA1, 4]),
            ("database_type", Text("GeoIP2-Country")),
            ("languages", [1, 4, .. Text("en")]),
            ("binary_format_major_version", [0xA1, 2]),
            ("binary_format_minor_version", [0xA0]),
            ("description", Map(("en", Text("A test")))),
            ("build_epoch", [1, 2, 1])
        );
        return [0, 0, 17, 0, 0, 1, .. new byte[16], .. place, 0xAB, 0xCD, 0xEF, .. "MaxMind.com"u8, .. description];
    }

    /// <summary>Also starts the three machines in these states.</summary>
    private DnsPlan Plan(string states, DnsChange? change = null)
    {
        _machines.AddRange(Members.Zip(states.Split(' '), (member, state) => new HealthDouble(member.Host, _httpPort, state)));
        return new(DnsEdit.Apply(new(TestNameServer.Board), change ?? new(), Members), Members, [One], _httpPort);
    }
}
