using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>A topic, and the channel in which it is now.</summary>
public readonly record struct TopicInChannel(Guid Topic, Guid Channel);

/// <summary>What a reader has done about a topic.</summary>
/// <param name="Mark">The last post that they have read: the highest mark of the topic, of its channel, of all topics, and of the account
/// itself, because everything older than the account counts as read.</param>
/// <param name="Level">One of <see cref="NotificationLevel.All"/>: that of the topic, else that of its channel, else that of
/// the channel's parent.</param>
public readonly record struct ReaderTopic(Guid Mark, string Level)
{
    /// <summary>See <see cref="MovedMarks"/>. The empty id if there is none.</summary>
    public Guid MovedMark { get; init; }
}

/// <summary>The rows of a reader about one topic or channel.</summary>
/// <param name="Level">Null if there is no choice.</param>
internal readonly record struct ReaderSubject(Guid Mark, Guid MovedMark, string? Level);

/// <summary>How far readers have read topics, and their notification levels. Most pages need no query for them.</summary>
public sealed class ReaderTopics(BoardDatabase database, ChangeFeed feed, TopicDirectory directory, RowDates dates, TimeProvider time)
{
    /// <summary>The maximum number of pairs of a reader and a topic or channel, about 350 bytes each.</summary>
    private const int MaxKnown = 100_000;

    private static readonly Table[] Tables = [CoreTables.ReadMark, CoreTables.Attention];

    /// <summary>A row about a pair changes the versions of both its parts, so the lower one is enough.</summary>
    private readonly Cache<(Guid Account, Guid Subject), ReaderSubject> _known = new(MaxKnown, feed.Versions, (key, _) =>
        Math.Min(feed.Versions.Of(key.Account, Tables), feed.Versions.Of(key.Subject, Tables))
    )
    {
        ChecksOnce = true,
    };

    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<IReadOnlyDictionary<TopicInChannel, ReaderTopic>> OfAsync(
        Guid account,
        IReadOnlyCollection<TopicInChannel> topics,
        CancellationToken cancel
    )
    {
        List<TopicInChannel> distinct = [.. topics.Distinct()];
        return distinct.Zip(await InOrderAsync(account, distinct, cancel)).ToDictionary();
    }

    /// <summary>One state for each of these topics.</summary>
    internal async ValueTask<ReaderTopic[]> InOrderAsync(Guid account, List<TopicInChannel> topics, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        var tree = directory.Known.Tree;
        if (StatesOf(account, topics, tree, subject => _known.TryGet((account, subject), out var known) ? known : null) is { } states)
            return states;
        var subjects = topics.SelectMany(t => tree.WithParent(t.Channel).Prepend(t.Topic)).Append(CoreTables.AllTopics);
        var read = await OfAsync(subjects.Select(subject => (account, subject)), cancel);
        return StatesOf(account, topics, tree, subject => read[(account, subject)])!;
    }

    /// <summary>The marks and levels of just these subjects, as of the feed's last step.</summary>
    internal Task<Dictionary<(Guid Account, Guid Subject), ReaderSubject>> OfAsync(
        IEnumerable<(Guid, Guid)> pairs,
        CancellationToken cancel
    ) => _known.GetAllAsync(pairs, missing => database.ReadAsync(c => Read(c, missing)), cancel);

    /// <summary>True if it is known without a query that the reader has read this far.</summary>
    internal bool HasRead(Guid account, Guid subject, Guid upTo) => _known.TryGet((account, subject), out var known) && known.Mark >= upTo;

    /// <summary>The mark for a reader who has got to this row. One in the future would hide new posts, so it is never ahead.</summary>
    internal Guid MarkAt(Guid subject, Guid upTo)
    {
        if (upTo <= dates.Horizon)
            return upTo;
        // Posts with right times come before it on the page.
        var latest = directory.Known.ListedEntryOf(subject)?.Latest ?? Guid.AllBitsSet;
        var mark = dates.RowOf(latest) == latest ? latest : dates.Of(upTo);
        return mark <= dates.Horizon ? mark : Uuid7.LowestAt(time.GetUtcNow());
    }

    /// <returns>Null if a subject is not found.</returns>
    private ReaderTopic[]? StatesOf(Guid account, List<TopicInChannel> topics, ChannelTree tree, Func<Guid, ReaderSubject?> find)
    {
        if (find(CoreTables.AllTopics) is not { } all)
            return null;
        var states = new ReaderTopic[topics.Count];
        ReaderSubject? ofChannel = null;
        for (var i = 0; i < states.Length; i++)
        {
            if (i == 0 || topics[i].Channel != topics[i - 1].Channel)
                ofChannel = WithLevelOfParent(topics[i].Channel);
            if (find(topics[i].Topic) is not { } topic || ofChannel is not { } channel)
                return null;
            var mark = Later(Later(dates.Of(account), all.Mark), Later(topic.Mark, channel.Mark));
            states[i] = new(mark, topic.Level ?? channel.Level ?? NotificationLevel.Normal) { MovedMark = topic.MovedMark };
        }
        return states;

        ReaderSubject? WithLevelOfParent(Guid id)
        {
            var own = find(id);
            if (own is not { Level: null } heir || tree.ParentOf(id) is not { } parent)
                return own;
            return find(parent) is { } above ? heir with { Level = above.Level } : null;
        }

        static Guid Later(Guid one, Guid other) => one > other ? one : other;
    }

    private Dictionary<(Guid Account, Guid Subject), ReaderSubject> Read(DbConnection connection, List<(Guid Account, Guid Subject)> pairs)
    {
        var withMoved = pairs.Concat(pairs.Select(p => (p.Account, MovedMarks.SubjectOf(p.Subject))));
        var rows = connection
            .QueryOnce<(byte[] Account, byte[] Subject, string? Level, byte[] Id)>(
                $"""
                SELECT account_id, subject_id, NULL, MAX(up_to) FROM read_mark
                WHERE ({Which("subject_id", withMoved)}) AND up_to <= 0x{dates.Horizon:N} GROUP BY account_id, subject_id
                UNION ALL
                SELECT account_id, topic_id, level, {RowOrder.Latest("id")} FROM attention
                WHERE ({Which("topic_id", pairs)}) AND id <= {ValidId.LastSql} GROUP BY account_id, topic_id, level
                """
            )
            .ToLookup(r => ((Ids.Of(r.Account), Ids.Of(r.Subject)), IsLevel: r.Level is not null), r => (Id: Ids.Of(r.Id), r.Level!));
        return pairs.ToDictionary(
            p => p,
            p => new ReaderSubject(
                rows[(p, false)].FirstOrDefault().Id,
                rows[((p.Account, MovedMarks.SubjectOf(p.Subject)), false)].FirstOrDefault().Id,
                rows.Contains((p, true)) ? NotificationLevel.Of(rows[(p, true)]) : null
            )
        );

        static string Which(string subject, IEnumerable<(Guid Account, Guid Subject)> pairs) =>
            string.Join(
                " OR ",
                pairs
                    .GroupBy(p => p.Account, p => $"0x{p.Subject:N}")
                    .Select(g => $"account_id = 0x{g.Key:N} AND {subject} IN ({string.Join(',', g)})")
            );
    }
}
