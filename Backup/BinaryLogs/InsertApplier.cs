using System.Buffers.Binary;
using System.Data.Common;
using System.IO.Hashing;
using Connect.Backup.Format;
using Connect.Backup.Support;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication.Logs;
using Dapper;

namespace Connect.Backup.BinaryLogs;

/// <summary>Takes the events of binary logs, and applies the inserts into the board's tables that are newer than a backup. Nothing else is
/// applied. The server gets the events in statements <c>BINLOG '…'</c>, as from <c>mysqlbinlog</c>.</summary>
internal sealed class InsertApplier
{
    /// <summary>MariaDB counts a transaction as executed shortly before a snapshot can see it. So the last ones of each origin are applied
    /// again. One group commit has fewer transactions than this.</summary>
    private const int Overlap = 100;

    private readonly DbConnection _connection;
    private readonly GtidSet _backedUp;
    private readonly HashSet<(string Schema, string Name)> _tables;
    private readonly Dictionary<string, (long Last, long Count)> _newer = [];
    private readonly HashSet<uint> _serverIds = [];

    /// <summary>The maps of the board's tables in the current transaction, by their numbers.</summary>
    private readonly Dictionary<long, LogEvent> _maps = [];

    /// <summary>The inserts of the current transaction. They are applied when it commits.</summary>
    private readonly List<(LogEvent Map, LogEvent Rows)> _inserts = [];
    private bool _isWanted;

    /// <param name="connection">A session with all rights on a server that has the rows of the backup.</param>
    /// <param name="tables">Only the inserts into these are applied.</param>
    public InsertApplier(DbConnection connection, BackupPosition position, IEnumerable<string> tables)
    {
        (_connection, _backedUp) = (connection, GtidSet.Parse(position.Engine, position.Executed));
        _tables = [.. tables.Select(table => (position.Schema, table))];
        connection.Execute(
            position.Engine == Engine.MariaDB ? "SET GLOBAL slave_exec_mode = IDEMPOTENT" : "SET rbr_exec_mode = IDEMPOTENT"
        );
    }

    /// <summary>The time of the newest transaction that was read.</summary>
    public DateTimeOffset LastTime { get; private set; }

    /// <summary>The servers that wrote these transactions.</summary>
    public IReadOnlyCollection<uint> ServerIds => _serverIds;

    /// <summary>Whether a transaction had an origin that the backup knows. The logs of another ring have none.</summary>
    public bool HasKnownOrigin { get; private set; }

    /// <summary>Each origin numbers its transactions without gaps. This is how many numbers after the backup did not occur.</summary>
    public long Missing => _newer.Sum(origin => Math.Max(0, origin.Value.Last - LastBackedUp(origin.Key) - origin.Value.Count));

    /// <summary>Takes the next event.</summary>
    /// <exception cref="BackupException">Another engine wrote it.</exception>
    public void Take(LogEvent next)
    {
        switch (next.Kind)
        {
            case LogEventKind.Format:
                BeginFile(next);
                break;
            case LogEventKind.MariaDbGtid or LogEventKind.MySqlGtid or LogEventKind.MySqlTaggedGtid or LogEventKind.MySqlAnonymousGtid:
                Begin(next.Gtid);
                break;
            case LogEventKind.TableMap when _isWanted && _tables.Contains(next.Table):
                _maps[next.TableNumber] = next.InSchema(_connection.Database);
                break;
            case LogEventKind.TableMap:
                _maps.Remove(next.TableNumber);
                break;
            case LogEventKind.MariaDbInsert or LogEventKind.MariaDbCompressedInsert or LogEventKind.MySqlInsert:
                if (_maps.TryGetValue(next.TableNumber, out var map))
                    _inserts.Add((map, next));
                break;
            case LogEventKind.Commit:
                Commit(next);
                break;
        }
    }

    private static string Statement(params LogEvent[] events) => $"BINLOG '{Convert.ToBase64String(events.SelectMany(Encode).ToArray())}'";

    /// <summary>An event as a server reads it, with its length and its checksum.</summary>
    private static byte[] Encode(LogEvent one)
    {
        var length = one.Bytes.Length;
        var encoded = new byte[length + (one.HasChecksum ? LogEvent.ChecksumBytes : 0)];
        one.Bytes.CopyTo(encoded, 0);
        BinaryPrimitives.WriteInt32LittleEndian(encoded.AsSpan(LogEvent.LengthAt), encoded.Length);
        if (one.HasChecksum)
            BinaryPrimitives.WriteUInt32LittleEndian(encoded.AsSpan(length), Crc32.HashToUInt32(encoded.AsSpan(0, length)));
        return encoded;
    }

    private long LastBackedUp(string origin) => _backedUp[origin] is [.., var last] ? last.Last : 0;

    private void BeginFile(LogEvent format)
    {
        if (format.IsOfMariaDb != (_backedUp.Engine == Engine.MariaDB))
            throw new BackupException($"The binary logs are not from {_backedUp.Engine}. Name the data folder of a node of the same ring.");
        Begin(gtid: null);
        // After this event, MySQL expects a GTID.
        _connection.Execute(Statement(format) + (format.IsOfMariaDb ? "" : "; SET gtid_next = 'AUTOMATIC'"));
    }

    private void Begin((string Origin, long Number)? gtid)
    {
        _maps.Clear();
        _inserts.Clear();
        _isWanted = true;
        if (gtid is not var (origin, number))
            return;
        var backedUp = LastBackedUp(origin);
        HasKnownOrigin |= backedUp > 0;
        _isWanted = number > backedUp - Overlap;
        if (number <= backedUp)
            return;
        var (last, count) = _newer.GetValueOrDefault(origin);
        _newer[origin] = (Math.Max(last, number), count + 1);
    }

    private void Commit(LogEvent commit)
    {
        foreach (var (map, rows) in _inserts)
            _connection.Execute(new CommandDefinition(Statement(map, rows.AsStatement()), flags: CommandFlags.NoCache));
        _inserts.Clear();
        LastTime = commit.Time > LastTime ? commit.Time : LastTime;
        _serverIds.Add(commit.ServerId);
    }
}
