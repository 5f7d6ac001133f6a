using System.Globalization;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>The document with which a driver offers a ride. Its key is the id of the ride. An edit is a new revision.</summary>
/// <param name="Seats">The number of seats for passengers.</param>
public sealed record RideOffer(string From, string To, int Seats, string Note = "")
{
    /// <summary>The local time of the departure; null while it is the one in the id.</summary>
    public DateTime? Departure { get; init; }

    /// <summary>True if that time occurs twice, at the end of summer time, and the second one is meant; else null.</summary>
    public bool? IsSecondTime { get; init; }
}

/// <summary>A document that says what somebody did about a ride. Its key is the id of the ride, a colon, and random letters.</summary>
public sealed record RideEvent(string Action)
{
    public const string Join = "join",
        Leave = "leave",
        Cancel = "cancel",
        Edit = "edit",
        Erase = "erase";

    /// <summary>For a request: the revision of the offer that its node had. Old rows have none.</summary>
    public Guid? Seen { get; init; }

    /// <summary>For an edit: the number of seats before it.</summary>
    public int? SeatsBefore { get; init; }

    /// <summary>For an edit: the number of seats after it.</summary>
    public int? Seats { get; init; }
}

/// <summary>Somebody's request for a seat.</summary>
/// <param name="Id">The revision of its event.</param>
public sealed record SeatRequest(Guid Id, Guid Account)
{
    /// <inheritdoc cref="RideEvent.Seen"/>
    public Guid? Seen { get; init; }
}

/// <summary>A ride: its offer, and the result of its events in the order of their ids. So all nodes agree about the seats.</summary>
/// <param name="Id">The first time of departure and 12 hexadecimal digits, like <c>202612301430-0a1b2c3d4e5f</c>. So rides are stored
/// in the order of their departures.</param>
/// <param name="Departure">The local time, as in a timetable. <see cref="RideClock"/> knows when that is.</param>
/// <param name="Refused">Requests that came too late: they were accepted on a node that lacked an earlier one, or an edit.</param>
/// <param name="Requests">How often each account has asked for a seat.</param>
public sealed partial record Ride(
    string Id,
    DateTime Departure,
    RideOffer Offer,
    Guid Driver,
    IReadOnlyList<SeatRequest> Passengers,
    IReadOnlyList<SeatRequest> Refused,
    bool IsCancelled,
    IReadOnlyDictionary<Guid, int> Requests
)
{
    /// <summary>The beginning of an id.</summary>
    public const string TimeFormat = "yyyyMMddHHmm";

    public const char PositionSign = '~';

    /// <summary>A moderator has cancelled it. It is in no list, and has no texts.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>The revision of the offer.</summary>
    public Guid Version { get; init; }

    /// <summary>How often the driver has changed the offer.</summary>
    public int Edits { get; init; }

    /// <summary>All requests that got a seat, also those of people who have left since.</summary>
    public IReadOnlyList<SeatRequest> Taken { get; init; } = [];

    /// <summary>The events with which passengers gave up their seats.</summary>
    public IReadOnlyList<SeatRequest> Freed { get; init; } = [];

    /// <summary>The key at which lists find the ride. After a change of the departure, it is that of an empty document: the new time,
    /// <see cref="PositionSign"/> and the id.</summary>
    public string Position => Departure == DepartureOf(Id) ? Id : $"{KeyOf(Departure)}{PositionSign}{Id}";

    public int FreeSeats => Math.Max(0, Offer.Seats - Passengers.Count);

    public static string CollectionOf(Guid channel) => $"rides:{channel:N}";

    /// <summary>The beginning of the keys of this local time.</summary>
    public static string KeyOf(DateTime time) => time.ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <summary>The id of the ride that a key belongs to.</summary>
    public static string IdOf(string key) => key.Split(':')[0];

    /// <summary>The time in the id of a ride; null if it is not one.</summary>
    public static DateTime? DepartureOf(string id) =>
        IdPattern().IsMatch(id)
        && DateTime.TryParseExact(id[..TimeFormat.Length], TimeFormat, CultureInfo.InvariantCulture, default, out var time)
            ? time
            : null;

    /// <summary>The ride of these documents; null if its offer is missing, erased or not valid.</summary>
    public static Ride? Of(string id, IReadOnlyCollection<Document> documents)
    {
        var offered = documents.FirstOrDefault(d => d.Key == id);
        if (DepartureOf(id) is not { } departure || offered?.As<RideOffer>() is not { } offer)
            return null;
        var events = (
            from document in documents
            let what = document.As<RideEvent>()
            where document.Key != id && what is not null
            orderby document.Revision
            select (Id: document.Revision, document.Author, What: what!)
        ).ToList();
        var byAction = events.ToLookup(e => e.What.Action);
        if (byAction.Contains(RideEvent.Erase))
            return null;
        var seating = new Seating(byAction[RideEvent.Edit].Select(e => e.What.SeatsBefore).FirstOrDefault() ?? offer.Seats);
        foreach (var (revision, account, what) in events)
            seating.Apply(new(revision, account) { Seen = what.Seen }, what);
        seating.Resize(offer.Seats);
        var isRemoved = byAction[RideEvent.Cancel].Any(e => e.Author != offered.Author);
        return new(
            id,
            offer.Departure ?? departure,
            isRemoved ? offer with { From = "…", To = "…", Note = "" } : offer,
            offered.Author,
            seating.Passengers,
            seating.Refused,
            byAction.Contains(RideEvent.Cancel),
            seating.Requests
        )
        {
            IsRemoved = isRemoved,
            Version = offered.Revision,
            Edits = byAction[RideEvent.Edit].Count(),
            Taken = seating.Taken,
            Freed = seating.Freed,
        };
    }

    /// <summary>The driver and the passengers.</summary>
    public bool IsInCar(Guid? account) => Driver == account || HasPassenger(account);

    public bool HasPassenger(Guid? account) => Passengers.Any(p => p.Account == account);

    public string AddressIn(ChannelView channel) => $"{channel.KindAddress}/{Id}";

    [GeneratedRegex(@"\A[0-9]{12}-[0-9a-f]{12}\z")]
    private static partial Regex IdPattern();
}
