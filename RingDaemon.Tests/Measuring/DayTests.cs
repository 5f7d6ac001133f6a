using Connect.LoadTests.Load;
using Connect.LoadTests.Performance.Builds;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class DayTests
{
    [Theory]
    [InlineData(20)]
    [InlineData(70)]
    [InlineData(150)]
    [InlineData(400)]
    public void Eight_turns_come_within_a_tenth_of_the_limit(double limit)
    {
        var rates = new List<double>();
        while (rates.Count < 8)
            rates.Add(RateSearch.NextRate(30, rates.ConvertAll(rate => rate <= limit)));
        Assert.InRange(rates.Where(rate => rate <= limit).Max(), limit * 0.9, limit);
    }

    [Fact]
    public void A_turn_that_fails_by_chance_does_not_keep_the_rate_low() =>
        Assert.InRange(RateSearch.NextRate(30, [true, false, true, true, true, true, true]), 300, 400);

    [Theory]
    [InlineData(199, Outcome.Ok, 1.0, true)]
    [InlineData(201, Outcome.Ok, 1.0, false)]
    [InlineData(1, Outcome.Rejected, 1.0, false)]
    [InlineData(1, Outcome.Ok, 0.9, false)]
    public void A_rate_counts_only_if_it_is_fast_without_errors_and_with_open_pages(int took, Outcome outcome, double open, bool passes)
    {
        var numbers = new DayNumbers(1, 1, [Turn(90), Turn(100, took, outcome, open)], [Turn(50), Turn(55, 500)], 0);
        Assert.Equal(passes, numbers.Verdicts().All(verdict => verdict.Passed));
        Assert.Empty(numbers.Void());
    }

    [Theory]
    [InlineData(55, 1, Outcome.Ok)]
    [InlineData(55, 1, Outcome.Wrong)]
    [InlineData(25, 500, Outcome.Ok)]
    [InlineData(100, 500, Outcome.Ok)]
    public void A_ratio_is_not_valid_unless_the_release_was_overloaded_just_above_its_rate(double rate, int took, Outcome outcome) =>
        Assert.Single(new DayNumbers(1, 1, [Turn(200)], [Turn(50), Turn(rate, took, outcome)], 0).Void());

    [Fact]
    public void A_missed_target_is_not_valid_without_the_limit_of_this_checkout() =>
        Assert.Single(new DayNumbers(1, 1, [Turn(90)], [Turn(50), Turn(55, 500)], 0).Void());

    [Theory]
    [InlineData(1, true)]
    [InlineData(500, false)]
    public void Without_a_release_one_of_the_rates_must_hold(int took, bool passes) =>
        Assert.Equal(passes, new DayNumbers(1, 1, [Turn(40, 500), Turn(20, took)], [], 0).Verdicts().All(verdict => verdict.Passed));

    private static LoadTrial Turn(double rate, int took = 1, Outcome outcome = Outcome.Ok, double open = 1)
    {
        var end = Clock.After(0, TimeSpan.FromMilliseconds(took));
        var scenario = Scenario.Create("day", _ => Task.FromResult(Response.Ok()));
        return new("board", rate, open, "", LoadSummary.Of(scenario, [new(null, 0, 0, end, outcome, "")], 0, end, 0));
    }
}
