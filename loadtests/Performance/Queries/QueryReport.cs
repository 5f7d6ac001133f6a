using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Queries;

/// <param name="BuildSeconds">From declaring both indexes until they are ready.</param>
/// <param name="Times">Of each kind of query, in milliseconds.</param>
public sealed record CollectionNumbers(int Documents, double BuildSeconds, IReadOnlyDictionary<string, Summary> Times);

/// <param name="Wrong">The number of answers that did not have exactly the expected keys.</param>
/// <param name="FileBytes">The size of the indexes of both collections.</param>
public sealed record QueryReport(CollectionNumbers Small, CollectionNumbers Large, int Wrong, long FileBytes)
{
    private const double MaxRatio = 2;

    public IEnumerable<Verdict> Verdicts() =>
        [
            new("wrong answers", 0, Wrong),
            .. Small.Times.Select(kind => new Verdict(
                $"{kind.Key}: median in the large collection, as a multiple of the small one",
                MaxRatio,
                Large.Times[kind.Key].P50 / kind.Value.P50
            )),
        ];

    public string Body()
    {
        var table = new MarkdownTable<CollectionNumbers>([Small, Large], each => $"{each.Documents:N0} documents");
        foreach (var kind in Small.Times.Keys)
            table.Row($"{kind}, ms: median; p99", each => $"{each.Times[kind].P50:0.0}; {each.Times[kind].P99:0.0}");
        table.Row("building two indexes, s", each => $"{each.BuildSeconds:0.0}");
        return $"{table}\nOne client asks one node for pages of {QueryRun.Page}, in both collections in turn and with random values. "
            + $"The file with all four indexes has {FileBytes / 1e6:N0} MB.\n";
    }
}
