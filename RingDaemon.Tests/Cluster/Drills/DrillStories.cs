using System.Globalization;
using Connect.BoardWeb.Tests.Stage;
using Connect.LoadTests.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Total losses in a row with one target: the ring that a drill restores is lost in the next one. It needs root.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class DrillStories
{
    [Fact]
    public async Task Total_losses_after_kills_partitions_and_clock_steps_take_at_most_a_minute_of_posts()
    {
        var (first, count) = (Variable("CONNECT_DRILL_FIRST", 1), Variable("CONNECT_DRILLS", 20));
        // Half of the promised minute, so that the drills need only half of the time.
        var (seed, limit) = ((ulong)Variable("CONNECT_DRILL_SEED", 1), Variable("CONNECT_DRILL_SECONDS", 30));
        await using var server = await TestBucket.StartAsync();
        using var clocks = await SteppedClocks.CreateAsync(Drill.Nodes, CancellationToken.None);
        await using var ring = new DrillRing(server, clocks);
        await ring.UpAsync(Drill.RingOptions(first));

        List<Drill> drills = [];
        List<Task> goingBack = [];
        try
        {
            foreach (var number in Enumerable.Range(first, count))
            {
                var drill = new Drill(ring, number, seed, limit);
                drills.Add(drill);
                var loss = await drill.LoseAsync(server, clocks);
                var next = drills.Count < count ? Drill.RingOptions(number + 1) : ["--nodes", "1", "--engine", "mariadb"];
                // It runs beside the next drill, which mostly waits.
                goingBack.Add(drill.GoBackAsync(loss, await drill.RestoreAsync(loss, next)));
                if (drills is [.., { LacksObjects: false } previous, _])
                    await previous.CheckAgainAsync();
                if (drill.LacksObjects && drills.Count < count)
                {
                    // This drill has judged that loss. All later ones would report it again.
                    await ring.LoseAsync();
                    await ring.UpAsync(next);
                }
            }
        }
        finally
        {
            await Task.WhenAll(goingBack)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
        await Task.WhenAll(goingBack);
        var violations = string.Join('\n', drills.SelectMany(drill => drill.Violations));
        Assert.True(violations.Length == 0, violations);
    }

    private static int Variable(string name, int byDefault) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? int.Parse(value, CultureInfo.InvariantCulture) : byDefault;
}
