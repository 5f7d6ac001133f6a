using System.Text.Json.Serialization;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>The longest time without an event after a fault. Times are in seconds after the fault.</summary>
/// <param name="Ended">False if the measurement ended first. The real pause is longer then.</param>
public sealed record LongestPause(double From, double To, bool Ended)
{
    public double Seconds => To - From;

    /// <param name="events">In any order. Those before the fault and after the end are ignored.</param>
    /// <param name="end">The end of the measurement.</param>
    public static LongestPause Of(IEnumerable<double> events, double end)
    {
        double[] times = [0, .. events.Where(t => t > 0 && t < end).Order(), end];
        return times.Zip(times.Skip(1), (from, to) => new LongestPause(from, to, to < end)).MaxBy(p => p.Seconds)!;
    }

    public override string ToString() => $"{(Ended ? "" : "more than ")}{Seconds:0.00}";
}

/// <summary>What the two other nodes did while one node failed. Times are in seconds after the fault, and negative before it.</summary>
/// <param name="Before">The measured seconds before the fault.</param>
/// <param name="After">The measured seconds after the fault.</param>
/// <param name="Accepted">For each of the two nodes, when its writes were accepted.</param>
/// <param name="Arrived">When new rows of the failed node's predecessor became visible on its successor.</param>
/// <param name="NotAccepted">Writes on the two nodes that failed, or whose copy was pending.</param>
public sealed record Outage(
    int Before,
    int After,
    [property: JsonIgnore] IReadOnlyList<IReadOnlyList<double>> Accepted,
    [property: JsonIgnore] IReadOnlyList<double> Arrived,
    int NotAccepted
)
{
    /// <summary>The longest time in which neither node accepted a write.</summary>
    public LongestPause BothNodes => LongestPause.Of(All, After);

    /// <summary>The longest time in which one of the nodes accepted no write.</summary>
    public LongestPause OneNode => Accepted.Select(times => LongestPause.Of(times, After)).MaxBy(p => p.Seconds)!;

    /// <summary>The longest time in which no new row arrived.</summary>
    public LongestPause DataFlow => LongestPause.Of(Arrived, After);

    /// <summary>Accepted writes per second before the fault.</summary>
    public double RateBefore => Rate(-Before, 0);

    /// <summary>Accepted writes per second after the pause of <see cref="OneNode"/>, or after the first second if no pause was as long.
    /// 0 if such a pause did not end.</summary>
    public double RateAfterwards => Rate(OneNode.Seconds < 1 ? 1 : OneNode.To, After);

    /// <summary>The accepted writes in each second, from the start of the measurement.</summary>
    public IReadOnlyList<double> PerSecond => [.. Enumerable.Range(-Before, Before + After).Select(s => Rate(s, s + 1))];

    /// <summary><see cref="Accepted"/> and then <see cref="Arrived"/>, each separated by spaces.</summary>
    public IReadOnlyList<string> RawTimes => [.. Accepted.Append(Arrived).Select(all => string.Join(' ', all.Select(t => $"{t:0.000}")))];

    private IEnumerable<double> All => Accepted.SelectMany(times => times);

    private double Rate(double from, double to) => to > from ? All.Count(t => t >= from && t < to) / (to - from) : 0;
}
