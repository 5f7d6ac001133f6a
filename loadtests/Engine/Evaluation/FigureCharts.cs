using Connect.LoadTests.Ring;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Evaluation;

/// <summary>The charts of the figures. There is none if nothing was measured.</summary>
internal static class FigureCharts
{
    /// <summary>The report's own work, with the one value that its text names.</summary>
    public static IEnumerable<TimeChart> HundredQueries(string title, FigureRun run, (int Clients, double Seconds) reported)
    {
        if (run.Sql is { } sql)
            yield return new(
                $"{title}, SQL: seconds for 100 queries of each client, by number of clients",
                run.Clients,
                new ChartLine("here", ChartImage.Styles[0], [.. run.Clients.Select(sql.Seconds)]),
                new ChartLine(
                    "report of 2012",
                    ChartImage.ReportStyle,
                    [.. run.Clients.Select(clients => clients == reported.Clients ? reported.Seconds : double.NaN)]
                )
            )
            {
                Unit = "",
            };
    }

    public static IEnumerable<TimeChart> HundredRequests(string title, FigureRun run) =>
        Of(
            $"{title}, HTTP: seconds for 100 requests of each client (extrapolated), by number of clients",
            "",
            ["average", "fastest client", "slowest client"],
            run.Clients.Select(clients => (clients, run.HundredRequests(clients)))
        );

    public static IEnumerable<TimeChart> Traffic(string title, FigureRun run, Func<NodeTraffic, double> value)
    {
        var seconds = run.Failure?.Seconds ?? [];
        string[] nodes = [.. seconds.SelectMany(s => s.Keys).Distinct().Order()];
        return Of(title, " s", nodes, seconds.Select((s, i) => (i + 1, nodes.Select(n => value(s[n])).ToArray())));
    }

    public static IEnumerable<TimeChart> Posts(string title, ServerChecksums? checksums)
    {
        var checks = checksums?.Checks ?? [];
        string[] nodes = [.. checks.SelectMany(c => c.Servers.Keys).Distinct().Order()];
        return Of(title, " s", nodes, checks.Select(c => ((int)c.Second, nodes.Select(n => (double)c.Servers[n].Posts).ToArray())));
    }

    /// <param name="value">Gets a run and a number of users.</param>
    public static IEnumerable<TimeChart> ByNodes(string title, IReadOnlyList<FigureRun> runs, Func<FigureRun, int, double> value) =>
        Of(
            $"{title}, by number of nodes",
            "",
            [.. runs[0].Clients.Select(users => $"{users} users")],
            runs.Select(run => (run.Nodes, run.Clients.Select(users => value(run, users)).ToArray()))
        );

    /// <param name="points">Places on the horizontal axis, each with one value for each line. Those without a value are left out.</param>
    private static IEnumerable<TimeChart> Of(string title, string unit, string[] lines, IEnumerable<(int X, double[] Values)> points)
    {
        var measured = points.Where(p => !p.Values.Any(double.IsNaN)).ToArray();
        if (measured.Length > 0)
            yield return new(
                title,
                [.. measured.Select(p => p.X)],
                [.. lines.Select((name, i) => new ChartLine(name, ChartImage.Styles[i], [.. measured.Select(p => p.Values[i])]))]
            )
            {
                Unit = unit,
            };
    }
}
