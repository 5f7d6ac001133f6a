using Connect.LoadTests.Performance.Live;

namespace Connect.LoadTests.Cli;

internal static class LiveVerb
{
    public static Measurement Create()
    {
        var from = Options.Of("--from", "Node that receives the posts.", "n1");
        var to = Options.Of<string?>("--to", "Nodes that serve the pages, separated by commas. Default: n2 for one page, all for more.");
        var pages = Options.Of("--pages", "Number of open pages.", 1);
        var balancers = Options.Of<int>("--balancers", "Instead of --to, use this many load balancers: that of the ring, and copies.");
        var posts = Options.Of("--posts", "Number of posts.", 300);
        var rate = Options.Of("--rate", "Posts per second.", 5.0);
        return new(
            "live",
            "Measures the time from a POST on one node to the event on pages served by other nodes.",
            Site.Ring(),
            [from, to, pages, balancers, posts, rate],
            async (run, cancel) =>
            {
                var open = run.Get(pages);
                string[] nodes = run.Get(to)?.Split(',') ?? (open == 1 ? ["n2"] : [.. run.Ring.Nodes.Select(n => n.Name)]);
                var live = new LiveRun(run.Ring, run.Get(from), nodes, run.Get(balancers));
                var numbers = await live.RunAsync(open, run.Get(posts), run.Get(rate), cancel);
                return new($"Live updates, {run.Server}", numbers, numbers.Body(), numbers.Verdicts, numbers.Posting.Void)
                {
                    Name = open == 1 ? run.Name : $"live-{open}-pages-{run.Server}",
                };
            }
        );
    }
}
