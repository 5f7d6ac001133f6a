using Connect.Node.Ring;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Tests.Health;
using Connect.RingDaemon.Tests.Ring;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Api;

/// <summary>The case of a port that cannot be reached needs a real cut, so it is in <see cref="Cluster.BrokenLinkStories"/>.</summary>
[Trait("Run", "slow")]
public sealed class MissingReportTests
{
    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task A_daemon_that_gossips_and_is_too_slow_to_answer_is_not_taken_for_a_broken_network(string scheme)
    {
        using var starting = new FakeServer(greets: false);

        var found = await ExplainAsync($"{scheme}://127.0.0.1:{starting.Port}", isAlive: true, new FakeTimeProvider());

        Assert.Equal(("n2", ProblemKind.NoAnswer.Name), (found?.Node, found?.Problem));
        Assert.Contains("starting or overloaded", found?.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_daemon_that_answers_although_gossip_has_lost_it_shows_a_broken_network()
    {
        using var daemon = new FakeServer(greets: false) { Answer = "HTTP/1.1 200 OK\r\n\r\n"u8.ToArray() };

        var found = await ExplainAsync($"http://127.0.0.1:{daemon.Port}", isAlive: false, new FakeTimeProvider());

        Assert.Equal(("n2", "cannot be reached from n1"), (found?.Node, found?.Problem));
    }

    [Fact]
    public async Task A_daemon_that_is_frozen_or_gone_is_not_said_to_run()
    {
        using var frozen = new FakeServer(greets: false);

        Assert.Null(await ExplainAsync($"http://127.0.0.1:{frozen.Port}", isAlive: false, TimeProvider.System));
        Assert.Null(await ExplainAsync($"http://127.0.0.1:{FreePorts.Next()}", isAlive: true, new FakeTimeProvider()));
    }

    [Theory]
    [InlineData("n1", "cannot be reached from n1")]
    [InlineData("n3", "cannot be reached from n3, does not answer")]
    public void Only_a_broken_link_to_the_asking_node_explains_a_missing_report(string from, string expected)
    {
        var missing = new RingProblem("n2", ProblemKind.NoAnswer, "its daemon runs", "");
        var ring = RingStatus.Of("", Members.View("n1 n2 n3"), [], new Dictionary<string, NodeReport>(), [], converged: false) with
        {
            Warnings = [BrokenLinkCheck.Problem("n2", from, "large packets are lost", losesLargePackets: true)],
        };

        Assert.Equal(expected, string.Join(", ", ring.WithUnreached(missing, "n1").Problems.Select(found => found.Problem)));
    }

    private static Task<RingProblem?> ExplainAsync(string url, bool isAlive, TimeProvider time) =>
        MissingReport.ExplainAsync("n2", "n1", url, isAlive, new(), time);
}
