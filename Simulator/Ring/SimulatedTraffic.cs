using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;

namespace Connect.Simulator.Ring;

/// <summary>Sends the states of a daemon to the simulated load balancer: at once and then regularly, because other daemons may set other
/// states.</summary>
internal sealed class SimulatedTraffic(SimulatedBoards boards) : ITrafficControl
{
    private IReadOnlyDictionary<string, TrafficState>? _wanted;

    public void Want(IReadOnlyDictionary<string, TrafficState> states, View view, bool reserve = false)
    {
        _wanted = states;
        boards.Balance(states);
    }

    public Task TakeOutAsync(string member, CancellationToken cancel)
    {
        boards.TakeOut(member);
        return Task.CompletedTask;
    }

    public async Task RepeatAsync(TimeProvider time)
    {
        while (true)
        {
            await Task.Delay(AgentCore.TickInterval, time);
            if (_wanted is { } wanted)
                boards.Balance(wanted);
        }
    }
}
