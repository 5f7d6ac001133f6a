using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Machines;

public sealed class NeedRestartRuleTests
{
    /// <summary>Like needrestart, it evaluates the rule after its own ones, and matches the names of units with all of them.</summary>
    private const string Restarted = """
        my %nrconf = (override_rc => { qr(^dbus) => 0 });
        eval shift;
        die $@ if $@;
        for my $unit (@ARGV) { print "$unit\n" unless grep { $unit =~ /$_/ && !$nrconf{override_rc}{$_} } keys %{ $nrconf{override_rc} } }
        """;

    [Fact]
    public async Task Needrestart_restarts_no_service_of_a_node_and_treats_others_as_before()
    {
        var own = Directory
            .GetFiles(Path.Combine(Programs.Repository, "config/systemd"), "*.service")
            .Select(file => Path.GetFileName(file));
        string[] command = ["perl", "-e", Restarted, NeedRestartRule.Text, .. own, "dbus.service", "ssh.service"];
        var result = await Tool.RunAsync(command, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.Equal("ssh.service", result.Output.Trim());
    }
}
