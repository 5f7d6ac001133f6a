using System.ComponentModel;
using System.Globalization;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Rides;

/// <param name="Departure">The local time at the start, like <c>2026-12-30T14:30</c>.</param>
/// <param name="Passengers">Their accounts, in the order of their requests.</param>
/// <param name="Refused">The accounts that lost their seats to earlier requests.</param>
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
    bool Cancelled
)
{
    public static RideItem Of(Ride r) =>
        new(
            r.Id,
            r.Offer.From,
            r.Offer.To,
            r.Departure.ToString(RideWriter.TimeFormat, CultureInfo.InvariantCulture),
            r.Offer.Seats,
            r.FreeSeats,
            r.Offer.Note,
            r.Driver,
            [.. r.Passengers.Select(p => p.Account)],
            [.. r.Refused.Select(p => p.Account)],
            r.IsCancelled
        );
}

/// <summary>The calls for rides (docs/rides.md).</summary>
internal static class RideEndpoints
{
    public static void MapRides(this RouteGroupBuilder api)
    {
        var all = api.MapGroup("/channels/{slug}/rides").ProducesProblem(404);
        all.MapGet("", FindAsync).Returns<Listing<RideItem>>(422).WithSummary("Find rides by route and date");
        all.MapPost("", OfferAsync).Creates<RideItem>(403, 422).WithSummary("Offer a ride");
        all.MapGet("/{ride}", GetAsync).Produces<RideItem>().WithSummary("Get a ride with its passengers");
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
        [Description("A part of the name of the start")] string? from,
        [Description("A part of the name of the destination")] string? to,
        [Description("The day of departure; without it, all rides that have not departed")] DateOnly? date,
        string? after,
        int? limit,
        ClaimsPrincipal user,
        ChannelReader channels,
        RideReader rides,
        CancellationToken cancel
    )
    {
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        if (await channels.FindAsync(RidesFeature.Kind, slug, user, cancel) is not { } channel)
            return NoRides();
        var (found, next) = await rides.FindAsync(channel.Id, new RideSearch(from, to, date, after), count, cancel);
        return Results.Ok(new Listing<RideItem>([.. found.Select(RideItem.Of)], next));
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
        return refusal is null ? Created(ride!.AddressIn(channel), RideItem.Of(ride), write!) : Refused(refusal, context);
    }

    private static async Task<IResult> GetAsync(
        string slug,
        string ride,
        ClaimsPrincipal user,
        ChannelReader channels,
        RideReader rides,
        CancellationToken cancel
    ) =>
        await channels.FindAsync(RidesFeature.Kind, slug, user, cancel) is { } channel
        && await rides.FindAsync(channel.Id, ride, cancel) is { } found
            ? Results.Ok(RideItem.Of(found))
            : Problem(404, T["Ride.NotFound"]);

    private static async Task<IResult> ActAsync(string slug, string ride, HttpContext context, ChannelReader channels, RideWriter writer)
    {
        if (await channels.FindAsync(RidesFeature.Kind, slug, context.User, context.RequestAborted) is not { } channel)
            return NoRides();
        var action = context.GetEndpoint()!.Metadata.GetRequiredMetadata<RideEvent>().Action;
        var (changed, write, refusal) = await writer.ActAsync(context.User, channel, ride, action, context.RequestAborted);
        return refusal is null ? Done(changed!.AddressIn(channel), RideItem.Of(changed), write!) : Refused(refusal, context);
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

    private static IResult NoRides() => Problem(404, "There is no channel of the kind 'rides' with this name.");
}
