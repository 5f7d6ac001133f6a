using System.Text.Json.Nodes;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Builds;

/// <param name="Milliseconds">The median of a turn, from the request to the last byte; for posts, the time for the items.</param>
/// <param name="Items">The topics, posts, notifications or hits in its last answer, or a number of acknowledged posts.</param>
public sealed record TimedAnswer(double Milliseconds, int Items)
{
    /// <summary>Four for each client.</summary>
    private const int Posts = 4 * ComparedKind.Writers;

    public static TimedAnswer OfPosts(LoadTrial turn) => new(Posts * 1000 / turn.RequestsPerSecond, Posts);

    public static TimedAnswer OfPage(LoadTrial turn) => new(turn.Load.Latency.P50, ItemsIn(turn.LastAnswer));

    private static int ItemsIn(string answer) =>
        answer.StartsWith('{')
            ? JsonNode.Parse(answer)!["items"]?.AsArray().Count ?? 0
            : answer.AsSpan().Count("<a class=\"title\"") + answer.AsSpan().Count(" id=\"p-");
}

/// <summary>The alternating turns of both builds with one kind of request.</summary>
public sealed record ComparedKind(string Kind, List<TimedAnswer> Checkout, List<TimedAnswer> Release)
{
    public const string Head =
        "| request | ratio | quartiles | turns | checkout, ms | release, ms | items, checkout | items, release |\n"
        + "| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |";

    public const string Posting = "posting replies",
        Ranked = "API: best: ";

    /// <summary>The clients that post at the same time.</summary>
    public const int Writers = 64;

    /// <summary>A search by relevance. A release without that order finds the newest posts, which is less work.</summary>
    public bool IsRanked { get; init; }

    /// <summary>The time of this checkout divided by that of the release, as the median of the turns.</summary>
    public double Ratio => Ratios[50];

    private Percentiles Ratios => new(Checkout.Zip(Release, (own, other) => own.Milliseconds / other.Milliseconds));

    public static ComparedKind Of(string kind, List<LoadTrial> checkout, List<LoadTrial> release)
    {
        Converter<LoadTrial, TimedAnswer> read = kind == Posting ? TimedAnswer.OfPosts : TimedAnswer.OfPage;
        return new(kind, checkout.ConvertAll(read), release.ConvertAll(read))
        {
            IsRanked = kind.StartsWith(Ranked, StringComparison.Ordinal),
        };
    }

    public static double Median(List<TimedAnswer> answers) => new Percentiles(answers.Select(a => a.Milliseconds))[50];

    /// <summary>A row below <see cref="Head"/>.</summary>
    public string Row() =>
        $"| {Kind} | {Ratio:0.00} | {Ratios[25]:0.00} to {Ratios[75]:0.00} | {Ratios.Count} | {Median(Checkout):0.0} "
        + $"| {Median(Release):0.0} | {Checkout.Average(a => a.Items):0.#} | {Release.Average(a => a.Items):0.#} |";
}

/// <summary>One board, measured beside a release.</summary>
/// <param name="HiddenShare">Of the generated posts, those in channels for moderators.</param>
public sealed record ReleasePagesNumbers(int Posts, double HiddenShare, IReadOnlyList<ComparedKind> Kinds)
{
    /// <summary>How many times as long as in the release a request may take, and a search by relevance beside one by date.</summary>
    private const double MaxRatio = 1.1,
        MaxRankedRatio = 3;

    public static string Body(IEnumerable<ReleasePagesNumbers> boards) =>
        "Each build has a node with a copy of one generated board, whose posts have one paragraph. After a warm-up, one reader sends "
        + "requests to them in alternating turns: a member, unless the row names another. No address is used twice. The ratio is the time "
        + "of this checkout divided by that of the release, as the median of the turns. Times are medians, and items are means for one "
        + $"answer. Posts come from {ComparedKind.Writers} clients, and their time is that for four posts of each.\n"
        + string.Concat(boards.Select(board => board.Section()));

    /// <param name="releaseRanks">The release can search by relevance too.</param>
    public IEnumerable<Verdict> Verdicts(bool releaseRanks = false) =>
        Kinds.Select(k => new Verdict($"{Posts:n0} posts, {k.Kind}", k.IsRanked && !releaseRanks ? MaxRankedRatio : MaxRatio, k.Ratio));

    private static double PerSecond(List<TimedAnswer> answers) => answers[0].Items * 1000 / ComparedKind.Median(answers);

    private string Section() =>
        $"\n## {Posts:n0} posts\n\n{HiddenShare * 100:0.0} % of the posts in channels are hidden from members.\n\n{ComparedKind.Head}\n"
        + string.Concat(Kinds.Select(k => k.Row() + "\n"))
        + string.Concat(
            Kinds
                .Where(k => k.Kind == ComparedKind.Posting)
                .Select(k => $"\nAcknowledged posts per second: {PerSecond(k.Checkout):n0}; in the release {PerSecond(k.Release):n0}.\n")
        );
}
