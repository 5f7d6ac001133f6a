using Connect.RingDaemon.Checks;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class ClockDifferenceTests
{
    /// <summary>Packets need some milliseconds, so some are too old before the clocks differ by 30 s.</summary>
    [Theory]
    [InlineData(28, false)]
    [InlineData(-29.9, true)]
    [InlineData(29.9, true)]
    public void A_drifting_clock_counts_as_wrong_before_the_first_packets_are_rejected(double seconds, bool expected) =>
        Assert.Equal(expected, new ClockDifference(TimeSpan.FromSeconds(seconds), ["n1"]).IsTooLarge);
}
