using Connect.LoadTests.Performance.Builds;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class ReleasePagesTests
{
    [Fact]
    public void Neither_a_slow_round_nor_one_slow_turn_changes_the_ratio()
    {
        var kind = new ComparedKind("page", Answers(10, 30, 900), Answers(10, 30, 10));
        Assert.Equal(1.0, kind.Ratio);
    }

    [Theory]
    [InlineData(10.9, false, true)]
    [InlineData(11.1, false, false)]
    [InlineData(29.0, true, true)]
    [InlineData(31.0, true, false)]
    public void A_request_may_take_a_tenth_longer_and_a_ranked_search_three_times_as_long(double took, bool isRanked, bool passes)
    {
        var kind = new ComparedKind("search", Answers(took, took), Answers(10, 10)) { IsRanked = isRanked };
        Assert.Equal(passes, Assert.Single(new ReleasePagesNumbers(10_000, 0, [kind]).Verdicts()).Passed);
    }

    private static List<TimedAnswer> Answers(params double[] milliseconds) => [.. milliseconds.Select(took => new TimedAnswer(took, 1))];
}
