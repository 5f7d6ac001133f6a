using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Starts a private conversation with everybody in a car. So blocks, bans, limits, email and push apply as to any other.</summary>
public sealed class RideMessages(RideReader rides, AccountReader accounts, Posting posting, TimeProvider time)
{
    /// <summary>The length of a place in the title, in characters. Both places and the departure fit into 200.</summary>
    private const int MaxPlace = 70;

    /// <summary>Why the user cannot write to the others; null if they can. After a cancellation they can, to find another way.</summary>
    public static Refusal? WhyNot(ClaimsPrincipal user, Ride ride) =>
        ride switch
        {
            _ when user.WhyBarred(Right.Post) is { } why => new(StatusCodes.Status403Forbidden, why),
            _ when !ride.IsInCar(Identity.AccountOf(user)) => new(StatusCodes.Status403Forbidden, T["Ride.OnlyInCar"]),
            { IsRemoved: true } => new(StatusCodes.Status409Conflict, T["Ride.IsCancelled"]),
            _ => null,
        };

    /// <param name="key">Makes a retry safe; null if the client sent none.</param>
    public async Task<PostingResult> SendAsync(
        ClaimsPrincipal user,
        ChannelView channel,
        string id,
        string? body,
        string? key,
        CancellationToken cancel
    )
    {
        if (await rides.FindAsync(channel.Id, id, cancel) is not { } ride)
            return RideWriter.NotFound.Refusal!;
        if (WhyNot(user, ride) is { } refusal)
            return refusal;
        var others = await accounts.FindAsync(
            [.. ride.Passengers.Select(p => p.Account).Append(ride.Driver).Where(account => account != Identity.AccountOf(user))],
            cancel
        );
        // The title names the route, so it must not reach somebody who has lost the channel.
        List<Guid> people = [.. others.Where(a => channel.IsOpenTo(Viewer.Of(Identity.Of(a, "ride", time.GetUtcNow())))).Select(a => a.Id)];
        if (people.Count == 0)
            return new Refusal(StatusCodes.Status409Conflict, T["Ride.NobodyElse"]);
        var route = T["Ride.Route", UserText.Cut(ride.Offer.From, MaxPlace), UserText.Cut(ride.Offer.To, MaxPlace)];
        return await posting.StartConversationAsync(user, people, $"{route}, {RideClock.Format(ride.Departure)}", body, key, cancel);
    }
}
