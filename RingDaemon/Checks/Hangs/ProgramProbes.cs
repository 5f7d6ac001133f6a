using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Checks;

/// <summary>Finds the programs of this node that neither answer nor refuse. It asks only those that other checks have found
/// faulty.</summary>
public sealed class ProgramProbes(
    NodeSettings settings,
    OwnServerWatch own,
    RingAgent agent,
    ILoadBalancer balancer,
    ServerSilence sessions,
    StartedServer started
)
{
    private static readonly TimeSpan AnswerTakes = TimeSpan.FromSeconds(2);

    /// <summary>A server that has found its disk full sleeps for a minute before it tries again, and is silent meanwhile.</summary>
    private static readonly TimeSpan AfterFullDisk = TimeSpan.FromMinutes(2);

    private ServerIdentity? _noted;
    private long? _diskFaultAt;

    /// <returns>The silent programs, and whether a lock can be the cause of the database server's silence.</returns>
    public async Task<(NodeProgram[] Silent, bool WaitsForLock)> LookAsync(CancellationToken cancel)
    {
        var (server, board, haproxy) = (ServerAsync(cancel), IsBoardSilentAsync(cancel), IsBalancerSilentAsync(cancel));
        await Task.WhenAll(server, board, haproxy);
        List<NodeProgram> silent = [];
        if (await server != SessionFinding.Answers)
            silent.Add(NodeProgram.Database);
        if (await haproxy)
            silent.Add(NodeProgram.Balancer);
        if (await board)
            silent.Add(NodeProgram.Board);
        return ([.. silent], await server == SessionFinding.Locked);
    }

    private async Task<SessionFinding> ServerAsync(CancellationToken cancel)
    {
        if (own.Disk is not null)
            _diskFaultAt = settings.Clock.GetTimestamp();
        // Each server that returns is asked for its identity again, so a working one costs no reading.
        var identity = own.Identity;
        if (own.FaultBesidesTables is null && ReferenceEquals(identity, _noted))
            return SessionFinding.Answers;
        var process = started.ReadProcess();
        var greeting = await FindAsync(settings.LocalHost, settings.Database.Port, new MysqlGreeting(), cancel);
        if (greeting == Finding.Up && process is not null)
        {
            started.Note(process);
            _noted = identity;
        }
        if (_diskFaultAt is { } at && settings.Clock.GetElapsedTime(at) < AfterFullDisk)
            return SessionFinding.Answers;
        return (own.FaultBesidesTables, greeting) switch
        {
            (not null, Finding.Silent) => SessionFinding.Stuck,
            (not null, Finding.Up) => await sessions.LookAsync(Task.Delay(AnswerTakes, settings.Clock, cancel)),
            _ => SessionFinding.Answers,
        };
    }

    private async Task<bool> IsBoardSilentAsync(CancellationToken cancel)
    {
        if (agent.Report.WebUp)
            return false;
        var web = new Uri(settings.LocalBoardUrl);
        return await FindAsync(web.IdnHost, web.Port, new HttpGreeting(web.Authority, "/health/live"), cancel) == Finding.Silent;
    }

    private async Task<bool> IsBalancerSilentAsync(CancellationToken cancel)
    {
        if (!settings.LoadBalancer.PerNode)
            return false;
        try
        {
            await balancer.StatesAsync(cancel);
            return false;
        }
        catch (LoadBalancerException e)
        {
            // The runtime socket takes only a few clients. A working HAProxy closes its port for members at once, because this is no TLS.
            var request = new HttpGreeting(settings.LocalHost, "/");
            return !e.HasEnded && await FindAsync(settings.LocalHost, settings.LoadBalancer.BoardPort, request, cancel) == Finding.Silent;
        }
    }

    private Task<Finding> FindAsync(string host, int port, IGreeting greeting, CancellationToken cancel) =>
        FirstAnswer.FindAsync(host, port, greeting, trust: null, settings.Clock, Task.Delay(AnswerTakes, settings.Clock, cancel));
}
