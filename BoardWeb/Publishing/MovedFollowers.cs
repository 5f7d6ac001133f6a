using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Publishing;

/// <summary>Says from when somebody follows a topic that has got posts from one of theirs: from the first post of both that is news for
/// them. So the topic's old posts do not notify them.</summary>
public sealed class MovedFollowers(
    BoardDatabase database,
    AccountCache accounts,
    NotificationScopes scopes,
    ReadAccess access,
    RowDates dates,
    TimeProvider time
)
{
    /// <summary>The id for the row of their level.</summary>
    /// <param name="chosen">An id with the time from which they have followed the old topic.</param>
    /// <param name="target">As it was before the move.</param>
    /// <param name="unread">The moved posts of others that they have not read, with their old ids, oldest first.</param>
    internal async Task<Guid> SinceAsync(Guid follower, Guid chosen, TopicView target, List<PostEntry> unread, CancellationToken cancel)
    {
        if (await accounts.FindAsync(follower, cancel) is not { } account)
            return chosen;
        var scope = await scopes.OfAsync(Viewer.Of(Identity.Of(account, "move", time.GetUtcNow())), cancel);
        List<Guid> starts = [Ids.Highest(chosen, After(target.LastPost))];
        if (await FirstNewAsync(scope, unread.FindAll(post => post.Published > dates.Of(chosen)), cancel) is { } first)
            starts.Add(Ids.Highest(chosen, Before(first.Date)));
        // They can follow the target already, through its channel or in another way.
        starts.AddRange(scope.InChannels.Where(some => some.Topics.Contains(target.Id)).Select(some => After(some.Since)));
        return starts.Min();
    }

    private static Guid Before(Guid id) => Guid.CreateVersion7(Uuid7.TimeOf(id).AddMilliseconds(-1));

    private static Guid After(Guid id) => Guid.CreateVersion7(Uuid7.TimeOf(id).AddMilliseconds(1));

    /// <summary>Replies and mentions do not count, because their own notifications move with them.</summary>
    private async Task<PostEntry?> FirstNewAsync(NotificationScope scope, List<PostEntry> posts, CancellationToken cancel)
    {
        var unseen = posts.FindAll(post => !scope.Seen.CoversNewsOf(post, dates) && !scope.Ignored.Contains(post.Author));
        if (unseen.Count == 0)
            return null;
        var sql = new NotificationQueries(scope, await access.SqlAsync(scope.Viewer, cancel), [], [], dates);
        var values = sql.Parameters(unseen.Select(post => post.Id));
        var rows = await database.ReadAsync(c => c.QueryOnce<byte[]>(sql.Addressing, values), cancel);
        var addressing = rows.Select(Ids.Of).ToHashSet();
        return unseen.Find(post => !addressing.Contains(post.Id));
    }
}
