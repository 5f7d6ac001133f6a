using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>A ride that somebody offers.</summary>
/// <param name="Departure">The local time, like <c>2026-12-30T14:30</c>. One with <c>Z</c> or an offset is converted to the time zone of
/// the channel.</param>
/// <param name="Seats">The number of seats for passengers.</param>
public sealed record NewRide(string? From, string? To, string? Departure, int? Seats, string? Note = null);

/// <summary>The ride after a request, or why the request was refused.</summary>
public sealed record RideResult(Ride? Ride, WriteResult? Write, Refusal? Refusal)
{
    public static RideResult Of(Refusal refusal) => new(null, null, refusal);
}

/// <summary>Offers, joins, leaves, cancels and erases rides. It checks everything itself. Repeating a request changes nothing.</summary>
public sealed class RideWriter(
    DocumentStore store,
    RideReader rides,
    RideRecipients recipients,
    ContributionRules rules,
    RingLocks locks,
    WriteBatcher writes,
    TimeProvider time
)
{
    /// <summary>The seats of a coach.</summary>
    public const int MaxSeats = 50;

    /// <summary>The longest name of a place, and the longest note, in characters.</summary>
    public const int MaxPlace = 80,
        MaxNote = 400;

    /// <summary>The format of a departure, as browsers send it.</summary>
    public const string TimeFormat = "yyyy-MM-dd'T'HH:mm";

    /// <summary>How often one person, and all together, can ask for a seat of one ride. Each request is read with the ride.</summary>
    private const int MaxOwnRequests = 5,
        MaxRequests = 500;

    /// <summary>A moderator can also remove a ride that its driver has cancelled.</summary>
    public static bool CancelHasEffect(Ride ride, ClaimsPrincipal user) =>
        Identity.AccountOf(user) == ride.Driver ? !ride.IsCancelled : user.May(Right.RemoveItem) && !ride.IsRemoved;

    /// <param name="requestKey">The same key and departure offer no second ride; null if there is none.</param>
    public async Task<RideResult> OfferAsync(
        ClaimsPrincipal user,
        ChannelView channel,
        NewRide ride,
        string? requestKey,
        CancellationToken cancel
    )
    {
        var (departure, isSecond, fault) = RideClock.Of(channel, time).ReadDeparture(ride.Departure);
        var offer = new RideOffer(ride.From?.Trim() ?? "", ride.To?.Trim() ?? "", ride.Seats ?? 0, ride.Note?.Trim() ?? "")
        {
            IsSecondTime = isSecond ? true : null,
        };
        var refusal = WhyInvalid(offer, fault) ?? await rules.WhyNotAsync(user, channel, TextOf(offer), cancel);
        if (refusal is not null)
            return RideResult.Of(refusal);
        var driver = Identity.AccountOf(user)!.Value;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{driver}{requestKey ?? Guid.NewGuid().ToString()}"));
        var id = $"{Ride.KeyOf(departure)}-{Convert.ToHexStringLower(hash, 0, 6)}";
        var (result, earlier) = await store.WriteAsync(
            new(Ride.CollectionOf(channel.Id), id, driver, offer) { If = old => old is null },
            cancel
        );
        result ??= await store.AcknowledgeAsync(earlier!);
        return await rides.FindAsync(channel.Id, id, cancel) is { } saved ? new(saved, result, null) : NotFound;
    }

    /// <param name="action">One of <see cref="RideEvent"/>.</param>
    public Task<RideResult> ActAsync(ClaimsPrincipal user, ChannelView channel, string id, string action, CancellationToken cancel) =>
        InTurnAsync(channel, id, () => ActInTurnAsync(user, channel, id, action, cancel), cancel);

    /// <summary>The event hides the ride, and the decision makes the daemons remove its offer. People in it are notified.</summary>
    public async Task<RideResult> EraseAsync(ClaimsPrincipal user, ChannelView channel, string id, string? reason, CancellationToken cancel)
    {
        if (!user.May(Right.Erase))
            return RideResult.Of(new(StatusCodes.Status403Forbidden, T["EraseOnlyAdministrators"]));
        if (PostErasure.ReasonFault(reason) is { } fault)
            return RideResult.Of(new(StatusCodes.Status422UnprocessableEntity, [("reason", fault)]));
        return await rides.FindAsync(channel.Id, id, cancel) is { } ride
            ? await EraseAsync(Identity.AccountOf(user)!.Value, channel.Id, (id, ride.Version), ride, reason!, cancel)
            : NotFound;
    }

    /// <summary>Erases a ride without a check of permissions.</summary>
    /// <param name="ride">Null if readers do not find it.</param>
    internal async Task<RideResult> EraseAsync(
        Guid me,
        Guid channel,
        (string Id, Guid Revision) offer,
        Ride? ride,
        string reason,
        CancellationToken cancel
    )
    {
        var due =
            ride?.Departure >= rides.RecentSince ? RideNotice.Of(ride with { IsCancelled = true, IsRemoved = me != ride.Driver }) : [];
        due = await recipients.FilterAsync(channel, due, cancel);
        var change = new DocumentChange(Ride.CollectionOf(channel), $"{offer.Id}:{Guid.NewGuid():N}", me, new RideEvent(RideEvent.Erase))
        {
            With = (next, _) =>
                [.. PostErasure.Of(next, Erasure.Document, offer.Revision, me, reason), .. due.Select(d => d.Row(next(), channel))],
        };
        return new(null, (await store.WriteAsync(change, cancel)).Result, null);
    }

    internal static RideResult NotFound => RideResult.Of(new(StatusCodes.Status404NotFound, T["Ride.NotFound"]));

    /// <summary>Lets one request at a time in a healthy ring read and then change a ride.</summary>
    internal Task<RideResult> InTurnAsync(ChannelView channel, string id, Func<Task<RideResult>> change, CancellationToken cancel) =>
        locks.RunAsync(Ride.CollectionOf(channel.Id), id, change, cancel);

    /// <summary>All texts of an offer, for the word list.</summary>
    internal static string TextOf(RideOffer offer) => $"{offer.From}\n{offer.To}\n{offer.Note}";

    internal static Refusal? WhyInvalid(RideOffer offer, string? departureFault) =>
        Refusal.OfFields(
            StatusCodes.Status422UnprocessableEntity,
            ("from", PlaceFault(offer.From)),
            ("to", PlaceFault(offer.To)),
            ("departure", departureFault),
            ("seats", offer.Seats is >= 1 and <= MaxSeats ? null : T["Ride.SeatsInvalid", MaxSeats]),
            ("note", offer.Note.Length <= MaxNote && offer.Note == UserText.ForXml(offer.Note) ? null : T["Ride.NoteInvalid", MaxNote])
        );

    private static string? PlaceFault(string place) =>
        place.Length <= MaxPlace && !UserText.IsInvisible(place) && place == UserText.OneLine(UserText.ForXml(place))
            ? null
            : T["Ride.PlaceInvalid", MaxPlace];

    private async Task<RideResult> ActInTurnAsync(
        ClaimsPrincipal user,
        ChannelView channel,
        string id,
        string action,
        CancellationToken cancel
    )
    {
        var me = Identity.AccountOf(user)!.Value;
        if (await rides.FindAsync(channel.Id, id, cancel) is not { } ride)
            return NotFound;
        if ((ContributionRules.WhyFrozen(user, channel) ?? WhyNot(ride, channel, user, action)) is { } refusal)
            return RideResult.Of(refusal);
        if (action == RideEvent.Cancel ? !CancelHasEffect(ride, user) : ride.HasPassenger(me) == (action == RideEvent.Join))
            return new(ride, await writes.WriteAsync(Write.Nothing), null);

        var isLogged = action == RideEvent.Cancel && me != ride.Driver;
        var what = new RideEvent(action) { Seen = action == RideEvent.Join ? ride.Version : null };
        var change = new DocumentChange(Ride.CollectionOf(channel.Id), $"{id}:{Guid.NewGuid():N}", me, what)
        {
            With = (next, _) => isLogged ? [new NewDecision(next(), channel.Id, DecisionProperty.Removed, id, me, "")] : [],
        };
        var (result, _) = await store.WriteAsync(change, cancel);
        // An earlier request can have arrived from another node in the meantime.
        var after = await rides.FindAsync(channel.Id, id, cancel) ?? ride;
        return action == RideEvent.Join && !after.HasPassenger(me)
            ? RideResult.Of(new(StatusCodes.Status409Conflict, T["Ride.Full"]))
            : new(after, result, null);
    }

    private Refusal? WhyNot(Ride ride, ChannelView channel, ClaimsPrincipal user, string action)
    {
        var me = Identity.AccountOf(user)!.Value;
        if (action == RideEvent.Cancel && me != ride.Driver && !user.May(Right.RemoveItem))
            return new(StatusCodes.Status403Forbidden, T["Ride.OnlyDriver"]);
        var conflict = ride switch
        {
            _ when action != RideEvent.Join => null,
            { IsCancelled: true } => T["Ride.IsCancelled"],
            _ when ride.HasPassenger(me) => null,
            _ when ride.Driver == me => T["Ride.OwnRide"],
            _ when RideClock.Of(channel, time).HasDeparted(ride) => T["Ride.HasDeparted"],
            { FreeSeats: 0 } => T["Ride.Full"],
            _ when ride.Requests.GetValueOrDefault(me) >= MaxOwnRequests || ride.Requests.Values.Sum() >= MaxRequests => T[
                "Ride.TooManyRequests"
            ],
            _ => null,
        };
        return conflict is null ? null : new(StatusCodes.Status409Conflict, conflict);
    }
}
