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

    /// <summary>The last schema step that all members have run, and 1 if that is not known. Nothing may be written that needs a later
    /// one.</summary>
    int SchemaStep => 1;

    /// <summary>As <see cref="SchemaStep"/>, but from the last time when writes were allowed. So a write that has begun loses no rows when
    /// the daemon falls silent.</summary>
    int LastSchemaStep => SchemaStep;

    /// <summary>No member is down or on the other side of a partition, as far as the daemon knows.</summary>
    bool ReachesAll => false;

    /// <summary>All members hide private places. If not, nothing can be made private, because the others would show it.</summary>
    bool HidesPrivatePlaces => LastSchemaStep >= BoardSchema.PrivatePlacesStep;
}
