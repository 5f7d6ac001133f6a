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

    [Fact]
    public void A_broken_link_that_a_check_has_found_is_the_only_cause_of_a_missing_report()
    {
        var slow = new RingProblem("n2", ProblemKind.NoAnswer, "its daemon runs", "");
        var link = BrokenLinkCheck.Problem("n2", "n3", "large packets are lost", losesLargePackets: true);
        var ring = RingStatus.Of("", Members.View("n1 n2"), [], new Dictionary<string, NodeReport>(), [], converged: false);

        Assert.Equal([slow with { IsCause = true }], ring.WithUnreached(slow).Problems);
        Assert.Equal([link with { IsCause = true }], (ring with { Warnings = [link] }).WithUnreached(slow).Problems);
    }

    private static Task<RingProblem?> ExplainAsync(string url, bool isAlive, TimeProvider time) =>
        MissingReport.ExplainAsync("n2", "n1", url, isAlive, new(), time);
}
