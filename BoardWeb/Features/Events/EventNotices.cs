using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Writes the <see cref="DueNotices"/> of all events. All nodes compute the same cause for a notification, and
/// readers show each cause once. So it does no harm if both sides of a partition write it.</summary>
internal sealed class EventNotices(
    EventDirectory events,
    Attendance attendance,
    PostReader posts,
    TopicReader topics,
    MovedPlaces moved,
    EventEndings endings,
    NoticeWriter writer,
    TopicDirectory directory,
    BoardDatabase database,
    WriteBatcher writes,
    SenderSelection sender,
    TimeProvider time
) : IJobSource, IErasingStep
{
    public static readonly NoticeKind Reminder = new("event-soon", () => T["Events.Title"], () => T["Events.Reminder"], AddressOf)
    {
        CallsBack = true,
    };

    public static readonly NoticeKind Changed = Reminder with { Name = "event-edit", Text = () => T["Events.WasChanged"] },
        Cancelled = Reminder with { Name = "event-off", Text = () => T["Events.WasCancelled"] };

    /// <summary>These are about one date of a series. Programs that know only the others must not take them for the whole event.</summary>
    public static readonly NoticeKind DateReminder = Reminder with { Name = "event-next" },
        DateCancelled = Reminder with { Name = "event-skip", Text = () => T["Events.DateWasCancelled"] },
        DateRestored = Reminder with { Name = "event-back", Text = () => T["Events.DateWasRestored"] },
        DateChanged = Reminder with { Name = "event-move", Text = () => T["Events.DateWasChanged"] };

    /// <summary>The kinds that can have a <see cref="DueNotice.Day"/>.</summary>
    public static readonly IReadOnlyList<NoticeKind> OfDates = [Changed, Cancelled, DateReminder, DateCancelled, DateRestored, DateChanged];

    private const string JobName = "event reminders";

    /// <summary>A change can end a series at once. Those who answered for later dates are told within this time.</summary>
    private static readonly TimeSpan AfterEnd = TimeSpan.FromDays(7);

    /// <summary>The events whose people have been told, with the version of their answers, the day that decides who the
    /// <see cref="Regulars"/> are, and whether their topic is hidden.</summary>
    private HashSet<(StoredEvent Event, long Answers, DateOnly? Coming, bool? IsHidden)> _told = [];

    public IEnumerable<Job> Jobs => [Job.Every(JobName, TimeSpan.FromMinutes(1), RunAsync)];

    /// <summary>The daemons erase the answers at once, so people are told without the usual delay.</summary>
    public async Task BeforeAsync(IReadOnlyCollection<Guid> erased, Guid by, CancellationToken cancel)
    {
        using var acting = Actor.OfJob(JobName).Begin();
        await directory.CurrentAsync(cancel);
        var now = time.GetUtcNow();
        foreach (var stored in Recent(now).Where(each => erased.Contains(each.Post)))
            await NotifyAsync(stored, now + DueNotices.AfterChange, eraser: by, cancel);
    }

    private static string AddressOf(Guid account, string item) => Guid.TryParse(item, out var post) ? $"/p/{post}/event" : "/events";

    private IEnumerable<StoredEvent> Recent(DateTimeOffset now) =>
        events.Since(now).Union(events.Dated.Where(each => now < Uuid7.TimeOf(each.Id) + AfterEnd));

    private async Task RunAsync(CancellationToken cancel)
    {
        events.Turn();
        if (!sender.IsThisNode || writes.Closed is not null)
            return;
        var (now, told) = (time.GetUtcNow(), new HashSet<(StoredEvent, long, DateOnly?, bool?)>());
        foreach (var stored in Recent(now))
        {
            var coming = stored.Plan.DatesSince(now).FirstOrDefault()?.Day;
            var version = (stored, attendance.VersionOf(stored.Post), coming, directory.Known.ListedEntryOf(stored.Topic)?.Hidden);
            if (!stored.IsPublic && !_told.Contains(version))
                await CarryAsync(stored, cancel);
            var isSettled = Uuid7.TimeOf(stored.LastChange) + DueNotices.AfterChange <= now;
            if ((isSettled && !_told.Contains(version)) || (stored.IsPublic && DueNotices.MayRemind(stored.Plan, now)))
            {
                await endings.RecordUpgradeAsync(cancel);
                isSettled &= await NotifyAsync(stored, now, eraser: null, cancel);
            }
            if (isSettled)
                told.Add(version);
        }
        _told = told;
    }

    /// <summary>A node can cancel an event while another one moves its post. Only the state follows, so no words get new readers.</summary>
    private async Task CarryAsync(StoredEvent ended, CancellationToken cancel)
    {
        if (
            await moved.FindShownAsync(ended.Post, Viewer.Staff, cancel) is not { } copy
            || PostEvent.Of(copy) is not { Plan: { State: EventPlan.Planned } plan } there
        )
            return;
        if (ended.Plan.State != EventPlan.Planned && RowOrder.IsAfter(ended.Id, there.Version))
        {
            var carried = ended.Plan.IsCancelled ? plan with { State = EventPlan.Cancelled } : plan.AsRemoved();
            await writes.WriteAsync(new(next => [carried.ToRow(next(), copy.Id, Guid.Empty)]) { After = ended.Id });
        }
        var days = ended.Plan.CancelledDays.Items.Except(plan.CancelledDays.Items).Where(plan.HasDate).ToList();
        if (days.Count == 0)
            return;
        var changes = await database.ReadAsync(c => SeriesTables.Changes(c, [ended.Post, copy.Id]), cancel);
        var start = AnswerRounds.StartOf(await database.ReadAsync(c => AnswerRounds.OfEvents.Read(c, [copy.Id]), cancel));
        // A later change of the date at the new place counts, and so does an event that began anew there.
        changes.RemoveAll(change => Uuid7.TimeOf(change.Id) < start);
        days.RemoveAll(day => changes.FindLast(change => change.Day == day)?.Post != ended.Post);
        if (days.Count > 0)
            await writes.WriteAsync(
                new(next => days.ConvertAll(day => new DateChange(next(), copy.Id, Guid.Empty, day, IsCancelled: true).ToRow()))
                {
                    After = ended.LastChange,
                }
            );
    }

    /// <summary>The row that ended the event. Changing or removing a cancelled one is no second cancellation.</summary>
    private static StoredEvent? EndOf(List<StoredEvent> rows) =>
        rows.ElementAtOrDefault(rows.FindLastIndex(row => row.Plan.State == EventPlan.Planned) + 1);

    /// <summary>People must learn of a removal also if another event has followed at once.</summary>
    private List<DueNotice> ReadDue(DbConnection connection, StoredEvent stored, List<StoredAnswer> given, DateTimeOffset now)
    {
        var rows = EventTable.History(connection, stored.Post);
        var present = stored.Plan.State == EventPlan.Planned ? stored : EndOf(rows) ?? stored;
        present = present with { Plan = present.Plan.With(stored.Plan.Variants.Items) with { CancelledDays = stored.Plan.CancelledDays } };
        Guid[] dated = stored.Plan.IsDated ? [stored.Post] : [];
        var (changes, variants) = (SeriesTables.Changes(connection, dated), VariantTable.History(connection, dated));
        var due = DueNotices.For(given, present, changes, rows, variants, now).ToList();
        var rounds = AnswerRounds.OfEvents.Read(connection, [stored.Post]);
        var earlier = rounds.Count > 0 ? attendance.OfEarlierRounds(connection, stored.Post) : [];
        foreach (var answers in earlier.GroupBy(answer => rounds.Find(round => RowOrder.IsAfter(round.Id, answer.Id))))
            if (EndOf(rows.FindAll(row => answers.Key is not { } next || RowOrder.IsAfter(next.Id, row.Id))) is { } ended)
                due.AddRange(DueNotices.For(answers, ended, [], [], [], now));
        return due;
    }

    /// <summary>Nobody hears of a post that is held, or that was removed as spam.</summary>
    /// <param name="eraser">Null unless the post is about to be erased.</param>
    /// <returns>False if its post or its topic was taken away a moment ago, so that people are told later.</returns>
    private async Task<bool> NotifyAsync(StoredEvent stored, DateTimeOffset now, Guid? eraser, CancellationToken cancel)
    {
        if (
            await posts.Uncounted.FindAsync(stored.Post, Viewer.Staff, cancel)
                is not { IsHeld: false, IsErased: false, State.Deleted: not { IsMoveAway: true } } post
            || await topics.FindAsync([post.Topic], Viewer.Staff, cancel) is not [var topic]
        )
            return true;
        var ending = EventEndings.Of(post, topic);
        if (ending is not null && await endings.IsOldAsync(ending, cancel))
            return true;
        var isSettled = eraser is not null || ending?.IsSettledAt(now) != false;
        // The erasure has no row yet, and a second attempt must get the same cause.
        ending ??= eraser is { } by ? new(stored.LastChange, by) : null;
        var answers = await database.ReadAsync(c => attendance.Of(c, [stored.Post]), cancel);
        var due = await database.ReadAsync(c => ReadDue(c, stored, answers, now), cancel);
        due.RemoveAll(notice => (ending is not null || !stored.IsPublic) && !EventHistory.Cancels(notice.Kind.Name));
        if (ending is not null)
            due = await endings.WithoutToldAsync(due, stored.Post, ending, cancel);
        if (isSettled && (ending is not null || EventEndings.CanHaveReturned(post, topic)))
            foreach (var (notice, date) in await endings.DueAsync(stored, answers, ending, now, cancel))
                due.Add(eraser is null ? notice : notice with { Day = date.StartDay });
        await writer.WriteAsync(post, due, cancel);
        return isSettled;
    }
}
