using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Replication;

/// <summary>The identity of a server. A server whose data was rebuilt gets a new id and a new origin.</summary>
/// <param name="Version">Like <c>MariaDB 10.11.19</c> or <c>MySQL 9.7.4</c>.</param>
/// <param name="Origin">The server UUID or domain in the GTIDs of its own transactions.</param>
public sealed record ServerIdentity(Engine Engine, string Version, uint ServerId, string Origin)
{
    /// <summary>Ignores the version, because an upgrade does not change the identity.</summary>
    public bool IsSameAs(ServerIdentity other) => ServerId == other.ServerId && Origin == other.Origin;

    /// <summary>The last schema step that it has run (<see cref="BoardSchema.Steps"/>). Of other nodes' servers it is not read.</summary>
    public int SchemaStep { get; init; } = 1;
}

/// <summary>Which changes a server applies from its source.</summary>
public enum ReplicationFilter
{
    Everything,

    /// <summary>The board's tables, and accounts with their rights. Other schemas are ignored, because this server could not apply a change
    /// of one.</summary>
    BoardAndAccounts,

    /// <summary>Only the board's tables, to get past a change of accounts that this server cannot apply.</summary>
    BoardOnly,
}

/// <summary>The state of a server's replication.</summary>
/// <param name="Source">The address of its source, or null.</param>
/// <param name="Receiving">The receiver (I/O thread) is connected to its source.</param>
/// <param name="Connecting">The receiver runs and tries to connect.</param>
/// <param name="Applying">The applier (SQL thread) runs.</param>
/// <param name="LagSeconds">How far the applier is behind, in seconds; null when unknown.</param>
/// <param name="LastError">The last error of either, or null.</param>
/// <param name="LastErrorNumber">Its number; 0 if none.</param>
public sealed record ReplicaStatus(
    ServerAddress? Source,
    bool Receiving,
    bool Connecting,
    bool Applying,
    double? LagSeconds,
    string? LastError,
    int LastErrorNumber
)
{
    public static ReplicaStatus None { get; } = new(null, false, false, false, null, null, 0);

    /// <summary>Why the server cannot apply a transaction from its source, in its own words; null if it can.</summary>
    public string? CannotApply { get; init; }

    public ReplicationFilter Filter { get; init; }

    /// <summary>Options that skip or delay changes of other nodes, like <c>SQL_Delay = 600</c>; null if there are none. The daemon sets
    /// none of them, and they stay when the source changes.</summary>
    public string? Restrictions { get; init; }

    /// <summary>The complete transactions that the receiver has got, as the text of a <see cref="GtidSet"/>; null if unknown.</summary>
    public string? Received { get; init; }

    /// <summary>The receiver's place in the source's logs, also within a transaction. A later place sorts later.</summary>
    public string ReadUpTo { get; init; } = "";

    /// <summary>The applier waits for a lock or for the other channel, so it cannot be stopped now. Only a second channel has it.</summary>
    public bool IsHeldUp { get; init; }

    /// <summary>Whether the server receives and applies transactions.</summary>
    public bool Running => Receiving && Applying;
}

/// <param name="Purged">Executed transactions that the server can no longer send to a replica, because their logs were purged.</param>
/// <param name="KeepsSeconds">Seconds after which logs are purged; 0 for never.</param>
public sealed record OwnLogs(GtidSet Purged, uint KeepsSeconds)
{
    /// <summary>The short form that is sent to other members (<see cref="RetentionFloor"/>).</summary>
    public string? Floor { get; } = RetentionFloor.Of(Purged);
}

/// <summary>A wrong setting of the server that endangers the ring.</summary>
/// <param name="Variable">Its name.</param>
/// <param name="Found">Its value.</param>
/// <param name="Wanted">A description of the right values.</param>
/// <param name="Why">The consequence.</param>
/// <param name="Sql">What repairs it while the server runs; null if only a restart with the right option file does.</param>
public sealed record SettingFault(string Variable, string Found, string Wanted, string Why, string? Sql)
{
    /// <summary>The server can be used nevertheless.</summary>
    public bool IsMinor { get; init; }

    /// <summary>Everything works, only more slowly.</summary>
    public bool OnlyCostsTime { get; init; }

    /// <summary>No node can connect any more. Connections that are open still work.</summary>
    public bool KeepsNodesOut => Variable == RequiredSettings.SecureTransport;

    /// <summary>A session keeps the value that it got when it was opened.</summary>
    public bool IsKeptBySessions { get; init; }

    /// <summary>The reason without the fix.</summary>
    public string Reason => $"{Variable} is {Found}, but must be {Wanted}: {Why}";

    public override string ToString() => $"{Reason}; {Sql ?? "set it in the option file and restart the server"}";
}

/// <summary>This node's own database server. There is one implementation for MySQL and one for MariaDB. Every call ends within its
/// deadline, two seconds by default.</summary>
/// <remarks>Errors are <see cref="DatabaseUnavailableException"/> if the server is unreachable or too slow, or the server's own <see
/// cref="System.Data.Common.DbException"/>.</remarks>
public interface IReplicationServer
{
    Task<ServerIdentity> IdentityAsync(CancellationToken cancel = default);

    /// <summary>All transactions that this server has executed, including its own.</summary>
    Task<GtidSet> PositionAsync(CancellationToken cancel = default);

    /// <summary>The purged transactions, and how long binary logs are kept.</summary>
    Task<OwnLogs> LogsAsync(CancellationToken cancel = default);

    Task<ReplicaStatus> StatusAsync(CancellationToken cancel = default);

    /// <summary>The current end of the binary log.</summary>
    Task<LogEnd> LogEndAsync(CancellationToken cancel = default);

    /// <summary>Both together, which costs less than two calls.</summary>
    async Task<(ReplicaStatus Status, LogEnd End)> LookAsync(CancellationToken cancel = default) =>
        (await StatusAsync(cancel), await LogEndAsync(cancel));

    /// <summary>Does the first step of <see cref="PointAtAsync"/> early, while <paramref name="candidate"/> is being checked: stops the
    /// receiver if it has lost its connection to another source. Replication that works is not touched.</summary>
    Task PrepareChangeAsync(ServerAddress candidate, CancellationToken cancel = default) => Task.CompletedTask;

    /// <summary>Replicates from <paramref name="source"/>, starting at the current position. Transactions already received from the old
    /// source are applied first, for at most <paramref name="applyReceived"/>. Returns when replication is started; <see
    /// cref="StatusAsync"/> reports whether it works.</summary>
    /// <param name="lacking">The number of transactions that this server lacks. With many, it may use more applier threads.</param>
    Task PointAtAsync(
        ServerAddress source,
        Account replication,
        ServerTls tls,
        TimeSpan applyReceived,
        long lacking = 0,
        CancellationToken cancel = default
    );

    /// <summary>Changes what is applied, removes all <see cref="ReplicaStatus.Restrictions"/>, and starts replication again if there is a
    /// source.</summary>
    Task FilterAsync(ReplicationFilter filter, CancellationToken cancel = default);

    /// <summary>Stops replication and removes the source. The position is kept.</summary>
    Task StopAsync(CancellationToken cancel = default);

    /// <summary>Allows or forbids the board to write (<c>read_only</c>). A server starts read-only. Replication and the daemon can always
    /// write.</summary>
    Task OpenAsync(bool open, CancellationToken cancel = default);

    /// <summary>Resets the binary log and sets the position to <paramref name="position"/>. Only for a server that is known to have at
    /// least the rows of that position. Afterwards it has no source.</summary>
    Task AdoptAsync(GtidSet position, CancellationToken cancel = default);

    /// <summary>Waits until this server has executed all of <paramref name="position"/>.</summary>
    /// <returns>False if <paramref name="timeout"/> passed first.</returns>
    Task<bool> WaitForAsync(GtidSet position, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>Compares the server's settings with those that a ring needs. Empty if all are right.</summary>
    Task<IReadOnlyList<SettingFault>> CheckSettingsAsync(CancellationToken cancel = default);
}

/// <summary>Another member's database server, read with the account <see cref="DatabaseAccounts.Peer"/>, which has the fewest rights. It is
/// never changed.</summary>
public interface IPeerServer : IDisposable
{
    /// <summary>The executed and purged sets, read together. A server that is far away gets more time than the deadline.</summary>
    Task<PeerPosition> PositionAsync(TimeSpan deadline, CancellationToken cancel = default);

    /// <summary>Logs in on a new connection, and asks for an answer that fills the largest packets. Errors do not throw.</summary>
    /// <returns>The executed set only if the server has answered.</returns>
    Task<(LinkFinding Finding, GtidSet? Executed)> ProbeAsync(TimeSpan deadline, CancellationToken cancel = default);

    /// <summary>Waits until the peer has executed <paramref name="position"/> or <paramref name="timeout"/> has passed, and returns its
    /// executed set. One answer covers all older writes too.</summary>
    Task<GtidSet> WaitForAsync(GtidSet position, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>Waits like <see cref="WaitForAsync"/>, in one round trip, and also returns which of the rows the peer has. The position
    /// alone is no proof, because somebody may have reset the binary log it refers to.</summary>
    /// <param name="position">The position to wait for.</param>
    /// <param name="rows">Rows of transactions that the peer may have executed by then.</param>
    /// <param name="timeout">At most <see cref="PeerServer.MaxSlice"/>; longer values are shortened.</param>
    /// <param name="cancel">Ends the wait early.</param>
    Task<PeerCopies> CopiesAsync(GtidSet position, IReadOnlyCollection<RowKey> rows, TimeSpan timeout, CancellationToken cancel = default);
}

/// <param name="Executed">The transactions that the peer has executed.</param>
/// <param name="Rows">The ids of the requested rows that it has; null if it does not let this node read them.</param>
public sealed record PeerCopies(GtidSet Executed, IReadOnlySet<Guid>? Rows);

/// <param name="Executed">The transactions that the peer has executed.</param>
/// <param name="Purged">The transactions that it can no longer send.</param>
/// <param name="Identity">The identity of the server.</param>
public sealed record PeerPosition(GtidSet Executed, GtidSet Purged, ServerIdentity Identity);
