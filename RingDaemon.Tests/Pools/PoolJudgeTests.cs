using Connect.Node.Pools;
using Connect.RingDaemon.Pools;

namespace Connect.RingDaemon.Tests.Pools;

public sealed class PoolJudgeTests
{
    private const int Minute = 60,
        Hour = 3600;

    /// <summary>The number of items that a cache node of the model holds.</summary>
    private const double ItemsOfNode = 100;

    private static readonly PoolPolicy Cache = PoolPolicy.ForCache,
        Boards = PoolPolicy.ForBoards;

    [Fact]
    public void A_tenfold_load_makes_the_cache_grow_within_three_minutes_and_shrink_to_its_minimum_afterwards()
    {
        var changes = Run(Cache, 1, Hour, second => second is >= 10 * Minute and < 20 * Minute ? 500 : 50);
        Assert.Equal([2, 4, 2, 1], changes.Select(c => c.Size));
        Assert.InRange(changes[1].Second, 10 * Minute, 13 * Minute);
        Assert.InRange(changes[2].Second, 20 * Minute, 23 * Minute);
    }

    [Theory]
    [InlineData(30)]
    [InlineData(2 * Minute)]
    [InlineData(10 * Minute)]
    [InlineData(20 * Minute)]
    public void A_load_that_swings_around_a_threshold_for_an_hour_changes_the_size_in_one_direction_only(int period)
    {
        double Swing(int second) => 1 + (0.3 * Math.Sin(2 * Math.PI * second / period));
        // Two nodes have 20 % misses with 250 items, and 5 % with 210.
        AssertNoFlap(2, Run(Cache, 2, Hour, second => 250 * Swing(second)));
        AssertNoFlap(2, Run(Cache, 2, Hour, second => 210 * Swing(second)));
        AssertNoFlap(3, Run(Boards, 3, Hour, second => 3 * Boards.High * Swing(second)));
        AssertNoFlap(5, Run(Boards, 5, Hour, second => 5 * Boards.Low * Swing(second)));
    }

    [Fact]
    public void A_constant_load_does_not_flap_between_thresholds_that_are_too_close()
    {
        // Four nodes are below the low threshold, and three would be above the high one.
        var changes = Run(Boards with { Low = 450 }, 3, Hour, _ => 1600);
        Assert.Equal([4], changes.Select(c => c.Size));
        Assert.Equal([2], Run(Cache, 1, Hour, _ => 150).Select(c => c.Size));
    }

    [Fact]
    public void A_load_that_returns_after_each_shrinking_makes_the_pool_wait_longer()
    {
        var changes = Run(Cache, 1, Hour, second => second % (8 * Minute) < 2 * Minute ? 150 : 10);
        Assert.InRange(changes.Count, 3, 5);
        Assert.True(changes[^1].Second < Hour / 2);
    }

    [Fact]
    public void Board_nodes_grow_after_two_minutes_above_the_threshold_and_not_after_shorter_peaks()
    {
        Assert.Equal((2 * Minute, 4), Run(Boards, 3, Hour, _ => 1600)[0]);
        Assert.Empty(Run(Boards, 3, Hour, second => second % (2 * Minute) < 100 ? 9000 : 900));
        Assert.Equal([4, 5, 6], Run(Boards, 3, Hour, _ => 9000).Select(c => c.Size));
    }

    [Fact]
    public void A_cache_that_is_still_filling_or_hardly_used_does_not_grow()
    {
        Assert.Equal(1, new PoolJudge().Judge(Cache, 1, new() { Misses = 1000 }, 1, default).Size);
        Assert.Equal(1, new PoolJudge().Judge(Cache, 1, new() { Misses = PoolJudge.MinLookups - 1, Evictions = 5 }, 1, default).Size);
        var (size, reason) = new PoolJudge().Judge(
            Cache,
            1,
            new()
            {
                Misses = 300,
                Hits = 700,
                Evictions = 5,
            },
            1,
            default
        );
        Assert.Equal((2, "30 % misses, above 20 for 15 s; ratio 2"), (size, reason));
    }

    [Theory]
    [InlineData(PoolMetric.Reads, "50 reads/s per node")]
    [InlineData(PoolMetric.Bytes, "2 KB/s received per node")]
    [InlineData(PoolMetric.Processor, "25 % of a core per node")]
    public void Metrics_are_means_for_one_node(PoolMetric metric, string measured)
    {
        var usage = new Usage
        {
            Seconds = 20,
            Reads = 1000,
            ReceivedBytes = 40_000,
            ProcessorSeconds = 5,
        };
        Assert.StartsWith(
            measured,
            new PoolJudge().Judge(Boards with { Metric = metric }, 3, usage, 0, default).Reason,
            StringComparison.Ordinal
        );
    }

    private static void AssertNoFlap(int size, List<(int Second, int Size)> changes)
    {
        int[] sizes = [size, .. changes.Select(c => c.Size)];
        Assert.True(sizes.SequenceEqual(sizes.Order()) || sizes.SequenceEqual(sizes.OrderDescending()), string.Join(", ", changes));
    }

    /// <summary>Runs a policy on a model, and returns its decisions.</summary>
    /// <param name="load">For each second: the number of items that are read equally often, or the reads of all board nodes.</param>
    private static List<(int Second, int Size)> Run(PoolPolicy policy, int size, int seconds, Func<int, double> load)
    {
        var (judge, changes) = (new PoolJudge(), new List<(int, int)>());
        for (var end = policy.EverySeconds; end <= seconds; end += policy.EverySeconds)
        {
            var loads = Enumerable.Range(end - policy.EverySeconds, policy.EverySeconds).Select(load).ToList();
            var misses = (long)loads.Sum(items => 100 * Math.Max(0, 1 - (size * ItemsOfNode / items)));
            var usage = new Usage
            {
                Seconds = size * policy.EverySeconds,
                Reads = (long)loads.Sum(),
                Hits = (100 * loads.Count) - misses,
                Misses = misses,
                Evictions = misses,
            };
            var back = Math.Min(end, judge.ShrinkAfterSeconds(policy));
            var busy = Math.Min(size, Enumerable.Range(end - back, back).Max(load) / ItemsOfNode);
            if (judge.Judge(policy, size, usage, busy, TimeSpan.FromSeconds(end)).Size is var next && next != size)
                changes.Add((end, size = next));
        }
        return changes;
    }
}
