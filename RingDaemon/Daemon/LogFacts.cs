using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// Adds to a member's facts what it reports about its binary logs. Every change of the facts is sent to all members, so they contain no
/// values that change often. Purged transactions change only when a log file is purged.
/// </summary>
internal static class LogFacts
{
    /// <param name="facts">The facts so far.</param>
    /// <param name="logs">Null if unknown.</param>
    /// <param name="gaps">As <see cref="ServerHistory.Gaps"/>.</param>
    public static MemberFacts With(this MemberFacts facts, OwnLogs? logs, string? gaps = null) =>
        RetentionFloor.Fit(
            facts with
            {
                Floor = RetentionFloor.Read(facts.Engine, gaps) is { } lacking
                    ? RetentionFloor.Of(logs?.Purged.Union(lacking) ?? lacking)
                    : logs?.Floor,
                KeepsLogsSeconds = logs is null ? null : Math.Min(logs.KeepsSeconds, uint.MaxValue - 1),
            }
        );
}
