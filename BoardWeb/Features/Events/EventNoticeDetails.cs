using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Adds the title, the time and the place to notifications, as far as the reader can see them now.</summary>
internal sealed class EventNoticeDetails(PostReader posts, TopicReader topics, MovedPlaces moved, BoardDatabase database, TimeProvider time)
    : INoticeDetails
{
    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (items.Select(PostOf).OfType<Guid>().ToHashSet() is not { Count: > 0 } ids)
            return items;
        var found = await posts.FindAsync(ids, user, cancel);
        foreach (var id in ids.Where(id => found.GetValueOrDefault(id)?.IsDeleted != false))
            if (await moved.FindShownAsync(id, user, cancel) is { } copy)
                found[id] = copy;
        var places = await topics.FindAsync([.. found.Values.Select(post => post.Topic).Distinct()], user, cancel);
        Guid[] changed = [.. items.Where(IsChange).Select(PostOf).OfType<Guid>().Distinct().Where(found.ContainsKey)];
        var all = changed.Length == 0 ? null : await database.ReadAsync(c => History.Read(c, changed), cancel);
        return (await WithDaysAsync(items, cancel)).ConvertAll(Described);

        Notification Described(Notification item)
        {
            if (!found.TryGetValue(PostOf(item) ?? Guid.Empty, out var post) || places.Find(t => t.Id == post.Topic) is not { } topic)
                return item;
            var plan = PostEvent.Of(post)?.Plan;
            var history = plan is not null && IsChange(item) ? all?.Of(PostOf(item)!.Value) : null;
            var resumes = item.Notice == EventNotices.Changed && history?.Resumes(item) == true;
            var what = resumes ? T["Events.WasResumed"] : item.Notice!.Text();
            if (history?.ChangesOf(item, plan!) is [_, ..] changes)
                what += $" ({string.Join(", ", changes)})";
            return item with
            {
                Title = topic.Title,
                Subject = resumes ? T["Events.SubjectResumed", topic.Title] : SubjectOf(item, topic.Title, plan),
                Details = plan is not null && WordsOf(item, plan) is { } words ? $"{what}: {words}" : null,
            };
        }
    }

    private static bool IsChange(Notification item) => item.Notice == EventNotices.Changed || item.Notice == EventNotices.DateChanged;

    /// <summary>Null for a reminder.</summary>
    private static string? SubjectOf(Notification item, string title, EventPlan? plan)
    {
        // A moved date is known by the day that it had before.
        if (item.Day is { } day && item.Notice != EventNotices.Changed)
        {
            var known = item.Notice == EventNotices.DateChanged ? day : plan?.On(day).StartDay ?? day;
            title = $"{title}, {Times.Date(new(known, TimeOnly.MinValue, TimeSpan.Zero))}";
        }
        return item.Notice switch
        {
            var kind when kind == EventNotices.Cancelled || kind == EventNotices.DateCancelled => T["Events.SubjectCancelled", title],
            var kind when kind == EventNotices.DateRestored => T["Events.SubjectResumed", title],
            _ => IsChange(item) ? T["Events.SubjectChanged", title] : null,
        };
    }

    private static Guid? PostOf(Notification item) =>
        item.Kind.StartsWith("event-", StringComparison.Ordinal) && Guid.TryParse(item.Item, out var post) ? post : null;

    /// <summary>The topic of a notice about an event is its account, and the post is its cause.</summary>
    private async Task<List<Notification>> WithDaysAsync(List<Notification> items, CancellationToken cancel)
    {
        if (items.FindAll(LacksDay) is not [var first, ..] dated)
            return items;
        var days = await database.ReadAsync(c => SeriesTables.DaysOfNotices(c, first.Topic, dated.Select(n => n.Post)), cancel);
        return items.ConvertAll(item => LacksDay(item) ? item with { Day = days[item.Post].FirstOrDefault() } : item);

        static bool LacksDay(Notification item) => item is { Day: null, Notice: { } kind } && EventNotices.OfDates.Contains(kind);
    }

    /// <summary>Null if another event has followed the cancelled one.</summary>
    private string? WordsOf(Notification item, EventPlan plan)
    {
        var now = time.GetUtcNow();
        if (item.Day is { } day && item.Notice != EventNotices.Changed)
            return plan.On(day).WhenAndWhere();
        // A date with its own time or place would hide those of the series.
        var usual = plan.DatesSince(now).FirstOrDefault(date => date.State == plan.State && !date.Differs);
        var words = plan.InWords(usual ?? plan.Next(now));
        if (item.Day is not null)
            return T["Events.AnswerAgain", words];
        return plan.IsCancelled || item.Notice != EventNotices.Cancelled ? words : null;
    }

    /// <summary>The rows of events, oldest first. The cause of a notice has the time of the row that it is about.</summary>
    private sealed record History(List<StoredEvent> Versions, List<StoredVariant> Variants)
    {
        public static History Read(DbConnection connection, Guid[] posts) =>
            new(EventTable.History(connection, posts), VariantTable.History(connection, posts));

        public History Of(Guid post) => new(Versions.FindAll(row => row.Post == post), Variants.FindAll(row => row.Post == post));

        public bool Resumes(Notification item) => EventChanges.Resumes(Versions, Versions.FindLastIndex(row => Caused(row.Id, item)));

        public List<string> ChangesOf(Notification item, EventPlan plan)
        {
            if (item.Notice == EventNotices.Changed)
                return [.. EventChanges.InWords(Versions, Versions.FindLastIndex(row => Caused(row.Id, item)))];
            var rows = Variants.FindAll(row => !row.Variant.IsPast && row.Variant.Day == item.Day);
            var at = rows.FindLastIndex(row => Caused(row.Id, item));
            if (at < 0)
                return [];
            var (before, after) = EventChanges.OfDate(plan, rows, at);
            // The reader may know only the usual time and place.
            return [.. EventChanges.InWords(before, after).Union(EventChanges.InWords(plan.UsuallyOn(after.Day), after))];
        }

        private static bool Caused(Guid row, Notification item) => Uuid7.TimeOf(row) == Uuid7.TimeOf(item.Post);
    }
}
