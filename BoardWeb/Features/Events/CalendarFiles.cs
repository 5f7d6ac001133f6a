using System.Security.Claims;
using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Api.Feeds;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Moves;
using Connect.Node.Database;
using Connect.Node.Settings;
using Ical.Net;
using Ical.Net.CalendarComponents;
using Ical.Net.DataTypes;
using Ical.Net.Serialization;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Events as iCalendar files (RFC 5545). Each date is an entry of its own with times in UTC, so no program needs
/// the rules of a zone, and all agree with the board about summer time and short months.</summary>
internal static partial class CalendarFiles
{
    /// <summary>A year of about twenty weekly events, in half a megabyte.</summary>
    private const int MaxEvents = 1000;

    /// <summary>How often an app should ask. Without it, some ask once a week.</summary>
    private const string Interval = "PT1H";

    /// <summary>A calendar needs a component (RFC 5545, 3.6), and apps do not show this one. It ends the file.</summary>
    private const string EndWithoutEvents = """
        BEGIN:VTIMEZONE
        TZID:Etc/UTC
        BEGIN:STANDARD
        DTSTART:19700101T000000
        TZOFFSETFROM:+0000
        TZOFFSETTO:+0000
        END:STANDARD
        END:VTIMEZONE
        END:VCALENDAR
        """;

    /// <summary>How far a file has the dates of a series.</summary>
    private static readonly TimeSpan Ahead = TimeSpan.FromDays(366);

    /// <summary>A calendar that subscribes drops what the file lacks, so past events stay for a while.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromDays(7);

    public static void Map(WebApplication app)
    {
        app.MapGet("/events.ics", (bool? mine, HttpContext context) => OfReaderAsync(context.User, mine == true, context))
            .ExcludeFromDescription();
        app.MapGet("/p/{id:guid}/event.ics", OfOneAsync).ExcludeFromDescription();
    }

    /// <summary>The events that a reader can see.</summary>
    /// <param name="reader">Null for an empty calendar.</param>
    public static async Task<IResult> OfReaderAsync(ClaimsPrincipal? reader, bool onlyOwn, HttpContext context)
    {
        var services = context.RequestServices;
        var filter = new EventFilter(services.GetRequiredService<TimeProvider>().GetUtcNow() - Kept, onlyOwn, MaxEvents)
        {
            Ahead = Ahead,
            Counts = false,
        };
        var found = reader is null
            ? []
            : (await services.GetRequiredService<EventReader>().PageAsync(reader, filter, context.RequestAborted)).Items;
        var calendar = new Calendar();
        calendar.AddProperty("X-WR-CALNAME", TextOf(services.GetRequiredService<BoardSettingsReader>().Current.Title));
        return FileOf(calendar, found, context, "events.ics");
    }

    /// <param name="date">Null for all dates.</param>
    private static async Task<IResult> OfOneAsync(
        Guid id,
        DateOnly? date,
        HttpContext context,
        EventReader events,
        MovedPlaces moved,
        TimeProvider time
    )
    {
        var post = await moved.FindMovedAsync(id, context.RequestAborted) ?? id;
        if ((await events.FindAsync(post, context.User, context.RequestAborted, counts: false))?.On(date) is not { } found)
            return Results.NotFound();
        var (plan, now) = (found.Event.Plan, time.GetUtcNow());
        var dates = date is null ? plan.DatesSince(now - Kept).TakeWhile(each => each.StartsAt <= found.Date.StartsAt + Ahead) : [];
        return FileOf(new(), [.. dates.DefaultIfEmpty(found.Date).Select(each => found with { Date = each })], context, "event.ics");
    }

    private static IResult FileOf(Calendar calendar, List<ListedEvent> events, HttpContext context, string name)
    {
        var root = FeedEndpoints.RootOf(context, context.RequestServices.GetRequiredService<NodeSettings>());
        calendar.Method = CalendarMethods.Publish;
        var interval = new CalendarProperty("REFRESH-INTERVAL", Interval);
        interval.Parameters.Set("VALUE", "DURATION");
        calendar.AddProperty(interval);
        calendar.AddProperty("X-PUBLISHED-TTL", Interval);
        events.ForEach(listed => calendar.Events.Add(EntryOf(listed, root)));
        var text = SplitPair().Replace(new CalendarSerializer().SerializeToString(calendar)!, "\r\n $1$2\r\n ");
        if (events.Count == 0)
            text = text[..text.LastIndexOf("END:", StringComparison.Ordinal)] + $"{EndWithoutEvents}\n".ReplaceLineEndings("\r\n");
        return Results.File(Encoding.UTF8.GetBytes(text), "text/calendar; charset=utf-8", name);
    }

    private static CalendarEvent EntryOf(ListedEvent listed, Uri root)
    {
        var (plan, changed, link) = (listed.Date, ChangedAt(listed), new Uri(root, listed.Post.Address));
        var end = plan.IsAllDay ? (plan.EndsAt ?? plan.StartsAt).AddDays(1) : plan.EndsAt;
        return new()
        {
            Uid = UidOf(listed),
            // It must rise with each change, and be the same on all nodes.
            Sequence = (int)Math.Clamp((changed - Uuid7.TimeOf(listed.Post.Id)).TotalSeconds, 0, int.MaxValue),
            DtStamp = new(changed.UtcDateTime),
            DtStart = TimeOf(plan.StartsAt),
            DtEnd = end is null ? null : TimeOf(end.Value),
            // Outlook ignores the status.
            Summary = TextOf(plan.IsCancelled ? T["Events.SubjectCancelled", listed.Topic.Title] : listed.Topic.Title),
            Location = plan.Place.Length == 0 ? null : TextOf(plan.Place),
            Description = link.AbsoluteUri,
            Url = link,
            Status = plan.IsCancelled ? EventStatus.Cancelled : EventStatus.Confirmed,
        };

        CalDateTime TimeOf(DateTimeOffset at) => plan.IsAllDay ? new(DateOnly.FromDateTime(at.UtcDateTime)) : new(at.UtcDateTime);
    }

    /// <summary>An entry also shows the title of its topic and the address of its post, and returns when that is restored.</summary>
    private static DateTimeOffset ChangedAt(ListedEvent listed)
    {
        var (post, topic) = (listed.Post.State, listed.Topic.State);
        Guid?[] rows = [listed.Event.Version, topic[DecisionProperty.Title]?.Id, post.Move?.Id, post.Restoration?.Id];
        return rows.OfType<Guid>().Max(Uuid7.TimeOf);
    }

    /// <summary>An event that begins to repeat keeps its entry as one of the dates.</summary>
    private static string UidOf(ListedEvent listed) =>
        listed.Event.Plan.Repeats is null || listed.Date.Day == listed.Event.Plan.UndatedDay
            ? $"{PostEvent.KeyOf(listed.Post)}"
            : $"{PostEvent.KeyOf(listed.Post)}-{Repetition.TextOf(listed.Date.Day)}";

    private static string TextOf(string typed) => UserText.OneLine(UserText.ForXml(typed));

    /// <summary>Ical.Net can fold a long line in the middle of an emoji, which then needs a line of its own.</summary>
    [GeneratedRegex(@"([\uD800-\uDBFF])\r\n ([\uDC00-\uDFFF])")]
    private static partial Regex SplitPair();
}
