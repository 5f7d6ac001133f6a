using Connect.Node.Database;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>A set of rows that are inserted together or not at all.</summary>
/// <param name="Rows">Creates the rows. The writer passes the source of ids. It calls it for its check, and again for the real ids.</param>
/// <param name="UniqueValue">A value that must not exist on this node yet; null if there is none.</param>
public sealed record Write(Func<Func<Guid>, IReadOnlyList<NewRow>> Rows, UniqueValue? UniqueValue = null)
{
    private static readonly Actor Writer = Actor.OfJob("writer");

    /// <summary>Who causes it. The writer takes it from <see cref="ActorScope"/>. Only its own notes on ids keep this value.</summary>
    public Actor Actor { get; internal init; } = Writer;

    /// <summary>Waits for all nodes that are alive, so that the next request sees it on any of them.</summary>
    public bool Everywhere { get; init; }

    /// <summary>A valid id that all new ids must follow. The writer itself finds the rows with the keys of the new ones.</summary>
    public Guid After { get; init; }

    /// <summary>Stored rows from this id on do not count, so the new ones need not follow them.</summary>
    public Guid Below { get; init; } = ValidId.Last;

    /// <summary>A write without rows waits until other nodes have all that this node has. A request that finds its change made needs it,
    /// because the copies of the first request can still be pending.</summary>
    public static Write Nothing { get; } = new(_ => []);

    /// <summary>Writes nothing, but waits until other nodes have an existing row, as for a new one. A repeated request needs it.</summary>
    /// <param name="table">A constant, never input.</param>
    /// <param name="id">The id of the row.</param>
    public static Write Again(string table, Guid id) => new(_ => [], new UniqueValue(table, "id", Uuid7.ToBytes(id)));
}

/// <summary>
/// A value that only one row should have. The node's only writer checks it, so two requests on one node cannot both succeed. Requests on
/// two sides of a partition can; then readers use the row with the lower id.
/// </summary>
/// <param name="Table">The table: a constant, never input.</param>
/// <param name="Column">An indexed column: a constant, never input.</param>
/// <param name="Value">A string or bytes.</param>
public sealed record UniqueValue(string Table, string Column, object Value)
{
    /// <summary>The value as text, for comparisons. Bytes are hexadecimal.</summary>
    public string Key => Value is byte[] bytes ? Convert.ToHexString(bytes) : (string)Value;
}

/// <summary>The result of a write.</summary>
/// <param name="Ids">The ids of the new rows, in the order of their creation; empty if <paramref name="Existing"/> is set.</param>
/// <param name="Existing">The existing row with the unique value; nothing was written then.</param>
/// <param name="Position">A replication position of this node's server that includes the write.</param>
/// <param name="Copies">The number of other nodes known to have it.</param>
/// <param name="Satisfied">True if the required number of copies exists; false while a copy is pending.</param>
public sealed record WriteResult(IReadOnlyList<Guid> Ids, Guid? Existing, string Position, int Copies, bool Satisfied)
{
    /// <summary>Nothing had to be written, because everything is already as requested.</summary>
    public static readonly WriteResult Unchanged = new([], null, "", 0, true);
}
