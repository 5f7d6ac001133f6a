using Connect.LoadTests.Results;

namespace Connect.LoadTests.Speed;

/// <summary>Measures two nodes with the same posts in turns: one of this checkout, and one of an earlier release.</summary>
public static class ReleaseRun
{
    /// <returns>The release is the baseline.</returns>
    public static async Task<List<Comparison>> RunAsync(
        SpeedRun current,
        SpeedRun release,
        int rounds,
        int seconds,
        CancellationToken cancel
    )
    {
        var results = new List<Comparison>();
        foreach (var (ours, theirs) in (await current.LoadsAsync(cancel)).Zip(await release.LoadsAsync(cancel)))
        {
            var result = new Comparison(ours.Kind, ours.Bytes, [], []);
            (SpeedLoad Load, List<Turn> Turns)[] sides = [(ours, result.Board), (theirs, result.Baseline)];
            // The runtime optimizes code only after it has run for some seconds, and all loads share much of it.
            foreach (var (load, _) in sides)
                await load.RunAsync(seconds * (results.Count == 0 ? 5 : 2));
            for (var round = 0; round < rounds; round++, Array.Reverse(sides))
                foreach (var (load, turns) in sides)
                {
                    await Task.WhenAll(current.RestAsync(cancel), release.RestAsync(cancel));
                    turns.Add(await load.RunAsync(seconds));
                }
            results.Add(result);
            await current.ReportAsync(result);
        }
        return results;
    }

    public static IReadOnlyList<Verdict> Verdicts(List<Comparison> results) =>
        [.. results.Select(c => new Verdict($"{c.Kind}: time of this checkout by that of the release", 1, 1 / c.Share))];

    public static string Body(List<Comparison> results)
    {
        var table = new MarkdownTable<Comparison>(results, c => c.Kind);
        Add("this checkout", c => c.Board);
        Add("the release", c => c.Baseline);
        return $"One node each. Values are the medians of {results[0].Board.Count} turns.\n\n{table}";

        void Add(string side, Func<Comparison, List<Turn>> turns)
        {
            table.Row($"**{side}**, per second", c => $"{Comparison.Median(turns(c), t => t.Rate):n0}");
            table.Row("slowest and fastest turn", c => $"{turns(c).Min(t => t.Rate):n0} to {turns(c).Max(t => t.Rate):n0}");
            table.Row("p99, ms", c => $"{Comparison.Median(turns(c), t => t.P99 ?? double.NaN):0}");
            table.Row("web server, µs each", c => $"{Comparison.Median(turns(c), t => t.WebMicroseconds):0}");
            table.Row("database server, µs each", c => $"{Comparison.Median(turns(c), t => t.DatabaseMicroseconds):0}");
        }
    }
}

/// <summary>One kind of request to one node.</summary>
/// <param name="Bytes">As in <see cref="Comparison"/>.</param>
/// <param name="RunAsync">Sends them for so many seconds.</param>
public sealed record SpeedLoad(string Kind, int Bytes, Func<int, Task<Turn>> RunAsync);
