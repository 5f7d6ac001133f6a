using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The topics that guests can read, by the month of their start, and when a post that guests get was last written, edited, deleted
/// or restored in each.</summary>
public sealed class PublicTopics(BoardDatabase database, TopicDirectory directory, Versions versions, RowDates dates)
{
    /// <summary>The maximum number of cached topics, about 130 bytes each, and of cached months.</summary>
    private const int MaxTopics = 1_000_000,
        MaxMonths = 1200;

    /// <summary>The number of topics in one query. It can read the index entries of all their posts.</summary>
    private const int TopicsAtOnce = 500;

    private static readonly PostSql Shown = new(Viewer.Guest, PostFacts.All);

    /// <summary>The latest revision by topic; the empty id if there is none.</summary>
    private readonly Cache<Guid, Guid> _revised = new(MaxTopics, versions, (topic, _) =>
        versions.Of(topic, CoreTables.Post, CoreTables.Topic)
    );

    /// <summary>A reply or an edit outdates only the month of its topic.</summary>
    private readonly Cache<DateTimeOffset, Month> _months = new(MaxMonths, versions, (_, month) =>
        Math.Max(versions.Of(CoreTables.Channel, CoreTables.Topic, CoreTables.Decision), versions.OfAny(month.Topics, CoreTables.Post))
    )
    {
        ChecksOnce = true,
    };

    /// <summary>As of the feed's last step, the oldest topic first.</summary>
    /// <param name="month">Its first moment.</param>
    public async Task<List<(TopicEntry Topic, DateTimeOffset Changed)>> OfAsync(DateTimeOffset month, CancellationToken cancel)
    {
        var topics = directory.Known.Between(Viewer.Guest, Uuid7.LowestAt(month), Uuid7.LowestAt(month.AddMonths(1)));
        var found = new List<(TopicEntry, DateTimeOffset)>(topics.Count);
        foreach (var some in topics.OrderBy(topic => topic.Id).Chunk(TopicsAtOnce))
        {
            var revised = await _revised.GetAllAsync(some.Select(topic => topic.Id), ReadAsync, cancel);
            found.AddRange(some.Select(t => (t, Uuid7.TimeOf(t.Latest > revised[t.Id] ? t.Latest.Value : revised[t.Id]))));
        }
        return found;
    }

    /// <summary>The latest change in the topics of a month; null if it has none.</summary>
    public async ValueTask<DateTimeOffset?> ChangedAsync(DateTimeOffset month, CancellationToken cancel) =>
        (await _months.GetAsync(month, () => ReadMonthAsync(month), cancel)).Changed;

    private async Task<Month> ReadMonthAsync(DateTimeOffset month)
    {
        var topics = await OfAsync(month, CancellationToken.None);
        return new(topics.ConvertAll(each => each.Topic.Id), topics.Max(each => (DateTimeOffset?)each.Changed));
    }

    private async Task<Dictionary<Guid, Guid>> ReadAsync(List<Guid> topics)
    {
        var sql = $"""
            SELECT p.topic_id, {RowOrder.Latest("r.id")} FROM post p FORCE INDEX (by_topic)
              STRAIGHT_JOIN post_revision r FORCE INDEX (by_post) ON r.post_id = p.id {Shown.Joins}
            WHERE p.topic_id IN ({string.Join(',', topics.Select(topic => $"0x{topic:N}"))}) AND COALESCE(r.id) <= 0x{dates.Horizon:N}
              AND (r.kind IN ('{RevisionKind.Edit}', '{RevisionKind.Restore}') AND {Shown.Condition}
                OR r.kind IN ('{RevisionKind.Delete}', '{RevisionKind.Erase}') AND {Shown.Without(PostFacts.Deletion).Condition})
            GROUP BY p.topic_id
            """;
        var revised = topics.ToDictionary(topic => topic, _ => Guid.Empty);
        foreach (var (topic, revision) in await database.ReadAsync(c => c.QueryOnce<(byte[], byte[])>(sql)))
            revised[Ids.Of(topic)] = Ids.Of(revision);
        return revised;
    }

    private sealed record Month(List<Guid> Topics, DateTimeOffset? Changed);
}
