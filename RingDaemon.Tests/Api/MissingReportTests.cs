using Connect.Node.Ring;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Tests.Health;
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
        using var daemon = new FakeServer(greets: false);
        var url = $"http://127.0.0.1:{daemon.Port}";
        Assert.Null(await ExplainAsync(url, isAlive: false, TimeProvider.System));

        daemon.Dispose();
        Assert.Null(await ExplainAsync(url, isAlive: true, new FakeTimeProvider()));
    }

    private static Task<RingProblem?> ExplainAsync(string url, bool isAlive, TimeProvider time) =>
        MissingReport.ExplainAsync("n2", "n1", url, isAlive, new(), time);
}
