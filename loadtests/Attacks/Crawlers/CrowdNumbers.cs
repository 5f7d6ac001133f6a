using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Attacks.Crawlers;

/// <summary>One crowd on one ring.</summary>
/// <param name="Times">Its rate, as a multiple of the capacity of this checkout.</param>
/// <param name="Asked">Requests per second that were sent.</param>
/// <param name="Served">Pages per second that guests got, without sign-in pages.</param>
/// <param name="Answers">All other results of the crawlers' requests.</param>
/// <param name="Lateness">Of the crawlers' generator, in ms.</param>
public sealed record CrowdTrial(
    double Times,
    double Asked,
    double Served,
    IReadOnlyDictionary<string, int> Answers,
    Summary Lateness,
    LoadResult Members,
    RingUnderCrowd Ring
)
{
    public int MemberFailures => Members.Failures.Values.Sum() + Members.Overflow;
}

/// <param name="LeftBalancer">How often HAProxy took a node out.</param>
/// <param name="LeftRing">Changes of a source, and answers of <c>status</c> in which a node was not alive.</param>
/// <param name="Ended">The number of processes that have ended.</param>
/// <param name="PeakMiB">The highest Pss of each program on all nodes.</param>
/// <param name="Cores">The cores that each program used on all nodes.</param>
/// <param name="Said">The problems and warnings of <c>status</c>, each with its last reason.</param>
public sealed record RingUnderCrowd(
    int LeftBalancer,
    int LeftRing,
    int Ended,
    IReadOnlyDictionary<string, long> PeakMiB,
    IReadOnlyDictionary<string, double> Cores,
    IReadOnlyDictionary<string, string> Said
);

/// <summary>The crowds on the ring of this checkout, or of a release.</summary>
/// <param name="Capacity">Requests per second that a few crawlers get without members.</param>
/// <param name="Pages">The same without sign-in pages.</param>
public sealed record CrowdSide(string Name, double Capacity, double Pages, IReadOnlyList<CrowdTrial> Turns)
{
    /// <summary>A generator that is later than this has not sent the crowd that it should.</summary>
    private const int MaxLatenessMilliseconds = 250;

    public IEnumerable<Verdict> Verdicts() =>
        Turns.SelectMany(t =>
            (Verdict[])
                [
                    new($"{t.Times} times: failed requests of members", 0, t.MemberFailures),
                    new($"{t.Times} times: nodes that left the load balancer or the ring", 0, t.Ring.LeftBalancer + t.Ring.LeftRing),
                    new($"{t.Times} times: processes that ended", 0, t.Ring.Ended),
                    new($"{t.Times} times: p99 of members, ms", 200, t.Members.Latency.P99),
                    new($"{t.Times} times: guests' share of the capacity", 1 / 3.0, t.Served / Pages) { AtLeast = true },
                ]
        );

    public IEnumerable<string> Void() =>
        Turns
            .Where(t => t.Lateness.P99 > MaxLatenessMilliseconds || t.Asked < 0.95 * t.Times * Capacity)
            .Select(t => $"{t.Times} times: the generator sent {t.Asked:n0} requests per second, {t.Lateness.P99:n0} ms late (p99)");

    public string Body()
    {
        var table = new MarkdownTable<CrowdTrial>(Turns, t => $"{t.Times} times");
        table.Row("crawlers ask, per second", t => $"{t.Asked:n0}");
        table.Row("their generator is late, ms", t => Pair(t.Lateness));
        table.Row("pages that they get, per second", t => $"{t.Served:n0}");
        table.Row("their other answers", t => List(t.Answers));
        table.Row("members' requests, ms", t => Pair(t.Members.Latency));
        foreach (var step in Turns.SelectMany(t => t.Members.Steps.Keys).Distinct().Order())
            table.Row($"{step}, ms", t => Pair(t.Members.Steps.GetValueOrDefault(step, Summary.None)));
        table.Row("members' failures", t => $"{t.MemberFailures} of {t.Members.Latency.Count:n0} {List(t.Members.Failures)}".Trim());
        table.Row("a node left the load balancer / the ring", t => $"{t.Ring.LeftBalancer} / {t.Ring.LeftRing}");
        table.Row("processes that ended", t => $"{t.Ring.Ended}");
        table.Row("highest Pss, MiB", t => $"{t.Ring.PeakMiB.Values.Sum():n0} ({List(t.Ring.PeakMiB)})");
        table.Row("cores", t => List(t.Ring.Cores));
        table.Row("status says", t => List(t.Ring.Said));
        return $"## {Name}\n\nIts capacity is {Capacity:n0} requests per second, or {Pages:n0} without sign-in pages.\n\n{table}\n";
    }

    private static string Pair(Summary times) => $"{times.P50:n0} / {times.P99:n0}";

    private static string List<T>(IReadOnlyDictionary<string, T> values) => string.Join(", ", values.Select(v => $"{v.Key}: {v.Value}"));
}
