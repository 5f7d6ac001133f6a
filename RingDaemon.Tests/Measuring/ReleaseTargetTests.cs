using Connect.LoadTests.Performance.Speed;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public class ReleaseTargetTests
{
    [Theory]
    [InlineData(100, true, true)]
    [InlineData(95, true, false)]
    [InlineData(90, false, false)]
    public void A_slower_kind_misses_its_own_target_and_beyond_a_tenth_also_the_common_one(int rate, bool withinATenth, bool noSlower)
    {
        var verdicts = ReleaseRun.Verdicts([new("faster", 0, Turns(200), Turns(100)), new("other", 0, Turns(rate), Turns(100))]);
        Assert.Equal([withinATenth, true, noSlower], verdicts.Select(v => v.Passed).ToList());
    }

    private static List<Turn> Turns(double rate) => [new(rate, null, 0, 0, 0)];
}
