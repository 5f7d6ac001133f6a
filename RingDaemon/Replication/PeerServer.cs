using System.Collections.Frozen;
using System.Data.Common;
using System.Diagnostics;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Ring;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>Another member's server, of either engine. It uses two connections, one for queries and one for waits, so that a query never
/// waits behind a wait.</summary>
public sealed class PeerServer : IPeerServer
{
    /// <summary>The longest single wait on the peer's server, so that a cancelled wait soon frees its connection.</summary>
    public static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(500);

    private const int DriverSeconds = 2;

    /// <summary>ER_TABLEACCESS_DENIED_ERROR, ER_COLUMNACCESS_DENIED_ERROR, ER_NO_SUCH_TABLE: a right or a table is missing.</summary>
    private static readonly FrozenSet<int> MayNotRead = [1142, 1143, 1146];

    /// <summary>The time after which a server that refused to look up rows is asked again. It may have been repaired.</summary>
    private static readonly TimeSpan AskForRowsAgain = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    /// <summary>The length of a probe's answer. It fills a jumbo frame of 9,000 bytes, and TCP sends it in one round trip.</summary>
    private const int LongAnswerBytes = 12_000;

    /// <summary>The time for a position, in multiples of the time for a greeting. That takes 2 round trips, a login and the queries take
    /// up to 14, and a lost packet can cost a second.</summary>
    private const int GreetingsPerPosition = 16;

    /// <summary>The most that a slow greeting adds to a deadline.</summary>
    private static readonly TimeSpan MaxForDistance = TimeSpan.FromSeconds(3);

    private readonly IDialect _dialect;
    private readonly Func<int, Database> _connect;
    private readonly string _schema;
    private readonly Database _questions;
    private readonly Database _waits;
    private string? _origin;
    private long? _rowsDeniedAt;
    private DbConnection? _identified;

    /// <param name="engine">The ring's engine.</param>
    /// <param name="server">The address of the peer's server.</param>
    /// <param name="peer">The ring's account Peer.</param>
    /// <param name="schema">The board's schema.</param>
    /// <param name="tls">Encryption and verification of the connection.</param>
    public PeerServer(Engine engine, ServerAddress server, Account peer, string schema, ServerTls tls)
    {
        (_dialect, _schema) = (Dialect.Of(engine), schema);
        _connect = driverSeconds => new(server, peer, schema: null, tls, maxThreads: 1, driverSeconds) { MayRepeat = true };
        _questions = _connect(DriverSeconds);
        _waits = _connect(DriverSeconds);
    }

    /// <summary>With this, a server of another ring has no position: <see cref="PositionAsync"/> throws. So it is never a source.</summary>
    public RingIdCheck? Ring { get; init; }

    /// <summary>With this, a server with another origin is refused. An outdated answer for a name can lead to another member or to this
    /// node, whose data would then count as this peer's copy.</summary>
    public string? ExpectedOrigin { get; init; }

    public async Task<PeerPosition> PositionAsync(TimeSpan deadline, CancellationToken cancel = default)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        // Read the purged set first. Both sets only grow, so purged transactions are always in the executed set.
        var asking = _questions.RunAsync(
            connection =>
            {
                if (Ring?.WhyOther(Ring.Read(connection)) is { } other)
                    throw new DatabaseUnavailableException(other);
                var purged = _dialect.Purged(connection, _schema);
                return new PeerPosition(_dialect.Sendable(connection), purged, Expected(_dialect.Identity(connection)));
            },
            deadline + MaxForDistance,
            over.Token
        );
        var isLate = await Task.WhenAny(asking, DeadlineAsync(deadline, over.Token)) != asking;
        await over.CancelAsync();
        cancel.ThrowIfCancellationRequested();
        if (isLate)
            throw new DatabaseUnavailableException($"{_questions.Server} did not answer within {deadline.TotalMilliseconds:0} ms.");
        var position = await asking;
        _origin = position.Identity.Origin;
        return position;
    }

    /// <inheritdoc/>
    public async Task<(LinkFinding Finding, GtidSet? Executed)> ProbeAsync(TimeSpan deadline, CancellationToken cancel = default)
    {
        var asked = Stopwatch.GetTimestamp();
        var greeting = await GreetingAsync(Task.Delay(deadline, cancel));
        if (greeting != Finding.Up)
            return (greeting == Finding.Silent ? LinkFinding.Silent : LinkFinding.Works, null);
        // A server that greets slowly is busy or far away, so it also logs in slowly.
        var slow = Stopwatch.GetElapsedTime(asked) * GreetingsPerPosition;
        var patience = TimeSpan.FromTicks(Math.Clamp(slow.Ticks, deadline.Ticks, (deadline + MaxForDistance).Ticks));
        using var fresh = _connect((int)patience.TotalSeconds + 2);
        var hasArrived = false;
        GtidSet Ask(DbConnection connection)
        {
            connection.ExecuteScalar<string>($"SELECT REPEAT('x', {LongAnswerBytes})");
            Volatile.Write(ref hasArrived, true);
            return _dialect.Sendable(connection);
        }
        try
        {
            return (LinkFinding.Works, await fresh.RunAsync(Ask, patience, cancel));
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // An error of the server or of its certificate has crossed the link. Only a deadline has no other cause.
            var isLost = e is DatabaseUnavailableException { InnerException: null } && !Volatile.Read(ref hasArrived);
            return (isLost ? LinkFinding.LosesLargePackets : LinkFinding.Works, null);
        }
    }

    /// <summary>Ends at the deadline, or later if a slow greeting shows that the server is far away. So a dead one delays no
    /// failover.</summary>
    private async Task DeadlineAsync(TimeSpan deadline, CancellationToken over)
    {
        var end = Task.Delay(deadline, over);
        await Task.Delay(deadline / 4, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var asked = Stopwatch.GetTimestamp();
        if (!over.IsCancellationRequested && await GreetingAsync(end) == Finding.Up)
            end = Task.WhenAll(end, Task.Delay(Stopwatch.GetElapsedTime(asked) * GreetingsPerPosition, over));
        await end.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Task<Finding> GreetingAsync(Task deadline) =>
        FirstAnswer.FindAsync(_questions.Server.Host, _questions.Server.Port, new MysqlGreeting(), null, TimeProvider.System, deadline);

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
                connection => WaitAndRead(connection, position, slice, new(_schema, [])),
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
            _waits.RunAsync(connection => WaitAndRead(connection, position, slice, lookup), slice + Grace, cancel);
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

    /// <summary>Runs on the one thread of the waits.</summary>
    private GtidSet WaitAndRead(DbConnection connection, GtidSet position, TimeSpan slice, RowLookup rows)
    {
        if (ExpectedOrigin is not null && _identified != connection)
        {
            Expected(_dialect.Identity(connection));
            _identified = connection;
        }
        return _dialect.WaitAndRead(connection, position, _origin, slice, rows);
    }

    private ServerIdentity Expected(ServerIdentity found) =>
        ExpectedOrigin is null || found.Origin == ExpectedOrigin
            ? found
            : throw new DatabaseUnavailableException(
                $"{_questions.Server} leads to a server with the origin {found.Origin}, not {ExpectedOrigin}. Its name may be outdated."
            );
}
