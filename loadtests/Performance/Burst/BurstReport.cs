using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Burst;

/// <summary>The results of all bursts, as a table.</summary>
/// <param name="FileSystem">The kind of file system with the data.</param>
/// <param name="WarmUp">Seconds of load before the first burst.</param>
public sealed record BurstReport(string FileSystem, int WarmUp, IReadOnlyList<BurstNumbers> Bursts)
{
    private const double MaxLagMilliseconds = 500,
        MaxSecondsUntilEqual = 1;

    public IReadOnlyList<Verdict> Verdicts() =>
        [
            .. Bursts.SelectMany<BurstNumbers, Verdict>(b =>
                [
                    new($"{b.Clients} clients: refused requests", 0, b.Refused.Values.Sum()),
                    new($"{b.Clients} clients: acknowledged posts lost", 0, b.Lost),
                    new($"{b.Clients} clients: p99 of the lag, ms", MaxLagMilliseconds, b.Lag.P99),
                    new($"{b.Clients} clients: until all checksums are equal, s", MaxSecondsUntilEqual, b.EqualAfter),
                ]
            ),
        ];

    public string Body()
    {
        var table = new MarkdownTable<BurstNumbers>(Bursts, b => $"{b.Clients} clients");
        table.Row("acknowledged posts", b => $"{b.Posts:N0}");
        table.Row("answered before the second copy (202)", b => $"{b.Pending:N0}");
        table.Row("refused requests", b => b.Refused.Count == 0 ? "0" : string.Join(", ", b.Refused.Select(r => $"{r.Value} × {r.Key}")));
        table.Row("duration, s", b => $"{b.Seconds:0.0}");
        table.Row("posts per second", b => $"{b.Posts / b.Seconds:N0}");
        table.Row("latency, median / p99, ms", b => $"{b.Latency.P50:0} / {b.Latency.P99:0}");
        table.Row("lag, median / p99 / maximum, ms", b => $"{b.Lag.P50:0} / {b.Lag.P99:0} / {b.Lag.Max:0}");
        return $"""
            {table}
            The bursts ran one after the other on a new ring of three, after {WarmUp} s of warm-up. The data is on {FileSystem}.
            The lag is exact to about {BurstRun.ReadEvery.TotalMilliseconds:0} ms. The time until the checksums are equal includes the time
            to compute them.
            """;
    }
}
