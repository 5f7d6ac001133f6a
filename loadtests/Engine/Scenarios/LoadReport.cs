using System.Text;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using CsvHelper;

namespace Connect.LoadTests.Scenarios;

/// <summary>The report of a load test: a page, its values as JSON, and its tables as CSV.</summary>
/// <param name="Name">The name of the files.</param>
/// <param name="Provenance">The command and the machine.</param>
/// <param name="Result">The values.</param>
public sealed record LoadReport(string Name, Provenance Provenance, BoardLoadResult Result)
{
    /// <summary>Empty if no request was counted.</summary>
    public IReadOnlyList<TimeChart> Charts
    {
        get
        {
            var seconds = Result.Load.PerSecond;
            if (seconds.Count == 0)
                return [];
            ChartLine Line(string name, string style, Func<SecondOfRun, double> value) => new(name, style, [.. seconds.Select(value)]);
            int[] times = [.. seconds.Select(s => s.Second)];
            return
            [
                new(
                    "Requests per second",
                    times,
                    Line("successful", "a", s => s.Ok),
                    Line("saved, second copy pending", "b", s => s.Pending),
                    Line("too many requests", "c", s => s.Rejected),
                    Line("failed", "d", s => s.Failed + s.Wrong)
                ),
                new(
                    "Latency, ms",
                    times,
                    Line("slowest", "band", s => s.Max),
                    Line("median", "a", s => s.P50),
                    Line("99th percentile", "b", s => s.P99)
                ),
            ];
        }
    }

    public Conclusion Conclusion => new(Result.Verdicts, Result.Void);

    public bool Passed => Conclusion.Passed;

    /// <summary>Writes NAME.html, NAME.json, NAME.csv, steps/NAME.csv and nodes/NAME.csv.</summary>
    /// <param name="folder">Created if it is missing.</param>
    /// <returns>The path of the page.</returns>
    public async Task<string> SaveAsync(string folder)
    {
        new StoredResult(Name, Result.Scenario.Description, Provenance, Result.Verdicts, Result.Void, Result).SaveJson(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, Name + ".csv"), Csv());
        SaveGroups(Path.Combine(folder, "steps"), "step", Result.Load.ByStep);
        SaveGroups(Path.Combine(folder, "nodes"), "node", Result.Load.ByNode);
        return await ReportPage.SaveAsync(folder, Name, "/Scenarios/LoadReport.cshtml", this);
    }

    private void SaveGroups(string folder, string kind, IReadOnlyList<GroupFigures> groups)
    {
        Directory.CreateDirectory(folder);
        // A spreadsheet would run a name that begins with = as a formula.
        var format = new CsvWriterOptions
        {
            Injection = CsvInjection.Escape,
            NewLine = "\n",
            ShouldQuote = (name, _, _, _) => name is [' ', ..] or [.., ' '],
        };
        using var file = new StreamWriter(Path.Combine(folder, Name + ".csv"));
        file.Write($"{kind},requests,per_second,ok,pending,rejected,failed,wrong,median_ms,p95_ms,p99_ms,slowest_ms\n");
        using var csv = CsvWriter.Create(file, format);
        foreach (var g in groups)
        {
            double[] counts = [g.Requests, g.PerSecond, .. Enum.GetValues<Outcome>().Select(outcome => (double)g.Outcomes[outcome])];
            csv.WriteField(g.Name);
            foreach (var value in counts.Concat([g.Latency.P50, g.Latency.P95, g.Latency.P99, g.Latency.Max]))
                csv.WriteField($"{value:0.###}");
            csv.EndRecord();
        }
    }

    private string Csv()
    {
        var text = new StringBuilder("second,requests,ok,pending,rejected,failed,wrong,median_ms,p99_ms,slowest_ms\n");
        foreach (var s in Result.Load.PerSecond)
            text.Append($"{s.Second},{s.Due},{s.Ok},{s.Pending},{s.Rejected},{s.Failed},{s.Wrong},")
                .Append($"{s.P50:0.###},{s.P99:0.###},{s.Max:0.###}\n");
        return text.ToString();
    }
}
