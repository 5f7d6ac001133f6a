using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The unread post of a followed topic that was published last. It stands for all unread ones.</summary>
/// <param name="Mark">Posts after it are new: the later of the read mark and of the time since which the reader follows.</param>
/// <param name="MovedMark">See <see cref="MovedMarks"/>.</param>
/// <param name="Missed">The posts that are new although the marks have passed them.</param>
/// <param name="Unseen">Those that the reader's list of notifications has not shown. Only emails get all of them.</param>
internal sealed record NewestPost(PostEntry Post, Guid Mark, Guid MovedMark, List<PostEntry> Missed, List<PostEntry> Unseen)
{
    /// <summary>The id of the notification.</summary>
    public Guid Id => Post.Published == Post.Date ? Post.Id : Post.Approval!.Id;

    public Guid Topic => Post.Topic;

    public bool IsSeen => Unseen.Count == 0;

    /// <summary>Notes for staff can be among the reader's new posts. They are news, although they are never unread.</summary>
    public bool MayHaveNotes { get; init; }
}

/// <summary>Finds the followed topics whose newest post by another user is unread, or that have late ones. Replies and mentions do not
/// count, because they have notifications of their own. Topics, marks and levels come from memory, except while the topics are read again
/// after a repair.</summary>
public sealed class TopicNews(
    BoardDatabase database,
    ChangeFeed feed,
    TopicDirectory directory,
    TopicRenewal renewal,
    NotedTopics noted,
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

    /// <param name="watched">The rows of <see cref="NotificationQueries.Watched"/>.</param>
    /// <param name="isForMail">Finds each unseen post of the topics whose posts are all sent.</param>
    internal async Task<List<NewestPost>> FindAsync(
        NotificationScope scope,
        NotificationQueries sql,
        List<(byte[] Topic, byte[]? Since)> watched,
        bool isForMail,
        CancellationToken cancel
    )
    {
        if (watched.Count == 0)
            return [];
        await directory.CurrentAsync(cancel);
        var followed = await FollowedAsync(scope, watched, cancel);
        var newest = await NewestAsync(scope, sql, followed, cancel);
        var found = new List<(Followed Topic, List<PostEntry> Posts)>();
        foreach (var topic in followed)
        {
            var posts = topic.Entry is { HeldFor: null } ? LateIn(topic, scope, isForMail) : [];
            if (newest.TryGetValue(topic.Id, out var last) && !posts.Exists(post => post.Id == last.Id))
                posts.Add(last);
            if (posts.Count > 0)
                found.Add((topic, posts));
        }
        if (found.Count == 0)
            return [];
        var ids = found.SelectMany(each => LatestOf(each.Posts)).Select(post => post.Id);
        var rows = await database.ReadAsync(c => c.QueryOnce<byte[]>(sql.Addressing, sql.Parameters(ids)), cancel);
        var addressing = rows.Select(Ids.Of).ToHashSet();
        return
        [
            .. from each in found
            let plain = LatestOf(each.Posts).Where(post => !addressing.Contains(post.Id)).ToList()
            where plain.Count > 0
            select new NewestPost(
                plain[0],
                each.Topic.Mark,
                each.Topic.State.MovedMark,
                each.Posts.FindAll(post => ReaderTopic.HasPassed(post, each.Topic.Mark, each.Topic.State.MovedMark, dates)),
                plain.FindAll(post => !scope.Seen.CoversNewsOf(post, dates))
            )
            {
                MayHaveNotes = MayHaveNotes(scope.Viewer, each.Topic),
            },
        ];

        static IEnumerable<PostEntry> LatestOf(List<PostEntry> posts) => posts.OrderByDescending(p => p.Published).Take(Unread.MaxCounted);
    }

    private async Task<List<Followed>> FollowedAsync(
        NotificationScope scope,
        List<(byte[] Topic, byte[]? Since)> watched,
        CancellationToken cancel
    )
    {
        var rows = watched.Where(w => w.Since is not null).Select(w => (Id: Ids.Of(w.Topic), Since: Ids.Of(w.Since!))).ToList();
        var subjects = rows.Select(row => row.Id).Append(CoreTables.AllTopics);
        var stateOf = await reader.OfReaderAsync(scope.Viewer.Account!.Value, subjects, cancel);
        // Imported levels and votes are older than the posts that came with them.
        var imported = stateOf(CoreTables.AllTopics).Mark;
        var followed = new List<Followed>();
        foreach (var (id, chosen) in rows.DistinctBy(row => row.Id))
        {
            var (state, committed) = (stateOf(id), scope.CommittedSince(id));
            if (state.Level is NotificationLevel.Mute or NotificationLevel.Normal && committed is null)
                continue;
            var since = Ids.Highest(imported, dates.Of(state.Level == NotificationLevel.Normal ? committed!.Value : chosen));
            var ofChannel = state.Level is null ? scope.ChannelMarks.GetValueOrDefault(id) : default;
            followed.Add(new(id, directory.Known.ShownEntryOf(scope.Viewer, id), state, since, ofChannel));
        }
        return followed;
    }

    /// <summary>For each topic, its newest post by another user, if that is after the reader's mark.</summary>
    private async Task<Dictionary<Guid, PostEntry>> NewestAsync(
        NotificationScope scope,
        NotificationQueries sql,
        List<Followed> followed,
        CancellationToken cancel
    )
    {
        var (me, found, searched) = (scope.Viewer.Account!.Value, new Dictionary<Guid, PostEntry>(), new Dictionary<Guid, Followed>());
        var usesDirectory = renewal.IsDone;
        foreach (var topic in followed)
        {
            // The directory knows only the latest public post.
            if (!usesDirectory || MayHaveNotes(scope.Viewer, topic))
                searched[topic.Id] = topic;
            else if (topic.Entry is not { HeldFor: null, IsEmpty: false, Latest: { } latest } entry || latest <= topic.Mark)
                continue;
            // In these cases, an earlier post can be the newest one for this reader.
            else if (entry.LatestAuthor == me || scope.Ignored.Contains(entry.LatestAuthor) || topic.State.MovedMark >= latest)
                searched[topic.Id] = topic;
            else
                AddIfNew(topic, dates.RowOf(latest), entry.LatestAuthor);
        }
        if (searched.Count == 0)
            return found;
        var rows = await database.ReadAsync(c => c.QueryOnce<(byte[], byte[], byte[])>(sql.Newest, sql.Parameters(searched.Keys)), cancel);
        foreach (var (topic, post, author) in rows)
            AddIfNew(searched[Ids.Of(topic)], Ids.Of(post), Ids.Of(author));
        return found;

        void AddIfNew(Followed topic, Guid post, Guid author)
        {
            if (dates.Of(post) > topic.Mark && author != me)
                found[topic.Id] = (directory.Posts.Published.Find(post) ?? new(post, topic.Id, author, IsLive: true, IsPublic: false)) with
                {
                    Date = dates.Of(post),
                };
        }
    }

    /// <summary>The review of a held topic can make all its posts notes.</summary>
    private bool MayHaveNotes(Viewer viewer, Followed topic) =>
        viewer.May(Right.ReadStaffNotes) && (topic.Entry is { HeldFor: not null } || noted.MayHaveAfter(topic.Id, topic.Mark));

    /// <summary>The unread posts that were approved, or that a mark of the topic or of the notifications has passed.</summary>
    private List<PostEntry> LateIn(Followed topic, NotificationScope scope, bool isForMail)
    {
        var (me, published) = (scope.Viewer.Account!.Value, directory.Posts.Published);
        var sendsAll =
            isForMail && (topic.Entry!.People is not null || topic.Entry.Author == me || scope.CommittedSince(topic.Id) is not null);
        var unread = published.Uncovered(topic.Id, me, topic.Mark, IsRead);
        var unseen = published.Uncovered(topic.Id, me, sendsAll ? Guid.AllBitsSet : scope.Seen.UpTo, IsReadOrSeen);
        if (unread.Count + unseen.Count == 0)
            return [];
        return [.. unread.Union(unseen).Where(post => post.CanBeLate && !scope.Ignored.Contains(post.Author))];

        bool IsRead(PostEntry post) =>
            post.Published <= (topic.OfChannel?.Since ?? topic.Since)
            || topic.State.Covers(post, dates)
            || topic.OfChannel?.Marks.Covers(post, dates) == true;

        bool IsReadOrSeen(PostEntry post) => IsRead(post) || scope.Seen.CoversNewsOf(post, dates);
    }

    /// <param name="Entry">Null if the directory does not show it to the reader.</param>
    /// <param name="Since">Earlier posts are from before they followed it, or before the mark of <paramref name="OfChannel"/>.</param>
    private sealed record Followed(Guid Id, TopicEntry? Entry, ReaderSubject State, Guid Since, FollowedChannel? OfChannel)
    {
        public Guid Mark => Ids.Highest(State.Mark, Since);
    }
}
