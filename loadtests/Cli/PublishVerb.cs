using System.CommandLine;
using Connect.LoadTests.Benchmarks;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class PublishVerb
{
    public static Command Create()
    {
        var part = new Option<string>("--part") { Description = "The marked region of the page.", Required = true };
        var commit = new Option<string>("--commit") { Description = "The commit that was measured.", Required = true };
        var results = new Option<string>("--results") { Description = "Has a folder for each command of the part.", Required = true };
        var verb = new Command("publish", "Writes the results of one part into docs/benchmarks.md. scripts/benchmarks calls it.")
        {
            part,
            commit,
            results,
        };
        verb.SetAction((parse, _) => MeasurementCommand.RunAsync(() => Task.FromResult(Publish(parse))));
        return verb;

        int Publish(ParseResult parse)
        {
            var (docs, folder) = (Path.Combine(Provenance.Repository, "docs"), parse.GetValue(results)!);
            BenchmarkPage.Publish(docs, parse.GetValue(part)!, parse.GetValue(commit)!, folder);
            return 0;
        }
    }
}
