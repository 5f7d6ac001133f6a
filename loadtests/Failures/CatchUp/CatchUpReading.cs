using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.CatchUp;

/// <summary>One check of the returning node.</summary>
/// <param name="At">Seconds from the start of its daemon; negative before it.</param>
/// <param name="Held">Posts of the measured topic in its server's table.</param>
/// <param name="State">What its daemon calls it; null if it does not answer.</param>
/// <param name="Serving">Its daemon says that it gets readers.</param>
/// <param name="ServerLag">What the server itself gives as its lag behind its source, s; null if it does not.</param>
public sealed record CatchUpSample(double At, long Held, NodeState? State, bool Serving, double? ServerLag);

/// <summary>A check, compared with the posts acknowledged by then.</summary>
/// <param name="Acknowledged">Posts acknowledged by then, on any node.</param>
/// <param name="Behind">How many of them the node lacks.</param>
/// <param name="Lag">Seconds since the ring had as many posts as the node has now.</param>
public sealed record CatchUpProgress(
    double At,
    long Held,
    long Acknowledged,
    long Behind,
    double Lag,
    NodeState? State,
    bool Serving,
    double? ServerLag
);

/// <summary>The results of all checks. Times are seconds from the start of the daemon.</summary>
/// <param name="Missed">Posts acknowledged before the daemon started that the node lacked at the first check.</param>
/// <param name="Alive">When its daemon first reported the state alive; null if never.</param>
/// <param name="Readers">When its daemon first reported that the node gets readers.</param>
/// <param name="Level">When the node first had every post older than a second.</param>
/// <param name="Applied">Posts added to the node from the first check until it had caught up.</param>
/// <param name="Applying">Seconds from the last check without new posts until the node was level: the time of replication alone.</param>
public sealed record CatchUpReading(long Missed, double? Alive, double? Readers, double? Level, long Applied, double? Applying)
{
    /// <summary>When the node was both alive and level. Null if never.</summary>
    public double? CaughtUp => Alive is { } alive && Level is { } level ? Math.Max(alive, level) : null;

    /// <summary>Compares checks with the ledger. A node that has h posts is as far as the ring was when the h-th post was acknowledged.
    /// Posts whose answer is still on its way could make the node seem ahead of the ring; the lag is then 0.</summary>
    /// <param name="samples">Sorted by time.</param>
    /// <param name="acknowledged">When each post was acknowledged, in seconds from the start of the daemon, sorted.</param>
    public static IReadOnlyList<CatchUpProgress> Against(IReadOnlyList<CatchUpSample> samples, IReadOnlyList<double> acknowledged)
    {
        var progress = new List<CatchUpProgress>(samples.Count);
        var until = 0;
        foreach (var sample in samples)
        {
            while (until < acknowledged.Count && acknowledged[until] <= sample.At)
                until++;
            var behind = Math.Max(0, until - sample.Held);
            // The oldest missing post, if posts arrive in the order of their acknowledgements.
            var lag = behind == 0 ? 0 : Math.Max(0, sample.At - acknowledged[(int)sample.Held]);
            progress.Add(new(sample.At, sample.Held, until, behind, lag, sample.State, sample.Serving, sample.ServerLag));
        }
        return progress;
    }

    /// <param name="progress">Sorted by time. The first may be before the daemon's start.</param>
    /// <param name="acknowledgedAtStart">Posts acknowledged when the daemon started.</param>
    public static CatchUpReading Of(IReadOnlyList<CatchUpProgress> progress, long acknowledgedAtStart)
    {
        var after = progress.Where(s => s.At >= 0).ToArray();
        if (progress.Count == 0 || after.Length == 0)
            return new(0, null, null, null, 0, null);
        var first = progress[0].Held;
        var alive = after.FirstOrDefault(s => s.State == NodeState.Alive)?.At;
        var level = after.FirstOrDefault(s => s.Lag <= CatchUpOptions.Level.TotalSeconds)?.At;
        var idle = progress.LastOrDefault(s => s.Held == first)?.At;
        var end = alive is { } a && level is { } l ? after.First(s => s.At >= Math.Max(a, l)) : after[^1];
        return new(
            Math.Max(0, acknowledgedAtStart - first),
            alive,
            after.FirstOrDefault(s => s.Serving)?.At,
            level,
            end.Held - first,
            level - Math.Max(0, idle ?? 0)
        );
    }
}
