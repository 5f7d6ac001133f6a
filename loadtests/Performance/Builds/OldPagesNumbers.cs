using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Builds;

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
)
{
    public static OldPageTurn Of(LoadTurn turn) =>
        new(
            turn.RequestsPerSecond,
            turn.Load.Latency.P99,
            turn.Work.Time.Board / turn.Work.Requests,
            turn.Work.Time.Database / turn.Work.Requests,
            (double)turn.Work.Statements / turn.Work.Requests,
            (long)turn.Memory.Board,
            (long)turn.Memory.Database
        );
}

/// <param name="Large">This checkout with ten times the posts; null if that was not measured.</param>
public sealed record OldPageKind(string Name, List<OldPageTurn> Checkout, List<OldPageTurn> Release, List<OldPageTurn>? Large)
{
    public const string Head =
        "requests | board | pages a second (range) | p99, ms | processor ms, board + database | statements | PSS, MiB, board + database";

    public const string Tenfold = "ten times the posts";

    /// <summary>This checkout beside the release.</summary>
    public required Cost Cost { get; init; }

    /// <summary>The large board beside the usual one.</summary>
    public Cost? CostOfLarge { get; init; }

    /// <summary>By the processor time of the node under full load, which leaves out that of the generator.</summary>
    public required double TimesAsFast { get; init; }

    /// <param name="results">Of this checkout, the release, and perhaps the large board.</param>
    public static OldPageKind Of(string name, List<BuildResult> results)
    {
        var turns = results.ConvertAll(result => result.Alternating.ConvertAll(OldPageTurn.Of));
        return new(name, turns[0], turns[1], turns.ElementAtOrDefault(2))
        {
            Cost = Cost.Of(results[0].Together, results[1].Together),
            TimesAsFast = Cost.Of(Full(results[1]), Full(results[0])).Node.Ratio,
            CostOfLarge = results is [var usual, _, var large] ? Cost.Of(large.Together, usual.Together) : null,
        };

        static List<Work> Full(BuildResult build) => build.Alternating.ConvertAll(turn => turn.Work);
    }

    public IEnumerable<string> Rows()
    {
        yield return Row("this checkout", Checkout);
        yield return Row("the release", Release);
        if (Large is not null)
            yield return Row(Tenfold, Large);
    }

    private string Row(string board, List<OldPageTurn> turns) =>
        $"{Name} | {board} | {turns.Median(t => t.Rate):n0} ({turns.Min(t => t.Rate):n0} to {turns.Max(t => t.Rate):n0}) "
        + $"| {turns.Median(t => t.P99):0} | {turns.Median(t => t.Web):0.00} + {turns.Median(t => t.Database):0.00} "
        + $"| {turns.Median(t => t.Statements):0.0} | {turns[^1].WebMemory} + {turns[^1].DatabaseMemory}";
}

/// <param name="BufferPool">In MiB.</param>
public sealed record OldPagesNumbers(int TopicCount, long BufferPool, List<OldPageKind> Kinds)
{
    public const string Topics = "topics";

    public const int Clients = 32;

    private const int TimesAsFast = 5,
        MaxTimesSlower = 2;

    public IEnumerable<Verdict> Verdicts()
    {
        foreach (var kind in Kinds)
        {
            var least = kind.Name.StartsWith(Topics, StringComparison.Ordinal) ? TimesAsFast : 1;
            yield return new($"{kind.Name}: times as fast as the release", least, kind.TimesAsFast) { AtLeast = true };
            if (kind.CostOfLarge is { } large)
                yield return new($"{kind.Name}: times slower with ten times the posts", MaxTimesSlower, large.Node.Ratio);
        }
    }

    public string Body() =>
        $"Each node has {TopicCount:n0} topics of {OldTopics.PostsPerTopic} posts, with reactions, edits and tags, and a buffer pool of "
        + $"{BufferPool} MiB. {Clients} clients walk a shuffled round of all addresses of a kind, through the load balancer. "
        + $"They share the processors. Values are the medians of {Kinds[0].Checkout.Count} alternating turns.\n\n"
        + MarkdownTable.Of(Kinds.SelectMany(kind => kind.Rows()), OldPageKind.Head, row => row)
        + string.Concat(Kinds.Select(k => $"\n## {k.Name}, at a fixed rate\n\n{k.Cost.Table("this checkout", "the release")}"));
}
