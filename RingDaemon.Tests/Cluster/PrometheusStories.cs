using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;
using Connect.RingDaemon.Tests.Monitoring;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Prometheus watches a ring with the files in <c>config/monitoring</c>. The engine makes no difference to it.</summary>
[Collection<MariaDbRing>, Trait("Part", "operations")]
public sealed class PrometheusStories(MariaDbRing ring)
{
    /// <summary>Alerts that are pending or firing. On a busy machine, a source can change often.</summary>
    private const string Alerts = """ALERTS{alertname!="ConnectSourceChangesOften"}""";

    [Fact, Trait("Run", "all")]
    public async Task Alerts_fire_after_real_faults_and_clear_and_the_dashboard_has_data()
    {
        await ring.BeginAsync();
        await using var prometheus = new TestPrometheus(ring);
        await prometheus.UntilAsync("up == 1", 6);
        await ring.PostAsync(ring.Balancer, "for the dashboard");

        await ring.AskDaemonAsync<OperatorAnswer>(HttpMethod.Post, "n3", "/v1/maintenance", new { on = true, dryRun = false });
        await prometheus.UntilAsync("""ALERTS{alertname="ConnectWarning", on="n3", runbook="out-of-service"}""", 1);
        await ring.KillAsync("n1");
        Assert.Equal("docs/runbook/node-down.md", await prometheus.FiringAsync("ConnectProblem", "n1: does not answer"));

        // Problems and warnings are metrics only while there are any.
        foreach (var metric in MonitoringFiles.Metrics)
            Assert.True(await prometheus.CountAsync($"last_over_time({metric}[1h])") > 0, $"No node exports {metric}.");
        foreach (var query in MonitoringFiles.Queries.Select(q => q.Replace("$ring", "connect").Replace("$__rate_interval", "1h")))
            Assert.True(await prometheus.CountAsync($"last_over_time(({query})[5m:3s])") > 0, $"The dashboard gets no data from {query}.");

        await ring.KillAsync("n2", Target.Web);
        await prometheus.FiringAsync("ConnectNobodyCanPost", "No node accepts posts");
        await prometheus.FiringAsync("ConnectProblem", "n2: board down");
        await prometheus.FiringAsync(
            "ConnectLoadBalancerFails",
            "Users may not reach the board: the load balancer has no node to send people to"
        );

        await ring.AskDaemonAsync<OperatorAnswer>(HttpMethod.Post, "n3", "/v1/maintenance", new { on = false, dryRun = false });
        await ring.Local.StartAsync("n2", SilentProgress.Instance, TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);
        await ring.StartAsync("n1");
        await prometheus.UntilAsync("""ALERTS{alertname="ConnectWarning", runbook="no-backup"}""", 1);
        await prometheus.UntilAsync(Alerts, 1);
    }
}
