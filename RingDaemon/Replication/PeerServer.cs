using System.Collections.Frozen;
using System.Data.Common;
using System.Diagnostics;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Replication;

/// <summary>Another member's server, of either engine. It uses two connections, one for queries and one for waits, so that a query never
/// waits behind a wait.</summary>
public sealed class PeerServer : IPeerServer
{
    /// <summary>The longest single wait on the peer's server, so that a cancelled wait soon frees its connection.</summary>
    public static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(500);

    private const int DriverSeconds = 2;

    /// <summary>ER_TABLEACCESS_DENIED_ERROR, ER_COLUMNACCESS_DENIED_ERROR, ER_NO_SUCH_TABLE: an older version set up the server.</summary>
    private static readonly FrozenSet<int> MayNotRead = [1142, 1143, 1146];

    /// <summary>The time after which a server that refused to look up rows is asked again. It may have been upgraded.</summary>
    private static readonly TimeSpan AskForRowsAgain = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    private readonly IDialect _dialect;
    private readonly string _schema;
    private readonly Database _questions;
    private readonly Database _waits;
    private string? _origin;
    private long? _rowsDeniedAt;

    /// <param name="engine">The ring's engine.</param>
    /// <param name="server">The address of the peer's server.</param>
    /// <param name="peer">The ring's account Peer.</param>
    /// <param name="schema">The board's schema.</param>
    /// <param name="tls">Encryption and verification of the connection.</param>
    public PeerServer(Engine engine, ServerAddress server, Account peer, string schema, ServerTls tls)
    {
        (_dialect, _schema) = (Dialect.Of(engine), schema);
        _questions = new(server, peer, schema: null, tls, maxThreads: 1, DriverSeconds);
        _waits = new(server, peer, schema: null, tls, maxThreads: 1, DriverSeconds);
    }

    /// <summary>With this, a server of another ring has no position: <see cref="PositionAsync"/> throws. So it is never a source.</summary>
    public RingIdCheck? Ring { get; init; }

    public async Task<PeerPosition> PositionAsync(TimeSpan deadline, CancellationToken cancel = default)
    {
        // Read the purged set first. Both sets only grow, so purged transactions are always in the executed set.
        var position = await _questions.RunAsync(
            connection =>
            {
                if (Ring?.WhyOther(Ring.Read(connection)) is { } other)
                    throw new DatabaseUnavailableException(other);
                var purged = _dialect.Purged(connection, _schema);
                return new PeerPosition(_dialect.Sendable(connection), purged, _dialect.Identity(connection));
            },
            deadline,
            cancel
        );
        _origin = position.Identity.Origin;
        return position;
    }

    /// <remarks>Waits in slices of <see cref="MaxSlice"/>, each in one round trip. If the server does not answer, this fails half a second
    /// after the end of a slice.</remarks>
    public async Task<GtidSet> WaitForAsync(GtidSet position, TimeSpan timeout, CancellationToken cancel = default)
    {
        var since = Stopwatch.GetTimestamp();
        while (true)
        {
            var left = timeout - Stopwatch.GetElapsedTime(since);
            var slice = left < MaxSlice ? left : MaxSlice;
            var executed = await _waits.RunAsync(
                connection => _dialect.WaitAndRead(connection, position, _origin, slice, new(_schema, [])),
                slice + Grace,
                cancel
            );
            if (left <= MaxSlice || executed.Contains(position))
                return executed;
        }
    }

    /// <inheritdoc/>
    public async Task<PeerCopies> CopiesAsync(
        GtidSet position,
        IReadOnlyCollection<RowKey> rows,
        TimeSpan timeout,
        CancellationToken cancel = default
    )
    {
        var slice = timeout < MaxSlice ? timeout : MaxSlice;
        Task<GtidSet> AskAsync(RowLookup lookup) =>
            _waits.RunAsync(connection => _dialect.WaitAndRead(connection, position, _origin, slice, lookup), slice + Grace, cancel);
        if (_rowsDeniedAt is not { } denied || Stopwatch.GetElapsedTime(denied) > AskForRowsAgain)
        {
            try
            {
                var lookup = new RowLookup(_schema, rows);
                return new(await AskAsync(lookup), lookup.Found);
            }
            catch (DbException e) when (MayNotRead.Contains(Database.ErrorNumber(e)))
            {
                _rowsDeniedAt = Stopwatch.GetTimestamp();
            }
        }
        return new(await AskAsync(new(_schema, [])), null);
    }

    public void Dispose()
    {
        _questions.Dispose();
        _waits.Dispose();
    }
}
