using Connect.LoadTests.Failures.Zones;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class ZoneOutageTests
{
    [Fact]
    public void People_can_post_when_the_last_failed_or_slow_post_has_its_answer()
    {
        TimedPost before = new(-1, -0.9, false),
            waits = new(0.5, 2.5, false);
        Assert.Null(ZoneOutage.Recovery([before], ZoneOutage.Patient));
        Assert.Equal(2.5, ZoneOutage.Recovery([before, waits, new(3, 5, false)], ZoneOutage.Patient));
        Assert.Equal(5, ZoneOutage.Recovery([before, waits, new(3, 5, false)], ZoneOutage.Prompt));
        Assert.Equal(6, ZoneOutage.Recovery([waits, new(-0.1, 6, false)], ZoneOutage.Patient));
        Assert.Equal(7.5, ZoneOutage.Recovery([waits, new(7, 7.5, true)], ZoneOutage.Patient));
    }
}
