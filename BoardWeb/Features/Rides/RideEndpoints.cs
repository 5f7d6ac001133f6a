using System.ComponentModel;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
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

/// <summary>The calls for rides (docs/use/rides.md).</summary>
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
        ApiCall call,
        ChannelReader channels,
        RideReader rides,
        TimeProvider time
    )
    {
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        if (await channels.FindAsync(RidesFeature.Kind, slug, call.User, call.Cancel) is not { } channel)
            return NoRides();
        var clock = RideClock.Of(channel, time);
        var (day, fault) = clock.ReadDay(date);
        if (Invalid(("date", fault)) is { } unreadable)
            return unreadable;
        var (found, next) = await rides.FindAsync(channel, new RideSearch(from, to, day, after), count, call.Cancel);
        return Listed(found.Select(ride => RideItem.Of(ride, channel, clock)), next);
    }

    private static async Task<IResult> ListOwnAsync(string? after, int? limit, HttpContext context, OwnRides own)
    {
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        var (found, next) = await own.PageAsync(context.User, after, count, context.RequestAborted);
        return Listed(found.Select(item => RideItem.Of(item.Ride, item.Channel, item.Clock)), next);
    }

    private static Task<IResult> EditAsync(string slug, string ride, RideChanges body, ApiCall call, RideEditor editor) =>
        InChannelAsync(slug, call, async channel =>
            Changed(await editor.EditAsync(call.User, channel, ride, body, call.Cancel), channel, call)
        );

    private static Task<IResult> MessageAsync(
        string slug,
        string ride,
        RideMessageBody body,
        [FromHeader(Name = "Idempotency-Key")] string? key,
        ApiCall call,
        RideMessages messages
    ) =>
        InChannelAsync(slug, call, async channel =>
            call.Opened(await messages.SendAsync(call.User, channel, ride, body.Body, key, call.Cancel))
        );

    private static Task<IResult> OfferAsync(
        string slug,
        NewRide body,
        [FromHeader(Name = "Idempotency-Key")] string? key,
        ApiCall call,
        RideWriter writer
    ) => InChannelAsync(slug, call, async channel =>
        {
            var (ride, write, refusal) = await writer.OfferAsync(call.User, channel, body, key, call.Cancel);
            return refusal is null ? Created(ride!.AddressIn(channel), ItemOf(ride, channel, call), write!) : call.Refused(refusal);
        });

    private static async Task<IResult> GetAsync(string slug, string ride, ApiCall call, ChannelReader channels, RideReader rides) =>
        await channels.FindAsync(RidesFeature.Kind, slug, call.User, call.Cancel) is { } channel
        && await rides.FindAsync(channel.Id, ride, call.Cancel) is { } found
            ? Results.Ok(ItemOf(found, channel, call))
            : Problem(404, T["Ride.NotFound"]);

    private static Task<IResult> ActAsync(string slug, string ride, ApiCall call, RideWriter writer)
    {
        var action = call.Http.GetEndpoint()!.Metadata.GetRequiredMetadata<RideEvent>().Action;
        return InChannelAsync(slug, call, async channel =>
            Changed(await writer.ActAsync(call.User, channel, ride, action, call.Cancel), channel, call)
        );
    }

    private static Task<IResult> EraseAsync(string slug, string ride, ErasureBody body, ApiCall call, RideWriter writer) =>
        InChannelAsync(slug, call, async channel =>
        {
            var (_, write, refusal) = await writer.EraseAsync(call.User, channel, ride, body.Reason, call.Cancel);
            return refusal is null ? DocumentEndpoints.Saved(write!, call) : call.Refused(refusal);
        });

    private static async Task<IResult> InChannelAsync(string slug, ApiCall call, Func<ChannelView, Task<IResult>> answer)
    {
        var channels = call.Http.RequestServices.GetRequiredService<ChannelReader>();
        return await channels.FindAsync(RidesFeature.Kind, slug, call.User, call.Cancel) is { } channel ? await answer(channel) : NoRides();
    }

    private static IResult Changed(RideResult result, ChannelView channel, ApiCall call) =>
        result.Refusal is { } refusal
            ? call.Refused(refusal)
            : Done(result.Ride!.AddressIn(channel), ItemOf(result.Ride, channel, call), result.Write!);

    private static RideItem ItemOf(Ride ride, ChannelView channel, ApiCall call) =>
        RideItem.Of(ride, channel, RideClock.Of(channel, call.Http.RequestServices.GetRequiredService<TimeProvider>()));

    private static IResult NoRides() => Problem(404, "There is no channel of the kind 'rides' with this name.");
}
