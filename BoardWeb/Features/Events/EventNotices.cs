using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Writes the <see cref="DueNotices"/> of all events. All nodes compute the same cause for a notification, and
/// readers show each cause once. So it does no harm if both sides of a partition write it.</summary>
internal sealed class EventNotices(
    EventDirectory events,
    Attendance attendance,
    PostReader posts,
    MovedPlaces moved,
    AccountReader accounts,
    ReaderTopics readers,
    TopicDirectory directory,
    BoardDatabase database,
    WriteBatcher writes,
    SenderSelection sender,
    TimeProvider time
) : IJobSource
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
    public static readonly IReadOnlyList<NoticeKind> OfDates = [Changed, DateReminder, DateCancelled, DateRestored, DateChanged];

    /// <summary>The number of notifications in one query and one transaction.</summary>
    private const int AtOnce = 200;

    /// <summary>A change can end a series at once. Those who answered for later dates are told within this time.</summary>
    private static readonly TimeSpan AfterEnd = TimeSpan.FromDays(7);

    /// <summary>The events whose people have been told, with the version of their answers, and the day that decides who the
    /// <see cref="Regulars"/> are.</summary>
    private HashSet<(StoredEvent Event, long Answers, DateOnly? Coming)> _told = [];

    public IEnumerable<Job> Jobs => [Job.Every("event reminders", TimeSpan.FromMinutes(1), RunAsync)];

    private static string AddressOf(Guid account, string item) => Guid.TryParse(item, out var post) ? $"/p/{post}/event" : "/events";

    private static IEnumerable<NewRow> Rows(Func<Guid> next, DueNotice due, Guid cause, Guid post)
    {
        yield return due.Kind.For(next(), due.To, cause).With("named", $"{post}");
        if (due.Day is not null)
            yield return new NewRow(next(), CoreTables.NoticeDate, [due.To, cause, Repetition.TextOf(due.Day)]);
    }

    private async Task RunAsync(CancellationToken cancel)
    {
        events.Turn();
        if (!sender.IsThisNode || writes.Closed is not null)
            return;
        var (now, told) = (time.GetUtcNow(), new HashSet<(StoredEvent, long, DateOnly?)>());
        var recent = events.Since(now).Union(events.Dated.Where(each => now < Uuid7.TimeOf(each.Id) + AfterEnd));
        foreach (var stored in recent.Where(MayTell))
        {
            var version = (stored, attendance.VersionOf(stored.Post), stored.Plan.DatesSince(now).FirstOrDefault()?.Day);
            if (!stored.IsPublic && !_told.Contains(version))
                await CarryAsync(stored, cancel);
            var isSettled = Uuid7.TimeOf(stored.LastChange) + DueNotices.AfterChange <= now;
            if ((isSettled && !_told.Contains(version)) || DueNotices.MayRemind(stored.Plan, now))
                await NotifyAsync(stored, now, cancel);
            if (isSettled)
                told.Add(version);
        }
        _told = told;

        // People also learn of a cancellation if the post was deleted afterwards.
        bool MayTell(StoredEvent each) => each.IsPublic || each.Plan.State != EventPlan.Planned || each.Plan.CancelledSince(now).Any();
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
    private List<DueNotice> ReadDue(DbConnection connection, StoredEvent stored, DateTimeOffset now)
    {
        var rows = EventTable.History(connection, stored.Post);
        var present = stored.Plan.State == EventPlan.Planned ? stored : EndOf(rows) ?? stored;
        present = present with { Plan = present.Plan.With(stored.Plan.Variants.Items) with { CancelledDays = stored.Plan.CancelledDays } };
        Guid[] dated = stored.Plan.IsDated ? [stored.Post] : [];
        var (changes, variants) = (SeriesTables.Changes(connection, dated), VariantTable.History(connection, dated));
        var due = DueNotices
            .For(attendance.Of(connection, [stored.Post]), present, changes, rows, variants, now)
            .Where(notice => stored.IsPublic || notice.Kind == Cancelled || notice.Kind == DateCancelled)
            .ToList();
        var rounds = AnswerRounds.OfEvents.Read(connection, [stored.Post]);
        var earlier = rounds.Count > 0 ? attendance.OfEarlierRounds(connection, stored.Post) : [];
        foreach (var answers in earlier.GroupBy(answer => rounds.Find(round => RowOrder.IsAfter(round.Id, answer.Id))))
            if (EndOf(rows.FindAll(row => answers.Key is not { } next || RowOrder.IsAfter(next.Id, row.Id))) is { } ended)
                due.AddRange(DueNotices.For(answers, ended, [], [], [], now));
        return due;
    }

    private async Task NotifyAsync(StoredEvent stored, DateTimeOffset now, CancellationToken cancel)
    {
        if (await posts.FindAsync(stored.Post, Viewer.Staff, cancel) is not { IsHeld: false, State.Deleted: not { IsMoveAway: true } } post)
            return;
        // The first notice of a cause is written, so one that names a lost date must come before the plain change.
        var all =
            from due in (await database.ReadAsync(c => ReadDue(c, stored, now), cancel)).Distinct()
            orderby due.Day ?? DateOnly.MaxValue, due.IgnoresMute descending
            select (Notice: due, Cause: due.CauseIn(PostEvent.KeyOf(post)));
        foreach (var some in all.Chunk(AtOnce))
        {
            var sql = $"SELECT text_id FROM mention WHERE text_id IN ({EventTable.ListOf(some.Select(due => due.Cause))})";
            var written = await database.ReadAsync(c => c.QueryOnce<byte[]>(sql), cancel);
            var missing = some.ExceptBy(written.Select(Ids.Of), due => due.Cause).ToLookup(due => due.Notice.To);
            var people = (await accounts.FindAsync([.. missing.Select(of => of.Key)], cancel)).Where(CanRead).ToList();
            var chosen = await readers.OfAsync(people.Select(person => (person.Id, post.Topic)), cancel);
            var wanted =
                from person in people
                from due in missing[person.Id]
                where due.Notice.IgnoresMute || chosen.GetValueOrDefault((person.Id, post.Topic)).Level != NotificationLevel.Mute
                select due;
            if (wanted.ToList() is [_, ..] notices)
                await writes.WriteAsync(new(next => [.. notices.SelectMany(due => Rows(next, due.Notice, due.Cause, post.Id))]));
        }

        bool CanRead(AccountView person) =>
            Viewer.Of(Identity.Of(person, "reminder", now)) is { IsMember: true } viewer && directory.Known.IsSeenBy(viewer, post.Topic);
    }
}
