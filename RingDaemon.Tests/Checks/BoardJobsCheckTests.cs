using System.Text.Json;
using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Health.Heartbeats;
using Connect.RingDaemon.Tests.Cli;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class BoardJobsCheckTests
{
    private const string Jobs = """ "failingJobs": [{ "name": "digests", "cause": "FormatException", "runs": 7, "seconds": 125 }] """;

    [Fact]
    public async Task A_job_that_keeps_failing_is_a_warning_with_its_cause_a_command_and_a_page()
    {
        var result = await CheckAsync(Jobs, ageSeconds: 0);
        Assert.Empty(result.Problems);
        var warning = Assert.Single(result.Warnings);
        Assert.Equal(("n2", "its job \"digests\" keeps failing", "docs/runbook/jobs.md"), (warning.Node, warning.Problem, warning.Runbook));
        Assert.Equal("7 runs in a row have failed within 2 min; the last cause: FormatException", warning.Reason);
        SuggestedCommand.AssertWorks(warning.Fix);
    }

    [Theory]
    [InlineData(""" "heard": [] """, 0)]
    [InlineData(""" "failingJobs": [] """, 0)]
    [InlineData(""" "cannotWrite": { "reason": "down", "seconds": 130 }, """ + Jobs, 0)]
    [InlineData(Jobs, 60)]
    public async Task No_job_is_named_without_a_current_report_from_a_board_that_can_write(string fields, int ageSeconds) =>
        Assert.Empty((await CheckAsync(fields, ageSeconds)).Warnings);

    private static Task<CheckResult> CheckAsync(string fields, int ageSeconds)
    {
        var time = new FakeTimeProvider();
        var heartbeats = new BoardHeartbeats(time);
        heartbeats.Receive(JsonSerializer.Deserialize<HeartbeatReport>($"{{{fields}}}", JsonSerializerOptions.Web)!);
        time.Advance(TimeSpan.FromSeconds(ageSeconds));
        return new BoardJobsCheck(new() { Name = "n2" }, heartbeats, RingCommands.InFolder("ring")).RunAsync(CancellationToken.None);
    }
}
