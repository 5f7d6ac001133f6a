using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Knows which topics can have posts that only moderators get: notes for staff, and disputed posts. In all other topics, the news
/// of a moderator are those of a member.</summary>
public sealed class NotedTopics(BoardDatabase database, TopicDirectory directory) : IProjection
{
    /// <summary>By topic, an id that none of these posts exceeds.</summary>
    private volatile ConcurrentDictionary<Guid, Guid> _highest = new();

    /// <summary>False if the topic has no such post with a higher id, as of the feed's last step.</summary>
    public bool MayHaveAfter(Guid topic, Guid post) => _highest.GetValueOrDefault(topic) > post;

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (changes.Any(change => change.Table == CoreTables.ImportNote))
            await ResetAsync(cancel);
        else if (directory.LastRead.Where(post => !post.IsLive).Select(post => $"0x{post.Id:N}").ToList() is [_, ..] posts)
            await AddAsync(_highest, "by_subject", $"AND d.subject_id IN ({string.Join(',', posts)})", cancel);
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var highest = new ConcurrentDictionary<Guid, Guid>();
        await AddAsync(highest, "by_value", "", cancel);
        _highest = highest;
    }

    private async Task AddAsync(ConcurrentDictionary<Guid, Guid> highest, string index, string which, CancellationToken cancel)
    {
        var sql = $"""
            SELECT p.topic_id, p.id FROM decision d FORCE INDEX ({index}) STRAIGHT_JOIN post p ON p.id = d.subject_id
            WHERE d.property = '{DecisionProperty.Review}' AND d.value IN ('{Approval.ForStaff}', '{Approval.Disputed}') {which}
            """;
        foreach (var (topic, post) in await database.ReadAsync(c => c.QueryOnce<(byte[], byte[])>(sql), cancel))
            highest[Ids.Of(topic)] = Ids.Highest(highest.GetValueOrDefault(Ids.Of(topic)), Ids.Of(post));
    }
}
