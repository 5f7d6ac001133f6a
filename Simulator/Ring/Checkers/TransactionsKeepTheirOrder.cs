using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>A server commits a transaction only after all that its writer had committed before it. Otherwise a reply could precede its
/// topic, and MariaDB would never ask for the earlier transaction again.</summary>
/// <remarks>A server skips transactions with its own id, also those of a clone, and uses its GTIDs again after a reset of its log. Other
/// checkers verify that nothing is lost by that.</remarks>
internal sealed class TransactionsKeepTheirOrder() : Checker("out-of-order")
{
    /// <summary>The writer's log back to its previous transaction, which has its own entry.</summary>
    private readonly Dictionary<Transaction, List<Transaction>> _earlier = [];

    private bool _isExcused;

    public override void Began(Fault fault) => _isExcused |= fault.Kind is FaultKinds.ResetLog or "clone-identity";

    public override void Committing(SimulatedServer server, in Transaction transaction)
    {
        if (_isExcused)
            return;
        if (!_earlier.TryGetValue(transaction, out var earlier))
        {
            _earlier[transaction] = SinceOwnTransaction(server.Disk);
            return;
        }
        foreach (var before in earlier)
            if (!server.Disk.Knows(before) && before.ServerId != server.Identity.ServerId)
                Violated($"{server.Name} committed {transaction.Origin}:{transaction.Number} before {before.Origin}:{before.Number}");
    }

    private static List<Transaction> SinceOwnTransaction(ServerDisk disk)
    {
        var found = new List<Transaction>();
        for (var i = disk.Log.Count - 1; i >= 0; i--)
        {
            found.Add(disk.Log[i]);
            if (disk.Log[i].Origin == disk.Identity.Origin)
                break;
        }
        return found;
    }
}
