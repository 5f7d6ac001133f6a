using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Builds;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class CostTests
{
    /// <summary>How slow the machine is in each turn.</summary>
    private static readonly double[] Machine = [1, 5, 2, 1, 3];

    [Fact]
    public void Each_program_gets_its_time_for_a_request_and_the_node_also_for_a_visit()
    {
        var before = new Work(7, 9, new(1000, 2000, 3000, 4000), 500);
        var turn = new Work(17, 39, new(1120, 2060, 3003, 4030), 590).Since(before);
        var cost = Cost.Of([turn], [turn]);
        CostRow[] rows =
        [
            cost.Board,
            cost.Database,
            cost.Daemon,
            cost.Balancer,
            cost.Node,
            cost.Visit,
            cost.Statements,
            cost.StatementsOfVisit,
        ];
        Assert.Equal([4, 2, 0.1, 1, 7.1, 21.3, 3, 9], rows.Select(row => row.Checkout));
    }

    [Fact]
    public void The_speed_of_the_machine_and_the_number_of_requests_in_a_turn_cancel_out()
    {
        var board = Cost.Of(Turns(4.6, requests: 90), Turns(4)).Board;
        Assert.All([board.Ratio, board.Lowest, board.Highest, board.RatioOfSums], ratio => Assert.Equal(1.15, ratio, 1e-9));
    }

    [Fact]
    public void Work_in_one_turn_shows_in_the_range_and_the_sums_but_not_in_the_median()
    {
        var board = Cost.Of([Turn(4), Turn(16), Turn(4)], [Turn(4), Turn(4), Turn(4)]).Board;
        Assert.Equal((1.0, 1.0, 4.0, 2.0), (board.Ratio, board.Lowest, board.Highest, board.RatioOfSums));
    }

    [Fact]
    public void A_turn_without_a_finished_request_counts_only_in_the_sums()
    {
        var board = Cost.Of([Turn(4), Turn(4) with { Requests = 0 }], [Turn(4), Turn(4)]).Board;
        Assert.Equal((1.0, 1.0, 2.0), (board.Ratio, board.Highest, board.RatioOfSums));
    }

    [Fact]
    public void Without_requests_no_target_is_met() =>
        Assert.DoesNotContain(Cost.Of([Turn(4, requests: 0)], [Turn(4)]).Verdicts(planted: 0), verdict => verdict.Passed);

    [Fact]
    public void More_cheap_requests_do_not_make_a_visit_cheaper()
    {
        var cost = Cost.Of([Turn(5) with { Requests = 200 }], [Turn(4)]);
        Assert.True(cost.Node.Ratio < 1);
        Assert.False(Assert.Single(cost.Verdicts(planted: null)).Passed);
    }

    [Theory]
    [InlineData(1.04, 0, true)]
    [InlineData(0.96, 0, true)]
    [InlineData(1.06, 0, false)]
    [InlineData(0.94, 0, false)]
    [InlineData(1.15, 15, true)]
    [InlineData(1.09, 15, false)]
    [InlineData(1.21, 15, false)]
    [InlineData(0.5, null, true)]
    [InlineData(1.09, null, true)]
    [InlineData(1.15, null, false)]
    public void Equal_builds_must_show_what_was_planted_and_a_release_allows_a_tenth_more(double ratio, int? planted, bool passes) =>
        Assert.Equal(passes, Cost.Of(Turns(4 * ratio), Turns(4)).Verdicts(planted).All(verdict => verdict.Passed));

    [Theory]
    [InlineData(520, true)]
    [InlineData(600, false)]
    public void A_build_has_kept_up_if_it_has_finished_nearly_all_visits(int due, bool hasKeptUp) =>
        Assert.Equal(hasKeptUp, new BuildResult("build", Turns(4), [], []).HasKeptUp(due));

    [Fact]
    public void The_clock_of_a_process_includes_its_threads_and_a_missing_process_has_none()
    {
        var thread = ProcessorClock.OfThisThread();
        Assert.InRange(thread, double.Epsilon, ProcessorClock.Of(Environment.ProcessId)!.Value);
        Assert.Null(ProcessorClock.Of((1 << 22) + 1)); // above the highest id that Linux gives
    }

    private static List<Work> Turns(double each, int requests = 100) => [.. Machine.Select(slowness => Turn(each * slowness, requests))];

    /// <param name="each">The board's ms for a request.</param>
    private static Work Turn(double each, int requests = 100) => new(requests, requests, new(each * requests, 0, 0, 0), requests);
}
