using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.LoadTests.Scenarios;
using Connect.Node.Pools;
using static Connect.LoadTests.Load.LoadSimulation;

namespace Connect.LoadTests.Operations.Pools;

/// <summary>The measurements of pools (loadtests/README.md#pools). Each method adds its traces, charts and verdicts.</summary>
public sealed class PoolRun(RingUnderTest ring, CancellationToken cancel) : IDisposable
{
    /// <summary>The usual load: reads per second, and the number of pictures that are read. One node holds them.</summary>
    private const int Rate = 20,
        Pictures = 16;

    /// <summary>Ten times as many people read ten times as many pictures, which need four to five nodes.</summary>
    private const int Tenfold = 10;

    /// <summary>Small nodes fill quickly.</summary>
    private const int CapacityMegabytes = 2;

    /// <summary>The length of a load with a manual size, and of each size in it, in seconds.</summary>
    private const int ManualSeconds = 80,
        StepSeconds = 20;

    private static readonly PoolPolicy Policy = PoolPolicy.ForCache;

    private readonly GalleryLoad _gallery = new(ring);
    private readonly PoolOperator _cache = new(ring, PoolKind.Cache);

    public List<PoolTrace> Traces { get; } = [];

    public List<TimeChart> Charts { get; } = [];

    public List<Verdict> Verdicts { get; } = [];

    /// <summary>The eight charts, and the kills.</summary>
    public async Task CacheAsync()
    {
        await _gallery.UploadAsync(Tenfold * Pictures, cancel);
        await BeginAsync(4);
        await _cache.WatchAsync(Reading("warm-up", Tenfold * Pictures, Inject(Tenfold * Rate, TimeSpan.FromSeconds(40))), null, cancel);
        await ManualAsync("constant pool", [4]);
        await ManualAsync("growing pool", [1, 2, 4, 8]);
        await ManualAsync("shrinking pool", [8, 4, 2, 1]);

        await BeginAsync(4);
        var killed = 0;
        await WatchAsync(
            _cache,
            Reading("each of four nodes is killed", Tenfold * Pictures, Inject(Tenfold * Rate, TimeSpan.FromSeconds(45))),
            async moment =>
            {
                if (killed < 4 && moment.Second >= 5 + (10 * killed))
                    await _cache.OrderAsync(new() { Kill = $"cache-{++killed}" }, cancel);
                return false;
            }
        );

        await BeginAsync(1);
        await _cache.ChangeAsync(new() { Mode = PoolMode.Automatic }, cancel);
        await WatchAsync(_cache, Reading("usual load", Pictures, Inject(Rate, TimeSpan.FromSeconds(40))));
        var up = await WatchAsync(_cache, Reading("tenfold load", Tenfold * Pictures, Inject(Tenfold * Rate, TimeSpan.FromMinutes(3))));
        var down = await WatchAsync(_cache, Reading("usual load again", Pictures, Inject(Rate, TimeSpan.FromMinutes(12))), moment =>
            Task.FromResult(moment is { Size: 1, IsSettled: true })
        );
        Verdicts.Add(
            new("tenfold load: seconds until the miss rate stays below its threshold", 180, up.Since(m => m.MissRate < Policy.High))
        );
        Verdicts.Add(new("after the load: cache nodes", Policy.Minimum, down.Moments[^1].Size));
        Charts.AddRange(
            Misses("Automatic growth: the load rises tenfold at 0 s", up),
            Misses("Automatic shrinking: the load ends at 0 s", down)
        );
    }

    /// <summary>The number of pictures swings by a third around that at which two nodes reach the high threshold.</summary>
    public async Task SwingAsync(int minutes)
    {
        const double Middle = 90,
            PeriodSeconds = 360;
        await _gallery.UploadAsync(Tenfold * Pictures, cancel);
        await BeginAsync(2);
        await _cache.ChangeAsync(new() { Mode = PoolMode.Automatic }, cancel);
        var load = Scenario.Create("swinging load", request =>
            _gallery.ReadAsync((int)(Middle * (1 + (Math.Sin(2 * Math.PI * request.Number / (Rate * PeriodSeconds)) / 3))))
        );
        var trace = await WatchAsync(_cache, load.WithLoad(Inject(Rate, TimeSpan.FromMinutes(minutes))));
        var sizes = trace.Sizes;
        var flaps = Enumerable.Range(1, Math.Max(0, sizes.Count - 2)).Count(i => sizes[i] < sizes[i - 1] && sizes[i] < sizes[i + 1]);
        Verdicts.Add(new($"swinging load, {minutes} minutes: times that the pool shrank and grew again", 0, flaps));
        Charts.Add(Misses("A load that swings around the high threshold every 6 minutes", trace));
    }

    /// <summary>Reads above the threshold add a node. When they fall to a fifth, it leaves.</summary>
    public async Task BoardsAsync()
    {
        // There is no cache, and the new node starts on the same processors. So twice this load would overload two of them.
        const int GrowAfter = 120,
            Many = 5 * Rate;
        await _gallery.UploadAsync(Pictures, cancel);
        using var boards = new PoolOperator(ring, PoolKind.Board);
        await boards.WatchAsync(Reading("warm-up", Pictures, RampingInject(1, Many, TimeSpan.FromSeconds(30))), null, cancel);
        var size = ring.Nodes.Count;
        // The load is 5/4 of the threshold, and 15/16 of it with a fourth node.
        var high = Many * 0.8 / size;
        await boards.ChangeAsync(
            new()
            {
                Mode = PoolMode.Automatic,
                Minimum = size,
                Maximum = size + 1,
                High = Math.Round(high),
                Low = Math.Round(high / 4),
                GrowAfterSeconds = GrowAfter,
                ShrinkAfterSeconds = 30,
            },
            cancel
        );
        var up = await WatchAsync(boards, Reading("board nodes, many reads", Pictures, Inject(Many, TimeSpan.FromMinutes(5))), moment =>
            Task.FromResult(moment.Size > size && moment.IsSettled)
        );
        var down = await WatchAsync(boards, Reading("board nodes, few reads", Pictures, Inject(Rate, TimeSpan.FromMinutes(3))), moment =>
            Task.FromResult(moment.Size == size && moment.IsSettled)
        );
        var decided = up.Since(m => m.Wanted > size);
        Verdicts.Add(new("board nodes: seconds of load until the decision", GrowAfter + (2 * PoolPolicy.ForBoards.EverySeconds), decided));
        Verdicts.Add(
            new("board nodes: seconds from the decision until the node serves", 60, up.Since(m => m.Size > size && m.IsSettled) - decided)
        );
        Verdicts.Add(new("board nodes: after the load", size, down.Moments[^1].Size));
        await boards.ChangeAsync(new() { Mode = PoolMode.Off }, cancel);
    }

    /// <summary>The page below the verdicts.</summary>
    /// <param name="image">The name of the file with the charts.</param>
    public string Body(string image) =>
        MarkdownTable.Of(Traces, "load | requests | errors | median, ms | p99, ms | sizes of the pool", t =>
            $"{t.Name} | {t.Requests:N0} | {t.Errors} | {t.Latency.P50:0.0} | {t.Latency.P99:0.0} | {string.Join(", ", t.Sizes)}"
        )
        + $"\nPictures have 48 KiB, and cache nodes {CapacityMegabytes} MB. Every answer is compared with the uploaded picture.\n"
        + (Charts.Count > 0 ? $"\n![Charts]({image})\n" : "");

    public void Dispose()
    {
        _gallery.Dispose();
        _cache.Dispose();
    }

    private static TimeChart Misses(string title, PoolTrace trace)
    {
        var moments = trace.Moments.Where((_, i) => i % Math.Max(1, trace.Moments.Count / 400) == 0).Append(trace.Moments[^1]).ToList();
        return new(
            title,
            [.. moments.Select(m => m.Second)],
            new("misses, %", "a", [.. moments.Select(m => m.MissRate)]),
            new("cache nodes x 10", "d", [.. moments.Select(m => 10.0 * m.Size)]),
            new("high threshold, %", "c", [.. moments.Select(_ => Policy.High)]),
            new("low threshold, %", "b", [.. moments.Select(_ => Policy.Low)])
        );
    }

    private Scenario Reading(string name, int pictures, LoadSimulation load) =>
        Scenario.Create(name, _ => _gallery.ReadAsync(pictures)).WithLoad(load);

    /// <summary>Starts with an empty cache of this size.</summary>
    private async Task BeginAsync(int size)
    {
        await _cache.ChangeAsync(
            new()
            {
                Mode = PoolMode.Manual,
                Size = size,
                CapacityMegabytes = CapacityMegabytes,
            },
            cancel
        );
        await _cache.SettledAsync(cancel);
        await _cache.OrderAsync(new() { Clear = true }, cancel);
    }

    private async Task<PoolTrace> WatchAsync(PoolOperator pool, Scenario load, Func<PoolMoment, Task<bool>>? each = null)
    {
        Traces.Add(await pool.WatchAsync(load, each, cancel));
        Verdicts.Add(new($"{load.Name}: errors", 0, Traces[^1].Errors));
        return Traces[^1];
    }

    /// <summary>The load rises evenly from the tenfold one to three times that.</summary>
    private async Task ManualAsync(string name, int[] sizes)
    {
        await BeginAsync(sizes[0]);
        var load = RampingInject(Tenfold * Rate, 3 * Tenfold * Rate, TimeSpan.FromSeconds(ManualSeconds));
        var trace = await WatchAsync(_cache, Reading(name, Tenfold * Pictures, load), async moment =>
        {
            if (sizes[Math.Min(moment.Second / StepSeconds, sizes.Length - 1)] is var size && size != moment.Wanted)
                await _cache.ChangeAsync(new() { Size = size }, cancel);
            return false;
        });
        var all = trace.Seconds;
        var title = $"A {name} of {string.Join(", ", sizes)} nodes{(sizes.Length > 1 ? $", {StepSeconds} s each" : "")}";
        int[] seconds = [.. all.Select(s => s.Second)];
        double[] misses = [.. seconds.Select(second => trace.Moments.LastOrDefault(m => m.Second <= second)?.MissRate ?? 0)];
        ChartLine Line(string label, string style, Func<SecondOfRun, double> value) => new(label, style, [.. all.Select(value)]);
        Charts.Add(new($"{title}: latency in ms", seconds, Line("median", "a", s => s.P50), Line("99th percentile", "c", s => s.P99)));
        var (answered, requested) = (Line("answered correctly", "a", s => s.Ok), Line("requested", "c", s => s.Due));
        Charts.Add(new($"{title}: throughput in pictures a second", seconds, answered, requested, new("misses, %", "b", misses)));
    }
}
