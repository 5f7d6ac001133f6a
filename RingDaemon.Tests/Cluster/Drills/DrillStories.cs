using System.Globalization;
using Connect.Backup.Stores;
using Connect.BoardWeb.Tests.Stage;
using Connect.LoadTests.Harness;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Total losses in a row with one target: the ring that a drill restores is lost in the next one. It needs root.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class DrillStories
{
    private static int[] Numbers => [.. Enumerable.Range(Variable("CONNECT_DRILL_FIRST", 1), Variable("CONNECT_DRILLS", 20))];

    private static ulong Seed => (ulong)Variable("CONNECT_DRILL_SEED", 1);

    [Fact]
    public async Task Total_losses_after_kills_partitions_and_clock_steps_take_at_most_a_minute_of_posts()
    {
        var judges = Variable("CONNECT_DRILL_KEPT", 0) == 0 ? await RunAsync() : await JudgeKeptAsync();
        var violations = string.Join('\n', judges.SelectMany(judge => judge.Violations).Distinct());
        Assert.True(violations.Length == 0, violations);
    }

    private static async Task<List<DrillJudge>> RunAsync()
    {
        // Half of the promised minute, so that the drills need only half of the time.
        var limit = Variable("CONNECT_DRILL_SECONDS", 30);
        await using var server = await TestBucket.StartAsync();
        using var clocks = await SteppedClocks.CreateAsync(Drill.Nodes, CancellationToken.None);
        await using var ring = new DrillRing(server, clocks);
        List<DrillJudge> judges = [];
        List<Task> goingBack = [];
        Drill? previous = null;
        foreach (var number in Numbers)
        {
            var drill = new Drill(ring, number, Seed, limit);
            judges.Add(drill.Judge);
            previous = await drill.Judge.TryAsync(() => DrillAsync(drill, number)) ? drill : null;
            if (previous is null && Directory.Exists(ring.Ring.Folder))
                await ring.LoseAsync();
        }
        await Task.WhenAll(goingBack);
        return judges;

        async Task DrillAsync(Drill drill, int number)
        {
            if (previous is null)
                await ring.UpAsync(Drill.RingOptions(number));
            var loss = await drill.LoseAsync(server, clocks);
            goingBack.Add(drill.Judge.TryAsync(() => Task.Run(() => drill.GoBackAsync(loss.Ledger))));
            await drill.RestoreAsync(loss, number < Numbers[^1] ? Drill.RingOptions(number + 1) : ["--nodes", "1", "--engine", "mariadb"]);
            await (previous?.CheckAgainAsync() ?? Task.CompletedTask);
        }
    }

    private static async Task<List<DrillJudge>> JudgeKeptAsync()
    {
        List<DrillJudge> judges = [];
        foreach (var number in Numbers)
        {
            var (kept, judge) = (new KeptDrill(number, Seed), new DrillJudge(number, Seed));
            using var target = new FolderStore(kept.Folder);
            await judge.TryAsync(() => judge.GoBackAsync(kept.ReadLedger(), target));
            judges.Add(judge);
        }
        return judges;
    }

    internal static int Variable(string name, int byDefault) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? int.Parse(value, CultureInfo.InvariantCulture) : byDefault;
}
