using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Failures.CatchUp;

internal enum ReturnKind
{
    /// <summary>Only the database server was killed.</summary>
    Server,
    ShortAbsence,
    LongAbsence,
}

/// <param name="Traffic">Seconds from the start of its database server until it has acknowledged a post from the load balancer.</param>
/// <param name="Wait">The longest wait of any post during the return, in seconds.</param>
internal sealed record NodeReturn(ReturnKind Kind, string Node, double Traffic, double Wait);

internal sealed record RingReturns(string Name, IReadOnlyList<NodeReturn> Returns, LedgerVerdict Ledger)
{
    public double LongestWait => Returns.Max(one => one.Wait);

    /// <summary>The median of a kind.</summary>
    public double Traffic(ReturnKind kind)
    {
        var seconds = Returns.Where(one => one.Kind == kind).Select(one => one.Traffic).Order().ToList();
        return seconds[seconds.Count / 2];
    }
}

/// <summary>The returns in a ring of this checkout, beside those in a ring of a release.</summary>
internal sealed record ReturnNumbers(int Missed, RingReturns Checkout, RingReturns Release)
{
    private (ReturnKind Kind, string Words)[] Kinds =>
        [
            (ReturnKind.Server, "a kill of the database server alone"),
            (ReturnKind.ShortAbsence, "a short absence"),
            (ReturnKind.LongAbsence, $"{Missed:#,0} missed posts"),
        ];

    public IEnumerable<Verdict> Verdicts() =>
        [
            new("the longest wait for a post while a node returns, s", 1, Checkout.LongestWait),
            .. Kinds.Select(k => new Verdict(
                $"until traffic after {k.Words}, as a multiple of the release",
                1.1,
                Checkout.Traffic(k.Kind) / Release.Traffic(k.Kind)
            )),
            .. LedgerVerdict.Targets(Checkout.Ledger),
        ];

    public string Body()
    {
        var table = MarkdownTable.Of(
            $"seconds | {Release.Name} | {Checkout.Name}",
            [
                .. Kinds.Select(k => $"until traffic, after {k.Words} | {Cell(Release, k.Kind)} | {Cell(Checkout, k.Kind)}"),
                $"the longest wait for a post | {Release.LongestWait:0.00} | {Checkout.LongestWait:0.00}",
            ]
        );
        return $"""
            Rings of three nodes, with {ReturnRun.Rate} posts a second during each return. The targets use the medians.

            {table}
            {Checkout.Ledger.Sentence()}
            """;
    }

    private static string Cell(RingReturns ring, ReturnKind kind) =>
        string.Join(", ", ring.Returns.Where(one => one.Kind == kind).Select(one => $"{one.Traffic:0.0}"));
}
