using Connect.Cli.Local;
using Connect.Node;
using Xunit;

namespace Connect.RingDaemon.Tests.Local;

public sealed class HaproxyProcessTests
{
    [Theory]
    [InlineData(4_096)]
    [InlineData(20_000)]
    public void With_few_file_descriptors_the_limits_are_lower_and_keep_their_proportions(int descriptors)
    {
        var limits = HaproxyLimits.Fitting(descriptors).ToDictionary(l => l.Key, l => int.Parse(l.Value));
        var (all, streams) = (limits["CONNECT_MAX_CONNECTIONS"], limits["CONNECT_MAX_STREAMS"]);
        Assert.InRange(all, descriptors / 3, (descriptors - 100) / 2);
        Assert.InRange(streams, 1, all * 3 / 4);
        Assert.InRange(limits["CONNECT_MAX_CONNECTIONS_PER_ADDRESS"], 1, all / 5);
        Assert.InRange(limits["CONNECT_MAX_STREAMS_PER_ADDRESS"], 1, limits["CONNECT_MAX_CONNECTIONS_PER_ADDRESS"] / 2);
    }

    [Fact]
    public void With_enough_file_descriptors_the_configuration_file_sets_the_limits()
    {
        Assert.Empty(HaproxyLimits.Fitting(1_048_576));
        var lines = File.ReadAllLines(Programs.Configuration("haproxy.cfg"));
        Assert.Contains($"  presetenv CONNECT_MAX_CONNECTIONS {HaproxyLimits.Connections}", lines);
        Assert.Contains($"  presetenv CONNECT_MAX_CONNECTIONS_PER_ADDRESS {HaproxyLimits.ConnectionsPerAddress}", lines);
        Assert.Contains($"  {HaproxyProcess.OpenRequests} {NodeMemory.FullOpenRequests}", lines);
    }

    [Fact]
    public void The_reason_why_HAProxy_ended_is_its_first_alert_after_the_last_start() =>
        Assert.Equal(
            "config : parsing [haproxy.cfg:5] : unknown keyword 'foo' in 'global' section",
            HaproxyProcess.FindError([
                "[NOTICE] (1) : haproxy version is 2.6.12",
                "[ALERT] (1) : an old one",
                "[NOTICE] (2) : haproxy version is 2.6.12",
                "[NOTICE] (2) : path to executable is /usr/sbin/haproxy",
                "[ALERT] (2) : config : parsing [haproxy.cfg:5] : unknown keyword 'foo' in 'global' section",
                "[ALERT] (2) : config : Fatal errors found in configuration.",
            ])
        );
}
