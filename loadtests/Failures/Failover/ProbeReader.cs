using System.Collections.Concurrent;
using System.Data.Common;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>Reads the newest probe row of a server again and again. Ids increase in the order of sending, so the newest id shows how
/// far replication has come.</summary>
public sealed class ProbeReader : IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(2);

    private readonly ConcurrentQueue<(Guid Newest, long SeenAt)> _seen = [];
    private readonly Database _database;
    private readonly byte[] _topic;
    private readonly PacedThread _thread;
    private Guid _newest;

    public ProbeReader(RingMember node, BoardTopic topic)
        : this(node.OpenDatabase(), topic.Id) { }

    /// <param name="database">A server with the table <c>post</c>. The reader disposes it.</param>
    /// <param name="topic">A topic in which only one node writes.</param>
    public ProbeReader(Database database, Guid topic)
    {
        (_database, _topic) = (database, Uuid7.ToBytes(topic));
        _thread = new($"probe reader {database.Server}", Interval, Sample);
    }

    public void Start() => _thread.Start();

    /// <summary>Each change of the newest row: its id, and when the answer arrived, which is never too early.</summary>
    public IReadOnlyList<(Guid Newest, long SeenAt)> Seen() => _seen.ToArray();

    /// <summary>The time at which each post was first seen. The posts of one node arrive in the order of their ids.</summary>
    /// <param name="posts">In ascending order. All of them must have been seen.</param>
    public static IEnumerable<long> TimesOf(IEnumerable<Guid> posts, IReadOnlyList<(Guid Newest, long SeenAt)> seen)
    {
        var next = 0;
        foreach (var post in posts)
        {
            while (seen[next].Newest < post)
                next++;
            yield return seen[next].SeenAt;
        }
    }

    public void Dispose()
    {
        _thread.Dispose();
        _database.Dispose();
    }

    private void Sample()
    {
        try
        {
            var id = _database
                .RunAsync(
                    c => c.ExecuteScalar<byte[]?>("SELECT MAX(id) FROM post WHERE topic_id = @topic", new { topic = _topic }),
                    TimeSpan.FromSeconds(2)
                )
                .GetAwaiter()
                .GetResult();
            var now = Clock.Now;
            if (id is null || Uuid7.FromBytes(id) is var newest && newest == _newest)
                return;
            _newest = Uuid7.FromBytes(id);
            _seen.Enqueue((_newest, now));
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // Nothing was read. The next attempt follows after the interval.
        }
    }
}
