using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// What a daemon stores about its own database server. With it, the daemon recognises an old backup, which has fewer transactions, and a
/// server with another identity, even if no other member is reachable.
/// </summary>
/// <param name="Identity">The identity with which it last served.</param>
/// <param name="Written">The number of the last of its own transactions that is known, saved twice a second. It can be slightly too
/// low.</param>
/// <param name="Retired">Earlier origins, the latest last. A server with one of them runs on an old backup.</param>
/// <param name="Log">The end of its binary log at the last check; null if there was none since its data was copied.</param>
public sealed record ServerHistory(ServerIdentity Identity, long Written, IReadOnlyList<string> Retired, LogEnd? Log = null)
{
    /// <summary>More identities than a node has in its lifetime.</summary>
    private const int MaxRetired = 256;

    /// <summary>Up to this position its log can lack rows, because they were copied instead of replicated. The node serves only at or after
    /// this position. Other nodes are told that this part of the log is purged, so that none catches up from it. Null if there is
    /// none.</summary>
    public string? Gaps { get; init; }

    public static ServerHistory First(ServerIdentity identity) => new(identity, 0, []);

    /// <summary>The record for a server that serves with this identity from now on. Its binary log may start again.</summary>
    public ServerHistory Next(ServerIdentity identity) =>
        identity.Origin == Identity.Origin
            ? this with
            {
                Identity = identity,
                Log = null,
            }
            : new(identity, 0, [.. Retired.Append(Identity.Origin).Distinct().TakeLast(MaxRetired)]);
}
