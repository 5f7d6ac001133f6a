using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>Some seconds of full load on one system, and what followed. Times are in seconds.</summary>
/// <param name="CatchUpSeconds">From the end of the load until all nodes had all rows, including the time to count them.</param>
/// <param name="SearchSeconds">From the end of the load until the search of all nodes found the last posts; null without a search.</param>
/// <param name="Lost">Accepted writes that a node did not get.</param>
public sealed record LoadTrial(ClientLog Log, double CatchUpSeconds, double? SearchSeconds, int Lost);

/// <summary>The writes of clients that send one after the other, each to one node.</summary>
/// <param name="Parts">Accepted writes per second in each turn.</param>
/// <param name="Latency">Of all measured writes, in ms.</param>
/// <param name="NotAccepted">Writes that failed, or whose copy was pending.</param>
/// <param name="CatchUpSeconds">The median of <see cref="LoadTrial.CatchUpSeconds"/>.</param>
/// <param name="GeneratorPercent">The share of the machine's processor time that the clients used.</param>
public sealed record Throughput(
    IReadOnlyList<double> Parts,
    Summary Latency,
    int NotAccepted,
    double CatchUpSeconds,
    double GeneratorPercent
)
{
    /// <summary>Each client needs a connection, and a thread of a database server.</summary>
    public const int MaxClients = 512;

    /// <summary>The length of the parts of a turn for <see cref="Steadiness"/>.</summary>
    public const int WindowSeconds = 5;

    /// <summary>The first second of a turn is not measured: clients connect, and the system has just been continued.</summary>
    public const int LeadInSeconds = 1;

    /// <summary>Accepted writes per second: the median of the turns.</summary>
    public double Rate => Summary.Of(Parts).P50;

    /// <summary>The median of <see cref="LoadTrial.SearchSeconds"/>; null without a search.</summary>
    public double? SearchSeconds { get; init; }

    /// <summary>Accepted posts ÷ the time from the first post until the search had all of them; the median of the turns.</summary>
    public double? RateWithSearch { get; init; }

    /// <summary>The same until all nodes had all rows.</summary>
    public double? RateWithCopies { get; init; }

    /// <summary>With all work that the system has deferred.</summary>
    public double SustainedRate => RateWithSearch ?? RateWithCopies ?? Rate;

    /// <summary>The writes in the slowest five seconds of a turn ÷ the median of such parts; the lowest value of all turns. Null if the
    /// turns are shorter.</summary>
    public double? Steadiness { get; init; }

    /// <param name="turns">At least one.</param>
    /// <param name="seconds">The measured time of each turn, after <see cref="LeadInSeconds"/>.</param>
    public static Throughput Of(IReadOnlyList<LoadTrial> turns, double seconds)
    {
        var measured = turns.Select(t => t.Log.Writes.Where(w => w.Ended >= LeadInSeconds && w.Ended < LeadInSeconds + seconds)).ToList();
        var searched = turns.All(t => t.SearchSeconds is not null);
        return new(
            [.. measured.Select(writes => writes.Count(w => w.Id is not null) / seconds)],
            Summary.Of(measured.SelectMany(writes => writes).Select(w => (w.Ended - w.Began) * 1000)),
            turns.Sum(t => t.Log.NotAccepted),
            turns.Median(t => t.CatchUpSeconds),
            100 * turns.Sum(t => t.Log.ProcessorSeconds) / turns.Sum(t => t.Log.Seconds) / Environment.ProcessorCount
        )
        {
            SearchSeconds = searched ? turns.Median(t => t.SearchSeconds ?? 0) : null,
            RateWithSearch = searched ? turns.Median(t => t.Log.Accepted.Count() / (t.Log.Seconds + (t.SearchSeconds ?? 0))) : null,
            RateWithCopies = turns.Median(t => t.Log.Accepted.Count() / (t.Log.Seconds + t.CatchUpSeconds)),
            Steadiness = seconds < WindowSeconds ? null : measured.Min(writes => SteadinessOf(writes, (int)seconds)),
        };
    }

    /// <summary>A part begins at each second, so that none divides a dip.</summary>
    private static double SteadinessOf(IEnumerable<ClientWrite> writes, int seconds)
    {
        var counts = writes.Where(w => w.Id is not null).CountBy(w => (int)(w.Ended - LeadInSeconds)).ToDictionary();
        var starts = Enumerable.Range(0, seconds - WindowSeconds + 1);
        var parts = Summary.Of(
            starts.Select(start => Enumerable.Range(start, WindowSeconds).Sum(s => (double)counts.GetValueOrDefault(s)))
        );
        return parts.P50 == 0 ? 0 : parts.Min / parts.P50;
    }
}
