using Connect.LoadTests.Failures.CatchUp;
using Connect.LoadTests.Failures.FalseBridges;
using Connect.LoadTests.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>, Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class MariaDbMeasurementStories(MariaDbRing ring) : MeasurementStories(ring);

[Collection<MySqlRing>, Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class MySqlMeasurementStories(MySqlRing ring) : MeasurementStories(ring);

/// <summary>Short versions of scripts/measure-catch-up and scripts/measure-false-bridges. They check ratios and counts, not absolute
/// times.</summary>
public abstract class MeasurementStories(TestRing ring)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>The long measurement requires 20 times. This one is short, so starting the node takes most of the time, and the machine may
    /// be busy.</summary>
    private const double MinSpeedRatio = 3;

    [Fact]
    public async Task A_node_that_was_away_replicates_several_times_faster_than_people_post()
    {
        await ring.BeginAsync();
        var options = new CatchUpOptions("n2", Away: TimeSpan.FromSeconds(20), Rate: 40)
        {
            Before = TimeSpan.FromSeconds(3),
            After = TimeSpan.FromSeconds(3),
        };
        var story = new StringWriter();
        var found = await new CatchUpRun(RingUnderTest.Open(ring.Folder), options, story).RunAsync(Cancel);
        Assert.True(found.Reading.CaughtUp is not null, $"never caught up\n{story}");
        Assert.True(found.Reading.Missed > 100, $"missed {found.Reading.Missed} posts only\n{story}");
        Assert.True(
            found.ApplySpeed >= MinSpeedRatio * found.LoadSpeed,
            $"{found.ApplySpeed:0} posts a second were applied, while {found.LoadSpeed:0} came\n{story}"
        );
        Assert.Empty(found.Ledger.Lost);
        Assert.Empty(found.Ledger.Doubled);
        Assert.Empty(found.Copies);
        Assert.True(found.ChecksumEqual, $"{found.Checksum}");
    }

    [Fact]
    public async Task Only_a_long_pause_moves_a_node_and_a_busy_machine_or_a_short_pause_does_not()
    {
        await ring.BeginAsync();
        var options = new FalseBridgesOptions(
            Saturated: TimeSpan.FromSeconds(20),
            Busy: Environment.ProcessorCount,
            Rate: 10,
            ShortPauses: 2,
            LongPauses: 1,
            Seed: 1
        );
        var story = new StringWriter();
        var found = await new FalseBridgesRun(RingUnderTest.Open(ring.Folder), options, story).RunAsync(Cancel);
        Assert.True(found.Void.Count == 0, $"{string.Join("; ", found.Void)}\n{story}");
        Assert.All(found.Verdicts, v =>
            Assert.True(v.Passed, $"{v.Target}: {v.Measured}\n{string.Join('\n', found.Saturated.Audit)}\n{story}")
        );
        Assert.Contains(found.Pauses, p => p.AwayByOthers == 1 && p.BackByOthers == 1);
    }
}
