using Connect.Node.Database;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Convergence;

/// <summary>A member's rows with certain keys.</summary>
/// <param name="Reached">Whether the member had executed the requested position. If so, missing rows are not on their way.</param>
public sealed record SeenRows(bool Reached, IReadOnlyList<TableRows.KeyDigest> Rows);

/// <summary>Reads single rows of this node after it has executed a given position.</summary>
public sealed class RowReader(TableRows rows, TextErasure erasing, IReplicationServer server)
{
    /// <summary>The longest wait for the position.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    /// <param name="table">A replicated table.</param>
    /// <param name="keys">The keys, each with 32 hexadecimal digits.</param>
    /// <param name="position">The position that must be executed first.</param>
    /// <param name="wait">The time limit for that, at most <see cref="MaxWait"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<SeenRows> LookAsync(
        string table,
        IReadOnlyCollection<string> keys,
        GtidSet position,
        TimeSpan wait,
        CancellationToken cancel
    )
    {
        var reached = await server.WaitForAsync(position, wait < MaxWait ? wait : MaxWait, cancel);
        // First apply new decisions to erase. Otherwise these rows would differ from those of members that already did.
        await erasing.RunAsync(cancel);
        await rows.DeleteRemovedAsync(table, cancel);
        return new(reached, await rows.KeysAsync(table, keys, cancel));
    }
}
