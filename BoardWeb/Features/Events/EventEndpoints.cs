using System.Text.Json.Serialization.Metadata;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Posts;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Events;

/// <summary>The event of a post, on one date: the next one, unless the call or the list names another.</summary>
/// <param name="AllDay">Only the dates count, and <paramref name="EndsAt"/> is the last day.</param>
/// <param name="TimeZone">The zone in which it was entered; empty for UTC.</param>
/// <param name="Cancelled">This date does not take place.</param>
/// <param name="Going">The number of people.</param>
/// <param name="Date">The day on which this date starts, in the zone of the event. It stays if only this date is moved.</param>
/// <param name="Repeats"><c>never</c>, <c>weekly</c>, <c>monthly</c>, <c>monthly-weekday</c> or <c>monthly-last</c>.</param>
/// <param name="CancelledDates">The coming dates of a series that were cancelled one by one.</param>
public sealed record PostEventItem(
    DateTimeOffset StartsAt,
    DateTimeOffset? EndsAt,
    bool AllDay,
    string TimeZone,
    string Place,
    bool Cancelled,
    int Going,
    int Maybe,
    int Cannot,
    DateOnly Date,
    string Repeats,
    int? EveryWeeks,
    DateOnly FirstDate,
    DateOnly? LastDate,
    IReadOnlyList<DateOnly> CancelledDates
)
{
    /// <summary>The coming dates of a series that have their own time or place.</summary>
    public IReadOnlyList<DateOnly> ChangedDates { get; init; } = [];

    internal static PostEventItem Of(PostEvent shown, EventPlan date, DateTimeOffset now)
    {
        var (plan, counts) = (shown.Plan, shown.CountsOn(date.Day));
        return new(
            date.StartsAt,
            date.EndsAt,
            date.IsAllDay,
            date.Zone,
            date.Place,
            date.IsCancelled,
            counts.Going,
            counts.Maybe,
            counts.Cannot,
            date.Day,
            plan.Repeats?.Kind ?? Repetition.Never,
            plan.Repeats is { Kind: Repetition.Weekly } weekly ? weekly.Weeks : null,
            plan.Day,
            plan.Repeats?.LastDate,
            [.. plan.CancelledSince(now).Select(cancelled => cancelled.Day)]
        )
        {
            ChangedDates = [.. plan.DifferingSince(now).Select(changed => changed.Day)],
        };
    }
}

/// <param name="Answer">Your own: <c>going</c>, <c>maybe</c> or null.</param>
/// <param name="Cannot">You have said that you cannot come. Then <paramref name="Answer"/> is null.</param>
public sealed record ListedEventItem(Guid PostId, Guid Topic, string Title, PostEventItem Event, string? Answer, bool Cannot)
{
    internal static ListedEventItem Of(ListedEvent listed, DateTimeOffset now)
    {
        var (item, cannot) = (PostEventItem.Of(listed.Event, listed.Date, now), listed.Answer == Attendance.Cannot);
        return new(listed.Post.Id, listed.Topic.Id, listed.Topic.Title, item, cannot ? null : listed.Answer, cannot);
    }
}

/// <param name="Answer"><c>going</c>, <c>maybe</c> or <c>cannot</c>.</param>
/// <param name="Date">Such as <c>2030-05-08</c>. Without it, the next date that takes place.</param>
public sealed record EventAnswerBody(string? Answer, DateOnly? Date = null);

/// <param name="Event">The event afterwards; null if it was removed.</param>
public sealed record EventChanged(Guid PostId, PostEventItem? Event, string Node, int Copies);

internal static class EventEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/events", ListAsync).Returns<Listing<ListedEventItem>>(422).WithSummary("List the coming dates, earliest first");
        var post = api.MapGroup("/posts/{id:guid}");
        post.MapGet("/event", ReadAsync).Returns<ListedEventItem>(404).WithSummary("Read the event of a post, with your answer");
        post.MapPut("/event", SaveAsync).Changes<EventChanged>(403, 404, 422).WithSummary("Add an event to a first post, or change it");
        post.MapDelete("/event", RemoveAsync).Changes<EventChanged>(403, 404).WithSummary("Remove an event");
        post.MapPut("/event/date", SetDateAsync).Changes<EventChanged>(403, 404, 409, 422).WithSummary("Change, cancel or restore a date");
        post.MapPut("/event/answer", AnswerAsync).Changes<EventChanged>(403, 404, 409, 422).WithSummary("Say whether you go");
        post.MapDelete("/event/answer", WithdrawAsync).Changes<EventChanged>(403, 404).WithSummary("Withdraw your answer to an event");
        post.MapGet("/event/answers", PeopleAsync).Returns<Listing<AttendeeItem>>(404, 422).WithSummary("List who goes, latest first");
    }

    /// <summary>Adds the field <c>event</c> to the posts that have one.</summary>
    public static void AddField(JsonTypeInfo type, TimeProvider time)
    {
        if (type.Type != typeof(PostItem))
            return;
        var field = type.CreateJsonPropertyInfo(typeof(PostEventItem), EventField.Field);
        field.Get = item =>
            item is PostItem { Deleted: false } post && post.Details.OfType<PostEvent>().FirstOrDefault() is { Plan.IsShown: true } shown
                ? PostEventItem.Of(shown, shown.Plan.Next(time.GetUtcNow()), time.GetUtcNow())
                : null;
        field.ShouldSerialize = (_, value) => value is not null;
        type.Properties.Add(field);
    }

    private static async Task<IResult> ListAsync(string? after, int? limit, bool? mine, ApiCall call, EventReader events, TimeProvider time)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var (found, next) = await events.PageAsync(call.User, new(time.GetUtcNow(), mine == true, count, cursor), call.Cancel);
        return Listed(found.Select(listed => ListedEventItem.Of(listed, time.GetUtcNow())), next?.ToString());
    }

    private static Task<IResult> ReadAsync(Guid id, DateOnly? date, ApiCall call, TimeProvider time) =>
        WithDateAsync(id, date, call, counts: true, found => Task.FromResult(Results.Ok(ListedEventItem.Of(found, time.GetUtcNow()))));

    private static async Task<IResult> PeopleAsync(
        Guid id,
        string? after,
        int? limit,
        DateOnly? date,
        bool? cannot,
        ApiCall call,
        Attendance people
    )
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        string[] answers = cannot == true ? [Attendance.Cannot] : [Attendance.Going, Attendance.Maybe];
        return await WithDateAsync(id, date, call, counts: false, PageAsync);

        async Task<IResult> PageAsync(ListedEvent found)
        {
            var (items, next) = await people.PageAsync(found, answers, call.User, cursor, count, call.Cancel);
            return Listed(items, next?.ToString());
        }
    }

    private static async Task<IResult> SaveAsync(Guid id, EventBody body, ApiCall call, PostReader posts, EventWriter writer) =>
        await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is { } post
            ? await ChangedAsync(id, call, await writer.SaveAsync(call.User, post, body, call.Cancel))
            : NoPost();

    private static async Task<IResult> RemoveAsync(Guid id, ApiCall call, PostReader posts, EventWriter writer) =>
        await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is { } post
            ? await ChangedAsync(id, call, await writer.SetStateAsync(call.User, post, EventPlan.Removed, call.Cancel))
            : NoPost();

    private static async Task<IResult> SetDateAsync(Guid id, EventDateBody body, ApiCall call, PostReader posts, EventWriter writer)
    {
        if (await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        if (await writer.WhyNotChangeAsync(call.User, post, ends: true, call.Cancel) is { } why)
            return call.Refused(Refusal.Forbidden(why));
        return body.Date is { } date && (body.NamesChange || (body.Cancelled ?? body.Reset) is not null)
            ? await ChangedAsync(id, call, await writer.SaveDateAsync(call.User, post, date, body, call.Cancel), date)
            : call.Refused(Refusal.Invalid(body.Date is null ? "date" : "cancelled", T["Events.DateIncomplete"]));
    }

    private static Task<IResult> AnswerAsync(Guid id, EventAnswerBody body, ApiCall call, EventWriter writer) =>
        WithDateAsync(id, body.Date, call, counts: false, async found =>
            await ChangedAsync(id, call, await writer.AnswerAsync(call.User, found, body.Answer, call.Cancel), found.Date.Day)
        );

    private static Task<IResult> WithdrawAsync(Guid id, DateOnly? date, ApiCall call, EventWriter writer) =>
        AnswerAsync(id, new(Attendance.None, date), call, writer);

    /// <param name="date">Null for the next one.</param>
    private static async Task<IResult> WithDateAsync(
        Guid id,
        DateOnly? date,
        ApiCall call,
        bool counts,
        Func<ListedEvent, Task<IResult>> use
    )
    {
        if (await call.Http.RequestServices.GetRequiredService<EventReader>().FindAsync(id, call.User, call.Cancel, counts) is not { } next)
            return call.Refused(EventWriter.NoEvent);
        return next.On(date) is { } found ? await use(found) : call.Refused(EventWriter.NoDate);
    }

    private static async Task<IResult> ChangedAsync(Guid id, ApiCall call, Outcome outcome, DateOnly? date = null)
    {
        var services = call.Http.RequestServices;
        var next = outcome.Result is null ? null : await services.GetRequiredService<EventReader>().FindAsync(id, call.User, call.Cancel);
        var now = services.GetRequiredService<TimeProvider>().GetUtcNow();
        var item = (next?.On(date) ?? next) is { } found ? PostEventItem.Of(found.Event, found.Date, now) : null;
        return call.Done(outcome, $"/p/{id}/event", result => new EventChanged(id, item, call.Node, result.Copies));
    }
}
