using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Failures.FarApart;

/// <summary>The posts of one part of the run.</summary>
/// <param name="Latency">From the due time to the answer, in ms.</param>
/// <param name="Acknowledged">Posts that got status 201.</param>
/// <param name="Pending">Posts that got status 202.</param>
/// <param name="Void">Why the load was not valid.</param>
public sealed record PostingPart(string Name, double Seconds, Summary Latency, int Acknowledged, int Pending, IReadOnlyList<string> Void);

/// <summary>The result of a run, with its targets.</summary>
/// <param name="Rate">Posts per second.</param>
/// <param name="SourceChanges">Changes of a source while the zones were far apart, also attempted ones.</param>
/// <param name="TrafficChanges">Changes of a node's state in the load balancer in that time.</param>
/// <param name="Lost">Pairs of a node and an acknowledged post that it lacks.</param>
/// <param name="Audit">The audit logs of that time.</param>
public sealed record FarApartReport(
    string Engine,
    int Rate,
    PostingPart Near,
    PostingPart Far,
    int SourceChanges,
    int TrafficChanges,
    int Lost,
    IReadOnlyList<string> Audit
)
{
    private const int RoundTripMilliseconds = 2 * DelayedLink.DelayMilliseconds;

    public IReadOnlyList<Verdict> Verdicts() =>
        [
            new("needless changes of a source", 0, SourceChanges),
            new("needless changes in the load balancer", 0, TrafficChanges),
            new("median acknowledgement, ms more than without delay", 2 * RoundTripMilliseconds, Far.Latency.P50 - Near.Latency.P50),
            new("acknowledged posts that a node lacks", 0, Lost),
        ];

    public IReadOnlyList<string> Void() =>
        [
            .. Near.Void,
            .. Far.Void,
            .. Far.Latency.Min < RoundTripMilliseconds
                ? ["a post was answered in less than a round trip, so it did not wait for the other zone"]
                : Array.Empty<string>(),
        ];

    public string Body()
    {
        var table = new MarkdownTable<PostingPart>([Near, Far], part => part.Name);
        table.Row("seconds", part => $"{part.Seconds:0}");
        table.Row("posts with status 201", part => $"{part.Acknowledged:N0} of {part.Latency.Count:N0}");
        table.Row("posts with status 202", part => $"{part.Pending:N0}");
        table.Row("median, ms", part => $"{part.Latency.P50:0}");
        table.Row("90th percentile, ms", part => $"{part.Latency.P90:0}");
        table.Row("99th percentile, ms", part => $"{part.Latency.P99:0}");
        return $"""
            {table}
            - {Engine}, {Rate} posts per second through the load balancer, which is near to all nodes.
            - Between the zones: {DelayedLink.DelayMilliseconds} ms in each direction, and {DelayedLink.LossPercent} % loss.
            {string.Concat(Audit.Select(entry => $"- {entry}\n"))}
            """;
    }
}
