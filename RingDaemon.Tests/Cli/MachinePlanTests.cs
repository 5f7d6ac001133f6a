using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Connect.Cli.Machines;
using Connect.Cli.Verbs;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Cli;

/// <summary>The addresses are from the ranges for documentation (RFC 5737 and 3849), which no machine has.</summary>
public sealed class MachinePlanTests
{
    private static readonly ServerBinaries Server = new()
    {
        Engine = Engine.MariaDB,
        Version = "10.11.0",
        Executable = "mariadbd",
    };

    [Theory]
    [InlineData(" N1.Example. ", "n1.example")]
    [InlineData("bücher.example", "xn--bcher-kva.example")]
    [InlineData("board_node_1", "board_node_1")]
    [InlineData("[2001:DB8:0::1]", "2001:db8::1")]
    [InlineData("2001:db8::1", "2001:db8::1")]
    public void An_address_is_read_as_people_type_it(string typed, string announced) =>
        Assert.Equal(announced, MachineOptions.HostOf("--address", typed));

    [Fact]
    public void A_node_at_its_own_address_has_the_settings_of_earlier_releases()
    {
        var settings = SettingsOf(PlanAt("203.0.113.1", "203.0.113.1"));
        Assert.Null(settings["listen"]);
        Assert.Equal(["url", "publicUrl", "trustedProxies", "searchFile"], settings["web"]!.AsObject().Select(value => value.Key));
        Assert.Equal("203.0.113.1", $"{Assert.Single(settings["web"]!["trustedProxies"]!.AsArray())}");
    }

    [Fact]
    public void A_node_behind_NAT_reaches_its_own_programs_on_loopback()
    {
        var settings = SettingsOf(PlanAt("2001:db8::1", "::"));
        Assert.Equal("::", $"{settings["listen"]}");
        Assert.Equal("https://[2001:db8::1]:7081", $"{settings["daemon"]!["url"]}");
        Assert.Equal("http://127.0.0.1:80", $"{settings["web"]!["balancerUrl"]}");
        Assert.Equal("127.0.0.1", $"{Assert.Single(settings["web"]!["trustedProxies"]!.AsArray())}");
    }

    [Fact]
    public void A_node_in_the_foreground_takes_the_options_of_each_start()
    {
        var plan = PlanAt("127.0.0.1", "127.0.0.1") with { OwnPort = 8080, RedirectPort = null };
        var alone = plan with { Ports = new(20_001, 20_002, 20_003, 20_004), HasPublicUrl = false };
        var behindIngress = plan with
        {
            OwnPort = 9090,
            PublicUrl = new("https://board.example"),
            Proxies = ["10.0.0.0/8"],
            ProxyEndsTls = true,
        };
        var settings = SettingsOf(alone);
        Assert.Equal(("", "https://127.0.0.1:20002"), ($"{settings["web"]!["publicUrl"]}", $"{settings["daemon"]!["url"]}"));

        MachineSettings.SetOptions(settings, behindIngress);
        Assert.Equal(SettingsOf(behindIngress).ToJsonString(), settings.ToJsonString());
        Assert.Equal("http://127.0.0.1:9090", $"{settings["web"]!["balancerUrl"]}");
        Assert.Equal(9090, Assert.Single(behindIngress.PublicPorts));

        MachineSettings.SetOptions(settings, alone);
        Assert.Equal(SettingsOf(alone).ToJsonString(), settings.ToJsonString());
    }

    [Fact]
    public void A_node_that_is_alone_gives_up_a_port_that_another_program_has_taken()
    {
        using var other = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var first = InnerPorts.Free(null, []);
        other.Bind(new IPEndPoint(IPAddress.Loopback, first.Daemon));
        var next = InnerPorts.Free(first, [first.Board]);
        int[] ports = [next.Database, next.Daemon, next.Board, next.BoardTls];
        Assert.Distinct(ports);
        Assert.DoesNotContain(first.Daemon, ports);
        Assert.DoesNotContain(first.Board, ports);
    }

    [Theory]
    [InlineData("n1.example", "::", null)]
    [InlineData("203.0.113.1", "::", null)]
    [InlineData("203.0.113.1", "203.0.113.1", "add --listen ::")]
    [InlineData("n1.example", "203.0.113.1", "is not an address of this machine")]
    [InlineData("127.0.0.2", "127.0.0.3", "Nothing would listen")]
    public void An_address_that_cannot_work_is_refused(string address, string listen, string? reason)
    {
        var faults = AddressChecks.Faults(PlanAt(address, listen) with { IsNew = true }, null);
        if (reason is null)
            Assert.Empty(faults);
        else
            Assert.Contains(reason, Assert.Single(faults), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_address_that_the_machine_lacks_gets_a_warning()
    {
        Assert.Contains("mistyped", await AddressChecks.DoubtAsync("203.0.113.1", default), StringComparison.Ordinal);
        Assert.Null(await AddressChecks.DoubtAsync("127.0.1.1", default));
    }

    [Fact]
    public void Temporary_and_link_local_addresses_are_not_announced()
    {
        string[] lines =
        [
            "00000000000000000000000000000001 01 80 10 80       lo",
            "fe800000000000000000000000000001 02 40 20 80     eth0",
            "20010db8000000001111222233334444 02 40 00 01     eth0",
            "20010db8000000000000000000000007 02 40 00 80     eth0",
        ];
        Assert.Equal("2001:db8::7", $"{Assert.Single(MachineNetwork.LastingIn(lines))}");
    }

    [Theory]
    [InlineData("http://203.0.113.1", "203.0.113.1", "http://[2001:db8::1]/")]
    [InlineData("http://n1.example:8000", "n1.example", "http://[2001:db8::1]:8000/")]
    [InlineData("https://n1.example", "n1.example", "https://n1.example/")]
    [InlineData("http://board.example", "n1.example", "http://board.example/")]
    public void Only_a_public_URL_that_is_the_machine_moves_with_it(string url, string former, string moved) =>
        Assert.Equal(moved, MachinePlanner.Moved(new(url), former, "2001:db8::1").AbsoluteUri);

    internal static MachinePlan PlanAt(string address, string listen) =>
        new("n1", address, new("http://board.example"), Server) { Listen = IPAddress.Parse(listen) };

    private static JsonNode SettingsOf(MachinePlan plan) => JsonNode.Parse(MachineSettings.Text(plan))!;
}
