using System.Globalization;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>The document with which a driver offers a ride. Its key is the id of the ride.</summary>
/// <param name="Seats">The number of seats for passengers.</param>
public sealed record RideOffer(string From, string To, int Seats, string Note = "");

/// <summary>A document that says what somebody did about a ride. Its key is the id of the ride, a colon, and random letters.</summary>
public sealed record RideEvent(string Action)
{
    public const string Join = "join",
        Leave = "leave",
        Cancel = "cancel",
        Erase = "erase";
}

/// <summary>Somebody's request for a seat.</summary>
/// <param name="Id">The revision of its event.</param>
public sealed record SeatRequest(Guid Id, Guid Account);

/// <summary>A ride: its offer, and the result of its events in the order of their ids. So all nodes agree about the seats.</summary>
/// <param name="Id">The time of departure and 12 hexadecimal digits, like <c>202612301430-0a1b2c3d4e5f</c>. So rides are stored in the
/// order of their departures.</param>
/// <param name="Departure">The local time at the start, as in a timetable.</param>
/// <param name="Refused">Requests that came too late: they were accepted on a node that did not have an earlier one yet.</param>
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

    /// <summary>A moderator has cancelled it. It is in no list, and has no texts.</summary>
    public bool IsRemoved { get; init; }

    public int FreeSeats => Math.Max(0, Offer.Seats - Passengers.Count);

    public static string CollectionOf(Guid channel) => $"rides:{channel:N}";

    /// <summary>The id of the ride that a key belongs to.</summary>
    public static string IdOf(string key) => key.Split(':')[0];

    /// <summary>The time in the id of a ride; null if it is not one.</summary>
    public static DateTime? DepartureOf(string id) =>
        IdPattern().IsMatch(id)
        && DateTime.TryParseExact(id[..TimeFormat.Length], TimeFormat, CultureInfo.InvariantCulture, default, out var time)
            ? time
            : null;

    /// <summary>Rides before this local time have departed in every time zone.</summary>
    public static DateTime Earliest(TimeProvider time) => time.GetUtcNow().UtcDateTime.AddHours(-12);

    /// <summary>The ride of these documents; null if its offer is missing, erased or not valid.</summary>
    public static Ride? Of(string id, IReadOnlyCollection<Document> documents)
    {
        var offered = documents.FirstOrDefault(d => d.Key == id);
        if (DepartureOf(id) is not { } departure || offered?.As<RideOffer>() is not { } offer)
            return null;
        var (passengers, refused, requests, isCancelled) = (
            new List<SeatRequest>(),
            new List<SeatRequest>(),
            new Dictionary<Guid, int>(),
            false
        );
        foreach (var document in documents.Where(d => d != offered).OrderBy(d => d.Revision))
        {
            var (action, account) = (document.As<RideEvent>()?.Action, document.Author);
            if (action == RideEvent.Erase)
                return null;
            isCancelled |= action == RideEvent.Cancel;
            if (action == RideEvent.Leave)
            {
                passengers.RemoveAll(p => p.Account == account);
                refused.RemoveAll(r => r.Account == account);
            }
            if (action == RideEvent.Join && !passengers.Exists(p => p.Account == account))
            {
                refused.RemoveAll(r => r.Account == account);
                (passengers.Count < offer.Seats ? passengers : refused).Add(new(document.Revision, account));
                requests[account] = requests.GetValueOrDefault(account) + 1;
            }
        }
        var ride = new Ride(id, departure, offer, offered.Author, passengers, refused, isCancelled, requests);
        return documents.Any(d => d.Author != ride.Driver && d.As<RideEvent>()?.Action == RideEvent.Cancel)
            ? ride with
            {
                Offer = new("…", "…", offer.Seats),
                IsRemoved = true,
            }
            : ride;
    }

    public bool HasPassenger(Guid? account) => Passengers.Any(p => p.Account == account);

    public string AddressIn(ChannelView channel) => $"{channel.KindAddress}/{Id}";

    [GeneratedRegex(@"\A[0-9]{12}-[0-9a-f]{12}\z")]
    private static partial Regex IdPattern();
}
