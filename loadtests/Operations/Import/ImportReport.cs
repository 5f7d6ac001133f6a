using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Operations.Import;

/// <summary>The import of one forum.</summary>
/// <param name="Seconds">From the start of the command until all nodes have all posts.</param>
/// <param name="SearchSeconds">From then until the search of each node has them.</param>
/// <param name="ApiRate">Posts per second through the API of the same ring, in the best of several rounds.</param>
/// <param name="Megabytes">The peak of the command's resident memory.</param>
/// <param name="WebMegabytes">The same for the largest web server.</param>
public sealed record ImportNumbers(
    int Posts,
    double Seconds,
    double SearchSeconds,
    double ApiRate,
    double Megabytes,
    double WebMegabytes,
    Summary Pages,
    int FailedPages
)
{
    public double Rate => Posts / Seconds;
}

/// <summary>The imports of all sizes, smallest first.</summary>
public sealed record ImportReport(IReadOnlyList<ImportNumbers> Imports)
{
    /// <summary>How much longer a post can take in the largest forum than in the smallest.</summary>
    private const double MaxSlowdown = 1.25;

    public IReadOnlyList<Verdict> Verdicts() =>
        [
            .. Imports.SelectMany<ImportNumbers, Verdict>(i =>
                [
                    new($"{i.Posts:N0} posts: time of a post, as a share of that through the API", 0.5, i.ApiRate / i.Rate),
                    new($"{i.Posts:N0} posts: memory of the command, MB", 500, i.Megabytes),
                    new($"{i.Posts:N0} posts: pages that failed", 0, i.FailedPages),
                ]
            ),
            .. Imports is [var small, .., var large]
                ? [new("time of a post, largest forum to smallest", MaxSlowdown, small.Rate / large.Rate)]
                : Array.Empty<Verdict>(),
        ];

    public string Body()
    {
        var table = new MarkdownTable<ImportNumbers>(Imports, i => $"{i.Posts:N0} posts");
        table.Row("import, s", i => $"{i.Seconds:0.0}");
        table.Row("then until the search has all posts, s", i => $"{i.SearchSeconds:0}");
        table.Row("imported posts per second", i => $"{i.Rate:N0}");
        table.Row("posts per second through the API", i => $"{i.ApiRate:N0}");
        table.Row("peak memory of the command, MB", i => $"{i.Megabytes:N0}");
        table.Row("peak memory of a web server, MB", i => $"{i.WebMegabytes:N0}");
        table.Row("pages meanwhile, ms (median / p99)", i => $"{i.Pages.P50:N0} / {i.Pages.P99:N0}");
        table.Row("pages that failed", i => $"{i.FailedPages} of {i.Pages.Count:N0}");
        return $"""
            {table}
            Each size has a new ring of three with MariaDB, and an invented phpBB dump with {GeneratedForum.PostsPerTopic} posts in a topic
            and {GeneratedForum.PostsPerPerson} for each account. The time runs from the start of the command until all nodes have all
            posts. {ImportRun.Writers} clients post through the load balancer before it; the best of {ImportRun.PostingRounds} rounds
            counts. During both, guests ask for {ImportRun.PagesPerSecond} pages per second.
            """;
    }
}
