using System.Data.Common;
using Connect.Node.Database;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>Lets a node leave only when no data is lost by it.</summary>
public sealed class Departure(
    IReplicationServer own,
    Peers peers,
    IMembership membership,
    OperatorRequestStore requests,
    IAudit audit,
    TimeProvider time
)
{
    private static readonly TimeSpan PositionTimeout = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Longer than a call to the own server takes. The node has left even if its server does not answer.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _gone = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when <see cref="LeaveAsync"/> has ended, also if the own server did not stop replicating.</summary>
    public Task Gone => _gone.Task;

    /// <summary>Whether another member has executed everything that this server has. True also if there is no other member.</summary>
    /// <param name="log">Where the own log ended at the last check; null if that is unknown.</param>
    public async Task<bool> IsHeldElsewhereAsync(IReadOnlyList<Member> others, LogEnd? log, CancellationToken cancel)
    {
        if (others.Count == 0)
            return true;
        var position = await own.PositionAsync(cancel);
        // After a reset of the log, the position leaves out rows. The next check of the server starts a resync, which sends them.
        if (log is not null && (await own.LogEndAsync(cancel)).IsBefore(log))
        {
            await Task.Delay(PositionTimeout, time, cancel); // the caller asks again at once
            return false;
        }
        var waits = others.Select(m => peers[m].WaitForAsync(position, PositionTimeout, cancel)).ToArray();
        foreach (var wait in waits)
        {
            try
            {
                if ((await wait).Contains(position))
                    return true;
            }
            catch (Exception e) when (e is DatabaseUnavailableException or DbException)
            {
                // This member cannot answer. Another one may.
            }
        }
        return false;
    }

    /// <summary>
    /// Leaves the ring permanently. This is saved first, so that a daemon that is restarted meanwhile does not join again.
    /// </summary>
    public async Task LeaveAsync()
    {
        requests.Set(requests.Current with { HasLeft = true });
        try
        {
            await membership.LeaveAsync(LeaveTimeout);
            audit.Add(
                "leave",
                "requested by an operator; another member has all data of this node",
                $"left; {await StopReplicatingAsync()}"
            );
        }
        finally
        {
            // The node has left, even if its own server reported an error.
            _gone.TrySetResult();
        }
    }

    /// <summary>The ring already continues without this node, so an error does not matter to it. But an operator must know that the server
    /// still replicates.</summary>
    private async Task<string> StopReplicatingAsync()
    {
        try
        {
            await own.StopAsync(CancellationToken.None).WaitAsync(StopTimeout, time);
            return "replication stopped";
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
        {
            return $"its database server did not stop replicating ({e.Message}). Stop that server";
        }
    }
}
