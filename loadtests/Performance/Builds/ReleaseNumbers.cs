using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Speed;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>One kind of request on a small board. The release is the baseline.</summary>
public sealed record ReleaseKind(string Kind, int Bytes, List<Turn> Board, List<Turn> Baseline, Cost Cost)
    : Comparison(Kind, Bytes, Board, Baseline)
{
    public static ReleaseKind Of(string kind, BuildResult checkout, BuildResult release) =>
        new(kind, checkout.Alternating[0].Bytes, TurnsOf(checkout), TurnsOf(release), Cost.Of(checkout.Together, release.Together));

    private static List<Turn> TurnsOf(BuildResult build) =>
        build.Alternating.ConvertAll(turn =>
        {
            var (time, thousands) = (turn.Work.Time, turn.Work.Requests / 1000.0);
            return new Turn(
                turn.RequestsPerSecond,
                turn.Load.Latency.P99,
                time.Board / thousands,
                time.Database / thousands,
                time.Daemon / thousands
            );
        });
}

/// <summary>The report of cached pages and of posts beside a release.</summary>
public static class ReleaseNumbers
{
    /// <summary>No kind should be slower. The first target shows whether one is slower by more than the usual noise.</summary>
    public static IReadOnlyList<Verdict> Verdicts(List<ReleaseKind> results) =>
        [
            new("no kind is more than 10 % slower: the highest of the ratios below", Cost.MaxRatio, results.Max(c => c.Cost.Node.Ratio)),
            .. results.Select(c => new Verdict($"{c.Kind}: time of this checkout by that of the release", 1, c.Cost.Node.Ratio)),
        ];

    public static string Body(List<ReleaseKind> results)
    {
        var table = new MarkdownTable<ReleaseKind>(results, c => c.Kind);
        Add("this checkout", c => c.Board);
        Add("the release", c => c.Baseline);
        return $"One node each. The targets compare their processor time for a request, at a fixed rate and at the same time. This table "
            + $"has the medians of {results[0].Board.Count} alternating turns with full load.\n\n{table}"
            + string.Concat(results.Select(c => $"\n## {c.Kind}\n\n{c.Cost.Table("this checkout", "the release")}"));

        void Add(string side, Func<Comparison, List<Turn>> turns)
        {
            table.Row($"**{side}**, per second", c => $"{turns(c).Median(t => t.Rate):n0}");
            table.Row("slowest and fastest turn", c => $"{turns(c).Min(t => t.Rate):n0} to {turns(c).Max(t => t.Rate):n0}");
            table.Row("p99, ms", c => $"{turns(c).Median(t => t.P99 ?? double.NaN):0}");
        }
    }
}
