namespace Connect.LoadTests.Load;

/// <summary>Computes a result from raw samples.</summary>
public static class LoadSummary
{
    /// <param name="scenario">The scenario that was run.</param>
    /// <param name="samples">All samples, including the warm-up.</param>
    /// <param name="began">Time stamp of the first due time, including the warm-up.</param>
    /// <param name="ended">Time stamp of the last due time.</param>
    /// <param name="overflow">The number of requests not sent.</param>
    public static LoadResult Of(Scenario scenario, IReadOnlyList<Sample> samples, long began, long ended, int overflow)
    {
        var from = Clock.After(began, scenario.WarmUp);
        var seconds = Math.Max(0, Clock.Milliseconds(from, ended) / 1000);
        var counted = samples.Where(s => (s.IterationDue ?? s.Due) >= from).OrderBy(s => s.Due).ToArray();
        var requests = counted.Where(scenario.IsRequest).ToArray();
        var steps = counted.Where(s => s.Step is not null).GroupBy(s => s.Step!).ToArray();
        var isMixed = scenario.IsClosed && scenario.IsOpen;
        var lateness = Summary.Of(counted.Where(s => s.Step is null && !(isMixed && s.IsOfCopy)).Select(s => s.Lateness));
        var result = new LoadResult
        {
            Scenario = scenario.Name,
            Model = (scenario.IsClosed, scenario.IsOpen) switch
            {
                (true, true) => "mixed",
                (true, false) => "closed",
                _ => "open",
            },
            WarmUpSeconds = scenario.WarmUp.TotalSeconds,
            Seconds = seconds,
            Overflow = overflow,
            Outcomes = Enum.GetValues<Outcome>().ToDictionary(o => o, o => requests.Count(s => s.Outcome == o)),
            Latency = Summary.Of(requests.Select(s => s.Latency)),
            ServiceTime = Summary.Of(requests.Select(s => s.ServiceTime)),
            Lateness = lateness,
            Failures = requests
                .Where(s => s.Detail.Length > 0)
                .CountBy(s => s.Step is null ? s.Detail : $"{s.Step}: {s.Detail}")
                .ToDictionary(),
            Steps = steps.ToDictionary(g => g.Key, g => Summary.Of(g.Select(s => s.ServiceTime))),
            Iterations = counted.Count(s => s.Step is null),
            ByStep = GroupFigures.Of(steps, seconds),
            ByNode = GroupFigures.Of(requests.Any(s => s.Node is not null) ? ByNode(requests) : [], seconds),
            PerSecond = [.. requests.GroupBy(s => (int)(Clock.Milliseconds(from, s.Due) / 1000)).Select(Second)],
            Void = [.. Faults(scenario, requests.Length, lateness, overflow)],
            Samples = requests,
        };
        return result with { Thresholds = [.. scenario.Thresholds.Select(t => ThresholdResult.Of(t, result))] };
    }

    private static IEnumerable<IGrouping<string, Sample>> ByNode(Sample[] requests) =>
        requests.GroupBy(s => s.Node ?? GroupFigures.NoNode).OrderBy(g => g.Key.Length).ThenBy(g => g.Key, StringComparer.Ordinal);

    private static SecondOfRun Second(IGrouping<int, Sample> due)
    {
        var latency = new Percentiles(due.Select(s => s.Latency));
        int Count(Outcome outcome) => due.Count(s => s.Outcome == outcome);
        return new(
            due.Key,
            latency.Count,
            Count(Outcome.Ok),
            Count(Outcome.Pending),
            Count(Outcome.Rejected),
            Count(Outcome.Failed),
            Count(Outcome.Wrong),
            latency[50],
            latency[99],
            latency[100]
        );
    }

    private static IEnumerable<string> Faults(Scenario scenario, int requests, Summary lateness, int overflow)
    {
        if (requests == 0)
            yield return "no request was counted";
        if (overflow > 0)
            yield return $"{overflow} requests were not sent in time: {scenario.MaxInFlight} were in flight";
        if (lateness.P99 > scenario.MaxLateness.TotalMilliseconds)
            yield return $"the generator was late: p99 {lateness.P99:0.0} ms, "
                + $"at most {scenario.MaxLateness.TotalMilliseconds:0} ms are accepted. This machine was too busy "
                + "to send requests on time: stop other programs, lower the rate, or measure longer";
    }
}
