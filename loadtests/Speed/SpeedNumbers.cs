using System.Text;
using Connect.LoadTests.Load;
using Connect.LoadTests.Pages;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Speed;

/// <summary>Some seconds of one kind of load.</summary>
/// <param name="Rate">Requests or rows per second.</param>
/// <param name="P99">The 99th percentile of the response times in ms; null for rows.</param>
/// <param name="WebMicroseconds">Processor time of the web server for each request or row.</param>
/// <param name="DatabaseMicroseconds">The same for the database server.</param>
/// <param name="DaemonMicroseconds">The same for the daemon.</param>
public sealed record Turn(double Rate, double? P99, double WebMicroseconds, double DatabaseMicroseconds, double DaemonMicroseconds);

/// <summary>One kind of request, and what it is compared with: the guests' topic page, a constant page, or single rows.</summary>
/// <param name="Bytes">The size of the page as transferred, or of the post's text.</param>
public sealed record Comparison(string Kind, int Bytes, List<Turn> Board, List<Turn> Baseline)
{
    public double Rate => Median(Board, t => t.Rate);

    public double P99 => Median(Board, t => t.P99 ?? double.NaN);

    public double Share => Rate / Median(Baseline, t => t.Rate);

    public static double Median(IEnumerable<Turn> turns, Func<Turn, double> value) => new Percentiles(turns.Select(value))[50];
}

/// <param name="Pages">Has all kinds that this type names.</param>
/// <param name="PostsElsewhere">The acknowledged posts per second in each turn with posts in another topic.</param>
public sealed record SpeedNumbers(string Engine, IReadOnlyList<Comparison> Pages, Comparison Posts, IReadOnlyList<double> PostsElsewhere)
{
    public const string MemberTopic = "topic, members",
        MemberFront = "front page, members",
        MemberChannel = "channel, members",
        OneMemberTopic = "topic, one member",
        OneMemberFront = "front page, one member",
        OneMemberChannel = "channel, one member",
        GuestTopic = "topic, guests",
        GuestTopicWhilePosting = "topic, guests, posts elsewhere";

    /// <summary>The lowest shares of the guests' rate for a topic and for a list.</summary>
    private const double TopicShare = 1.0 / 4,
        ListShare = 1.0 / 6;

    public IReadOnlyList<Verdict> Verdicts =>
        [
            new($"{MemberTopic}: ms for 1,000 pages", 400, 1e6 / PageOf(MemberTopic).Rate),
            new($"{MemberTopic}: p99, ms", 30, PageOf(MemberTopic).P99),
            BesideGuests(OneMemberTopic, TopicShare),
            BesideGuests(OneMemberFront, ListShare),
            BesideGuests(OneMemberChannel, ListShare),
            BesideGuests(MemberTopic, TopicShare),
            BesideGuests(MemberFront, ListShare),
            BesideGuests(MemberChannel, ListShare),
            new($"{GuestTopic}: times slower than a constant page", 2.5, 1 / PageOf(GuestTopic).Share),
            new($"{GuestTopicWhilePosting}: times slower than a constant page", 2.5, 1 / PageOf(GuestTopicWhilePosting).Share),
            new("posts: times slower than single rows", 4, 1 / Posts.Share),
        ];

    /// <summary>Why the results are not valid.</summary>
    public IReadOnlyList<string> Void =>
        PostsElsewhere.Min() < 0.9 * SpeedRun.PostsPerSecond ? [$"only {PostsElsewhere.Min():0} posts per second arrived elsewhere"] : [];

    public string Body()
    {
        var page = new StringBuilder(
            $"One node, {Engine}. Each value is the median of {SpeedRun.Rounds} turns. "
                + $"Pages are requested on {SpeedRun.Readers} connections; \"members\" are {BigBoard.Accounts} people in turn. "
                + "The baseline for members is the guests' topic page, and for guests a constant page of the same bytes. "
                + $"Posts come from {SpeedRun.Writers} clients. Their baseline is single rows that as many clients insert.\n\n"
                + "| request | per second | p99, ms | baseline | share |\n| --- | ---: | ---: | ---: | ---: |\n"
        );
        foreach (var c in Pages.Append(Posts))
            page.Append($"| {c.Kind} | {c.Rate:n0} | {c.P99:0.0} | {Comparison.Median(c.Baseline, t => t.Rate):n0} | {c.Share:0.00} |\n");
        page.Append("\n## Turns\n\n| request | bytes | per second |\n| --- | ---: | --- |\n");
        foreach (var c in Pages.Append(Posts))
            page.Append($"| {c.Kind} | {c.Bytes:n0} | {string.Join("; ", c.Board.Select(t => $"{t.Rate:n0}"))} |\n");
        page.Append(
            "\n## Processor time for each request, in µs\n\n"
                + "| request | web server | database server | daemon |\n| --- | ---: | ---: | ---: |\n"
        );
        foreach (var c in Pages.Append(Posts))
            AddTimes(c.Kind, c.Board);
        AddTimes("constant topic page", PageOf(GuestTopic).Baseline);
        AddTimes("single rows", Posts.Baseline);
        return page.ToString();

        void AddTimes(string kind, List<Turn> turns) =>
            page.Append(
                $"| {kind} | {Comparison.Median(turns, t => t.WebMicroseconds):0} "
                    + $"| {Comparison.Median(turns, t => t.DatabaseMicroseconds):0} "
                    + $"| {Comparison.Median(turns, t => t.DaemonMicroseconds):0} |\n"
            );
    }

    private Verdict BesideGuests(string kind, double share) =>
        new($"{kind}: share of the guests' topic pages", share, PageOf(kind).Share) { AtLeast = true };

    private Comparison PageOf(string kind) => Pages.Single(p => p.Kind == kind);
}
