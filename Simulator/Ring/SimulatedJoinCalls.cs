using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;

namespace Connect.Simulator.Ring;

/// <summary>Asks other simulated daemons whether this one may join. If they refuse, an operator does what the refusal says.</summary>
internal sealed class SimulatedJoinCalls(SimulatedDaemon daemon, NetworkCalls calls, SimulatedRing ring) : IJoinCalls
{
    private static readonly TimeSpan Answer = TimeSpan.FromSeconds(3);

    /// <summary>Members refuse a node whose clock differs by more.</summary>
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(30);

    public async Task<JoinCallResult> AskAsync(string member, JoinRequest request, CancellationToken cancel)
    {
        var other = ring.Daemons.First(d => d.Settings.Daemon.Url == member);
        try
        {
            var reply = await calls.AskAsync(other, Answer, d => d.AnswerAsync(request));
            if (reply.Refusal is not null && request.HoldsRing is null)
            {
                SetClockLike(other);
                daemon.RenewAfterRefusal();
            }
            return new(reply);
        }
        catch (ResyncException)
        {
            return new(TimedOut: other.Power != Power.Down);
        }
    }

    /// <summary>The ring can use a wrong time, if most of its clocks were wrong.</summary>
    private void SetClockLike(SimulatedDaemon member)
    {
        var off = DateTimeOffset.FromUnixTimeMilliseconds(member.Gossip.UnixMilliseconds) - ring.World.WallClock;
        if ((off - daemon.Gossip.ClockIsOff).Duration() > ClockTolerance)
            daemon.Gossip.ClockIsOff = off;
    }
}
