using Connect.Node.Ring;
using Connect.RingDaemon.Health.Heartbeats;

namespace Connect.RingDaemon.Api;

/// <summary>Receives the heartbeat reports of this node's board.</summary>
public static class HeartbeatEndpoints
{
    public static void MapHeartbeats(this IEndpointRouteBuilder v1) =>
        v1.MapPost("/heartbeats", (BoardHeartbeats heartbeats, HeartbeatReport report) =>
        {
            heartbeats.Receive(report);
            return new HeartbeatsReceived(true);
        });

    /// <param name="Received">Always true.</param>
    internal sealed record HeartbeatsReceived(bool Received);
}
