using System.CommandLine;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class PublishVerb
{
    public static Command Create()
    {
        var part = new Option<string>("--part") { Description = "The name of the part.", Required = true };
        var commit = new Option<string>("--commit") { Description = "The commit that was measured.", Required = true };
        var results = new Option<string>("--results") { Description = "Has a folder for each command of the part.", Required = true };
        var verb = new Command("publish", "Adds the reports of one part to artifacts/benchmarks/COMMIT/README.md. scripts/benchmarks calls it.")
        {
            part,
            commit,
            results,
        };
        verb.SetAction((parse, _) => MeasurementCommand.RunAsync(() => Task.FromResult(Publish(parse))));
        return verb;

        int Publish(ParseResult parse)
        {
            var folder = Path.Combine(Provenance.Repository, "artifacts", "benchmarks", parse.GetValue(commit)!);
            ReportCollection.Add(folder, parse.GetValue(part)!, parse.GetValue(results)!);
            return 0;
        }
    }
}
