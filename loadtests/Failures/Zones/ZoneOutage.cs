namespace Connect.LoadTests.Failures.Zones;

/// <summary>A post through the load balancer. The times are seconds after the cut, and negative before it.</summary>
/// <param name="Sent">Its first request.</param>
/// <param name="Answered">The end of its last request.</param>
/// <param name="HasFailed">One of its requests has failed.</param>
public sealed record TimedPost(double Sent, double Answered, bool HasFailed)
{
    public double Took => Answered - Sent;
}

/// <summary>The result of one outage of a zone. The times are seconds after the cut.</summary>
/// <param name="Zone">The zone that failed.</param>
/// <param name="Power">When its processes were killed.</param>
/// <param name="Acknowledged">Posts with status 201 from the failed zone.</param>
/// <param name="Pending">Posts with status 202 from the failed zone. The other zone need not have them.</param>
/// <param name="Missing">Posts with status 201, or from the other zone, that a node of the other zone lacked.</param>
public sealed record ZoneOutage(string Zone, double Power, int Acknowledged, int Pending, int Missing)
{
    /// <summary>In seconds. A post that takes longer has waited for something that had failed.</summary>
    public const double Prompt = 1;

    /// <summary>In seconds: the 2 s for which a post waits for its copy, and half a second for the rest.</summary>
    public const double Patient = 2.5;

    /// <summary>When people could post again; null if no post got an answer.</summary>
    public double? CanPost { get; init; }

    /// <summary>When posts no longer waited for the failed zone; null if no post got an answer.</summary>
    public double? NoWait { get; init; }

    /// <summary>The requests through the load balancer that failed and were sent again, each with its time and reason.</summary>
    public IReadOnlyList<string> FailedRequests { get; init; } = [];

    /// <summary>When the last post that failed or took longer than <paramref name="limit"/> seconds had its answer. Not before the first
    /// answer to a post that was sent after the cut; null if there is no such post.</summary>
    public static double? Recovery(IReadOnlyCollection<TimedPost> posts, double limit) =>
        posts.Where(p => p.Sent >= 0).Min(p => (double?)p.Answered) is { } first
            ? posts.Where(p => p.HasFailed || p.Took > limit).Select(p => p.Answered).Append(first).Max()
            : null;
}
