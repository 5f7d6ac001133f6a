using Connect.LoadTests.Load;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Evaluation;

/// <summary>Requests that were refused or failed in the same way while all nodes were up.</summary>
/// <param name="Load">The figure or the warm-up.</param>
/// <param name="Detail">The status and the board's reason, or the kind of failure.</param>
public sealed record Refusal(string Load, string Detail, int Count)
{
    public static IEnumerable<Refusal> Of(string load, IEnumerable<Sample> samples) =>
        samples.Where(IsRefused).CountBy(s => s.Detail).Select(same => new Refusal(load, same.Key, same.Value));

    internal static bool IsRefused(Sample sample) => sample.Outcome is Outcome.Failed or Outcome.Rejected;
}

/// <summary>The load of a figure on a ring of one size.</summary>
/// <param name="Figure">The name of the scenario.</param>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="Clients">The numbers of clients, one after the other.</param>
/// <param name="Part">How long each number of clients sent requests.</param>
/// <param name="Failure">Null if no node was to fail.</param>
/// <param name="Checksums">Null if the servers were not compared.</param>
public sealed record FigureRun(
    string Figure,
    int Nodes,
    IReadOnlyList<int> Clients,
    TimeSpan Part,
    BoardLoadResult Result,
    NodeFailure? Failure = null,
    ServerChecksums? Checksums = null
)
{
    /// <summary>The same figure with the report's own work; null if it was not measured.</summary>
    public SqlRun? Sql { get; init; }

    /// <summary>The same figure without limits for the nodes' processor time; null if it was not measured.</summary>
    public FigureRun? Unthrottled { get; init; }

    /// <summary>What was refused or failed while all nodes were up. A failed run of SQL counts once, because it ends at once.</summary>
    public IReadOnlyList<Refusal> Refusals =>
        [
            .. Refusal.Of(Figure, Result.Load.Samples.Where(s => !IsAfterKill(s))),
            .. (Sql?.Steps ?? []).Where(s => s.Error is not null).Select(s => new Refusal($"{Figure}, SQL", s.Error!, 1)),
        ];

    /// <summary>The number of requests that were refused or failed after a node was killed.</summary>
    public int FailedAfterKill => Result.Load.Samples.Count(s => IsAfterKill(s) && Refusal.IsRefused(s));

    /// <summary>The median latency of pages with this number of clients, in ms; NaN if they requested none.</summary>
    public double Median(int clients) => new Percentiles(Of(clients).Where(IsPage).Select(s => s.Latency))[50];

    /// <summary>The pages that arrived in a second, while this number of clients sent requests; NaN if they sent none. Posts and errors
    /// do not count, nor do the answers that arrive after the load.</summary>
    public double PagesPerSecond(int clients) =>
        Of(clients).Any()
            ? Result.Load.Samples.Count(s =>
                IsPage(s) && s.Outcome == Outcome.Ok && Clients.ElementAtOrDefault(PartAt(s.Completed)) == clients
            ) / Part.TotalSeconds
            : double.NaN;

    /// <summary>How long a client needs for 100 requests, in seconds: the average, the fastest and the slowest client; NaN if they sent no
    /// requests. It is computed from the mean latency of each client, so a run can be shorter.</summary>
    public double[] HundredRequests(int clients)
    {
        double[] seconds = [.. Of(clients).GroupBy(s => s.Copy).Select(own => own.Average(s => s.Latency) * 100 / 1000)];
        return seconds.Length == 0 ? [double.NaN, double.NaN, double.NaN] : [seconds.Average(), seconds.Min(), seconds.Max()];
    }

    private static bool IsPage(Sample sample) => sample.Step != BoardScenario.PostStep;

    private bool IsAfterKill(Sample sample) => sample.Completed >= Failure?.KilledAt;

    private IEnumerable<Sample> Of(int clients) =>
        Result.Load.Samples.Where(s => Clients[Math.Min(Clients.Count - 1, PartAt(s.Due))] == clients);

    private int PartAt(long time) => (int)(Clock.Milliseconds(Result.Load.Samples[0].Due, time) / Part.TotalMilliseconds);
}
