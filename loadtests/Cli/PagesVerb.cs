using System.CommandLine;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Pages;

namespace Connect.LoadTests.Cli;

internal static class PagesVerb
{
    /// <summary>With fewer posts, some kinds of pages would have nothing to show.</summary>
    internal const int MinPosts = 10_000;

    private const string What =
        "Compares the response times of a large board with those of a small one. The small one has the folder DATA.small, and the "
        + "next 100 ports. Needs root.";

    public static Measurement Create()
    {
        var posts = Options.Number("--posts", "Posts of the large board.", 2_000_000, MinPosts, 100_000_000);
        var small = Options.Of<int?>("--small", "Posts of the small board (default: a tenth).").AcceptRange(MinPosts, 100_000_000);
        var topics = Options.Of<int?>("--topics", "Topics of the large board (default: one for 20 posts).").AcceptRange(100, 100_000_000);
        var big = Options.Of<int?>("--big", "Posts in its largest topic (default: one in 16).").AcceptRange(0, 100_000_000);
        var requests = Options.Number("--requests", "Requests for each kind of page and board.", 100, 1, 100_000);
        var only = Options.Many<string>("--only", "Only kinds of pages with one of these texts in their names.");
        var noSearch = Options.Of<bool>("--without-search", "Builds no search index, which is slow. Searches and profiles are left out.");
        Option[] known = [posts, small, topics, big, BuildsVerb.Lopsided, requests, only, noSearch];
        return new("pages", What, Site.Ring(nodes: 1), known, async (run, cancel) =>
        {
            var all = run.Get(posts);
            var even = new BoardSize(all, Math.Max(2, all / (run.Get(topics) ?? all / 20)), (run.Get(big) ?? all / 16.0) / all);
            var size = BuildsVerb.Shaped(run, even);
            await using var folder = new FolderRing(run.Ring.Folder.TrimEnd('/') + ".small");
            var smallRing = await folder.OpenAsync(run.Server, 1, run.Port + 100, cancel);
            using var few = new MeasuredBoard(smallRing, size with { Posts = run.Get(small) ?? Math.Max(MinPosts, all / 10) });
            using var many = new MeasuredBoard(run.Ring, size);
            var options = new PagesOptions(run.Get(requests), run.Get(only) ?? [], !run.Get(noSearch));
            var numbers = await new PagesRun(few, many, options, run.SparePort, Console.Out).RunAsync(cancel);
            return new($"Pages of a large board, {run.Server}", numbers, numbers.Body(), numbers.Verdicts, numbers.Failures);
        });
    }

    /// <summary>The process of <see cref="ConstantPages"/>.</summary>
    public static Command CreateConstant()
    {
        var (url, folder) = (Options.Required("--url", "Where it listens."), Options.Required("--folder", "Has the pages."));
        var verb = new Command("constant", "Serves constant pages.") { url, folder };
        verb.Hidden = true;
        verb.SetAction((parse, cancel) => ConstantServer.RunAsync(parse.GetValue(url)!, parse.GetValue(folder)!, cancel));
        return verb;
    }
}
