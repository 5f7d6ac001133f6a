using Connect.Node.Database;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>
/// Decides whether this node accepts writes. A node that is catching up, leaving, or has lost transactions must not: its rows could stay on
/// this node only, or reuse transaction numbers that other nodes have already seen.
/// </summary>
public interface IWriteState
{
    /// <summary>Why writes are refused, as a message for the user; null if they are accepted.</summary>
    string? Closed { get; }

    /// <summary>
    /// Why the node is read-only for a longer time: it is in the minority of a partition. A message for the user; null if it is not
    /// read-only.
    /// </summary>
    string? WhyOnlyRead => null;

    /// <summary>The last schema step that all members had run when writes were last allowed, at least <see cref="BoardSchema.Floor"/>.
    /// Nothing may be written that needs a later one. It stays when the daemon falls silent, so a write that has begun loses no
    /// rows.</summary>
    int LastSchemaStep => BoardSchema.Floor;

    /// <summary>No member is down or on the other side of a partition, as far as the daemon knows.</summary>
    bool ReachesAll => false;
}
