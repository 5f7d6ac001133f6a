using System.Text.Json;
using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Health.Heartbeats;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class OverloadCheckTests
{
    [Fact]
    public async Task Refused_guests_are_a_warning_that_says_who_was_turned_away()
    {
        var result = await CheckAsync("""{ "guests": 200, "crawlers": 100, "atBalancer": 2700, "served": 1000 }""");
        Assert.Empty(result.Problems);
        var warning = Assert.Single(result.Warnings);
        Assert.Equal(("n2", "turns guests away", "docs/runbook/overload.md"), (warning.Node, warning.Problem, warning.Runbook));
        Assert.Matches("0 requests of members, 200 of guests and 100 of declared crawlers, and HAProxy 2,700 .* 25 %", warning.Reason);
    }

    [Theory]
    [InlineData("""{ "members": 1 }""")]
    [InlineData("""{ "memberWaitSeconds": 5 }""")]
    public async Task A_node_that_refuses_or_delays_members_is_not_healthy(string overload) =>
        Assert.Equal("is overloaded", Assert.Single((await CheckAsync(overload)).Problems).Problem);

    [Fact]
    public async Task A_board_that_reports_no_overload_passes() => Assert.Same(CheckResult.Passed, await CheckAsync("null"));

    private static Task<CheckResult> CheckAsync(string overload)
    {
        var heartbeats = new BoardHeartbeats(new FakeTimeProvider());
        heartbeats.Receive(JsonSerializer.Deserialize<HeartbeatReport>($$"""{ "overload": {{overload}} }""", JsonSerializerOptions.Web)!);
        return new OverloadCheck(new() { Name = "n2" }, heartbeats).RunAsync(CancellationToken.None);
    }
}
