using System.CommandLine;
using System.CommandLine.Parsing;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.LoadTests.Evaluation;
using Connect.LoadTests.Results;
using Connect.Node;

namespace Connect.Cli.Verbs;

/// <summary>The scenarios of <c>load</c> that repeat figures of the report of 2012. They start rings of their own.</summary>
internal static class FigureLoad
{
    /// <summary>A ring with the default port can run at the same time.</summary>
    public const int DefaultPort = UpOptions.DefaultPort + 100;

    /// <exception cref="UsageException">An option was given that has no effect on these scenarios.</exception>
    public static void Refuse(ParseResult parse, params Option[] except)
    {
        var options = parse.CommandResult.Children.OfType<OptionResult>().Where(o => !o.Implicit).Select(o => o.Option);
        if (options.Except(except).FirstOrDefault() is { } option)
            throw new UsageException($"{option.Name} has no effect on the figures of 2012. They use rings and loads of their own.");
    }

    public static async Task<int> RunAsync(ParseResult parse, EvaluationPlan plan, int port, string folder, CancellationToken cancel)
    {
        var figures = plan.Figures;
        var output = parse.InvocationConfiguration.Output;
        var provenance = Provenance.Now(LoadVerb.CommandOf(parse));
        output.WriteLine($"The load with HTTP takes {plan.During.TotalSeconds:0} s in total. Ctrl-C ends the test and writes the report.");
        var run = new EvaluationRun(port, plan, output, LoadVerb.IsTerminal(output));
        var result = await run.RunAsync(cancel);
        var name = figures.Count == 1 ? figures[0].Name : Figure.Everything;
        var report = new EvaluationReport($"{name}-{provenance.At:yyyyMMdd-HHmmss}", provenance, figures, result);
        var page = await report.SaveAsync(folder);

        var table = new TextTable("FIGURE", "VALUE", "REPORT OF 2012", "HERE");
        foreach (var value in report.Values)
            table.Add(value.Figure, value.Label, value.Reported, value.Measured);
        table.Write(output, Terminal.Of(output));
        output.WriteLine(result.Processors);
        if (result.WithoutSql is { } withoutSql)
            output.WriteLine(withoutSql);
        foreach (var refusal in report.Refusals)
            output.WriteLine($"{refusal.Load}: {refusal.Count} refused or failed while all nodes were up ({refusal.Detail})");
        foreach (var reason in report.Void)
            output.WriteLine($"The result is not valid: {reason}.");
        LoadVerb.WriteMissed(output, report.Verdicts);
        output.WriteLine(
            $"{result.Loads.Sum(r => r.Result.Ledger?.Acknowledged ?? 0)} posts acknowledged, "
                + $"{result.Loads.Sum(r => r.Result.Ledger?.Lost.Count ?? 0)} missing."
        );
        output.WriteLine($"Report: {page}");
        output.WriteLine($"Pictures and summary: {Path.Combine(folder, report.Name)}");
        return report.Passed ? ExitCodes.Done : ExitCodes.Failed;
    }
}
