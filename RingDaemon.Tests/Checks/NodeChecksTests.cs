using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class NodeChecksTests
{
    private static readonly RingProblem Full = new("n1", "disk almost full", "1 GB left", "delete files");

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_finding_lasts_until_a_later_run_has_none()
    {
        var check = new FakeCheck(() => CheckResult.Problem(Full), () => CheckResult.Passed);
        using var checks = await StartAsync(check);
        await UntilAsync(() => checks.Problems.Count > 0);
        Assert.Equal(Full, Assert.Single(checks.Problems));
        await RunAgainAsync(check);
        Assert.Empty(checks.Problems);
    }

    [Fact]
    public async Task A_failing_check_does_not_stop_the_others_or_itself()
    {
        var failing = new FakeCheck(() => throw new InvalidOperationException("unexpected"), () => CheckResult.Warning(Full));
        var other = new FakeCheck(() => CheckResult.Problem(Full), () => CheckResult.Problem(Full));
        using var checks = await StartAsync(failing, other);
        await UntilAsync(() => checks.Problems.Count > 0);
        Assert.Single(checks.Problems);
        Assert.Empty(checks.Warnings);
        await RunAgainAsync(failing);
        Assert.Single(checks.Warnings);
    }

    [Fact]
    public async Task A_check_that_hangs_is_ended_and_runs_again()
    {
        var check = new FakeCheck(() => null, () => CheckResult.Problem(Full));
        using var checks = await StartAsync(check);
        _time.Advance(NodeChecks.Deadline);
        await RunAgainAsync(check);
        Assert.Single(checks.Problems);
    }

    private async Task<NodeChecks> StartAsync(params FakeCheck[] all)
    {
        var checks = new NodeChecks(all, _time, NullLogger<NodeChecks>.Instance);
        await checks.StartAsync(TestContext.Current.CancellationToken);
        await UntilAsync(() => all.All(c => c.Runs == 1));
        return checks;
    }

    private Task RunAgainAsync(FakeCheck check) =>
        UntilAsync(() =>
        {
            _time.Advance(check.Every);
            return check.Runs > 2;
        });

    private static async Task UntilAsync(Func<bool> condition) => await Eventually.IsTrueAsync(condition);

    /// <summary>Gives one answer after the other, and then the last one again. It never ends if an answer is null.</summary>
    private sealed class FakeCheck(params Func<CheckResult?>[] answers) : INodeCheck
    {
        public TimeSpan Every => TimeSpan.FromMinutes(1);

        public int Runs { get; private set; }

        public Task<CheckResult> RunAsync(CancellationToken cancel)
        {
            var answer = answers[Math.Min(Runs++, answers.Length - 1)]();
            return answer is null ? new TaskCompletionSource<CheckResult>().Task : Task.FromResult(answer);
        }
    }
}
