using Connect.Node.Database;

namespace Connect.Node.Ring;

/// <summary>Asks a daemon to wait until other nodes have a write. The answer is an <see cref="AckResult"/>.</summary>
/// <param name="Position">A position of this node's server that includes the write.</param>
/// <param name="Level"><c>local</c>, <c>one</c>, <c>zone</c> or <c>all</c>.</param>
/// <param name="Rows">The rows that a copy must have: one of each transaction.</param>
/// <param name="OtherZone">Turns <c>one</c> into <c>zone</c>.</param>
public sealed record AckCall(
    string Position,
    string Level,
    int WaitMilliseconds,
    IReadOnlyList<RowKey>? Rows = null,
    bool OtherZone = false
);
