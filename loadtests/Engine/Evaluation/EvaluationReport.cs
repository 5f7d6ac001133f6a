using System.Text.Json.Serialization;
using Connect.LoadTests.Results;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Evaluation;

/// <summary>A value of the report beside ours.</summary>
/// <param name="Measured">With its unit.</param>
public sealed record ComparedValue(string Figure, string Name, string Reported, string Measured)
{
    /// <inheritdoc cref="ReportedValue.IsExtrapolated"/>
    public bool IsExtrapolated { get; init; }

    /// <summary>The name, after the kind of load.</summary>
    [JsonIgnore]
    public string Label =>
        (Name.StartsWith("SQL: ", StringComparison.Ordinal) ? Name : $"HTTP: {Name}") + (IsExtrapolated ? " (extrapolated)" : "");
}

/// <summary>The figures of the report of 2012 beside ours: a page, its values as JSON, pictures and a summary.</summary>
/// <param name="Name">The name of the files.</param>
/// <param name="Provenance">The command and the machine.</param>
/// <param name="Figures">All requested figures, also those that were not measured.</param>
public sealed record EvaluationReport(string Name, Provenance Provenance, IReadOnlyList<Figure> Figures, EvaluationResult Result)
{
    public const string RefusalTarget = "requests that were refused or failed while all nodes were up";

    /// <summary>How the figures were measured, for the page and the summary.</summary>
    public string Method =>
        $"""
            The report "Connect: A Distributed Message Board" (2012) used virtual machines of the type t1.micro. Here, the nodes, the load
            balancer and the load generator shared one machine, and the nodes were warmed up with full load first.
            {Result.Processors}
            For figures 7 to 13, the report sent SQL with mysqlslap. Values that begin with "SQL" repeat this on the ring's database
            servers: every second query inserts a row, which is replicated, and the others read one. "HTTP" means
            requests to the board, which are much more work: every second one is a post that waits for its copy, and the others are
            pages for guests. In figure 14, members read, and ten posts a second arrive. No request is repeated by its client. The time
            for 100 requests is extrapolated from the mean latency of each client in a shorter run.
            {Result.WithoutSql}
            """.TrimEnd();

    public IReadOnlyList<Refusal> Refusals => [.. Result.WarmUpRefusals, .. Result.Loads.SelectMany(run => run.Refusals)];

    /// <summary>The worst value of all loads for each target.</summary>
    public IReadOnlyList<Verdict> Verdicts =>
        [
            .. Result
                .Loads.SelectMany(run => run.Result.Verdicts)
                .GroupBy(v => v.Target)
                .Select(g => new Verdict(g.Key, g.First().Limit, g.All(v => v.Measured is not null) ? g.Max(v => v.Measured) : null)),
            new(RefusalTarget, 0, Refusals.Sum(r => r.Count)),
        ];

    /// <summary>Reasons why the results are not valid; empty if they are.</summary>
    public IReadOnlyList<string> Void =>
        [
            .. Result.Loads.SelectMany(run => run.Result.Void.Select(reason => $"{run.Figure}: {reason}")),
            .. Result.Fault is { } fault ? (string[])[$"not everything was measured: {fault.TrimEnd('.')}"] : [],
        ];

    public bool Passed => Void.Count == 0 && Verdicts.All(v => v.Passed);

    public IReadOnlyList<ComparedValue> Values => [.. Figures.SelectMany(ValuesOf)];

    /// <summary>The smallest ring first. Empty if the figure was not measured.</summary>
    public IReadOnlyList<FigureRun> RunsOf(Figure figure) =>
        [.. Result.Runs.Where(run => run.Figure == figure.Name).OrderBy(run => run.Nodes)];

    public IEnumerable<TimeChart> ChartsOf(Figure figure) => RunsOf(figure) is { Count: > 0 } runs ? figure.Charts(runs) : [];

    /// <summary>One for each of its numbers that was measured.</summary>
    public IEnumerable<FigurePicture> PicturesOf(Figure figure) =>
        figure
            .Numbers.Select(number => new FigurePicture(
                number,
                [.. ChartsOf(figure).Where(chart => chart.Title.StartsWith($"Figure {number}", StringComparison.Ordinal))],
                [.. ValuesOf(figure)]
            ))
            .Where(picture => picture.Charts.Count > 0);

    /// <summary>The results as Markdown, without a heading and the targets. Its pictures are in the same folder.</summary>
    public string Summary() =>
        $"{Method}\n\n"
        + MarkdownTable.Of(Values, "figure | value | report of 2012 | here", Row)
        + $"\nRefused or failed while all nodes were up: {Refusals.Sum(r => r.Count):#,0} of "
        + $"{Result.Loads.Sum(run => run.Result.Load.Samples.Count):#,0} requests.\n"
        + string.Concat(Figures.SelectMany(PicturesOf).Select(picture => $"\n![{picture.Title}]({picture.FileName})\n"));

    public IEnumerable<ComparedValue> ValuesOf(Figure figure)
    {
        var runs = RunsOf(figure);
        foreach (var value in figure.Values)
        {
            var measured = runs.Count > 0 ? value.Measure(runs) : double.NaN;
            var text = double.IsFinite(measured) ? $"{measured:0.##} {value.Unit}".TrimEnd() : "not measured";
            yield return new(figure.Name, value.Name, value.Reported, text) { IsExtrapolated = value.IsExtrapolated };
        }
    }

    /// <summary>Writes NAME.html, NAME.json, and the folder NAME with the pictures and a summary in Markdown.</summary>
    /// <param name="folder">Created if it is missing.</param>
    /// <returns>The path of the page.</returns>
    public Task<string> SaveAsync(string folder)
    {
        var stored = new StoredResult(Name, "Evaluation of 2012", Provenance, Verdicts, Void, new { Values, Result });
        stored.SaveJson(folder);
        var pictures = Directory.CreateDirectory(Path.Combine(folder, Name)).FullName;
        foreach (var picture in Figures.SelectMany(PicturesOf))
            File.WriteAllText(Path.Combine(pictures, picture.FileName), picture.Svg());
        (stored with { Name = Figure.Everything, Numbers = new { Values, Refusals } }).Save(pictures, Summary());
        return ReportPage.SaveAsync(folder, Name, "/Evaluation/EvaluationReport.cshtml", this);
    }

    private string Row(ComparedValue v) =>
        $"{string.Join(", ", Figures.First(f => f.Name == v.Figure).Numbers)} | {v.Label} | {v.Reported} | {v.Measured}";
}
