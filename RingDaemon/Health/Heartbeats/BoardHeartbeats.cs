using Connect.Node.Ring;

namespace Connect.RingDaemon.Health.Heartbeats;

/// <summary>The last heartbeat report of this node's board.</summary>
public sealed class BoardHeartbeats(TimeProvider time)
{
    /// <summary>After this time without a report the board has stopped. A heartbeat takes at most 2.5 s.</summary>
    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(10);

    private volatile Received? _last;

    /// <summary>Null if the board sends no reports.</summary>
    public HeartbeatReport? Current =>
        _last is { } last && time.GetElapsedTime(last.At) is var age && age < ValidFor
            ? last.Report with
            {
                AgeSeconds = last.Report.AgeSeconds + age.TotalSeconds,
            }
            : null;

    public void Receive(HeartbeatReport report) => _last = new(report, time.GetTimestamp());

    private sealed record Received(HeartbeatReport Report, long At);
}
