namespace Connect.RingDaemon.Replication;

/// <summary>What an administrator sees on a server that answers but takes no writes.</summary>
public interface IServerSessions
{
    /// <exception cref="Connect.Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    Task<WriteObstacles> ObstaclesAsync(CancellationToken cancel = default);

    /// <summary>Ends MySQL's <c>offline_mode</c>.</summary>
    Task EndOfflineModeAsync(CancellationToken cancel = default);
}

/// <summary>Settings and sessions that can keep posts from being written.</summary>
/// <param name="ReadOnly"><c>read_only</c> is ON.</param>
/// <param name="SuperReadOnly">MySQL's <c>super_read_only</c> is ON.</param>
/// <param name="Offline">MySQL's <c>offline_mode</c> is ON: only administrators can log in.</param>
/// <param name="MaxConnections"><c>max_connections</c>.</param>
/// <param name="Sessions">All sessions of clients.</param>
public sealed record WriteObstacles(
    bool ReadOnly,
    bool SuperReadOnly,
    bool Offline,
    int MaxConnections,
    IReadOnlyList<ServerSession> Sessions
)
{
    /// <summary>The id of a prepared XA transaction, as SQL; null if there is none. It keeps its locks without a session.</summary>
    public string? PreparedTransaction { get; init; }
}

/// <summary>A client's session on a database server.</summary>
/// <param name="Id">Its number, for <c>KILL</c>.</param>
/// <param name="User">The account without its host.</param>
/// <param name="Host">The client's address.</param>
/// <param name="State">What the server says about it, like <c>Waiting for table metadata lock</c>.</param>
/// <param name="Seconds">For how long its statement has been running, or how long ago the last one ended.</param>
/// <param name="Statement">The running statement; null if it is idle.</param>
/// <param name="TransactionSeconds">The age of its open transaction; null if it has none.</param>
/// <param name="LockedRows">The number of rows that the transaction has locked.</param>
public sealed record ServerSession(
    long Id,
    string User,
    string Host,
    string State,
    double Seconds,
    string? Statement,
    double? TransactionSeconds,
    long LockedRows
);
