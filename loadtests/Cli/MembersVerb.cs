using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class MembersVerb
{
    private const string What = "Measures the list of members and the overview of a new board, with few and many members.";

    public static Measurement Create() => new("members", What, Site.Ring(nodes: 1), [], MeasureAsync);

    private static async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
    {
        var times = await new MembersRun(run.Ring).RunAsync(cancel);
        var verdicts = times.Select(t => new Verdict($"{t.Page}: as a multiple of the small board", 2, t.Large / t.Small));
        var table = MarkdownTable.Of(times, "page | ms with 10,000 | with 100,000", t => $"{t.Page} | {t.Small:0.0} | {t.Large:0.0}");
        return new($"Many members, {run.Server}", times, table, verdicts);
    }
}
