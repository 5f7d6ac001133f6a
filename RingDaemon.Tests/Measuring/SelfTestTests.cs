using Connect.LoadTests.Harness.SelfTest;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

/// <summary>Tests that use every core or measure time. They run one after the other, after all others of this program.</summary>
[CollectionDefinition("quiet", DisableParallelization = true)]
public sealed class QuietTests;

[Collection("quiet"), Trait("Run", "all")]
public class SelfTestTests
{
    [Fact]
    public async Task The_open_model_measures_a_freeze_of_two_seconds_and_the_closed_model_misses_it()
    {
        var result = await SelfTestRun.RunAsync(TestContext.Current.CancellationToken);
        Assert.True(
            result.OpenSeesIt,
            $"open: p90 {result.Open.Latency.P90:0} ms, max {result.Open.Latency.Max:0} ms {string.Join("; ", result.Open.Void)}"
        );
        Assert.True(result.ClosedMissesIt, $"closed: p99 {result.Closed.Latency.P99:0} ms, max {result.Closed.Latency.Max:0} ms");
    }
}
