using Connect.LoadTests.Performance.Builds;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public class ReleaseTargetTests
{
    [Theory]
    [InlineData(100, true, true)]
    [InlineData(105, true, false)]
    [InlineData(111, false, false)]
    public void A_slower_kind_misses_its_own_target_and_beyond_a_tenth_also_the_common_one(int time, bool withinATenth, bool noSlower)
    {
        var verdicts = ReleaseNumbers.Verdicts([Kind(50), Kind(time)]);
        Assert.Equal([withinATenth, true, noSlower], verdicts.Select(v => v.Passed).ToList());
    }

    private static ReleaseKind Kind(int time) => new("page", 0, [], [], Cost.Of(Turns(time), Turns(100)));

    private static List<Work> Turns(int time) => [new(1, 1, new(time, 0, 0, 0), 1)];
}
