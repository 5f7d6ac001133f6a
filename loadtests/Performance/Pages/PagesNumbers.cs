using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>One kind of page on one board, requested one after the other by one reader.</summary>
/// <param name="Latency">From the request to the last byte, in ms.</param>
/// <param name="Bytes">The median size as transferred.</param>
/// <param name="RowsRead">The mean number of rows that the database server read, with those of background work.</param>
/// <param name="RawLatencies">In ms, in the order of the requests, separated by spaces.</param>
public sealed record PageTimes(Summary Latency, int Bytes, long RowsRead, string RawLatencies);

/// <summary>One kind of page on both boards.</summary>
/// <param name="HasTarget">False if the answer grows with the board.</param>
public sealed record PageKindTimes(string Kind, PageTimes Small, PageTimes Large, bool HasTarget)
{
    /// <summary>How many times slower the median is on the large board.</summary>
    public double Ratio => Large.Latency.P50 / Small.Latency.P50;
}

/// <summary>Requests per second for one popular page, compared with a constant page of the same size.</summary>
/// <param name="Board">Requests per second in each turn.</param>
/// <param name="Constant">The same for the constant page, measured in alternation.</param>
/// <param name="Bytes">The size of both pages as transferred.</param>
/// <param name="BoardMicroseconds">Processor time of the board per request, in µs.</param>
/// <param name="Fetches">The requested encoding.</param>
public sealed record HotPage(
    string Fetches,
    int Bytes,
    IReadOnlyList<double> Board,
    IReadOnlyList<double> Constant,
    double BoardMicroseconds,
    double ConstantMicroseconds
)
{
    public double Ratio => new Percentiles(Board)[50] / new Percentiles(Constant)[50];
}

/// <param name="FillSeconds">Null if the board had its rows from an earlier run.</param>
/// <param name="IndexSeconds">From the start until the search had all posts; null without the search.</param>
/// <param name="StartSeconds">From the start of the process until the load balancer can use the board.</param>
/// <param name="MemoryMegabytes">The memory of the board's process after all pages were read.</param>
public sealed record BoardNumbers(
    int Posts,
    int Topics,
    double? FillSeconds,
    double? IndexSeconds,
    long IndexMegabytes,
    double StartSeconds,
    long MemoryMegabytes,
    long BufferPoolMegabytes
);

/// <param name="Boards">The small and the large one.</param>
/// <param name="Failures">The kinds that could not be measured, and why.</param>
public sealed record PagesNumbers(
    string Engine,
    IReadOnlyList<BoardNumbers> Boards,
    IReadOnlyList<PageKindTimes> Kinds,
    IReadOnlyList<HotPage> Hot,
    IReadOnlyList<string> Failures
)
{
    /// <summary>The smallest accepted rate of a hot topic page, as a share of the constant page's rate.</summary>
    private const double HotShare = 0.4;

    /// <summary>How many times slower a kind of page may be on the large board.</summary>
    private const double MaxRatio = 2;

    /// <summary>How many times slower than its front page the notifications and conversations of the large board may be.</summary>
    private const double MaxPersonalRatio = 3;

    /// <summary>The number of kinds with the highest ratios, and with the longest times, in the summary.</summary>
    private const int Summarised = 3;

    public IReadOnlyList<Verdict> Verdicts =>
        [
            new($"highest ratio of {Judged.Count} kinds of pages, large to small board", MaxRatio, Judged.Max(k => (double?)k.Ratio)),
            new("kinds of pages that are more than twice as slow", 0, Judged.Count(k => k.Ratio > MaxRatio)),
            new("start of the large board, s", 10, Boards[^1].StartSeconds),
            .. Kinds.Where(k => k.Kind == "front page").SelectMany(_ => Kinds.Where(IsPersonal), BesideFrontPage),
            // A verdict compares with a maximum, so it uses the inverse of the share.
            .. Hot.Select(h => new Verdict($"hot topic page ({h.Fetches}): times slower than a constant", 1 / HotShare, 1 / h.Ratio)),
        ];

    private List<PageKindTimes> Judged => [.. Kinds.Where(k => k.HasTarget)];

    public string Body()
    {
        var boards = new MarkdownTable<BoardNumbers>(Boards, b => $"{b.Posts:n0} posts");
        boards.Row("topics", b => $"{b.Topics:n0}");
        boards.Row("inserting the rows, s", b => b.FillSeconds?.ToString("0"));
        boards.Row("building the search index, s", b => b.IndexSeconds?.ToString("0"));
        boards.Row("search index, MB", b => b.IndexSeconds is null ? null : $"{b.IndexMegabytes:n0}");
        boards.Row("start of the board, s", b => $"{b.StartSeconds:0.0}");
        boards.Row("memory of the board, MB", b => $"{b.MemoryMegabytes:n0}");
        boards.Row("buffer pool, MiB", b => $"{b.BufferPoolMegabytes:n0}");
        var shown = Kinds
            .Where(k => k.Kind is "front page" or "any topic" or "any profile" or "search: a common word")
            .Union(Kinds.OrderByDescending(k => k.Ratio).TakeWhile((k, place) => place < Summarised || k.Ratio > MaxRatio))
            .Union(Kinds.OrderByDescending(k => k.Large.Latency.P50).Take(Summarised));
        var page = $"""
            Two single nodes get the same requests in turns, from one reader. A request has a new address, and names a random topic, person
            or word. The ratio is that of the medians; one in brackets has no target, because the answer grows with the board.

            {boards}
            Common pages, those with the highest ratios, and the slowest ones:

            {MarkdownTable.Of(shown, "page | small board, ms | large board, ms | ratio", Times)}
            ## All kinds

            {MarkdownTable.Of(Kinds, "page | small board, ms | large board, ms | ratio | rows read | bytes", Details)}
            """;
        const string Headings = "request | bytes | board, requests/s | constant page | share | board, µs of processor time | constant page";
        var hot = $"""

            ## A hot page

            A topic page that many guests request at the same time, compared with the same bytes from a program that does nothing else.
            Both use Kestrel on this machine and are measured in turns.

            {MarkdownTable.Of(Hot, Headings, Rates)}
            """;
        return Hot.Count == 0 ? page : page + hot;
    }

    private static bool IsPersonal(PageKindTimes k) =>
        k.Kind is "private messages" or "API: conversations" || k.Kind.Contains("notifications", StringComparison.Ordinal);

    private static Verdict BesideFrontPage(PageKindTimes front, PageKindTimes k) =>
        new($"{k.Kind}: times slower than the front page, large board", MaxPersonalRatio, k.Large.Latency.P50 / front.Large.Latency.P50);

    private static string Times(PageKindTimes k) =>
        $"{k.Kind} | {k.Small.Latency.P50:0.0} / {k.Small.Latency.P99:0} | {k.Large.Latency.P50:0.0} / {k.Large.Latency.P99:0} "
        + (k.HasTarget ? $"| {k.Ratio:0.00}" : $"| ({k.Ratio:0.00})");

    private static string Details(PageKindTimes k) =>
        $"{Times(k)} | {k.Small.RowsRead:n0}; {k.Large.RowsRead:n0} | {k.Small.Bytes:n0}; {k.Large.Bytes:n0}";

    private static string Rates(HotPage h) =>
        $"{h.Fetches} | {h.Bytes:n0} | {string.Join(", ", h.Board.Select(r => $"{r:n0}"))} "
        + $"| {string.Join(", ", h.Constant.Select(r => $"{r:n0}"))} | {h.Ratio:0.00} | {h.BoardMicroseconds:0} "
        + $"| {h.ConstantMicroseconds:0}";
}
