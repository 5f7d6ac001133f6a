using Connect.LoadTests.Harness;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class PublishVerb
{
    public static Measurement Create()
    {
        var part = Options.Required("--part", "The name of the part.");
        var commit = Options.Required("--commit", "The commit that was measured.");
        var results = Options.Required("--results", "Has a folder for each command of the part.");
        return new(
            "publish",
            "Adds the reports of one part to artifacts/benchmarks/COMMIT/README.md. scripts/benchmarks calls it.",
            Site.Own(),
            [part, commit],
            (run, _) =>
            {
                var folder = Path.Combine(Provenance.Repository, "artifacts", "benchmarks", run.Get(commit));
                CollectedReports.Add(folder, run.Get(part), run.Get(results));
                return Task.FromResult<Findings?>(null);
            }
        )
        {
            Folder = results,
        };
    }
}
