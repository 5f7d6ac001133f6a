using System.Globalization;
using System.Security.Claims;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Changes of a ride. Null or missing values stay unchanged.</summary>
/// <param name="Version">The version that the driver has read; null replaces any version.</param>
public sealed record RideChanges(
    string? From = null,
    string? To = null,
    string? Departure = null,
    int? Seats = null,
    string? Note = null,
    Guid? Version = null
);

/// <summary>Lets drivers change their rides. It checks everything itself. Repeating a request changes nothing.</summary>
public sealed class RideEditor(
    DocumentStore store,
    RideReader rides,
    RideWriter writer,
    ContributionRules rules,
    WriteBatcher writes,
    TimeProvider time
)
{
    /// <summary>How often one ride can be changed. Each edit notifies all passengers, and is read with the ride.</summary>
    public const int MaxEdits = 30;

    /// <summary>The departure as forms and the API show it.</summary>
    public static string DepartureOf(Ride ride) => ride.Departure.ToString(RideWriter.TimeFormat, CultureInfo.InvariantCulture);

    /// <summary>Why the user cannot change the ride; null if they can.</summary>
    public Refusal? WhyNot(ClaimsPrincipal user, ChannelView channel, Ride ride) =>
        ContributionRules.WhyFrozen(user, channel)
        ?? ride switch
        {
            _ when ride.Driver != Identity.AccountOf(user) => Refusal.Forbidden(T["Ride.OnlyDriverEdits"]),
            { IsCancelled: true } => Refusal.Conflict(T["Ride.IsCancelled"]),
            _ when RideClock.Of(channel, time).HasDeparted(ride) => Refusal.Conflict(T["Ride.HasDeparted"]),
            _ => null,
        };

    public Task<RideResult> EditAsync(ClaimsPrincipal user, ChannelView channel, string id, RideChanges wanted, CancellationToken cancel) =>
        writer.InTurnAsync(channel, id, () => EditInTurnAsync(user, channel, id, wanted, cancel), cancel);

    private async Task<RideResult> EditInTurnAsync(
        ClaimsPrincipal user,
        ChannelView channel,
        string id,
        RideChanges wanted,
        CancellationToken cancel
    )
    {
        if (await rides.FindAsync(channel.Id, id, cancel) is not { } ride)
            return RideWriter.NotFound;
        var (edited, fault) = Apply(ride, wanted, RideClock.Of(channel, time));
        if ((WhyNot(user, channel, ride) ?? RideWriter.WhyInvalid(edited.Offer, fault)) is { } invalid)
            return RideResult.Of(invalid);
        if (edited.Offer == ride.Offer)
            return new(ride, await writes.WriteAsync(Write.Nothing), null);
        var (refusal, text) = (WhyNotNow(ride, edited, wanted.Version), RideWriter.TextOf(edited.Offer));
        if (refusal is null && text != RideWriter.TextOf(ride.Offer))
            refusal = await rules.WhyNotTextAsync(user, channel, text, cancel);
        if (refusal is not null)
            return RideResult.Of(refusal);
        if ((await store.WriteAsync(ChangeOf(channel.Id, ride, edited), cancel)).Result is not { } result)
            return RideResult.Of(Refusal.Conflict(T["Ride.Changed"]));
        return new(await rides.FindAsync(channel.Id, id, cancel) ?? edited, result, null);
    }

    /// <returns>The changed ride, and the error in its departure.</returns>
    private static (Ride Ride, string? Fault) Apply(Ride ride, RideChanges wanted, RideClock clock)
    {
        var old = ride.Offer;
        var (departure, isSecond, fault) =
            wanted.Departure is null || wanted.Departure == DepartureOf(ride)
                ? (ride.Departure, old.IsSecondTime == true, null)
                : clock.ReadDeparture(wanted.Departure);
        var offer = new RideOffer(
            wanted.From?.Trim() ?? old.From,
            wanted.To?.Trim() ?? old.To,
            wanted.Seats ?? old.Seats,
            wanted.Note?.Trim() ?? old.Note
        )
        {
            Departure = departure == Ride.DepartureOf(ride.Id) ? null : departure,
            IsSecondTime = isSecond ? true : null,
        };
        return (ride with { Departure = departure, Offer = offer }, fault);
    }

    private static Refusal? WhyNotNow(Ride ride, Ride edited, Guid? version)
    {
        if (version is not null && version != ride.Version)
            return Refusal.Conflict(T["Ride.Changed"]);
        if (edited.Offer.Seats < ride.Passengers.Count)
            return Refusal.Invalid("seats", T.Count("Ride.SeatsBooked", ride.Passengers.Count));
        if (ride.Edits >= MaxEdits)
            return Refusal.Conflict(T["Ride.TooManyEdits", MaxEdits]);
        return null;
    }

    private static DocumentChange ChangeOf(Guid channel, Ride ride, Ride edited)
    {
        var all = Ride.CollectionOf(channel);
        var what = new RideEvent(RideEvent.Edit) { SeatsBefore = ride.Offer.Seats, Seats = edited.Offer.Seats };
        List<(string Key, string Body)> others = [($"{ride.Id}:{Guid.NewGuid():N}", JsonSerializer.Serialize(what, DocumentRules.Json))];
        if (edited.Position != ride.Id)
            others.Add((edited.Position, "{}"));
        return new(all, ride.Id, ride.Driver, edited.Offer)
        {
            If = old => old?.Revision == ride.Version,
            With = (next, _) => [.. others.Select(other => new NewDocument(next(), all, other.Key, ride.Driver, other.Body))],
        };
    }
}
