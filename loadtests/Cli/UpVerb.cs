using Connect.LoadTests.Operations.Up;

namespace Connect.LoadTests.Cli;

internal static class UpVerb
{
    public static Measurement Create()
    {
        var rounds = Options.Of("--rounds", "Number of rings.", 5);
        const string What = "Measures ./connect up in an empty folder, the first page, and ./connect down --wipe.";
        return new("up", What, Site.Own(Site.Ring().Options), [rounds], async (run, cancel) =>
        {
            var numbers = await UpRun.RunAsync(run.Server, run.Nodes, run.Get(rounds), Path.GetFullPath(run.Data), run.Port, cancel);
            return new($"Start of a new ring, {run.Server}", numbers, numbers.Body(), numbers.Verdicts);
        });
    }
}
