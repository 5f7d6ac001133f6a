using Connect.Node.Database;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>Why a row is on one node and not on another.</summary>
public enum RowFate
{
    /// <summary>Nobody has deleted it, or it was put back. It must be copied.</summary>
    Kept,

    /// <summary>The node that has it has missed its deletion.</summary>
    Deleted,

    /// <summary>It may have been deleted. It must not be copied if it grants a right.</summary>
    Unknown,
}

/// <summary>A node knows that the transaction with this origin and number has deleted a row.</summary>
/// <param name="IsHere">The node has executed the transaction, and has the row nevertheless.</param>
public sealed record SeenDeletion(string Key, string Origin, long Number, bool IsHere = false);

/// <summary>What a node knows about the deletion of some rows.</summary>
/// <param name="Serves">It is in service, so its rows are no old copy.</param>
/// <param name="Executed">The transactions that its rows have gone through.</param>
/// <param name="Unwatched">The transactions that it has not seen in its binary log, or whose deletions it has not kept.</param>
/// <param name="IsCurrent">It has seen all others.</param>
public sealed record Witness(bool Serves, GtidSet Executed, GtidSet Unwatched, bool IsCurrent, IReadOnlyList<SeenDeletion> Deletions)
{
    /// <summary>The rows that it did not have after <see cref="Executed"/>.</summary>
    public IReadOnlyCollection<string> Lacks { get; init; } = [];

    /// <summary>For rows of unknown age, like those of an old dump.</summary>
    public static Witness WithoutHistory(GtidSet none) => new(Serves: false, none, none, IsCurrent: false, []);
}

/// <summary>Decides whether a repair may copy a row (docs/operate/deleted-rows.md). Pure.</summary>
public static class DeletionRule
{
    /// <param name="keys">Rows of one table that the holder has, and another node lacks.</param>
    /// <param name="others">The other nodes that have answered. The node that lacks the rows must be one of them.</param>
    public static ILookup<RowFate, string> Judge(IEnumerable<string> keys, Witness holder, IReadOnlyCollection<Witness> others)
    {
        var seen = others
            .Append(holder)
            .SelectMany(witness => witness.Deletions, (witness, deletion) => deletion with { IsHere = deletion.IsHere && witness.Serves })
            .ToLookup(deletion => deletion.Key, StringComparer.Ordinal);
        // A node that serves gets all transactions, so only a node that comes back can have missed one.
        var unseen = holder.Serves || AreAllWatched(holder, others) ? RowFate.Kept : RowFate.Unknown;
        return keys.ToLookup(key => seen.Contains(key) ? FateOf([.. seen[key]], holder) : unseen);
    }

    /// <summary>The rows that somebody may have deleted outside the log: several nodes that serve lack them, and no more have them. One
    /// node is not enough, or its damaged table would take the passwords from all others.</summary>
    /// <param name="position">That of the holder, which serves, when it had the rows.</param>
    /// <returns>Null if it depends on a node to which rows can still be on their way.</returns>
    public static string[]? LostByOthers(IEnumerable<string> keys, GtidSet position, IEnumerable<Witness> others)
    {
        Witness[] serving = [.. others.Where(witness => witness.Serves)];
        Witness[] current = [.. serving.Where(witness => position.Except(witness.Executed).IsEmpty)];
        string[] lost = [.. keys.Where(key => AreEnough(serving, key))];
        return lost.All(key => AreEnough(current, key)) ? lost : null;

        bool AreEnough(Witness[] asked, string key) =>
            asked.Count(witness => witness.Lacks.Contains(key)) is > 1 and var lacking && 2 * lacking > serving.Length;
    }

    /// <summary>Whether a position has the transaction with this origin and number.</summary>
    public static bool Has(this GtidSet position, string origin, long number) =>
        position[origin].Any(range => range.First <= number && number <= range.Last);

    /// <summary>A deletion is undone if a node has the row after it, as after <c>connect recover</c>.</summary>
    private static RowFate FateOf(SeenDeletion[] seen, Witness holder)
    {
        var undone = seen.Where(deletion => deletion.IsHere).ToArray();
        var open = seen.Where(deletion => !undone.Any(other => IsSame(deletion, other))).ToArray();
        if (open.Length == 0)
            return RowFate.Kept;
        return open.Any(IsNewerThanRow) ? RowFate.Deleted : RowFate.Unknown;

        // A holder that was seeded after the deletion, or had no row to delete, can have got the row after it was put back.
        // One that has the row after its own deletion has got it back, also if it does not serve now.
        bool IsNewerThanRow(SeenDeletion deletion) =>
            !holder.Executed.Has(deletion.Origin, deletion.Number)
            || (
                holder.Deletions.FirstOrDefault(own => IsSame(deletion, own)) is { } executed
                    ? !executed.IsHere
                    : undone.Length == 0 && !holder.Unwatched.Has(deletion.Origin, deletion.Number)
            );
    }

    private static bool IsSame(SeenDeletion a, SeenDeletion b) => (a.Key, a.Origin, a.Number) == (b.Key, b.Origin, b.Number);

    /// <summary>Whether some node would know of a deletion in any transaction that the ring has and the holder lacks.</summary>
    private static bool AreAllWatched(Witness holder, IReadOnlyCollection<Witness> others)
    {
        GtidSet[] ring = [.. others.Where(witness => witness.Serves).Select(witness => witness.Executed)];
        if (ring.Length == 0)
            return false;
        var missed = ring.Aggregate((a, b) => a.Union(b)).Except(holder.Executed);
        return others.Where(w => w.IsCurrent).Aggregate(missed, (left, w) => left.Except(w.Executed.Except(w.Unwatched))).IsEmpty;
    }
}
