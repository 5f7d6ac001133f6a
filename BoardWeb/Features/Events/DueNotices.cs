using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Events;

/// <summary>A notification that somebody must get.</summary>
/// <param name="Since">With the kind, the event and the person, it names the cause.</param>
/// <param name="Day">The date that it is about, or null. A change has one only if it has taken that date from the person, and
/// a cancellation only if the event is erased.</param>
internal sealed record DueNotice(NoticeKind Kind, Guid To, DateTimeOffset Since, DateOnly? Day = null)
{
    /// <summary>People who have muted the topic must not come in vain, or stay away from a date that takes place after all.</summary>
    public bool IgnoresMute { get; init; } = Kind == EventNotices.Cancelled || (Day is not null && Kind != EventNotices.DateReminder);

    private bool IsOfAllDates => Kind == EventNotices.Changed || Kind == EventNotices.Cancelled;

    /// <summary>The same on all nodes. An event that begins to repeat sends no second reminder, and a change is one cause for all
    /// dates.</summary>
    public Guid CauseIn(Guid eventKey) =>
        Uuid7.Named(
            Since,
            Kind == EventNotices.DateReminder
                ? $"{EventNotices.Reminder.Name} {eventKey} {To}"
                : $"{Kind.Name}{Repetition.TextOf(IsOfAllDates ? null : Day)} {eventKey} {To}"
        );
}

/// <summary>The rules for who is told what, and from when.</summary>
internal static class DueNotices
{
    /// <summary>Several corrections in a row cause one notification.</summary>
    public static readonly TimeSpan AfterChange = CommitmentEnd.Delay;

    /// <summary>The time from a reminder to the start. The second is for people who answered after the first.</summary>
    private static readonly TimeSpan Early = TimeSpan.FromHours(24),
        Late = TimeSpan.FromHours(1);

    public static bool MayRemind(EventPlan plan, DateTimeOffset now) =>
        plan.DatesSince(now).FirstOrDefault(date => now < date.StartsAt)?.StartsAt - Early <= now;

    /// <summary>What follows from the answers of all people. <see cref="Regulars"/> have promised nothing, so muting stops all for
    /// them.</summary>
    /// <param name="variants">Those of the event, oldest first.</param>
    public static IEnumerable<DueNotice> For(
        IEnumerable<StoredAnswer> rows,
        StoredEvent stored,
        List<DateChange> changes,
        List<StoredEvent> versions,
        List<StoredVariant> variants,
        DateTimeOffset now
    )
    {
        var ofDays = variants.Where(row => !row.Variant.IsPast).ToLookup(row => row.Variant.Day);
        return from answer in Regulars.With(rows, stored.Plan, now, versions)
            let own = OfVariant(answer, stored.Plan, [.. ofDays[answer.DayIn(stored.Plan)]], now)
            from notice in For(answer, stored, changes, versions, now).Concat(own)
            select answer.IsImplied ? notice with { IgnoresMute = false } : notice;
    }

    /// <summary>The date of an answer has got its own time or place, or has lost them.</summary>
    /// <param name="rows">Those of the date, oldest first.</param>
    private static IEnumerable<DueNotice> OfVariant(StoredAnswer answer, EventPlan plan, List<StoredVariant> rows, DateTimeOffset now)
    {
        if (rows is not [.., var last] || last.By == answer.Account || now < Uuid7.TimeOf(last.Id) + AfterChange)
            yield break;
        var (before, after) = EventChanges.OfDate(plan, rows, rows.Count - 1, known: answer.IsImplied ? Guid.Empty : answer.Id);
        // A new regular knows only the usual time and place.
        if (Uuid7.TimeOf(last.Id) < answer.ImpliedSince)
            before = plan.UsuallyOn(after.Day);
        var isNews = !before.HasTimesOf(after) || before.Place != after.Place;
        if (isNews && plan.Repeats is not null && plan.HasDate(after.Day) && after.TakesAnswersAt(now))
            yield return new(EventNotices.DateChanged, answer.Account, Uuid7.TimeOf(last.Id), after.Day)
            {
                IgnoresMute = before.StartDay != after.StartDay,
            };
    }

    /// <summary>What follows from one answer. A change of the series is the same notification for all answers of a person.</summary>
    /// <param name="changes">Those of the event's dates, oldest first.</param>
    /// <param name="versions">Those of the event, oldest first.</param>
    private static IEnumerable<DueNotice> For(
        StoredAnswer answer,
        StoredEvent stored,
        List<DateChange> changes,
        List<StoredEvent> versions,
        DateTimeOffset now
    )
    {
        var (plan, changed, to) = (stored.Plan, Uuid7.TimeOf(stored.Id), answer.Account);
        var day = answer.DayIn(plan);
        var date = plan.On(day);
        if (date.OverAt <= now)
            yield break;
        var turn = TurnOf(changes.FindAll(change => change.Day == day), now);
        if (plan.State == EventPlan.Planned && !plan.HasDate(day))
        {
            // The series has lost the date. Later changes do not say that again, and an earlier cancellation has the same cause.
            var (loss, endsEarlier) = LossOf(day, versions, stored);
            var cancellation = turn is { IsCancelled: true } ? turn : null;
            if (IsNews(loss) && !endsEarlier)
                yield return new(EventNotices.Changed, to, Uuid7.TimeOf(loss.Id), day);
            else if (IsNews(loss) && cancellation?.By != to)
                yield return new(EventNotices.DateCancelled, to, Uuid7.TimeOf(cancellation?.Id ?? answer.Id), day);
            yield break;
        }
        if (IsNews(stored) && RowOrder.IsAfter(stored.Id, answer.Id))
            yield return new(plan.State == EventPlan.Planned ? EventNotices.Changed : EventNotices.Cancelled, to, changed)
            {
                IgnoresMute = plan.State != EventPlan.Planned || EventChanges.ChangesWhetherToCome(versions, stored),
            };
        if (plan.State != EventPlan.Planned)
            yield break;
        if (plan.Repeats is not null && turn is not null && turn.By != to && (turn.IsCancelled || WasCancelledForThem(turn)))
            yield return new(turn.IsCancelled ? EventNotices.DateCancelled : EventNotices.DateRestored, to, Uuid7.TimeOf(turn.Id), day);
        var answered = Uuid7.TimeOf(answer.Id);
        var due = date.StartsAt - (answered < date.StartsAt - Early ? Early : Late);
        if (!date.IsCancelled && answer.Answer != Attendance.Cannot && answered < due && due <= now && now < date.StartsAt)
            yield return plan.Repeats is null
                ? new(EventNotices.Reminder, to, date.StartsAt - Early)
                : new(EventNotices.DateReminder, to, date.StartsAt - Early, day);

        bool WasCancelledForThem(DateChange restored) =>
            answer.ImpliedSince is { } since ? since <= Uuid7.TimeOf(restored.Id) : RowOrder.IsAfter(restored.Id, answer.Id);

        bool IsNews(StoredEvent version) => version.By != to && Uuid7.TimeOf(version.Id) + AfterChange <= now;
    }

    /// <summary>The version with which a series lost a date, after the corrections that followed at once. If the series only ends earlier,
    /// its last date is one that it had before.</summary>
    private static (StoredEvent Version, bool EndsEarlier) LossOf(DateOnly day, List<StoredEvent> versions, StoredEvent present)
    {
        var had = versions.FindLastIndex(version => version.Plan.HasDate(day));
        var at = had + 1;
        while (at + 1 < versions.Count && Uuid7.TimeOf(versions[at + 1].Id) < Uuid7.TimeOf(versions[at].Id) + AfterChange)
            at++;
        var loss = versions.ElementAtOrDefault(at) ?? present;
        var last = loss.Plan.Repeats?.FinalDay(loss.Plan.Day) ?? loss.Plan.Day;
        return (loss, last < day && (had < 0 || versions[had].Plan.HasDate(last)));
    }

    /// <summary>The change that gave a date its present state. One that was taken back at once, or that repeats another, is none.</summary>
    private static DateChange? TurnOf(List<DateChange> changes, DateTimeOffset now)
    {
        DateChange? turn = null;
        foreach (var (index, change) in changes.Index())
        {
            var until = index + 1 < changes.Count ? Uuid7.TimeOf(changes[index + 1].Id) : now;
            if (Uuid7.TimeOf(change.Id) + AfterChange <= until && change.IsCancelled != (turn?.IsCancelled ?? false))
                turn = change;
        }
        return turn is not null && turn.IsCancelled == changes[^1].IsCancelled ? turn : null;
    }
}
