using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>A notification that follows from the state of a ride.</summary>
/// <param name="Cause">All nodes compute the same id. Readers show only the first row that has it.</param>
/// <param name="To">Who is notified.</param>
/// <param name="By">The passenger that it is about, or the driver.</param>
public sealed record RideNotice(NoticeKind Kind, string RideId, Guid Cause, Guid To, Guid By)
{
    public static readonly NoticeKind SeatLost = new(
        "seat-lost",
        () => T["ChannelTab.rides"],
        () => T["NotifiedSeatLost"],
        (channel, ride) => $"/c/{channel:N}/rides/{Uri.EscapeDataString(ride)}"
    )
    {
        CallsBack = true,
    };

    public static readonly NoticeKind Cancelled = SeatLost with { Name = "ride-off", Text = () => T["NotifiedRideCancelled"] },
        Edited = SeatLost with { Name = "ride-edit", Text = () => T["NotifiedRideEdited"] },
        Removed = SeatLost with { Name = "ride-gone", Text = () => T["NotifiedRideRemoved"] };

    /// <summary>For the driver. These texts follow the name of the passenger.</summary>
    public static readonly NoticeKind SeatTaken = SeatLost with { Name = "seat-taken", Text = () => T["NotifiedSeatTaken"] },
        SeatFreed = SeatLost with { Name = "seat-freed", Text = () => T["NotifiedSeatFreed"] },
        SeatRefused = SeatLost with { Name = "seat-none", Text = () => T["NotifiedSeatRefused"] };

    public static readonly IReadOnlyList<NoticeKind> AboutPassenger = [SeatTaken, SeatFreed, SeatRefused],
        Kinds = [SeatLost, Cancelled, Edited, Removed, .. AboutPassenger];

    /// <summary>The last bytes of an id, which are random.</summary>
    private const int RandomBytes = 6;

    /// <summary>The notifications that a ride needs, also those that were written already.</summary>
    public static List<RideNotice> Of(Ride ride)
    {
        // The first two kinds have the id of the request, as in old rows, so that nobody is told twice.
        List<RideNotice> due = [.. ride.Refused.Select(r => ToPassenger(SeatLost, r, r.Id))];
        if (ride.IsCancelled)
        {
            due.AddRange(ride.Passengers.Select(p => ToPassenger(Cancelled, p, p.Id)));
            if (ride.IsRemoved)
                due.Add(ToDriver(Removed, new(ride.Version, ride.Driver)));
            return due;
        }
        due.AddRange(ride.Taken.Select(request => ToDriver(SeatTaken, request)));
        due.AddRange(ride.Freed.Select(leave => ToDriver(SeatFreed, leave)));
        due.AddRange(ride.Refused.Select(request => ToDriver(SeatRefused, request)));
        due.AddRange(ride.Passengers.Where(HasMissedEdit).Select(p => ToPassenger(Edited, p, IdFrom(ride.Version, $"{p.Id}"))));
        return due;

        bool HasMissedEdit(SeatRequest request) =>
            ride.Edits > 0 && (request.Seen is { } seen ? seen != ride.Version : request.Id < ride.Version);

        RideNotice ToPassenger(NoticeKind kind, SeatRequest request, Guid cause) => new(kind, ride.Id, cause, request.Account, ride.Driver);

        RideNotice ToDriver(NoticeKind kind, SeatRequest about) =>
            new(kind, ride.Id, IdFrom(about.Id, kind.Name), ride.Driver, about.Account);
    }

    public NewRow Row(Guid id, Guid channel) => new NewMention(id, Cause, Cause, channel, To, By, Kind.Name, RideId);

    /// <summary>Another id with the time of a row, because one row can cause several notifications.</summary>
    private static Guid IdFrom(Guid row, string purpose) =>
        Ids.Of([.. Ids.Bytes(row)[..^RandomBytes], .. SHA256.HashData(Encoding.UTF8.GetBytes($"{row} {purpose}"))[..RandomBytes]]);
}
