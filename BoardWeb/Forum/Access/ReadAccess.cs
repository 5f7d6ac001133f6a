using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>
/// Applies <see cref="AccessRule"/> to topics, with what <see cref="TopicTable"/> knows of them. It answers from memory. If the topics are
/// not loaded or too old, it asks the database, and nobody can see anything until that answers. Then methods can throw
/// <see cref="Node.Database.DatabaseUnavailableException"/>.
/// </summary>
/// <remarks>A restriction takes effect at once on the node that made it, and on the others about a second after it arrived there.</remarks>
public sealed class ReadAccess(
    TopicDirectory directory,
    ChangeFeed feed,
    BoardDatabase database,
    DecisionReader decisions,
    GroupDirectory groups,
    RowDates dates
)
{
    public async Task<Visibility> OfAsync(Guid topic, Viewer viewer, CancellationToken cancel)
    {
        var table = await directory.ContainingAsync([topic], [], cancel);
        if (!table.IsSeenBy(viewer, topic))
            await feed.CurrentAsync(cancel); // another node may just have opened it
        return table.Of(viewer, topic);
    }

    /// <summary>Those of these posts whose topics are shown to the reader; the same list if all are.</summary>
    public async Task<IReadOnlyList<PostView>> InShownTopicsAsync(IReadOnlyList<PostView> posts, Viewer viewer, CancellationToken cancel)
    {
        if (posts.Count == 0)
            return posts;
        var topics = posts.Topics();
        var table = await directory.ContainingAsync(topics, LastOfOrigins(posts), cancel);
        // Only the first post of a topic can be a repetition.
        if (topics.Count == 1 && table.IsSeenBy(viewer, posts[0].Topic) && !table.IsRepetition(posts[0].Topic, posts[0].Id))
            return posts;
        if (!topics.All(topic => table.IsSeenBy(viewer, topic)))
            await feed.CurrentAsync(cancel);
        return [.. posts.Where(p => table.IsSeenBy(viewer, p.Topic) && !table.IsRepetition(p.Topic, p.Id))];
    }

    /// <summary>The rule for the topics in a query. A channel that arrives after this call counts as open, so check the results.</summary>
    public async Task<TopicSql> SqlAsync(Viewer viewer, CancellationToken cancel)
    {
        var table = await directory.DecidedAsync(cancel);
        return new(viewer, table.ChannelsClosedTo(viewer)) { Merged = table.MergedHiddenFrom(viewer) };
    }

    /// <summary>The participants of a private conversation; empty for other topics.</summary>
    public async Task<IReadOnlySet<Guid>> PeopleAsync(Guid topic, CancellationToken cancel) =>
        (await directory.ContainingAsync([topic], [], cancel)).PeopleOf(topic);

    /// <summary>Who could read a topic or a gallery at each time. It asks the database.</summary>
    internal Task<ReaderHistory> HistoryAsync(Guid place, CancellationToken cancel) =>
        database.ReadAsync(c => ReaderHistory.Read(c, decisions, groups.Known, dates, place), cancel);

    /// <summary>When the topic was open to the reader. It asks the database.</summary>
    public Task<PastAccess> PastAsync(Guid topic, Viewer viewer, CancellationToken cancel) =>
        database.ReadAsync(c => ReaderHistory.ReadFor(c, decisions, groups.Known, dates, topic, viewer), cancel);

    /// <summary>As <see cref="PastAsync"/>, as if the topic was never hidden.</summary>
    public Task<PastAccess> PastIfShownAsync(Guid topic, Viewer viewer, CancellationToken cancel) =>
        database.ReadAsync(c => ReaderHistory.ReadFor(c, decisions, groups.Known, dates, topic, viewer, isShownIn: _ => true), cancel);

    /// <summary>True if the post was deleted while its topic was rejected, removed, or closed to this moderator of its channel.
    /// Staff delete what is private before they open a topic, so such a moderator can neither read nor restore it.</summary>
    public async Task<bool> WasDeletedUnseenAsync(PostView post, Viewer viewer, CancellationToken cancel)
    {
        if (viewer.May(Right.ReadPast) || post.State.Deleted is not { } gone || !viewer.May(Right.OverruleDeletion, post))
            return false;
        var past = await database.ReadAsync(
            c => ReaderHistory.ReadFor(c, decisions, groups.Known, dates, post.Topic, viewer, place => viewer.Channels.Contains(place)),
            cancel
        );
        return !past.WasOpen(gone.Id, gone.Id)
            || (
                gone.ById != viewer.Account
                && await database.ReadAsync(c => WithheldTimes.Include(c, decisions, post.Topic, [gone.Id]), cancel)
            );
    }

    /// <summary>Leaves out posts that are followed by a later one of their origin. A node that has that one has them too.</summary>
    private static IEnumerable<(long Origin, Guid Id)> LastOfOrigins(IReadOnlyList<PostView> posts)
    {
        for (var i = 0; i < posts.Count; i++)
            if (i + 1 == posts.Count || posts[i + 1].Origin != posts[i].Origin || posts[i + 1].Id < posts[i].Id)
                yield return (posts[i].Origin, posts[i].Id);
    }
}
