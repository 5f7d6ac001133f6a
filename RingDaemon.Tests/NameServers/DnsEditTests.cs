using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.NameServers;

public sealed class DnsEditTests
{
    private static readonly DnsSettings Plain = new(TestNameServer.Board);
    private static readonly DnsMember[] Members = [new("n1", "west", "10.0.0.1", ["10.0.0.1"]), new("n2", "east", "b", ["10.0.0.2"])];

    [Theory]
    [InlineData("10.0.0.1", "", "", "needs a name")]
    [InlineData("../board.test", "", "", "needs a name")]
    [InlineData(null, "203.0.113.1", "", "must look like")]
    [InlineData(null, "n9=203.0.113.1", "", "no member 'n9'")]
    [InlineData(null, "n1=203.1", "", "not an address")]
    [InlineData(null, "n1=0.0.0.0", "", "not an address")]
    [InlineData(null, "n1=203.0.113.1 n2=203.0.113.1", "", "Two nodes")]
    [InlineData(null, "", "north=10.0.0.0/8", "No member is in the zone")]
    [InlineData(null, "", "west=DE", "a country like NA/US")]
    [InlineData(null, "", "west=EU", "needs --geoip")]
    [InlineData(null, "", "west=10.0.0.0/8 east=10.0.0.0/8", "for two zones")]
    public void Wrong_options_are_refused_with_their_cause(string? name, string addresses, string near, string cause)
    {
        var refusal = Assert.Throws<SettingsException>(() =>
            DnsEdit.Apply(
                Plain,
                new()
                {
                    Name = name,
                    Addresses = RingSettings.Items(addresses),
                    Near = RingSettings.Items(near),
                },
                Members
            )
        );
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Public_addresses_stay_with_their_machine_and_never_mix_with_private_ones()
    {
        var named = DnsEdit.Apply(Plain, new() { Addresses = ["n1=203.0.113.1", "n1=2001:DB8:0::1"] }, Members);
        var later = DnsEdit.Apply(named, new() { Name = "Bücher.Example.Test." }, Members);
        Assert.Equal("xn--bcher-kva.example.test", later.Name);
        Assert.Equal(["203.0.113.1", "2001:db8::1"], Members[0].AddressesWith(later));
        Assert.Empty(Members[1].AddressesWith(later));
        Assert.Equal(["203.0.113.9"], new DnsMember("n1", null, "203.0.113.9", ["203.0.113.9"]).AddressesWith(later));
        Assert.Equal(["10.0.0.1"], Members[0].AddressesWith(DnsEdit.Apply(later, new() { Addresses = ["n1=none"] }, Members)));
    }

    [Fact]
    public async Task A_plan_with_an_invalid_value_never_reaches_the_files_of_gdnsd()
    {
        await Task.Yield(); // the folder is set only until this method ends
        using var folder = new TemporaryFolder();
        Installation.Use(folder.Path);
        var plan = new DnsPlan(Plain, Members, ["10.0.0.1"], 80);
        Assert.True(DnsPlan.Save(plan));
        Assert.False(DnsPlan.Save(DnsPlan.Load()));
        DnsPlan.Save(plan with { Listen = ["\" }"] });
        Assert.Throws<SettingsException>(DnsPlan.Load);
    }
}
