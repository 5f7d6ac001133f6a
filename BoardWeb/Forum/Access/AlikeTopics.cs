using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>One decision can bring words back into thousands of topics. Most have never had other readers than their channel, so <see
/// cref="MoreReaders.OfReturningAsync"/> has the same answer for all of them. Channels that were never restricted count as one.</summary>
public sealed class AlikeTopics(BoardDatabase database, ChangeFeed feed)
{
    /// <summary>The number of topics in one query.</summary>
    private const int AtOnce = 500;

    /// <summary>The decisions on a topic that the answer depends on.</summary>
    private static readonly string Properties =
        $"'{string.Join("', '", Topics.TopicEntryReader.Properties.Except([DecisionProperty.Pinned]))}'";

    /// <summary>An SQL condition: the channel of the topic <c>t</c> has not always been open to all.</summary>
    private static readonly string WasRestricted = $"""
        t.channel_id = 0x{Conversations.Channel:N} OR (SELECT 1 FROM decision d FORCE INDEX (by_subject) WHERE d.subject_id = t.channel_id
          AND d.property IN ('{DecisionProperty.ChannelAudience}', '{DecisionProperty.Deleted}') LIMIT 1) IS NOT NULL
        """;

    /// <summary>Leaves out the topics whose answer is that of an earlier one.</summary>
    /// <param name="places">Topics or channels, each with the id of the row that took the words away.</param>
    public async IAsyncEnumerable<(Guid Topic, Guid Gone)> DistinctAsync(IAsyncEnumerable<(Guid Topic, Guid Gone)> places)
    {
        var seen = new HashSet<(Past, Guid Gone)>();
        await foreach (var some in places.Chunk(AtOnce))
        foreach (var together in some.GroupBy(place => place.Gone, place => place.Topic))
        {
            var pasts = await database.ReadAsync(c => Read(c, together, together.Key));
            foreach (var topic in together.Where(topic => !pasts.TryGetValue(topic, out var past) || seen.Add((past, together.Key))))
                yield return (topic, together.Key);
        }
    }

    /// <summary>Topics that are missing from the result are compared one by one: duplicates, topics with a decision, and removed ones
    /// with later rows.</summary>
    private Dictionary<Guid, Past> Read(DbConnection connection, IEnumerable<Guid> topics, Guid gone)
    {
        var rows = connection.QueryOnce<(byte[] Id, byte[]? Channel, byte[]? Author)>(
            $"""
            SELECT t.id, IF({WasRestricted}, t.channel_id, NULL), IF({Removal.MayCover("t")}, t.author_id, NULL) FROM topic t
            WHERE t.id IN ({string.Join(',', topics.Select(id => $"0x{id:N}"))}) AND {ValidId.Is("t.id")}
              AND NOT {Folding.HasEarlier("topic", "t", "request_key")}
              AND (SELECT 1 FROM decision d FORCE INDEX (by_subject)
                WHERE d.subject_id = t.id AND d.property IN ({Properties}) LIMIT 1) IS NULL
            """
        );
        var pasts = rows.ToDictionary(row => Ids.Of(row.Id), row => new Past(Ids.OrNull(row.Channel), Ids.OrNull(row.Author)));
        List<Guid> mayBeRemoved = [.. pasts.Where(topic => topic.Value.Author is not null).Select(topic => topic.Key)];
        foreach (var changed in LaterRows.TopicsWith(connection, feed.FollowedHere, mayBeRemoved, gone))
            pasts.Remove(changed);
        return pasts;
    }

    /// <param name="Channel">Null if it was never restricted.</param>
    /// <param name="Author">Null unless they ever had a removal.</param>
    private sealed record Past(Guid? Channel, Guid? Author);
}
