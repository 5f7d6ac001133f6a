using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>What one build has done with a scenario.</summary>
/// <param name="Together">The turns at the same time as the other builds.</param>
/// <param name="Void">Why the result is not valid.</param>
public sealed record BuildResult(string Name, List<Work> Together, List<LoadTrial> Alternating, List<string> Void)
{
    /// <summary>Some visits that begin in the last turn end after it.</summary>
    private const double MinFinished = 0.9,
        UsuallyUnfinished = 10;

    public int People { get; set; }

    /// <summary>Pss after the turns at the same time, in MiB. Equal builds share the pages of their programs.</summary>
    public ByProgram? Memory { get; set; }

    /// <summary>The requests of the turns at the same time.</summary>
    public IReadOnlyList<GroupFigures> Steps { get; set; } = [];

    /// <summary>The requests that failed in those turns.</summary>
    public long Failed { get; set; }

    /// <summary>Acknowledged posts that the server lacks.</summary>
    public int Lost { get; set; }

    /// <summary>False if a queue has grown in the turns at the same time. A node with a queue does its work in batches.</summary>
    /// <param name="visits">Those that were due in these turns.</param>
    public bool HasKeptUp(int visits) => Together.Sum(turn => turn.Visits) + UsuallyUnfinished >= MinFinished * visits;

    public static Verdict NoneLost(IEnumerable<BuildResult> results) => NoneLost(results.Sum(result => result.Lost));

    public static Verdict NoneLost(int lost) => new("acknowledged posts that are missing", 0, lost);

    /// <summary>The medians and ranges of the alternating turns.</summary>
    public static string Table(IReadOnlyList<BuildResult> results)
    {
        var table = new MarkdownTable<BuildResult>(results, result => result.Name);
        Add("requests per second", turn => turn.RequestsPerSecond);
        Add("p50, ms", turn => turn.Load.Latency.P50);
        Add("p99, ms", turn => turn.Load.Latency.P99);
        Add("longest wait, ms", turn => turn.Load.Latency.Max);
        return table.ToString();

        void Add(string name, Func<LoadTrial, double> value) =>
            table.Row(name, r => $"{r.Alternating.Median(value):0.0} ({r.Alternating.Min(value):0.0} to {r.Alternating.Max(value):0.0})");
    }
}
