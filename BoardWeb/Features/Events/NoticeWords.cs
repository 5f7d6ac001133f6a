using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Events;

/// <summary>What a notification says about an event. Its times stay as they were. A place can have been taken out for a reason, so it
/// names only the one that the reader can see now.</summary>
/// <param name="Day">The day by which the reader knows the date.</param>
/// <param name="TimesInText">Empty for whole days, and beside a repetition, whose weekday holds only in the zone of the event.</param>
internal sealed record NoticeWords(string Text, DateOnly? Day, NoticeTime[] TimesInText, bool Resumes)
{
    /// <summary>It has only the day in the reader's own rows, so an erased post looks like one that is closed to them.</summary>
    public static NoticeWords WithoutEvent(Notification item) =>
        new(item.Notice!.Text() + (item.Day is { } day ? $": {TextOf(day)}" : ""), item.Day, [], Resumes: false);

    /// <param name="post">At its present place.</param>
    /// <param name="isShown">False if the reader cannot open its topic.</param>
    /// <param name="history">That of the post which the notification names.</param>
    public static NoticeWords Of(Notification item, PostView post, bool isShown, EventHistory history)
    {
        if (post.IsErased || history.At(item.Id) is not { } written)
            return WithoutEvent(item);
        var day = item.Notice == EventNotices.Changed ? null : item.Day;
        if (item.Notice == EventNotices.Cancelled)
            day = written.Repeats is null ? null : history.OwnDay(item, written);
        var move = post.Id == EventNoticeDetails.PostOf(item) ? post.State.Move?.Id : null;
        var known = history.KnownBefore(item, day, move ?? Guid.Empty)!;
        var cancels = EventHistory.Cancels(item.Kind);
        var plan = cancels ? known : written;
        var date = day is null ? UsualDate(plan, Uuid7.TimeOf(item.Id)) : plan.On(day.Value);

        var place = (isShown ? PostEvent.Of(post)?.Plan.On(date.Day).Place : null) ?? "";
        var named = date with { Place = cancels && place != date.Place ? "" : place };
        var isOneDate = item.Day is not null && item.Notice != EventNotices.Changed && item.Notice != EventNotices.Cancelled;
        var rule = isOneDate ? null : plan.Repeats?.InWords(plan.Day);
        var words = rule is null ? named.WhenAndWhere() : $"{named.WhenAndWhere()} · {rule}";
        if (item.Notice == EventNotices.Changed && item.Day is not null)
            words = T["Events.AnswerAgain", words];

        var resumes = item.Notice == EventNotices.Changed && history.Resumes(item);
        var what = resumes ? T["Events.WasResumed"] : item.Notice!.Text();
        if (history.ChangesOf(item, written) is [_, ..] changes)
            what += $" ({string.Join(", ", changes)})";
        // A moved date is known by the day that it had before.
        var knownDay = (item.Notice == EventNotices.DateChanged ? known.On(date.Day) : date).StartDay;
        var times = rule is null && !date.IsAllDay ? TimesOf(date) : [];
        return new($"{what}: {words}", isOneDate || !isShown ? knownDay : null, times, resumes);
    }

    /// <summary>Null for a reminder, and if nothing names the event.</summary>
    /// <param name="title">Null if the reader cannot open the topic.</param>
    public string? SubjectOf(Notification item, string? title)
    {
        var name = string.Join(", ", new[] { title, Day is { } day ? TextOf(day) : null }.OfType<string>());
        return item.Notice switch
        {
            _ when name.Length == 0 => null,
            _ when EventHistory.Cancels(item.Kind) => T["Events.SubjectCancelled", name],
            var kind when Resumes || kind == EventNotices.DateRestored => T["Events.SubjectResumed", name],
            var kind when kind == EventNotices.Changed || kind == EventNotices.DateChanged => T["Events.SubjectChanged", name],
            _ => null,
        };
    }

    /// <summary>The start and the end in <see cref="EventPlan.When"/>. The last one includes the name of the zone.</summary>
    private static NoticeTime[] TimesOf(EventPlan date) =>
        date.EndsAt is { } endsAt && date.When().Split(" – ", 2) is [var start, var end]
            ? [new(start, date.StartsAt), new(end, endsAt)]
            : [new(date.When(), date.StartsAt)];

    private static string TextOf(DateOnly day) => Times.Date(new(day, TimeOnly.MinValue, TimeSpan.Zero));

    /// <summary>A date with its own time or place would hide those of the series.</summary>
    private static EventPlan UsualDate(EventPlan plan, DateTimeOffset at) =>
        plan.DatesSince(at).FirstOrDefault(date => date.State == plan.State && !date.Differs) ?? plan.Next(at);
}
