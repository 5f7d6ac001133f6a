using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Pages;

/// <param name="Milliseconds">From the request to the last byte.</param>
/// <param name="Items">The topics, posts, notifications or hits in the answer, or the acknowledged posts.</param>
public sealed record TimedAnswer(double Milliseconds, int Items);

/// <summary>The answers of both boards to the same requests. Two requests are a turn.</summary>
public sealed record ComparedKind(string Kind, List<TimedAnswer> Checkout, List<TimedAnswer> Release)
{
    public const string Head =
        "| request | ratio | quartiles | turns | checkout, ms | release, ms | items, checkout | items, release |\n"
        + "| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |";

    /// <inheritdoc cref="PageKind.IsRanked"/>
    public bool IsRanked { get; init; }

    /// <summary>The time of this checkout divided by that of the release, as the median of the turns.</summary>
    public double Ratio => Ratios[50];

    private Percentiles Ratios =>
        new(Checkout.Zip(Release).Chunk(2).Select(turn => turn.Sum(a => a.First.Milliseconds) / turn.Sum(a => a.Second.Milliseconds)));

    public static double Median(List<TimedAnswer> answers) => new Percentiles(answers.Select(a => a.Milliseconds))[50];

    /// <summary>A row below <see cref="Head"/>.</summary>
    public string Row() =>
        $"| {Kind} | {Ratio:0.00} | {Ratios[25]:0.00} to {Ratios[75]:0.00} | {Ratios.Count} | {Median(Checkout):0.0} "
        + $"| {Median(Release):0.0} | {Checkout.Average(a => a.Items):0.#} | {Release.Average(a => a.Items):0.#} |";
}

/// <summary>One board, measured beside a release.</summary>
/// <param name="HiddenShare">As <see cref="BoardPair.HiddenShareAsync"/>.</param>
public sealed record ReleasePagesNumbers(int Posts, double HiddenShare, IReadOnlyList<ComparedKind> Kinds)
{
    /// <summary>How many times as long as in the release a request may take, and a search by relevance.</summary>
    private const double MaxRatio = 1.1,
        MaxRankedRatio = 3;

    public static string Body(IEnumerable<ReleasePagesNumbers> boards) =>
        "The boards of this checkout and of the release use one database server and one daemon, both of this checkout. The server has "
        + "generated the posts, with one paragraph each. The code of the release has written the search index directly from the rows, "
        + "and each board has a copy.\n\n"
        + "After a warm-up, one reader sends each request to both boards: a member, unless the row names another. No address is used "
        + "twice. In a turn, each board gets one of two requests first. The ratio is the time of this checkout divided by that of the "
        + "release, as the median of the turns. Times are medians, and items are means for one answer. For \"best\", this checkout gets "
        + "`order=best`, and the release its usual search. For posts, one request stands for "
        + $"{ReleasePagesRun.Writers} clients that send {ReleasePagesRun.PostsEach} each.\n"
        + string.Concat(boards.Select(board => board.Section()));

    public IEnumerable<Verdict> Verdicts() =>
        Kinds.Select(k => new Verdict($"{Posts:n0} posts, {k.Kind}", k.IsRanked ? MaxRankedRatio : MaxRatio, k.Ratio));

    private static double PerSecond(List<TimedAnswer> answers) => answers[0].Items * 1000 / ComparedKind.Median(answers);

    private string Section() =>
        $"\n## {Posts:n0} posts\n\n{HiddenShare * 100:0.0} % of the posts in channels are hidden from members.\n\n{ComparedKind.Head}\n"
        + string.Concat(Kinds.Select(k => k.Row() + "\n"))
        + string.Concat(
            Kinds
                .Where(k => k.Kind == ReleasePagesRun.Posting)
                .Select(k => $"\nAcknowledged posts per second: {PerSecond(k.Checkout):n0}; in the release {PerSecond(k.Release):n0}.\n")
        );
}
