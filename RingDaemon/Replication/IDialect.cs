using System.Data.Common;
using Connect.Node.Database;

namespace Connect.RingDaemon.Replication;

/// <summary>Queries that differ between the engines. They are synchronous, run on a connection of <see cref="Database"/>, change nothing,
/// and are allowed for the account <c>Peer</c>.</summary>
internal interface IDialect
{
    ServerIdentity Identity(DbConnection connection);

    /// <summary>All transactions that the server has executed.</summary>
    GtidSet Executed(DbConnection connection);

    /// <summary>As <see cref="Executed"/>, but without own transactions that the binary log no longer knows. So other nodes see that the
    /// log was reset, even before the server's own daemon does.</summary>
    GtidSet Sendable(DbConnection connection) => Executed(connection);

    /// <summary>Executed transactions that the server can no longer send, because their binary logs were purged.</summary>
    GtidSet Purged(DbConnection connection, string schema);

    /// <summary>The GTIDs of all earlier logs, as written at the beginning of this one.</summary>
    string? LogStart(DbConnection connection, string log);

    /// <summary>Seconds after which the server purges binary logs; 0 for never.</summary>
    uint KeepsSeconds(DbConnection connection);

    /// <summary>Waits for at most <paramref name="timeout"/> until <paramref name="position"/> is committed, then reads the position that
    /// is committed and durable. One round trip.</summary>
    /// <param name="connection">A connection to the server.</param>
    /// <param name="position">The position to wait for.</param>
    /// <param name="ownOrigin">The server's own origin, if known. It does not wait for its own transactions.</param>
    /// <param name="timeout">At least 1 ms.</param>
    /// <param name="rows">Rows to look up after the position was read, when all rows up to it are visible.</param>
    GtidSet WaitAndRead(DbConnection connection, GtidSet position, string? ownOrigin, TimeSpan timeout, RowLookup rows);

    /// <summary>InnoDB's counters of changed rows, of one table or (null) of all. Needs the account Daemon.</summary>
    ModificationCounters Counters(DbConnection connection, string schema, string? table);
}
