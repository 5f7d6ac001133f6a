using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>A failed request, with times relative to a kill.</summary>
/// <param name="Round">The last kill before the failure; 0 if there was none.</param>
/// <param name="BeganMs">When it was sent, in ms from the kill; negative before it.</param>
/// <param name="EndedMs">When it failed, in ms from the kill.</param>
/// <param name="Inside">Whether the request overlaps the detection window.</param>
public sealed record FailureOffset(int Round, double BeganMs, double EndedMs, string Detail, string? BoardNode, bool Inside)
{
    /// <summary>The detection window starts with the kill and ends this long after its measured result. 100 ms.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(100);

    public static FailureOffset Of(FailedAttempt attempt, IReadOnlyList<Round> rounds)
    {
        if (rounds.LastOrDefault(r => r.KilledAt <= attempt.Ended) is not { } round)
            return new(0, 0, 0, attempt.Detail, attempt.BoardNode, Inside: false);
        var (began, ended) = (Clock.Milliseconds(round.KilledAt, attempt.Began), Clock.Milliseconds(round.KilledAt, attempt.Ended));
        var window = (round.ResultMs ?? FailoverOptions.RoundTimeout.TotalMilliseconds) + Grace.TotalMilliseconds;
        return new(round.Number, began, ended, attempt.Detail, attempt.BoardNode, began <= window);
    }
}
