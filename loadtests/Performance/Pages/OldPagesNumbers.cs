using Connect.LoadTests.Harness;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Pages;

/// <param name="Rate">Pages per second.</param>
/// <param name="Web">Processor time for a page in ms, as is <paramref name="Database"/>.</param>
/// <param name="WebMemory">The PSS after the turn in MiB, as is <paramref name="DatabaseMemory"/>.</param>
public sealed record OldPageTurn(
    double Rate,
    double P99,
    double Web,
    double Database,
    double Statements,
    long WebMemory,
    long DatabaseMemory
);

/// <param name="Large">This checkout with ten times the posts; null if that was not measured.</param>
public sealed record OldPageKind(string Name, List<OldPageTurn> Checkout, List<OldPageTurn> Release, List<OldPageTurn>? Large)
{
    public const string Head =
        "requests | board | pages a second (range) | p99, ms | processor ms, board + database | statements | PSS, MiB, board + database";

    public IEnumerable<string> Rows()
    {
        yield return Row("this checkout", Checkout);
        yield return Row("the release", Release);
        if (Large is not null)
            yield return Row("ten times the posts", Large);
    }

    /// <summary>How many times as fast this checkout is: the median of the rounds.</summary>
    public double Beside(List<OldPageTurn> others) => Checkout.Zip(others).Median(round => round.First.Rate / round.Second.Rate);

    private string Row(string board, List<OldPageTurn> turns) =>
        $"{Name} | {board} | {turns.Median(t => t.Rate):n0} ({turns.Min(t => t.Rate):n0} to {turns.Max(t => t.Rate):n0}) "
        + $"| {turns.Median(t => t.P99):0} | {turns.Median(t => t.Web):0.00} + {turns.Median(t => t.Database):0.00} "
        + $"| {turns.Median(t => t.Statements):0.0} | {turns[^1].WebMemory} + {turns[^1].DatabaseMemory}";
}

/// <param name="BufferPool">In MiB.</param>
public sealed record OldPagesNumbers(int TopicCount, long BufferPool, List<OldPageKind> Kinds)
{
    public const string Topics = "topics";

    private const int TimesAsFast = 5,
        MaxTimesSlower = 2;

    public IEnumerable<Verdict> Verdicts()
    {
        foreach (var kind in Kinds)
        {
            var least = kind.Name.StartsWith(Topics, StringComparison.Ordinal) ? TimesAsFast : 1;
            yield return new($"{kind.Name}: times as fast as the release", least, kind.Beside(kind.Release)) { AtLeast = true };
            if (kind.Large is { } large)
                yield return new($"{kind.Name}: times slower with ten times the posts", MaxTimesSlower, kind.Beside(large));
        }
    }

    public string Body() =>
        $"One node has {TopicCount:n0} topics of {OldTopics.PostsPerTopic} posts, with reactions, edits and tags. This checkout and the "
        + $"release use the same database server, whose buffer pool has {BufferPool} MiB. wrk walks a shuffled round of all addresses of a "
        + $"kind, with {OldPagesRun.Connections} connections and gzip, as guests or as {OldPagesRun.Members} members. It shares the "
        + $"processors, and uses no load balancer. Values are the medians of {Kinds[0].Checkout.Count} alternating turns.\n\n"
        + MarkdownTable.Of(Kinds.SelectMany(kind => kind.Rows()), OldPageKind.Head, row => row);
}
