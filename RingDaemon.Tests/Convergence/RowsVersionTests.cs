using Connect.RingDaemon.Convergence;

namespace Connect.RingDaemon.Tests.Convergence;

public sealed class RowsVersionTests
{
    [Fact]
    public void A_daemon_that_is_killed_during_a_change_starts_with_a_version_that_no_board_has_seen()
    {
        var saved = "first";
        var version = new RowsVersion(saved, next => saved = next);
        version.During(() =>
        {
            Assert.Equal("first", version.Current);
            Assert.NotEqual(version.Current, saved);
            version.Raise();
            Assert.NotEqual(version.Current, saved);
        });
        Assert.NotEqual("first", version.Current);
        Assert.Equal(version.Current, saved);
    }
}
