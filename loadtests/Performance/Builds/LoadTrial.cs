using System.Text.Json.Serialization;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>A trial in which only one build has load.</summary>
/// <param name="Rate">Visits per second.</param>
/// <param name="OpenPages">The share of the members whose stream was open at the end.</param>
/// <param name="Processors">For each program, in percent of the machine's processor time.</param>
public sealed record LoadTrial(string Board, double Rate, double OpenPages, string Processors, LoadResult Load)
{
    private const string Head =
        "board | visits/s | holds | requests/s | p50, ms | p99, ms | longest, ms | errors | open pages, % | processor time, %";

    public const int MaxMilliseconds = 200;

    /// <summary>A board may end a stream that has missed many posts. Without most streams, it would have less work.</summary>
    public const double MinOpenPages = 0.95;

    /// <summary>Includes the beginning of the turn, which <see cref="Load"/> does not count.</summary>
    public Work Work { get; init; } = new(0, 0, ByProgram.None, 0);

    /// <summary>Pss after the turn, in MiB.</summary>
    public ByProgram Memory { get; init; } = ByProgram.None;

    /// <summary>The mean size of an answer as it is transferred, with its headers.</summary>
    public int Bytes { get; init; }

    /// <summary>The text of the last answer.</summary>
    [JsonIgnore]
    public string LastAnswer { get; init; } = "";

    public double RequestsPerSecond => Load.Latency.Count / SecondsOf(Load);

    public int Errors => ErrorsOf(Load);

    /// <summary>A late generator or an unexpected answer says nothing about the limit of the board.</summary>
    public bool IsOverloaded => Load.Latency.P99 >= MaxMilliseconds || Errors > Load.Outcomes[Outcome.Wrong] || OpenPages < MinOpenPages;

    public bool Holds => !IsOverloaded && Errors == 0 && Load.Void.Count == 0;

    private string Word =>
        Holds ? "yes"
        : IsOverloaded ? "no"
        : "not valid";

    /// <summary>The clients of a closed load still work on their last requests after its end.</summary>
    public static double SecondsOf(LoadResult load) =>
        load is { Model: "closed", Samples: [var first, ..] }
            ? Clock.Milliseconds(first.Due, load.Samples.Max(sample => sample.Completed)) / 1000
            : load.Seconds;

    public static int ErrorsOf(LoadResult load) => load.Outcomes.Where(o => o.Key is not (Outcome.Ok or Outcome.Pending)).Sum(o => o.Value);

    public static string Table(IEnumerable<LoadTrial> turns) => MarkdownTable.Of(turns, Head, turn => turn.Row());

    public string Row() =>
        $"{Board} | {Rate:0} | {Word} | {RequestsPerSecond:0} | {Load.Latency.P50:0.0} "
        + $"| {Load.Latency.P99:0} | {Load.Latency.Max:0} | {Errors} | {OpenPages * 100:0} | {Processors}";
}
