using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Events;

/// <summary>An event ends with its post or its topic, and returns with them. Its own rows say neither.</summary>
internal sealed class EventEndings(CommitmentEnds endings)
{
    private static (NoticeKind Ended, NoticeKind Resumed) Kinds => (EventNotices.Cancelled, EventNotices.Changed);

    /// <summary>Null if the readers of the topic get the post.</summary>
    public static CommitmentEnd? Of(PostView post, TopicView topic) =>
        CommitmentEnd.Earliest(CommitmentEnd.Of(post), CommitmentEnd.Of(topic));

    /// <summary>True if its post or its topic was ever taken away.</summary>
    public static bool CanHaveReturned(PostView post, TopicView topic) =>
        post.State.Restoration is not null || topic.State[DecisionProperty.Hidden] is not null;

    /// <inheritdoc cref="CommitmentEnds.SinceAsync"/>
    public async Task<bool> IsOldAsync(CommitmentEnd ending, CancellationToken cancel) => await endings.SinceAsync(cancel) > ending.At;

    /// <inheritdoc cref="CommitmentEnds.RecordUpgradeAsync"/>
    public Task RecordUpgradeAsync(CancellationToken cancel) => endings.RecordUpgradeAsync(cancel);

    /// <summary>People who were told of an ending do not hear what moderators do with the hidden event afterwards.</summary>
    public async Task<List<DueNotice>> WithoutToldAsync(List<DueNotice> due, Guid post, CommitmentEnd ending, CancellationToken cancel)
    {
        var told = await endings.ToldAsync(due.Select(notice => notice.To), [post], Kinds, cancel);
        return due.FindAll(notice => !told.TryGetValue((notice.To, post), out var last) || Uuid7.TimeOf(last.Cause) != ending.At);
    }

    /// <summary>One notice for each person with a coming date who does not know the present state.</summary>
    /// <param name="ending">Null if the event is shown.</param>
    /// <returns>Each with the first such date.</returns>
    public async Task<List<(DueNotice Notice, EventPlan Date)>> DueAsync(
        StoredEvent stored,
        List<StoredAnswer> answers,
        CommitmentEnd? ending,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var plan = stored.Plan;
        var people = Regulars
            .With(answers, plan, now)
            .Where(answer => plan.HasDate(answer.DayIn(plan)) && plan.On(answer.DayIn(plan)).TakesAnswersAt(now))
            .ToLookup(answer => answer.Account);
        var told = await endings.ToldAsync(people.Select(own => own.Key), [stored.Post], Kinds, cancel);
        return
        [
            .. from own in people
            let committed = Ids.Highest(stored.Id, own.Max(answer => answer.Id))
            let news = CommitmentEnd.NewsFor(own.Key, committed, ending, told.GetValueOrDefault((own.Key, stored.Post)))
            where news is not null
            let notice = new DueNotice(news.HasEnded ? EventNotices.Cancelled : EventNotices.Changed, own.Key, news.Since)
            {
                IgnoresMute = own.Any(answer => !answer.IsImplied),
            }
            select (notice, plan.On(own.Min(answer => answer.DayIn(plan)))),
        ];
    }
}
