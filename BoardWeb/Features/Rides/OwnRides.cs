using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>A ride with what is needed to show it.</summary>
public sealed record ListedRide(Ride Ride, ChannelView Channel, RideClock Clock);

/// <summary>Finds the rides that a person drives or has asked a seat for, in all channels that they can see.</summary>
public sealed class OwnRides(ChannelReader channels, RideReader rides, TimeProvider time)
{
    /// <summary>A page of <see cref="RideReader.RecentAsync"/>, in the order of the local times.</summary>
    public async Task<(List<ListedRide> Items, string? Next)> PageAsync(
        ClaimsPrincipal user,
        string? after,
        int limit,
        CancellationToken cancel
    )
    {
        var (me, found, ends) = (Identity.AccountOf(user), new List<ListedRide>(), new List<string>());
        foreach (var channel in await channels.OfKindAsync(RidesFeature.Kind, user, cancel))
        {
            var (page, next) = await rides.RecentAsync(channel.Id, after, IsOwn, limit, cancel);
            var clock = RideClock.Of(channel, time);
            found.AddRange(page.Select(ride => new ListedRide(ride, channel, clock)));
            if (next is not null)
                ends.Add(next);
        }
        // Beyond the first end, rides of that channel would be missing.
        var end = ends.Min(StringComparer.Ordinal);
        var items = found
            .Where(item => end is null || string.CompareOrdinal(item.Ride.Position, end) <= 0)
            .OrderBy(item => item.Ride.Position, StringComparer.Ordinal)
            .ToList();
        return items.Count > limit ? (items[..limit], items[limit - 1].Ride.Position) : (items, end);

        bool IsOwn(Ride ride) => !ride.IsRemoved && (ride.IsInCar(me) || ride.Refused.Any(request => request.Account == me));
    }
}
