using System.Collections.Concurrent;
using System.Data.Common;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>A probe row.</summary>
/// <param name="Sent">Just before its INSERT was sent.</param>
public sealed record Probe(long Sent);

/// <summary>Inserts a row directly into one server every 5 ms, as that node's board does.</summary>
public sealed class ProbeWriter : IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentDictionary<Guid, Probe> _probes = new();
    private readonly Database _database;
    private readonly BoardTopic _topic;
    private readonly Uuid7 _ids;
    private readonly uint _origin;
    private readonly PacedThread _thread;
    private byte[]? _author;
    private int _failed;
    private string? _fault;

    /// <param name="node">The node whose server gets the rows.</param>
    /// <param name="topic">A topic only for probe rows.</param>
    /// <param name="ids">One generator for all writers of a run, so that ids increase in the order of sending.</param>
    /// <param name="origin">The server id of the node, which its own board writes as <c>node</c>.</param>
    public ProbeWriter(RingMember node, BoardTopic topic, Uuid7 ids, uint origin)
    {
        (_database, _topic, _ids, _origin) = (node.OpenDatabase(), topic, ids, origin);
        _thread = new($"probe writer {node.Name}", Interval, Write);
    }

    /// <summary>The number of failed inserts.</summary>
    public int Failed => _failed;

    /// <summary>The last error; null if there was none.</summary>
    public string? Fault => Volatile.Read(ref _fault);

    public int Written => _probes.Count;

    public Probe? Find(Guid id) => _probes.GetValueOrDefault(id);

    public void Start() => _thread.Start();

    public void Dispose()
    {
        _thread.Dispose();
        _database.Dispose();
    }

    private void Write()
    {
        var id = _ids.Next();
        _probes[id] = new(Clock.Now); // added before it is sent, so that the reader always finds it
        try
        {
            _database.RunAsync(Insert, TimeSpan.FromSeconds(2)).GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            Interlocked.Increment(ref _failed);
            Volatile.Write(ref _fault, e.Message);
        }

        void Insert(DbConnection connection)
        {
            _author ??= connection.QuerySingle<byte[]>(
                "SELECT author_id FROM post WHERE id = @id",
                new { id = Uuid7.ToBytes(_topic.FirstPost) }
            );
            connection.Execute(
                "INSERT INTO post (id, node, topic_id, author_id, body) VALUES (@id, @origin, @topic, @author, 'probe')",
                new
                {
                    id = Uuid7.ToBytes(id),
                    origin = _origin,
                    topic = Uuid7.ToBytes(_topic.Id),
                    author = _author,
                }
            );
        }
    }
}
