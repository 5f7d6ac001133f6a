using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Says whether a read mark needs a row: if it is higher than the earlier ones, or covers something that they have passed. Only
/// what the current actor can see counts.</summary>
public sealed class MarkProgress(TopicDirectory directory, NotificationCount notifications, RowDates dates)
{
    /// <summary>Those of these marks that need a row.</summary>
    internal async ValueTask<List<ReadMark>> AmongAsync(
        IEnumerable<ReadMark> marks,
        Func<ReadMark, MarkSet> earlierOf,
        CancellationToken cancel
    )
    {
        var (found, table, user) = (new List<ReadMark>(), directory.Known, ActorScope.Current.User);
        ILookup<Guid, Guid>? topicsOf = null;
        foreach (var mark in marks)
            if (IsInTopic(mark, earlierOf(mark)) || await IsElsewhereAsync(mark))
                found.Add(mark);
        return found;

        async ValueTask<bool> IsElsewhereAsync(ReadMark mark)
        {
            if (user is null || table.Contains(mark.Subject))
                return false;
            if (mark.Subject == mark.Account)
                return (await notifications.WithSourcesAsync(user, cancel))?.Oldest <= mark.Coverage.UpTo;
            topicsOf ??= table.Places(directory.Posts.Published.Topics(), user).ToLookup(p => table.ChannelOf(p.Topic), p => p.Topic);
            return topicsOf[mark.Subject].Any(topic => IsInTopic(mark with { Subject = topic }, earlierOf(mark)));
        }
    }

    /// <summary>True if the mark of a topic needs a row.</summary>
    internal bool IsInTopic(ReadMark mark, MarkSet earlier) =>
        mark.Coverage.UpTo > earlier.UpTo
        || directory
            .Posts.Published.Uncovered(mark.Subject, mark.Account, mark.Coverage.UpTo, post => earlier.Covers(post, dates))
            .Any(post => post.Date <= mark.Coverage.UpTo && mark.Coverage.Showed(post, dates));
}
