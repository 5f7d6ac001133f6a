using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Knows which topics can have posts that only moderators get: notes for staff, and disputed posts. In all other topics, the news
/// of a moderator are those of a member.</summary>
public sealed class NotedTopics(BoardDatabase database, TopicDirectory directory) : IProjection
{
    private const string Sql = $"""
        SELECT p.topic_id, p.id FROM decision d FORCE INDEX (by_value) STRAIGHT_JOIN post p ON p.id = d.subject_id
        WHERE d.property = '{DecisionProperty.Review}' AND d.value IN ('{Approval.ForStaff}', '{Approval.Disputed}')
        """;

    /// <summary>By topic, an id that none of these posts exceeds.</summary>
    private volatile ConcurrentDictionary<Guid, Guid> _highest = new();

    /// <summary>False if the topic has no such post with a higher id, as of the feed's last step.</summary>
    public bool MayHaveAfter(Guid topic, Guid post) => _highest.GetValueOrDefault(topic) > post;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (changes.Any(change => change.Table == CoreTables.ImportNote))
            return ResetAsync(cancel);
        // Held and deleted posts count too, because telling them from notes would need a query.
        foreach (var post in directory.LastRead.Where(post => !post.IsLive))
            Add(_highest, post.Topic, post.Id);
        return Task.CompletedTask;
    }

    public async Task ResetAsync(CancellationToken cancel) => _highest = await database.ReadAsync(Read, cancel);

    private static ConcurrentDictionary<Guid, Guid> Read(DbConnection connection)
    {
        var highest = new ConcurrentDictionary<Guid, Guid>();
        foreach (var (topic, post) in connection.QueryOnce<(byte[], byte[])>(Sql))
            Add(highest, Ids.Of(topic), Ids.Of(post));
        return highest;
    }

    private static void Add(ConcurrentDictionary<Guid, Guid> highest, Guid topic, Guid post) =>
        highest[topic] = Ids.Highest(highest.GetValueOrDefault(topic), post);
}
