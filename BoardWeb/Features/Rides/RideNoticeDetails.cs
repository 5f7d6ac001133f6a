using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Names the route and the departure in notifications. If the reader cannot see the ride any more, they get only the time for
/// which it was offered, which is part of its id.</summary>
internal sealed class RideNoticeDetails(
    ChangeFeed feed,
    ChannelReader channels,
    RideReader rides,
    AccountReader accounts,
    BoardDatabase database
) : INoticeDetails
{
    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (items.FindAll(IsAboutRide) is not { Count: > 0 } own)
            return items;
        await feed.CurrentAsync(cancel);
        var open = (await channels.OfKindAsync(RidesFeature.Kind, user, cancel)).ToDictionary(channel => channel.Id);
        var names = (await accounts.FindAsync([.. own.Select(n => n.Author).Distinct()], cancel))
            .Where(a => !a.IsClosed)
            .ToDictionary(a => a.Id, a => a.Name);
        var described = new List<Notification>();
        foreach (var item in items)
            described.Add(IsAboutRide(item) ? await DescribeAsync(item) : item);
        return described;

        async Task<Notification> DescribeAsync(Notification item)
        {
            var (channel, id) = (open.GetValueOrDefault(item.Topic), item.Item ?? "");
            var ride = channel is null ? null : await rides.KnownAsync(channel.Id, id, cancel);
            if (ride is { Edits: > 0 } && ride.Driver != Identity.AccountOf(user))
                ride = ride with { Departure = await KnownDepartureAsync(item, ride, Identity.AccountOf(user)!.Value, cancel) };
            var name = (channel is null ? null : names.GetValueOrDefault(item.Author)) ?? T["Ride.Somebody"];
            var isAboutPassenger = RideNotice.AboutPassenger.Contains(item.Notice!);
            var what = isAboutPassenger ? T["Ride.Who", name, item.Notice!.Text()] : item.Notice!.Text();
            var which = ride switch
            {
                { IsRemoved: false } => $"{T["Ride.Route", ride.Offer.From, ride.Offer.To]}, {RideClock.Format(ride.Departure)}",
                not null => RideClock.Format(ride.Departure),
                _ => Ride.DepartureOf(id) is { } offered ? T["Ride.OfferedFor", RideClock.Format(offered)] : null,
            };
            if (item.Notice == RideNotice.Edited && ride is not null && Ride.DepartureOf(id) is { } first && first != ride.Departure)
                which += $" ({T["Ride.OfferedFor", RideClock.Format(first)]})";
            var title = channel?.Title ?? item.Title;
            return item with
            {
                Title = title,
                Subject = SubjectOf(item.Notice, which ?? title),
                Details = which is null ? what : $"{what}: {which}",
            };
        }
    }

    /// <summary>Null if the title is the subject.</summary>
    private static string? SubjectOf(NoticeKind? kind, string ride) =>
        kind switch
        {
            _ when kind == RideNotice.Cancelled => T["Ride.SubjectCancelled", ride],
            _ when kind == RideNotice.Edited => T["Ride.SubjectChanged", ride],
            _ => null,
        };

    private static bool IsAboutRide(Notification item) => item.Notice is { } kind && RideNotice.Kinds.Contains(kind);

    /// <summary>The departure of a passenger's request, or of the last edit that they had been told of. The cause of a notice has the
    /// time of that row.</summary>
    private async Task<DateTime> KnownDepartureAsync(Notification item, Ride ride, Guid passenger, CancellationToken cancel)
    {
        var sql = $"""
            SELECT text_id FROM mention FORCE INDEX (by_account)
            WHERE account_id = @me AND id BETWEEN @cause AND @notice AND kind = '{RideNotice.Edited.Name}' AND named = @ride
            """;
        var values = new
        {
            me = Ids.Bytes(passenger),
            cause = Ids.Bytes(item.Post),
            notice = Ids.Bytes(item.Id),
            ride = ride.Id,
        };
        var edits = item.Notice == RideNotice.Edited ? [] : await database.ReadAsync(c => c.Query<byte[]>(sql, values), cancel);
        return await rides.DepartureAtAsync(item.Topic, ride, edits.Select(Ids.Of).Append(item.Post).Max(Uuid7.TimeOf), cancel);
    }
}
