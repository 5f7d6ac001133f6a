using Connect.BoardWeb.Data;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Database;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Detects that the server is catching up. Indexing pauses meanwhile.</summary>
public sealed class CatchUpDetectorTests
{
    private readonly FakeTimeProvider _time = new(new(2026, 11, 27, 12, 0, 0, TimeSpan.Zero));
    private readonly CatchUpDetector _detector;

    public CatchUpDetectorTests() => _detector = new(_time);

    [Fact]
    public void A_server_whose_lag_decreases_is_catching_up_until_the_lag_is_zero()
    {
        Assert.False(Look(behind: 3600), "nothing is known at the first look");
        for (var behind = 3580; behind >= 20; behind -= 20)
            Assert.True(Look(behind), $"{behind} s behind");
        Assert.False(Look(behind: 0));
        Assert.False(Look(behind: 0));
    }

    [Theory]
    [InlineData(0)] // no lag: people write posts
    [InlineData(600)] // constant lag
    public void A_server_with_constant_lag_is_not_catching_up(int behind)
    {
        for (var i = 0; i < 20; i++)
            Assert.False(Look(behind));
    }

    [Fact]
    public void A_server_without_new_rows_is_not_catching_up()
    {
        for (var behind = 600; behind < 620; behind++)
            Assert.False(Look(behind));
    }

    [Fact]
    public void A_new_row_after_a_long_pause_does_not_mean_catching_up()
    {
        Look(behind: 7200);
        Assert.False(Look(behind: 1));
    }

    [Fact]
    public void One_origin_that_catches_up_is_enough_and_a_new_origin_is_ignored()
    {
        var (old, later) = (At(3600), At(3000));
        Assert.False(_detector.Check(Watermarks.None.With(1, At(0)).With(2, old)));
        Assert.False(_detector.Check(Watermarks.None.With(1, At(0)).With(2, old).With(3, old)));
        Assert.True(_detector.Check(Watermarks.None.With(1, At(0)).With(2, later).With(3, old)));
    }

    [Fact]
    public void Catching_up_is_reported_for_at_most_ten_minutes()
    {
        Look(behind: 1_000_000);
        for (var i = 0; i < CatchUpDetector.MaxPause.TotalSeconds; i++)
            Assert.True(Look(behind: 900_000 - 10 * i));
        Assert.False(Look(behind: 800_000));
        Assert.False(Look(behind: 700_000));
        Assert.False(Look(behind: 700_001)); // the lag did not decrease, so the ten minutes start again
        Assert.True(Look(behind: 600_000));
    }

    [Fact]
    public void A_large_import_counts_until_it_has_paused_and_a_small_one_never()
    {
        var seen = Watermarks.None.With(1, At(0));
        Assert.False(_detector.Check(seen, 1, isLarge: false));
        Assert.False(_detector.Check(seen, 2, isLarge: false));
        Assert.True(_detector.Check(seen, 3, isLarge: true));
        _time.Advance(CatchUpDetector.MinProgress / 2);
        Assert.True(_detector.Check(seen, 3, isLarge: true));
        _time.Advance(CatchUpDetector.MinProgress / 2);
        Assert.False(_detector.Check(seen, 3, isLarge: true));
    }

    [Fact]
    public void A_flood_of_writes_counts_while_it_lasts_but_for_a_limited_time_and_a_busy_board_never()
    {
        var changes = 5_000_000L;
        Assert.False(After(0));
        Assert.False(After(CatchUpDetector.FloodChanges));
        Assert.True(After(CatchUpDetector.FloodChanges + 1));
        Assert.False(After(10));
        for (var passed = TimeSpan.Zero; passed < CatchUpDetector.MaxPause; passed += TimeSpan.FromSeconds(2))
            Assert.True(After(10_000));
        Assert.False(After(10_000));

        bool After(int perSecond)
        {
            _time.Advance(TimeSpan.FromSeconds(2));
            return _detector.Check(Watermarks.None.With(1, At(0)), 0, isLarge: false, changes += 2 * perSecond);
        }
    }

    [Fact]
    public void A_flood_ends_as_soon_as_posts_are_calm_although_its_changes_still_count()
    {
        var seen = Watermarks.None.With(1, At(0));
        Assert.False(_detector.Check(seen, 0, isLarge: false, changes: 0));
        _time.Advance(CatchUpDetector.FloodWindow);
        Assert.True(_detector.Check(seen, 0, isLarge: false, changes: 100_000));
        Assert.False(_detector.Check(seen, 0, isLarge: false, changes: 100_000, isCalm: true));
        Assert.True(_detector.IsFlood);
        Assert.True(_detector.Check(seen, imports: 1, isLarge: true, changes: 100_000, isCalm: true));
    }

    /// <summary>Moves the clock by one second. The newest row is <paramref name="behind"/> seconds old.</summary>
    private bool Look(int behind)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        return _detector.Check(Watermarks.None.With(1, At(behind)));
    }

    private Guid At(int behind) => Uuid7.LowestAt(_time.GetUtcNow() - TimeSpan.FromSeconds(behind));
}
