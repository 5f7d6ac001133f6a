using Connect.Cli.Local;
using Connect.RingDaemon.Tests.Cluster;

namespace Connect.RingDaemon.Tests.Monitoring;

/// <summary>The rules for Prometheus, with invented values in virtual time.</summary>
public sealed class AlertRuleTests
{
    private static readonly string Cases = Path.Combine(Programs.Repository, "RingDaemon.Tests", "Monitoring", "rules.test.yml");

    [Fact]
    public void Each_rule_has_a_case_in_which_it_fires_and_one_in_which_it_does_not()
    {
        var cases = File.ReadAllText(Cases);
        Assert.All(MonitoringFiles.Alerts, alert =>
        {
            Assert.Contains($"- alertname: {alert}\n", cases, StringComparison.Ordinal);
            Assert.Contains($"{{ alertname: {alert},", cases, StringComparison.Ordinal);
        });
    }

    [Fact, Trait("Run", "all")]
    public async Task Promtool_accepts_the_configuration_and_each_rule_fires_and_clears()
    {
        string[][] calls =
        [
            ["check", "config", MonitoringFiles.PathOf("prometheus.yml")],
            ["test", "rules", Cases],
        ];
        foreach (var arguments in calls)
            Assert.True(await Shell.TryAsync("promtool", arguments), $"See the output of: promtool {string.Join(' ', arguments)}");
    }
}
