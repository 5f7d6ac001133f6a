using System.Data.Common;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Failures.CatchUp;

/// <summary>Counts a server's posts of a topic four times a second. Counting all rows each time would slow down the node that is measured.
/// Posts arrive roughly in the order of their ids, which start with a time, so posts a minute older than the newest are counted once. All
/// posts are counted again every ten seconds, because some arrive late. In between the node may seem further behind than it is, but never
/// further ahead.</summary>
public sealed class PostCount(BoardTopic topic)
{
    private static readonly TimeSpan Settled = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AllEvery = TimeSpan.FromSeconds(10);

    private const string FromBound = "FROM post WHERE topic_id = @topic AND id <> @first AND id >= @bound";

    private Guid _bound; // ids below it are already counted
    private long _below;
    private long _all = Clock.Now;

    /// <summary>The number of posts of the topic, without its first post.</summary>
    /// <param name="connection">A connection to the server.</param>
    /// <param name="exactly">Counts all posts, which is slow.</param>
    public long Read(DbConnection connection, bool exactly)
    {
        if (exactly || Clock.Now > Clock.After(_all, AllEvery))
        {
            (_bound, _below) = (default, 0);
            _all = Clock.Now;
        }
        var (count, newest) = connection.QuerySingle<(long, byte[]?)>($"SELECT COUNT(*), MAX(id) {FromBound}", Parameters());
        var held = _below + count;
        if (newest is null)
            return held;
        var next = Uuid7.LowestAt(Uuid7.TimeOf(Uuid7.FromBytes(newest)) - Settled);
        if (Uuid7.TimeOf(next) - Uuid7.TimeOf(_bound) < Settled)
            return held;
        _below += connection.ExecuteScalar<long>($"SELECT COUNT(*) {FromBound} AND id < @next", Parameters(next));
        _bound = next;
        return held;
    }

    private object Parameters(Guid next = default) =>
        new
        {
            topic = Uuid7.ToBytes(topic.Id),
            first = Uuid7.ToBytes(topic.FirstPost),
            bound = Uuid7.ToBytes(_bound),
            next = Uuid7.ToBytes(next),
        };
}
