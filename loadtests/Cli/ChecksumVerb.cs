using Connect.LoadTests.Operations.Convergence;

namespace Connect.LoadTests.Cli;

internal static class ChecksumVerb
{
    public static Measurement Create()
    {
        var posts = Options.Of("--posts", "Posts in the ring.", 1_000_000);
        const string What = "Measures how long it takes to compare and repair a large board.";
        return new("checksum", What, Site.Ring(nodes: 3), [posts], async (run, cancel) =>
        {
            var numbers = await ChecksumRun.RunAsync(run.Ring, run.Get(posts), cancel);
            return new($"Comparing {numbers.Posts:n0} posts on three nodes, {run.Server}", numbers, numbers.Body(), numbers.Verdicts);
        });
    }
}
