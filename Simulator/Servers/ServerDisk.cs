using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Simulator.Servers;

/// <summary>
/// The data of a server that survives a crash: its identity, its rows, its position, and its binary logs that were not purged. Relay logs
/// are not included, because both engines discard them at the start (relay_log_recovery) and receive the transactions again.
/// </summary>
internal sealed class ServerDisk
{
    private readonly List<Transaction> _log = [];
    private readonly SortedDictionary<string, OriginNumbers> _known = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, OriginNumbers> _purged = new(StringComparer.Ordinal);
    private ServerDisk? _seed;
    private long? _written;
    private GtidSet? _executed;

    public ServerDisk(ServerIdentity identity) => Identity = identity;

    public ServerIdentity Identity { get; }

    /// <summary>The binary log, the oldest entry first. Purged entries keep their indices.</summary>
    public IReadOnlyList<Transaction> Log => _log;

    /// <summary>Tells a log that began again from the earlier one. A copy of the disk has the same.</summary>
    public Guid LogId { get; private init; } = Guid.NewGuid();

    /// <summary>The index of the oldest entry of <see cref="Log"/> that was not purged.</summary>
    public int LogBegins { get; private set; }

    /// <summary>The rows in its tables.</summary>
    public RowSet Rows { get; } = new();

    /// <summary>All executed transactions.</summary>
    public GtidSet Executed => _executed ??= SetOf(_known);

    /// <summary>The position that other nodes read: after a reset of the log, without the own transactions from before.</summary>
    public GtidSet Sendable
    {
        get
        {
            if (_written is not { } written)
                return Executed;
            var others = Executed.Except(Executed.Only(Identity.Origin));
            return written == 0 ? others : others.Union(GtidSet.Of(Identity.Engine, [new(Identity.Origin, [new(1, written)])]));
        }
    }

    /// <summary>Executed transactions that it can no longer send.</summary>
    public GtidSet Purged => SetOf(_purged);

    /// <summary>Somebody has reset its log, and no resync has replaced that log yet.</summary>
    public bool IsReset { get; private init; }

    /// <summary>The end of the binary log, counted in transactions instead of bytes, including purged ones. On MariaDB, only a log that
    /// was reset by hand is in its first file.</summary>
    public LogEnd LogEnd =>
        Identity.Engine == Engine.MySQL
            ? new(1, _log.Count, NextNumber - 1, FromFirst: LogEnd.CountFromFirst(Executed))
            : new(IsReset ? 1 : 2, _log.Count, NextNumber - 1);

    /// <summary>The number of its next own transaction.</summary>
    public long NextNumber => (_written ?? LastOf(Identity.Origin)) + 1;

    public bool Knows(in Transaction transaction) =>
        _known.TryGetValue(transaction.Origin, out var numbers) && numbers.Contains(transaction.Number);

    public long LastOf(string origin) => _known.TryGetValue(origin, out var numbers) ? numbers.Last : 0;

    /// <summary>Writes the row and its GTID together, as both engines do. An existing row is not changed.</summary>
    /// <returns>True if the row is new.</returns>
    public bool Commit(in Transaction transaction)
    {
        _log.Add(transaction);
        if (_written is not null && transaction.Origin == Identity.Origin)
            _written = transaction.Number;
        Numbers(_known, transaction.Origin).Add(transaction.Number);
        _executed = null;
        if (!transaction.Deletes)
            return Rows.Add(transaction.Row);
        Rows.Remove(transaction.Row);
        return false;
    }

    /// <summary>Purges the log before this entry.</summary>
    public void Purge(int before)
    {
        for (; LogBegins < Math.Min(before, _log.Count); LogBegins++)
            Numbers(_purged, _log[LogBegins].Origin).Add(_log[LogBegins].Number);
    }

    /// <summary>The data folder is new and must be filled from the ring.</summary>
    public bool IsFresh { get; init; }

    /// <summary>Adds rows without the binary log.</summary>
    public void Add(ServerDisk from) => Rows.Add(from.Rows);

    /// <summary>Returns a disk with the same rows, this position, and an empty binary log.</summary>
    public ServerDisk StandingAt(GtidSet position)
    {
        var seed = new ServerDisk(Identity);
        seed.Rows.Add(Rows);
        foreach (var origin in position.Origins)
        {
            foreach (var range in position[origin])
                seed.Numbers(seed._known, origin).Add(range);
        }
        return Begin(Identity, seed);
    }

    /// <summary>
    /// Returns the disk after RESET MASTER: the same rows, an empty binary log, and own transactions that start at 1 again. MariaDB keeps
    /// its position, with own transactions that came back around the ring. MySQL has an empty position.
    /// </summary>
    public ServerDisk WithLogReset()
    {
        var disk = new ServerDisk(Identity)
        {
            _written = 0,
            IsReset = true,
            IsFresh = IsFresh,
        };
        if (Identity.Engine == Engine.MariaDB)
            disk.Fill(this);
        else
            disk.Rows.Add(Rows);
        return disk;
    }

    /// <summary>Returns a copy with another identity.</summary>
    public ServerDisk As(ServerIdentity identity)
    {
        var copy = new ServerDisk(identity)
        {
            _seed = _seed,
            LogId = LogId,
            _written = identity.Origin == Identity.Origin ? _written : null,
            LogBegins = LogBegins,
            IsFresh = IsFresh,
            IsReset = IsReset,
        };
        copy._log.AddRange(_log);
        copy.Fill(this);
        foreach (var (origin, numbers) in _purged)
            copy._purged[origin] = numbers.Copy();
        return copy;
    }

    /// <summary>Returns the disk of a server that was seeded from this one: the same rows and position, an empty binary log, and another
    /// identity.</summary>
    public ServerDisk SeededAs(ServerIdentity identity)
    {
        var seed = new ServerDisk(Identity);
        seed.Fill(this);
        return Begin(identity, seed);
    }

    /// <summary>Returns the disk without its last <paramref name="lost"/> transactions, as after restoring an old backup.</summary>
    public ServerDisk WithoutTail(int lost)
    {
        var copy = Begin(Identity, _seed);
        for (var i = 0; i < _log.Count - lost; i++)
            copy.Commit(_log[i]);
        copy.Purge(LogBegins);
        return copy;
    }

    /// <summary>Creates a disk that has only the seeded data. The seeded transactions cannot be sent to replicas.</summary>
    private static ServerDisk Begin(ServerIdentity identity, ServerDisk? seed)
    {
        var disk = new ServerDisk(identity) { _seed = seed };
        if (seed is null)
            return disk;
        disk.Fill(seed);
        foreach (var (origin, numbers) in seed._known)
            disk._purged[origin] = numbers.Copy();
        return disk;
    }

    private void Fill(ServerDisk from)
    {
        foreach (var (origin, numbers) in from._known)
            _known[origin] = numbers.Copy();
        Rows.Add(from.Rows);
    }

    private OriginNumbers Numbers(SortedDictionary<string, OriginNumbers> of, string origin)
    {
        if (!of.TryGetValue(origin, out var numbers))
            of[origin] = numbers = new(everySingleOne: Identity.Engine == Engine.MySQL);
        return numbers;
    }

    private GtidSet SetOf(SortedDictionary<string, OriginNumbers> known) =>
        GtidSet.Of(Identity.Engine, known.Select(o => KeyValuePair.Create(o.Key, (IEnumerable<GtidSet.Range>)o.Value.Ranges)));
}
