using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>The topics of earlier faults and their numbers of posts, which must never decrease.</summary>
public sealed class PastTopics
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private readonly Dictionary<Guid, long> _posts = [];

    public void Add(Guid topic, long posts) => _posts[topic] = posts;

    /// <summary>Describes missing posts of earlier topics; empty if there are none.</summary>
    public async Task<string> MissingAsync(RingUnderTest ring, CancellationToken cancel)
    {
        foreach (var node in ring.Nodes)
        {
            var there = await CountsAsync(node, cancel);
            var shrunk = _posts.Where(p => there.GetValueOrDefault(p.Key) < p.Value).ToArray();
            if (shrunk.Length > 0)
                return $"{node.Name} has lost {shrunk.Sum(s => s.Value - there.GetValueOrDefault(s.Key))} posts of "
                    + $"{shrunk.Length} earlier faults";
        }
        return "";
    }

    private static async Task<Dictionary<Guid, long>> CountsAsync(RingMember node, CancellationToken cancel)
    {
        using var database = node.OpenDatabase(driverSeconds: 30);
        return await database.RunAsync(
            connection =>
                connection
                    .Query<(byte[] Topic, long Posts)>("SELECT topic_id, COUNT(*) FROM post GROUP BY topic_id")
                    .ToDictionary(row => Uuid7.FromBytes(row.Topic), row => row.Posts),
            Deadline,
            cancel
        );
    }
}
