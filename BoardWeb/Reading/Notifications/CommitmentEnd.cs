using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The row that has ended something to which people have committed.</summary>
public sealed record CommitmentEnd(Guid Id, Guid By)
{
    /// <summary>People are told after this time. So a mistake that is undone sends nothing, and several corrections send one
    /// notification.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMinutes(5);

    /// <summary>An older ending is no news, also if an import or a new right shows it. This outlasts an outage of several days.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    public DateTimeOffset At => Uuid7.TimeOf(Id);

    public static CommitmentEnd? Of(Decision? decision) => decision is null ? null : new(decision.Id, decision.ById);

    /// <summary>Null unless the post is deleted. A moved post goes on at its new place.</summary>
    public static CommitmentEnd? Of(PostView post) => post.State.Deleted is { IsMoveAway: false } row ? new(row.Id, row.ById) : null;

    /// <summary>Null unless a moderator has hidden the topic, or has merged it into another one.</summary>
    public static CommitmentEnd? Of(TopicView topic) =>
        topic.IsHidden ? Of(topic.State[topic.IsMerged ? DecisionProperty.MergedInto : DecisionProperty.Hidden]) : null;

    public static CommitmentEnd? Earliest(params IEnumerable<CommitmentEnd?> endings) =>
        endings.OfType<CommitmentEnd>().MinBy(ending => ending.At);

    /// <summary>What a person must be told so that they know the present state; null if they know it.</summary>
    /// <param name="committed">The last row that showed them that it goes on, such as their answer.</param>
    /// <param name="ending">Null if it goes on.</param>
    /// <param name="told">Null unless their last notice about it says that it has ended.</param>
    public static EndingNews? NewsFor(Guid person, Guid committed, CommitmentEnd? ending, EndNotice? told)
    {
        if (told is not null && RowOrder.IsAfter(told.Id, committed))
            return ending is null ? new(HasEnded: false, Uuid7.TimeOf(told.Cause)) : null;
        return ending is not null && ending.By != person ? new(HasEnded: true, ending.At) : null;
    }

    public bool IsSettledAt(DateTimeOffset now) => At + Delay <= now;
}

/// <summary>A notification that something has ended.</summary>
public sealed record EndNotice(Guid Id, Guid Cause);

/// <param name="HasEnded">False if the ending was undone.</param>
/// <param name="Since">The time of the ending, for the cause of the notification. It is the same on all nodes.</param>
public sealed record EndingNews(bool HasEnded, DateTimeOffset Since);
