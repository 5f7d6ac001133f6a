using Connect.LoadTests.Harness;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Speed;

/// <summary>Measures two nodes with the same posts in turns: one of this checkout, and one of an earlier release.</summary>
public static class ReleaseRun
{
    /// <returns>The release is the baseline.</returns>
    public static async Task<List<Comparison>> RunAsync(SpeedRun current, SpeedRun release, int rounds, int seconds)
    {
        var results = new List<Comparison>();
        foreach (var (ours, theirs) in (await current.LoadsAsync()).Zip(await release.LoadsAsync()))
        {
            SpeedLoad[] sides = [ours, theirs];
            // The runtime optimizes code only after it has run for some seconds, and all loads share much of it.
            var turns = await sides.TakeTurnsAsync(rounds, TurnAsync, load => load.RunAsync(seconds * (results.Count == 0 ? 5 : 2), false));
            results.Add(new(ours.Kind, ours.Bytes, turns[0], turns[1]));
            await current.ReportAsync(results[^1]);
        }
        return results;

        async Task<Turn> TurnAsync(SpeedLoad load)
        {
            await Task.WhenAll(current.RestAsync(), release.RestAsync());
            return await load.RunAsync(seconds, true);
        }
    }

    /// <summary>No kind should be slower. The first target shows whether one is slower by more than the usual noise.</summary>
    public static IReadOnlyList<Verdict> Verdicts(List<Comparison> results) =>
        [
            new("no kind is more than 10 % slower: the highest of the ratios below", 1.1, results.Max(c => 1 / c.Share)),
            .. results.Select(c => new Verdict($"{c.Kind}: time of this checkout by that of the release", 1, 1 / c.Share)),
        ];

    public static string Body(List<Comparison> results)
    {
        var table = new MarkdownTable<Comparison>(results, c => c.Kind);
        Add("this checkout", c => c.Board);
        Add("the release", c => c.Baseline);
        return $"One node each. Values are the medians of {results[0].Board.Count} turns.\n\n{table}";

        void Add(string side, Func<Comparison, List<Turn>> turns)
        {
            table.Row($"**{side}**, per second", c => $"{turns(c).Median(t => t.Rate):n0}");
            table.Row("slowest and fastest turn", c => $"{turns(c).Min(t => t.Rate):n0} to {turns(c).Max(t => t.Rate):n0}");
            table.Row("p99, ms", c => $"{turns(c).Median(t => t.P99 ?? double.NaN):0}");
            table.Row("web server, µs each", c => $"{turns(c).Median(t => t.WebMicroseconds):0}");
            table.Row("database server, µs each", c => $"{turns(c).Median(t => t.DatabaseMicroseconds):0}");
        }
    }
}

/// <summary>One kind of request to one node.</summary>
/// <param name="Bytes">As in <see cref="Comparison"/>.</param>
/// <param name="RunAsync">Sends them for so many seconds, in a turn that counts or in a warm-up.</param>
public sealed record SpeedLoad(string Kind, int Bytes, Func<int, bool, Task<Turn>> RunAsync);
