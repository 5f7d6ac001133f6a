namespace Connect.LoadTests.Load;

/// <summary>The figures of the requests of one step or node.</summary>
/// <param name="Latency">From the due time to completion, in ms.</param>
public sealed record GroupFigures(string Name, int Requests, double PerSecond, IReadOnlyDictionary<Outcome, int> Outcomes, Summary Latency)
{
    /// <summary>The group of requests whose answer names no node: the load balancer sent it, or there was none.</summary>
    public const string NoNode = "no node";

    /// <param name="seconds">The length of the run.</param>
    public static IReadOnlyList<GroupFigures> Of(IEnumerable<IGrouping<string, Sample>> groups, double seconds) =>
        [
            .. groups.Select(group => new GroupFigures(
                group.Key,
                group.Count(),
                seconds > 0 ? group.Count() / seconds : 0,
                Enum.GetValues<Outcome>().ToDictionary(o => o, o => group.Count(s => s.Outcome == o)),
                Summary.Of(group.Select(s => s.Latency))
            )),
        ];
}
