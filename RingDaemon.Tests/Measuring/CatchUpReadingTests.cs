using Connect.LoadTests.Failures.CatchUp;
using Connect.Node.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public class CatchUpReadingTests
{
    /// <summary>Seconds from the daemon's start: one post was acknowledged each second, beginning a hundred seconds before.</summary>
    private static readonly double[] OneASecond = [.. Enumerable.Range(-100, 200).Select(s => (double)s)];

    [Fact]
    public void A_nodes_lag_is_the_time_since_the_ring_had_as_many_posts()
    {
        var standing = CatchUpReading
            .Against([new(4.5, Held: 40, NodeState.Joining, Serving: false, ServerLag: null)], OneASecond)
            .Single();
        Assert.Equal((105, 65), (standing.Acknowledged, standing.Behind));
        Assert.Equal(64.5, standing.Lag, 6); // the 41st post was acknowledged 60 s before the start
    }

    [Fact]
    public void A_node_with_more_posts_than_were_acknowledged_has_no_lag()
    {
        var standing = CatchUpReading.Against([new(4.5, Held: 107, NodeState.Alive, Serving: true, ServerLag: 0)], OneASecond).Single();
        Assert.Equal((0, 0.0), (standing.Behind, standing.Lag));
    }

    [Fact]
    public void A_node_has_caught_up_when_it_is_alive_and_has_every_post()
    {
        var reading = Read(
            new(-2, 10, null, false, null),
            new(2, 10, NodeState.Joining, false, null),
            new(4, 60, NodeState.Joining, false, 40),
            new(6, 106, NodeState.Joining, false, 0),
            new(8, 108, NodeState.Alive, false, 0),
            new(9, 109, NodeState.Alive, true, 0)
        );
        Assert.Equal((91, 8.0, 6.0, 8.0, 9.0), (reading.Missed, reading.Alive, reading.Level, reading.CaughtUp, reading.Readers));
        Assert.Equal((98, 4.0), (reading.Applied, reading.Applying)); // from 2 s, when nothing was applied yet, until it had every post
    }

    [Fact]
    public void An_alive_node_that_is_behind_has_not_caught_up()
    {
        var reading = Read(
            new(1, 10, NodeState.Joining, false, null),
            new(3, 50, NodeState.Alive, true, 30),
            new(5, 60, NodeState.Alive, true, 30)
        );
        Assert.Equal((3.0, null, null), (reading.Alive, reading.Level, reading.CaughtUp));
    }

    [Fact]
    public void A_look_that_came_late_counts_less_as_missed() =>
        Assert.Equal(51, Read(new CatchUpSample(3, 50, NodeState.Joining, false, null)).Missed);

    private static CatchUpReading Read(params CatchUpSample[] samples) =>
        CatchUpReading.Of(CatchUpReading.Against(samples, OneASecond), acknowledgedAtStart: 101);
}
