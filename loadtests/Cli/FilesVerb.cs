using Connect.LoadTests.Harness;
using Connect.LoadTests.Operations.Files;
using Connect.LoadTests.OtherSystems.Comparison;

namespace Connect.LoadTests.Cli;

internal static class FilesVerb
{
    public static Measurement Create()
    {
        var rounds = Options.Number("--rounds", "Turns of each kind.", 3, 1, 20);
        const string What = "Measures posts beside an upload into the database, and transfers to a bucket and back.";
        return new("files", What, Site.Servers(), [rounds], async (run, cancel) =>
        {
            var report = await run.Series.RunAsync("files", () => MeasureAsync(run, run.Get(rounds), cancel), cancel);
            return new($"Large files, {run.Server}", report ?? new object(), report?.Body() ?? "", report?.Verdicts());
        });
    }

    private static async Task<FilesReport> MeasureAsync(Run run, int rounds, CancellationToken cancel)
    {
        await using var cluster = new ConnectCluster(run.Engine, run.Port);
        await cluster.StartAsync(cancel);
        await cluster.WarmUpAsync(TimeSpan.FromSeconds(35), cancel);
        using var board = new BoardFiles(cluster.Ring);
        var posts = await PostsBesideUploads.MeasureAsync(cluster, board, rounds, cancel);
        return new(RunSeries.FileSystem, posts, await BucketTransfers.MeasureAsync(cluster.Ring, board, rounds, cancel));
    }
}
