using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The newest post of a followed topic, which stands for all its unread ones.</summary>
/// <param name="Mark">Posts after it are new: the later of the read mark and of the time since which the reader follows.</param>
/// <param name="MovedMark">See <see cref="MovedMarks"/>.</param>
/// <param name="IsSeen">The reader has opened their notifications since.</param>
internal sealed record NewestPost(Guid Id, Guid Topic, Guid Author, Guid Mark, Guid MovedMark, bool IsSeen);

/// <summary>Finds the followed topics whose newest post by another user is unread. Not if it is a reply or mention, which has a
/// notification of its own. Topics, marks and levels come from memory, except while the topics are read again after a repair.</summary>
public sealed class TopicNews(
    BoardDatabase database,
    ChangeFeed feed,
    TopicDirectory directory,
    TopicRenewal renewal,
    ReaderTopics reader,
    RowDates dates
)
{
    /// <summary>True if it is known without a query that the topic of the row is shown to the reader, as of the feed's last step. A later
    /// row can have been written after its topic was closed.</summary>
    internal bool IsShown(Viewer viewer, MentionRow row) =>
        renewal.IsDone
        && (row.Origin == ImportedRow.Origin || row.Id <= feed.Seen[row.Origin])
        && directory.Known.IsSeenBy(viewer, row.Topic);

    /// <summary>The reader has seen their notifications up to this id.</summary>
    internal async ValueTask<Guid> SeenUpToAsync(Guid account, CancellationToken cancel) =>
        (await reader.OfReaderAsync(account, [account], cancel))(account).Mark;

    /// <param name="watched">The rows of <see cref="NotificationQueries.Watched"/>.</param>
    internal async Task<List<NewestPost>> FindAsync(
        NotificationScope scope,
        NotificationQueries sql,
        List<(byte[] Topic, byte[]? Since)> watched,
        CancellationToken cancel
    )
    {
        if (watched.Count == 0)
            return [];
        var (me, table) = (scope.Viewer.Account!.Value, await directory.CurrentAsync(cancel));
        // The directory knows only the latest public post, and moderators are also told of staff notes.
        var usesDirectory = renewal.IsDone && !scope.Viewer.ModeratesAny;
        var active = new Dictionary<Guid, (TopicEntry? Known, Guid Since)>();
        foreach (var row in watched.Where(w => w.Since is not null))
        {
            var (id, since) = (Ids.Of(row.Topic), dates.Of(Ids.Of(row.Since!)));
            if (!usesDirectory)
                active.TryAdd(id, (null, since));
            else if (table.ShownEntryOf(scope.Viewer, id) is { HeldFor: null, IsEmpty: false } entry && entry.Latest > since)
                active.TryAdd(id, (entry, since));
        }
        if (active.Count == 0)
            return [];
        var stateOf = await reader.OfReaderAsync(me, active.Keys.Append(me), cancel);
        var (found, searched) = (new List<NewestPost>(), new List<Guid>());
        foreach (var (id, (known, _)) in active)
        {
            var state = stateOf(id);
            var isFollowed =
                state.Level is not (NotificationLevel.Mute or NotificationLevel.Normal) || scope.CommittedSince(id) is not null;
            if (!isFollowed || state.Mark >= known?.Latest)
                continue;
            // In the last three cases, an earlier post can be the newest one for this reader.
            if (
                known is not { Latest: { } latest }
                || known.LatestAuthor == me
                || scope.Ignored.Contains(known.LatestAuthor)
                || state.MovedMark >= latest
            )
                searched.Add(id);
            else
                AddIfNew(id, dates.RowOf(latest), known.LatestAuthor);
        }
        if (searched.Count > 0)
            foreach (var (topic, post, author) in await QueryAsync<(byte[], byte[], byte[])>(sql.Newest, searched))
                AddIfNew(Ids.Of(topic), Ids.Of(post), Ids.Of(author));
        if (found.Count == 0)
            return found;
        var addressing = (await QueryAsync<byte[]>(sql.Addressing, found.Select(post => post.Id))).Select(Ids.Of).ToHashSet();
        return found.FindAll(post => !addressing.Contains(post.Id));

        void AddIfNew(Guid topic, Guid post, Guid author)
        {
            var (state, since, date) = (stateOf(topic), active[topic].Since, dates.Of(post));
            if (state.Level == NotificationLevel.Normal && scope.CommittedSince(topic) is { } committed)
                since = dates.Of(committed);
            var mark = state.Mark > since ? state.Mark : since;
            if (date > mark && author != me)
                found.Add(new(post, topic, author, mark, state.MovedMark, date <= stateOf(me).Mark));
        }

        Task<List<T>> QueryAsync<T>(string query, IEnumerable<Guid> ids) =>
            database.ReadAsync(c => c.QueryOnce<T>(query, sql.Parameters(ids)), cancel);
    }
}
