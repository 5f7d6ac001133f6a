using System.ComponentModel;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Rides;

/// <param name="Departure">The local time, like <c>2026-12-30T14:30</c>.</param>
/// <param name="Passengers">Their accounts, in the order of their requests.</param>
/// <param name="Refused">The accounts that lost their seats to earlier requests.</param>
/// <param name="Channel">The slug of its channel.</param>
/// <param name="Version">It changes with each edit.</param>
/// <param name="TimeZone">That of its channel; null if it has none.</param>
/// <param name="DepartsAt">The departure with its offset; null if the time zone is not known.</param>
public sealed record RideItem(
    string Id,
    string From,
    string To,
    string Departure,
    int Seats,
    int FreeSeats,
    string Note,
    Guid DriverId,
    IReadOnlyList<Guid> Passengers,
    IReadOnlyList<Guid> Refused,
    bool Cancelled,
    string Channel,
    Guid Version,
    string? TimeZone,
    DateTimeOffset? DepartsAt,
    bool Departed
)
{
    public static RideItem Of(Ride r, ChannelView channel, RideClock clock) =>
        new(
            r.Id,
            r.Offer.From,
            r.Offer.To,
            RideEditor.DepartureOf(r),
            r.Offer.Seats,
            r.FreeSeats,
            r.Offer.Note,
            r.Driver,
            [.. r.Passengers.Select(p => p.Account)],
            [.. r.Refused.Select(p => p.Account)],
            r.IsCancelled,
            channel.Slug,
            r.Version,
            channel.TimeZone,
            clock.MomentOf(r),
            clock.HasDeparted(r)
        );
}

/// <param name="Body">The text, in Markdown.</param>
public sealed record RideMessageBody(string? Body);

/// <summary>The calls for rides (docs/rides.md).</summary>
internal static class RideEndpoints
{
    public static void MapRides(this RouteGroupBuilder api)
    {
        api.MapGet("/rides", ListOwnAsync).Returns<Listing<RideItem>>(422).WithSummary("List the rides that you drive or have booked");
        var all = api.MapGroup("/channels/{slug}/rides").ProducesProblem(404);
        all.MapGet("", FindAsync).Returns<Listing<RideItem>>(422).WithSummary("Find rides by route and date");
        all.MapPost("", OfferAsync).Creates<RideItem>(403, 422).WithSummary("Offer a ride");
        all.MapGet("/{ride}", GetAsync).Produces<RideItem>().WithSummary("Get a ride with its passengers");
        all.MapPatch("/{ride}", EditAsync).Changes<RideItem>(403, 409, 422).WithSummary("Change your ride; its passengers are notified");
        all.MapPost("/{ride}/messages", MessageAsync)
            .NotDelegated()
            .Creates<TopicCreated>(403, 409, 413, 422)
            .WithSummary("Start a private conversation with everybody in the car");
        MapAction(HttpMethods.Put, "/{ride}/seat", RideEvent.Join, "Take a seat; 409 if none is free");
        MapAction(HttpMethods.Delete, "/{ride}/seat", RideEvent.Leave, "Give up your seat");
        MapAction(HttpMethods.Delete, "/{ride}", RideEvent.Cancel, "Cancel a ride (its driver and moderators)");
        all.MapPost("/{ride}/erase", EraseAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<RevisionSaved>(403, 422)
            .WithSummary("Erase a ride permanently (administrators)");

        void MapAction(string method, string path, string action, string summary) =>
            all.MapMethods(path, [method], ActAsync).WithMetadata(new RideEvent(action)).Changes<RideItem>(403, 409).WithSummary(summary);
    }

    private static async Task<IResult> FindAsync(
        string slug,
        [Description("Words of the name of the start")] string? from,
        [Description("Words of the name of the destination")] string? to,
        [Description("The day of departure, like 2027-03-31; without it, all rides that have not departed")] string? date,
        string? after,
        int? limit,
        ClaimsPrincipal user,
        ChannelReader channels,
        RideReader rides,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        if (await channels.FindAsync(RidesFeature.Kind, slug, user, cancel) is not { } channel)
            return NoRides();
        var clock = RideClock.Of(channel, time);
        var (day, fault) = clock.ReadDay(date);
        if (Invalid(("date", fault)) is { } unreadable)
            return unreadable;
        var (found, next) = await rides.FindAsync(channel, new RideSearch(from, to, day, after), count, cancel);
        return Results.Ok(new Listing<RideItem>([.. found.Select(ride => RideItem.Of(ride, channel, clock))], next));
    }

    private static async Task<IResult> ListOwnAsync(string? after, int? limit, HttpContext context, OwnRides own)
    {
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        var (found, next) = await own.PageAsync(context.User, after, count, context.RequestAborted);
        return Results.Ok(new Listing<RideItem>([.. found.Select(item => RideItem.Of(item.Ride, item.Channel, item.Clock))], next));
    }

    private static async Task<IResult> EditAsync(
        string slug,
        string ride,
        RideChanges body,
        HttpContext context,
        ChannelReader channels,
        RideEditor editor
    )
    {
        if (await channels.FindAsync(RidesFeature.Kind, slug, context.User, context.RequestAborted) is not { } channel)
            return NoRides();
        var (changed, write, refusal) = await editor.EditAsync(context.User, channel, ride, body, context.RequestAborted);
        return refusal is null ? Done(changed!.AddressIn(channel), ItemOf(changed, channel, context), write!) : Refused(refusal, context);
    }

    private static async Task<IResult> MessageAsync(
        string slug,
        string ride,
        RideMessageBody body,
        [FromHeader(Name = "Idempotency-Key")] string? key,
        HttpContext context,
        ChannelReader channels,
        RideMessages messages,
        NodeSettings settings
    )
    {
        if (await channels.FindAsync(RidesFeature.Kind, slug, context.User, context.RequestAborted) is not { } channel)
            return NoRides();
        var result = await messages.SendAsync(context.User, channel, ride, body.Body, key, context.RequestAborted);
        if (result.Refusal is { } refusal)
            return Refused(refusal, context);
        var (post, topic, _, write) = result.Posted;
        return Created($"/t/{topic}", new TopicCreated(topic, post, settings.Name, write.Copies), write);
    }

    private static async Task<IResult> OfferAsync(
        string slug,
        NewRide body,
        [FromHeader(Name = "Idempotency-Key")] string? key,
        HttpContext context,
        ChannelReader channels,
        RideWriter writer
    )
    {
        if (await channels.FindAsync(RidesFeature.Kind, slug, context.User, context.RequestAborted) is not { } channel)
            return NoRides();
        var (ride, write, refusal) = await writer.OfferAsync(context.User, channel, body, key, context.RequestAborted);
        return refusal is null ? Created(ride!.AddressIn(channel), ItemOf(ride, channel, context), write!) : Refused(refusal, context);
    }

    private static async Task<IResult> GetAsync(
        string slug,
        string ride,
        HttpContext context,
        ChannelReader channels,
        RideReader rides,
        CancellationToken cancel
    ) =>
        await channels.FindAsync(RidesFeature.Kind, slug, context.User, cancel) is { } channel
        && await rides.FindAsync(channel.Id, ride, cancel) is { } found
            ? Results.Ok(ItemOf(found, channel, context))
            : Problem(404, T["Ride.NotFound"]);

    private static async Task<IResult> ActAsync(string slug, string ride, HttpContext context, ChannelReader channels, RideWriter writer)
    {
        if (await channels.FindAsync(RidesFeature.Kind, slug, context.User, context.RequestAborted) is not { } channel)
            return NoRides();
        var action = context.GetEndpoint()!.Metadata.GetRequiredMetadata<RideEvent>().Action;
        var (changed, write, refusal) = await writer.ActAsync(context.User, channel, ride, action, context.RequestAborted);
        return refusal is null ? Done(changed!.AddressIn(channel), ItemOf(changed, channel, context), write!) : Refused(refusal, context);
    }

    private static async Task<IResult> EraseAsync(
        string slug,
        string ride,
        ErasureBody body,
        HttpContext context,
        ChannelReader channels,
        RideWriter writer,
        NodeSettings settings
    )
    {
        if (await channels.FindAsync(RidesFeature.Kind, slug, context.User, context.RequestAborted) is not { } channel)
            return NoRides();
        var (_, write, refusal) = await writer.EraseAsync(context.User, channel, ride, body.Reason, context.RequestAborted);
        return refusal is null ? DocumentEndpoints.Saved(write!, settings) : Refused(refusal, context);
    }

    private static RideItem ItemOf(Ride ride, ChannelView channel, HttpContext context) =>
        RideItem.Of(ride, channel, RideClock.Of(channel, context.RequestServices.GetRequiredService<TimeProvider>()));

    private static IResult NoRides() => Problem(404, "There is no channel of the kind 'rides' with this name.");
}
