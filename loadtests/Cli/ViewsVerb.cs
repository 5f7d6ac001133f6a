using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class ViewsVerb
{
    private const string What = "Measures pages of a topic whose views are counted, in turns with pages that are not counted.";

    public static Measurement Create() => new("views", What, Site.Ring(nodes: 1), [], MeasureAsync);

    private static async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
    {
        var costs = await ViewsRun.RunAsync(run.Ring.Nodes[0].Settings.Web.Url, run.Ring.BoardToken, cancel);
        var verdicts = costs.Select(c => new Verdict($"{c.Readers}: time with counting by that without", 1.05, c.Ratio));
        var table = MarkdownTable.Of(costs, "readers | counted, per second | not counted", c =>
            $"{c.Readers} | {c.Counted:n0} | {c.Plain:n0}"
        );
        return new($"Counting views, {run.Server}", costs, table, verdicts);
    }
}
