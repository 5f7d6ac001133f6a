using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Events;

/// <summary>A notification that a person got about an event.</summary>
/// <param name="Day">Null if it is about all dates.</param>
internal sealed record EarlierNotice(Guid Id, Guid Post, string Kind, DateOnly? Day);

/// <summary>The rows of events and what one reader knew of them, oldest first. Rows never change, so neither does a notification that is
/// worded from them.</summary>
internal sealed record EventHistory(
    List<StoredEvent> Versions,
    List<StoredVariant> Variants,
    List<DateChange> Changes,
    List<AnswerRound> Rounds,
    List<StoredAnswer> Answers,
    List<EarlierNotice> Notices
)
{
    /// <param name="posts">At least one.</param>
    public static EventHistory Read(DbConnection connection, Guid[] posts, Guid reader)
    {
        var versions = EventTable.History(connection, posts);
        Guid[] dated = [.. versions.Where(version => version.Plan.IsDated).Select(version => version.Post).Distinct()];
        return new(
            versions,
            VariantTable.History(connection, dated, DateTimeOffset.UnixEpoch),
            SeriesTables.Changes(connection, dated, DateTimeOffset.UnixEpoch),
            AnswerRounds.OfEvents.Read(connection, dated),
            ReadAnswers(connection, posts, reader),
            ReadNotices(connection, posts, reader)
        );
    }

    public EventHistory Of(Guid post) =>
        new(
            Versions.FindAll(row => row.Post == post),
            Variants.FindAll(row => row.Post == post),
            Changes.FindAll(row => row.Post == post),
            Rounds.FindAll(row => row.Post == post),
            Answers.FindAll(row => row.Post == post),
            Notices.FindAll(row => row.Post == post)
        );

    /// <summary>The event as it was shown when a row was written; null if it never was.</summary>
    public EventPlan? At(Guid row)
    {
        var shown = Versions.FindAll(version => version.Plan.IsShown);
        if ((shown.FindLast(version => !RowOrder.IsAfter(version.Id, row)) ?? shown.FirstOrDefault()) is not { Plan: var plan })
            return null;
        var changes = RowOrder.LatestFirst(Changes.Where(change => CountsAt(change.Id, row)), change => change.Id).DistinctBy(c => c.Day);
        var variants = RowOrder.LatestFirst(Variants.Where(each => CountsAt(each.Id, row)), each => each.Id).Select(each => each.Variant);
        return plan.With(plan.Repeats is null ? [] : variants.DistinctBy(variant => variant.Key)) with
        {
            CancelledDays = new([.. changes.Where(change => change.IsCancelled).Select(change => change.Day).Order()]),
        };
    }

    /// <summary>The event as the reader last knew it before a notification: from an answer, a notice or their own change.</summary>
    /// <param name="day">The date that they must have known; null for any.</param>
    /// <param name="move">The row that brought the post here, without the earlier versions and notifications; else the empty id.</param>
    public EventPlan? KnownBefore(Notification item, DateOnly? day, Guid move)
    {
        List<(Guid Id, DateOnly? Day)> seen =
        [
            .. Answers.Where(answer => answer.Answer != Attendance.None).Select(answer => (answer.Id, answer.Day)),
            .. Notices.Where(notice => !Cancels(notice.Kind)).Select(notice => (notice.Id, notice.Day)),
            .. Versions.Where(version => version.By == item.Topic).Select(version => (version.Id, (DateOnly?)null)),
            .. Variants.Where(row => row.By == item.Topic).Select(row => (row.Id, (DateOnly?)row.Variant.Day)),
        ];
        seen.RemoveAll(each => !RowOrder.IsAfter(item.Id, each.Id));
        // Regulars have answered only for another date.
        var ofDate = seen.FindAll(each => each.Day is null || day is null || each.Day == day);
        return At(Ids.Highest(move, (ofDate.Count > 0 ? ofDate : seen).Select(each => each.Id).DefaultIfEmpty(item.Id).Max()));
    }

    /// <summary>The first coming date of a series that the reader had answered when they got a notification.</summary>
    public DateOnly? OwnDay(Notification item, EventPlan plan) =>
        Attendance
            .ByDay(Answers.Where(answer => RowOrder.IsAfter(item.Id, answer.Id)), plan)
            .Where(answer => answer.Value != Attendance.Cannot && plan.HasDate(answer.Key))
            .Where(answer => plan.On(answer.Key).OverAt > Uuid7.TimeOf(item.Id))
            .Min(answer => (DateOnly?)answer.Key);

    /// <summary>The change has taken back a cancellation, or the reader's last news was one.</summary>
    public bool Resumes(Notification item)
    {
        var told = Notices.FindLast(notice => notice.Day is null && IsBefore(notice.Id));
        return EventChanges.Resumes(Versions, VersionOf(item))
            || (told?.Kind == EventNotices.Cancelled.Name && !Answers.Exists(a => IsBefore(a.Id) && RowOrder.IsAfter(a.Id, told.Id)));

        bool IsBefore(Guid row) => RowOrder.IsAfter(item.Id, row);
    }

    /// <summary>Such as "new place"; empty unless the notification is about a change.</summary>
    public List<string> ChangesOf(Notification item, EventPlan plan)
    {
        if (item.Notice == EventNotices.Changed)
            return [.. EventChanges.InWords(Versions, VersionOf(item))];
        var rows = Variants.FindAll(row => !row.Variant.IsPast && row.Variant.Day == item.Day && CountsAt(row.Id, item.Id));
        var at = rows.FindLastIndex(row => Caused(row.Id, item.Post));
        if (item.Notice != EventNotices.DateChanged || at < 0)
            return [];
        var (before, after) = EventChanges.OfDate(plan, rows, at);
        // The reader may know only the usual time and place.
        return [.. EventChanges.InWords(before, after).Union(EventChanges.InWords(plan.UsuallyOn(after.Day), after))];
    }

    public static bool Cancels(string kind) => kind == EventNotices.Cancelled.Name || kind == EventNotices.DateCancelled.Name;

    /// <summary>The cause of a notice has the time of the row that it is about.</summary>
    private static bool Caused(Guid row, Guid cause) => Uuid7.TimeOf(row) == Uuid7.TimeOf(cause);

    /// <summary>Also those that the reader has replaced.</summary>
    private static List<StoredAnswer> ReadAnswers(DbConnection connection, Guid[] posts, Guid reader)
    {
        var where = $"WHERE post_id IN ({EventTable.ListOf(posts)}) AND author_id = 0x{reader:N} AND {ValidId.Is("id")}";
        var sql = $"""
            SELECT id, post_id, answer, '' FROM event_answer {where}
            UNION ALL SELECT id, post_id, answer, day FROM event_date_answer {where} ORDER BY id
            """;
        return connection
            .QueryOnce<(byte[] Id, byte[] Post, string Answer, string Day)>(sql)
            .ConvertAll(row => new StoredAnswer(Ids.Of(row.Id), Ids.Of(row.Post), reader, row.Answer, Repetition.DayOf(row.Day)));
    }

    private static List<EarlierNotice> ReadNotices(DbConnection connection, Guid[] posts, Guid reader)
    {
        var sql = $"""
            SELECT m.id, m.text_id, m.named, m.kind, COALESCE(d.day, '') FROM mention m FORCE INDEX (by_account)
              LEFT JOIN notice_date d ON d.account_id = m.account_id AND d.cause_id = m.text_id AND m.kind <> '{EventNotices.Changed.Name}'
            WHERE m.account_id = 0x{reader:N} AND m.id > 0x{posts.Min():N} AND {ValidId.Is("m.id")} AND m.kind LIKE 'event-%'
              AND m.named IN ({string.Join(',', posts.Select(post => $"'{post}'"))}) ORDER BY m.id
            """;
        return
        [
            .. connection
                .QueryOnce<(byte[] Id, byte[] Cause, string Post, string Kind, string Day)>(sql)
                .DistinctBy(row => Ids.Of(row.Cause))
                .Select(row => new EarlierNotice(Ids.Of(row.Id), Guid.Parse(row.Post), row.Kind, Repetition.DayOf(row.Day))),
        ];
    }

    private int VersionOf(Notification item) => Versions.FindLastIndex(version => Caused(version.Id, item.Post));

    /// <summary>The row of a date existed at that time, and was not of an event that had been removed.</summary>
    private bool CountsAt(Guid row, Guid at) =>
        !RowOrder.IsAfter(row, at) && Uuid7.TimeOf(row) >= AnswerRounds.StartOf(Rounds.Where(round => RowOrder.IsAfter(at, round.Id)));
}
