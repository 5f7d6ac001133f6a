using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;

namespace Connect.Simulator.Ring;

/// <summary>Asks other simulated daemons whether this one may join. If they refuse, an operator does what the refusal says.</summary>
internal sealed class SimulatedJoinCalls(SimulatedDaemon daemon, NetworkCalls calls, SimulatedRing ring) : IJoinCalls
{
    private static readonly TimeSpan Answer = TimeSpan.FromSeconds(3);

    public async Task<JoinCallResult> AskAsync(string member, JoinRequest request, CancellationToken cancel)
    {
        var other = ring.Daemons.First(d => d.Settings.Daemon.Url == member);
        try
        {
            var reply = await calls.AskAsync(other, Answer, d => d.AnswerAsync(request));
            if (reply.Refusal is not null && request.HoldsRing is null)
                daemon.RenewAfterRefusal();
            return new(reply);
        }
        catch (ResyncException)
        {
            return new(TimedOut: other.Power != Power.Down);
        }
    }
}
