using Connect.LoadTests.Load;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public class ScheduleTests
{
    [Fact]
    public void Requests_at_a_constant_rate_are_evenly_spaced()
    {
        var arrivals = LoadSimulation.Inject(4, TimeSpan.FromSeconds(1)).Arrivals().Select(a => a.TotalMilliseconds);
        Assert.Equal([0, 250, 500, 750], arrivals);
    }

    [Fact]
    public void A_ramp_sends_requests_at_an_increasing_rate()
    {
        var arrivals = LoadSimulation.RampingInject(0, 100, TimeSpan.FromSeconds(2)).Arrivals().Select(a => a.TotalSeconds).ToArray();
        Assert.Equal(100, arrivals.Length);
        Assert.Equal(25, arrivals.Count(a => a < 1)); // a quarter of the triangle's area is in its first half
        Assert.All(arrivals, a => Assert.InRange(a, 0, 2));
    }

    [Fact]
    public void Random_arrivals_have_the_requested_rate_and_are_repeatable()
    {
        var first = LoadSimulation.InjectRandom(100, TimeSpan.FromSeconds(100), seed: 7).Arrivals().ToArray();
        Assert.Equal(first, LoadSimulation.InjectRandom(100, TimeSpan.FromSeconds(100), seed: 7).Arrivals());
        Assert.InRange(first.Length, 9500, 10500);
    }

    [Fact]
    public void A_scenario_cannot_combine_open_and_closed_load() =>
        Assert.Throws<ArgumentException>(() =>
            Scenario
                .Create("both", _ => Task.FromResult(Response.Ok()))
                .WithLoad(LoadSimulation.Inject(1, TimeSpan.FromSeconds(1)), LoadSimulation.KeepConstant(1, TimeSpan.FromSeconds(1)))
        );

    [Fact, Trait("Run", "slow")]
    public async Task Requests_over_the_limit_of_open_requests_are_counted_and_make_the_run_void()
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var result = await LoadRunner.RunAsync(
            Scenario
                .Create("slow", async _ =>
                {
                    await end.Task; // longer than the whole schedule
                    return Response.Ok();
                })
                .WithMaxInFlight(5)
                .WithLoad(LoadSimulation.Inject(100, TimeSpan.FromMilliseconds(200)), new Signal(end)),
            TestContext.Current.CancellationToken
        );
        Assert.Equal(15, result.Overflow);
        Assert.Equal(5, result.Samples.Count);
        Assert.Contains(result.Void, v => v.Contains("not sent", StringComparison.Ordinal));
        Assert.False(result.Passed);
    }

    [Fact, Trait("Run", "slow")]
    public async Task Warm_up_requests_are_sent_but_not_counted()
    {
        var sent = 0;
        var result = await LoadRunner.RunAsync(
            Scenario
                .Create("two classes", context =>
                {
                    Interlocked.Increment(ref sent);
                    return Task.FromResult(context.Number % 2 == 0 ? Response.Ok() : Response.Fail("503"));
                })
                .WithWarmUp(TimeSpan.FromMilliseconds(500))
                .WithMaxLateness(TimeSpan.FromSeconds(1))
                .WithLoad(LoadSimulation.Inject(40, TimeSpan.FromMilliseconds(1500))),
            TestContext.Current.CancellationToken
        );
        Assert.Equal(60, sent);
        Assert.Equal(40, result.Samples.Count);
        Assert.Equal(20, result.Outcomes[Outcome.Failed]);
        Assert.Equal(20, result.Failures["503"]);
        Assert.Equal([40], result.PerSecond.Select(s => s.Due));
    }

    /// <summary>A part without requests that reports when it begins.</summary>
    private sealed record Signal(TaskCompletionSource Begun) : LoadSimulation(TimeSpan.Zero)
    {
        public override IEnumerable<TimeSpan> Arrivals()
        {
            Begun.SetResult();
            return [];
        }
    }
}
