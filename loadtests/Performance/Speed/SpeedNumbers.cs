using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Speed;

/// <summary>Some seconds of one kind of load.</summary>
/// <param name="Rate">Requests or rows per second.</param>
/// <param name="P99">The 99th percentile of the response times in ms; null for rows.</param>
/// <param name="WebMicroseconds">Processor time of the web server for each request or row.</param>
/// <param name="DatabaseMicroseconds">The same for the database server.</param>
/// <param name="DaemonMicroseconds">The same for the daemon.</param>
public sealed record Turn(double Rate, double? P99, double WebMicroseconds, double DatabaseMicroseconds, double DaemonMicroseconds);

/// <summary>One kind of request, and what it is compared with: the guests' topic page, a constant page, or single rows.</summary>
/// <param name="Bytes">The size of the page as transferred, or of the post's text.</param>
public record Comparison(string Kind, int Bytes, List<Turn> Board, List<Turn> Baseline)
{
    public double Rate => Board.Median(t => t.Rate);

    public double P99 => Board.Median(t => t.P99 ?? double.NaN);

    public double Share => Rate / Baseline.Median(t => t.Rate);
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
        BalancedGuestTopic = "topic, guests, through the load balancer",
        GuestTopicWhilePosting = "topic, guests, posts elsewhere",
        MemberTopicWhilePosting = "topic, members, posts elsewhere",
        MemberFrontWhilePosting = "front page, members, posts elsewhere";

    /// <summary>The lowest shares of the guests' rate for the topic of one member, and for a list.</summary>
    private const double TopicShare = 1.0 / 4,
        ListShare = 1.0 / 6;

    public IReadOnlyList<Verdict> Verdicts =>
        [
            new($"{MemberTopic}: ms for 1,000 pages", 400, 1e6 / PageOf(MemberTopic).Rate),
            new($"{MemberTopic}: p99, ms", 30, PageOf(MemberTopic).P99),
            BesideGuests(OneMemberTopic, TopicShare),
            BesideGuests(OneMemberFront, ListShare),
            BesideGuests(OneMemberChannel, ListShare),
            BesideGuests(MemberTopic, 0.33),
            BesideGuests(MemberFront, ListShare),
            BesideGuests(MemberChannel, ListShare),
            BesideGuests(BalancedGuestTopic, 0.5),
            BesideQuiet(MemberFrontWhilePosting, MemberFront, 0.5),
            BesideQuiet(MemberTopicWhilePosting, MemberTopic, 0.8),
            new($"{GuestTopic}: times slower than a constant page", 2.5, 1 / PageOf(GuestTopic).Share),
            new($"{GuestTopicWhilePosting}: times slower than a constant page", 2.5, 1 / PageOf(GuestTopicWhilePosting).Share),
            new("posts: times slower than single rows", 4, 1 / Posts.Share),
        ];

    /// <summary>Why the results are not valid.</summary>
    public IReadOnlyList<string> Void => SpeedRun.VoidOf(PostsElsewhere);

    public string Body()
    {
        Comparison[] all = [.. Pages, Posts];
        (string Kind, List<Turn> Turns)[] times =
        [
            .. all.Select(c => (c.Kind, c.Board)),
            ("constant topic page", PageOf(GuestTopic).Baseline),
            ("single rows", Posts.Baseline),
        ];
        return $"""
            One node, {Engine}. Each value is the median of {SpeedRun.Rounds} turns. Pages are requested on {SpeedRun.Readers} connections;
            "members" are {BigBoard.Accounts} people in turn. The baseline for members and for the load balancer is the guests' topic page
            from the node, and for guests a constant page of the same bytes. Posts come from {SpeedRun.Writers} clients. Their baseline is
            single rows that as many clients insert.

            {MarkdownTable.Of(all, "request | per second | p99, ms | baseline | share", Rates)}
            ## Turns

            {MarkdownTable.Of(all, "request | bytes | per second", EachTurn)}
            ## Processor time for each request, in µs

            {MarkdownTable.Of(times, "request | web server | database server | daemon", t => Times(t.Kind, t.Turns))}
            """;

        static string Rates(Comparison c) => $"{c.Kind} | {c.Rate:n0} | {c.P99:0.0} | {c.Baseline.Median(t => t.Rate):n0} | {c.Share:0.00}";

        static string EachTurn(Comparison c) => $"{c.Kind} | {c.Bytes:n0} | {string.Join("; ", c.Board.Select(t => $"{t.Rate:n0}"))}";

        static string Times(string kind, List<Turn> turns) =>
            $"{kind} | {turns.Median(t => t.WebMicroseconds):0} | {turns.Median(t => t.DatabaseMicroseconds):0} "
            + $"| {turns.Median(t => t.DaemonMicroseconds):0}";
    }

    private Verdict BesideQuiet(string kind, string quiet, double share) =>
        new($"{kind}: share of the rate on a quiet board", share, PageOf(kind).Rate / PageOf(quiet).Rate) { AtLeast = true };

    private Verdict BesideGuests(string kind, double share) =>
        new($"{kind}: share of the guests' topic pages", share, PageOf(kind).Share) { AtLeast = true };

    private Comparison PageOf(string kind) => Pages.Single(p => p.Kind == kind);
}
