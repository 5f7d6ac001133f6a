using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>Somebody who answers an email has read the emails of its topic. So its unread posts count as read, up to the first one that no
/// email had.</summary>
public sealed class MailedReading(
    ChangeFeed feed,
    TopicDirectory directory,
    ArrivedRows arrived,
    Unread unread,
    IgnoredPeople ignoring,
    CallbackLog log,
    ReadMarks marks
)
{
    /// <param name="answered">Its email may not be in the log yet.</param>
    public async Task MarkAsync(Guid account, TopicView topic, Guid answered, CancellationToken cancel)
    {
        await feed.LatestAsync(cancel);
        // First, so that it covers no post that arrives during the check.
        var coverage = arrived.Now();
        if (!(await unread.OfAsync(account, [topic], cancel)).TryGetValue(topic.Id, out var known))
            return;
        var (state, ignored) = (await unread.StateAsync(account, topic, cancel), await ignoring.OfAsync(account, cancel));
        var posts = directory
            .Posts.Published.Uncovered(topic.Id, account, Guid.AllBitsSet, post => post.Date <= state.Mark)
            .Union(state.Missed ?? [])
            .Where(post => !ignored.Contains(post.Author))
            .OrderBy(post => post.Date)
            .ToList();
        // Earlier unread posts are too old to be in memory.
        if (posts.Count == 0 || posts[0].Id != known.First)
            return;
        var sent = await log.OfAsync(account, Uuid7.TimeOf(posts[0].Date) - CallbackLog.ClockReserve, cancel);
        sent.RemoveAll(mail => mail.Target != NotificationMails.Target || mail.Outcome == LoggedCallback.Refused);
        if (posts.TakeWhile(post => post.Id == answered || sent.Exists(mail => mail.Has(post.Id))).LastOrDefault() is { } last)
            await marks.AddAsync(account, topic.Id, last.Id, cancel, coverage);
    }
}
