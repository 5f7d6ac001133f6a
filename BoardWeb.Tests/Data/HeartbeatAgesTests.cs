using Connect.BoardWeb.Data.Heartbeats;
using Connect.Node.Ring;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

public sealed class HeartbeatAgesTests
{
    [Fact]
    public void A_heartbeat_is_as_old_as_the_time_since_its_counter_changed_here()
    {
        var ages = new HeartbeatAges();
        Assert.Equal(0, Age(10, 5));
        Assert.Equal(3, Age(13, 5));
        Assert.Equal(0, Age(14, 6));
        Assert.Equal(1, Age(15, 6));
        // A server whose data was rebuilt may begin anew.
        Assert.Equal(0, Age(16, 1));

        double Age(int now, uint counter) => ages.Look(TimeSpan.FromSeconds(now), [new(1, "n1", counter)]).Single().AgeSeconds;
    }

    [Fact]
    public void A_server_whose_row_is_gone_is_forgotten()
    {
        var ages = new HeartbeatAges();
        ages.Look(TimeSpan.Zero, [new(1, "n1", 5), new(2, "n2", 5)]);
        Assert.Equal([2u], ages.Look(TimeSpan.FromSeconds(1), [new(2, "n2", 6)]).Select(h => h.Node));
        Assert.Equal(0, ages.Look(TimeSpan.FromSeconds(9), [new(1, "n1", 5)]).Single().AgeSeconds);
    }

    [Fact]
    public void Two_failures_in_a_row_count_and_one_success_ends_them()
    {
        var failure = new RepeatedFailure();
        Assert.NotNull(failure.At(TimeSpan.Zero)); // until it has worked once
        failure.Worked();
        failure.Failed(TimeSpan.FromSeconds(1), "slow", ProblemCause.Unknown);
        Assert.Null(failure.At(TimeSpan.FromSeconds(1)));
        failure.Worked();
        failure.Failed(TimeSpan.FromSeconds(2), "slow", ProblemCause.Unknown);
        Assert.Null(failure.At(TimeSpan.FromSeconds(2)));
        failure.Failed(TimeSpan.FromSeconds(3), "locked", ProblemCause.Lock);
        Assert.Equal(new("locked", 4) { Cause = ProblemCause.Lock }, failure.At(TimeSpan.FromSeconds(6)));
        failure.Worked();
        Assert.Null(failure.At(TimeSpan.FromSeconds(7)));
    }
}
