using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// A node that begins to serve must have everything that each serving node had when it began to catch up. Only nodes count that it knew to
/// be serving and could reach all the time. A node that broken links keep out of its ring at its last comparison does not count, because
/// no other node of that ring gets its posts either.
/// </summary>
internal sealed class NodesCatchUpBeforeServing(SimulatedRing ring) : Checker("served-too-early")
{
    private readonly Dictionary<string, Dictionary<SimulatedDaemon, RowSet>> _goals = new(StringComparer.Ordinal);
    private readonly HashSet<string> _serving = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IReadOnlyCollection<string>> _apart = new(StringComparer.Ordinal);
    private readonly Dictionary<int, Transaction> _inserts = [];

    /// <summary>The origins of servers whose binary logs were reset. Until their resync, GTIDs do not show what they have.</summary>
    private readonly HashSet<string> _reset = new(StringComparer.Ordinal);

    public override void Began(Fault fault)
    {
        if (fault.Kind == FaultKinds.ResetLog)
            _reset.Add(ring[fault.Node].Server.Identity.Origin);
        ForgetUnreachable();
    }

    public override void Ended(Fault fault) => ForgetUnreachable();

    public override void ServerStarted(SimulatedDaemon daemon)
    {
        if (!_serving.Contains(daemon.Name))
            _goals[daemon.Name] = Goal(daemon);
    }

    public override void Compared(SimulatedDaemon daemon, IReadOnlyCollection<string> apart) => _apart[daemon.Name] = apart;

    public override void Committed(SimulatedServer server, in Transaction transaction, bool isNew) =>
        _inserts.TryAdd(transaction.Row, transaction);

    public override void Serves(SimulatedDaemon daemon, bool serving)
    {
        if (!serving)
        {
            _serving.Remove(daemon.Name);
            foreach (var goals in _goals.Values)
                goals.Remove(daemon);
            _goals[daemon.Name] = Goal(daemon);
            return;
        }
        _serving.Add(daemon.Name);
        ForgetUnreachable();
        if (!_goals.Remove(daemon.Name, out var goal))
            return;
        var apart = _apart.GetValueOrDefault(daemon.Name) ?? [];
        foreach (var (other, rows) in goal.Where(g => !apart.Contains(g.Key.Name)))
        {
            int[] lacking = [.. rows.Except(daemon.Server.Disk.Rows).Where(row => IsDemanded(row, daemon.Server.Disk, other.Server.Disk))];
            if (!_reset.Contains(other.Server.Identity.Origin) && Sees(daemon, other) && lacking.Length > 0)
                Violated(
                    $"{daemon.Name} serves, and lacks the posts {string.Join(", ", lacking.Take(5))}, "
                        + $"which {other.Name} held when it began to catch up; "
                        + $"it is at [{daemon.Server.Executed}], {other.Name} at [{other.Server.Executed}]"
                );
        }
    }

    /// <summary>Replication cannot bring a row that was skipped in a reset log, or that the other node has only from a repair. The nodes
    /// that serve get it only from their next comparison too.</summary>
    private bool IsDemanded(int row, ServerDisk own, ServerDisk other) =>
        !ring.Deleted.Contains(row)
        && !ring.Skipped.Contains(row)
        && (!ring.CopiedByRepair.Contains(row) || other.Log.Any(t => t.Row == row) || IsBehind(own, other, _inserts[row]));

    /// <summary>A GTID that both know says nothing about the row: servers with one identity use it for two transactions.</summary>
    private static bool IsBehind(ServerDisk own, ServerDisk other, Transaction insert) => other.Knows(insert) && !own.Knows(insert);

    private Dictionary<SimulatedDaemon, RowSet> Goal(SimulatedDaemon daemon) =>
        ring
            .Present.Where(o =>
                o != daemon
                && !_reset.Contains(o.Server.Identity.Origin)
                && _serving.Contains(o.Name)
                && Reaches(daemon, o)
                && Sees(daemon, o)
            )
            .ToDictionary(o => o, o => o.Server.Disk.Rows.Copy());

    private void ForgetUnreachable()
    {
        foreach (var (name, goals) in _goals)
        foreach (var other in goals.Keys.Where(o => !Reaches(ring[name], o)).ToArray())
            goals.Remove(other);
    }

    private static bool Sees(SimulatedDaemon daemon, SimulatedDaemon other) =>
        daemon.Gossip.Core?.View.Find(other.Name) is { HasServer: true, Facts.Phase: Phase.Serving };

    private bool Reaches(SimulatedDaemon one, SimulatedDaemon other) =>
        one.Server.Power == Power.On
        && other.Server.Power == Power.On
        && other.Power == Power.On
        && ring.World.CarriesRows(one.Name, other.Name);
}
