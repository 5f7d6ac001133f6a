using System.Text.Json.Serialization.Metadata;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Posts;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Events;

/// <summary>The event of a post.</summary>
/// <param name="AllDay">Only the dates count, and <paramref name="EndsAt"/> is the last day.</param>
/// <param name="TimeZone">The zone in which it was entered; empty for UTC.</param>
/// <param name="Going">The number of people.</param>
public sealed record PostEventItem(
    DateTimeOffset StartsAt,
    DateTimeOffset? EndsAt,
    bool AllDay,
    string TimeZone,
    string Place,
    bool Cancelled,
    int Going,
    int Maybe
)
{
    internal static PostEventItem? Of(PostEvent? shown) =>
        shown is { Plan: { IsShown: true } plan }
            ? new(plan.StartsAt, plan.EndsAt, plan.IsAllDay, plan.Zone, plan.Place, plan.IsCancelled, shown.Going, shown.Maybe)
            : null;
}

/// <param name="Answer">Your own: <c>going</c>, <c>maybe</c> or null.</param>
public sealed record ListedEventItem(Guid PostId, Guid Topic, string Title, PostEventItem Event, string? Answer)
{
    internal static ListedEventItem Of(ListedEvent listed) =>
        new(listed.Post.Id, listed.Topic.Id, listed.Topic.Title, PostEventItem.Of(listed.Event)!, listed.Answer);
}

/// <param name="Answer"><c>going</c> or <c>maybe</c>.</param>
public sealed record EventAnswerBody(string? Answer);

/// <param name="Event">The event afterwards; null if it was removed.</param>
public sealed record EventChanged(Guid PostId, PostEventItem? Event, string Node, int Copies);

internal static class EventEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/events", ListAsync).Returns<Listing<ListedEventItem>>(422).WithSummary("List the coming events, earliest first");
        var post = api.MapGroup("/posts/{id:guid}");
        post.MapGet("/event", ReadAsync).Returns<ListedEventItem>(404).WithSummary("Read the event of a post, with your answer");
        post.MapPut("/event", SaveAsync).Changes<EventChanged>(403, 404, 422).WithSummary("Add an event to a first post, or change it");
        post.MapDelete("/event", RemoveAsync).Changes<EventChanged>(403, 404).WithSummary("Remove an event");
        post.MapPut("/event/answer", AnswerAsync).Changes<EventChanged>(403, 404, 409, 422).WithSummary("Say that you go, or may go");
        post.MapDelete("/event/answer", WithdrawAsync).Changes<EventChanged>(403, 404).WithSummary("Withdraw your answer to an event");
        post.MapGet("/event/answers", PeopleAsync).Returns<Listing<AttendeeItem>>(404, 422).WithSummary("List who goes, latest first");
    }

    /// <summary>Adds the field <c>event</c> to the posts that have one.</summary>
    public static void AddField(JsonTypeInfo type)
    {
        if (type.Type != typeof(PostItem))
            return;
        var field = type.CreateJsonPropertyInfo(typeof(PostEventItem), EventField.Field);
        field.Get = item =>
            item is PostItem { Deleted: false } post ? PostEventItem.Of(post.Details.OfType<PostEvent>().FirstOrDefault()) : null;
        field.ShouldSerialize = (_, value) => value is not null;
        type.Properties.Add(field);
    }

    private static async Task<IResult> ListAsync(string? after, int? limit, bool? mine, ApiCall call, EventReader events, TimeProvider time)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var (found, next) = await events.PageAsync(call.User, new(time.GetUtcNow(), mine == true, count, cursor), call.Cancel);
        return Listed(found.Select(ListedEventItem.Of), next?.ToString());
    }

    private static async Task<IResult> ReadAsync(Guid id, ApiCall call, EventReader events) =>
        await events.FindAsync(id, call.User, call.Cancel) is { } found
            ? Results.Ok(ListedEventItem.Of(found))
            : call.Refused(EventWriter.NoEvent);

    private static async Task<IResult> PeopleAsync(Guid id, string? after, int? limit, ApiCall call, EventReader events, Attendance people)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (await events.FindAsync(id, call.User, call.Cancel) is not { } found)
            return call.Refused(EventWriter.NoEvent);
        var (items, next) = await people.PageAsync(found.Post, call.User, cursor, count, call.Cancel);
        return Listed(items, next?.ToString());
    }

    private static async Task<IResult> SaveAsync(Guid id, EventBody body, ApiCall call, PostReader posts, EventWriter writer) =>
        await posts.FindAsync(id, call.User, call.Cancel) is { } post
            ? await ChangedAsync(id, call, await writer.SaveAsync(call.User, post, body, call.Cancel))
            : NoPost();

    private static async Task<IResult> RemoveAsync(Guid id, ApiCall call, PostReader posts, EventWriter writer) =>
        await posts.FindAsync(id, call.User, call.Cancel) is { } post
            ? await ChangedAsync(id, call, await writer.SetStateAsync(call.User, post, EventPlan.Removed, call.Cancel))
            : NoPost();

    private static async Task<IResult> AnswerAsync(Guid id, EventAnswerBody body, ApiCall call, EventReader events, EventWriter writer) =>
        await events.FindAsync(id, call.User, call.Cancel) is { } found
            ? await ChangedAsync(id, call, await writer.AnswerAsync(call.User, found, body.Answer, call.Cancel))
            : call.Refused(EventWriter.NoEvent);

    private static Task<IResult> WithdrawAsync(Guid id, ApiCall call, EventReader events, EventWriter writer) =>
        AnswerAsync(id, new(Attendance.None), call, events, writer);

    private static async Task<IResult> ChangedAsync(Guid id, ApiCall call, Outcome outcome)
    {
        var events = call.Http.RequestServices.GetRequiredService<EventReader>();
        var now = outcome.Result is null ? null : await events.FindAsync(id, call.User, call.Cancel);
        return call.Done(outcome, $"/p/{id}/event", result => new EventChanged(id, PostEventItem.Of(now?.Event), call.Node, result.Copies));
    }
}
