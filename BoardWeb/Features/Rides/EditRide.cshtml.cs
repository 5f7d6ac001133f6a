using System.Globalization;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Lets the driver change a ride.</summary>
[Authorize]
public sealed class EditRideModel(ChannelReader channels, RideReader rides, RideEditor editor, LastWrite lastWrite)
    : RideFormPage(lastWrite)
{
    /// <summary>The page of the ride.</summary>
    public string Address { get; private set; } = "";

    /// <summary>The version that the form was filled with.</summary>
    [BindProperty]
    public Guid? Version { get; set; }

    public async Task<IActionResult> OnGetAsync(string slug, string ride, CancellationToken cancel)
    {
        if (await LoadAsync(slug, ride, cancel) is not { } found)
            return NotFound();
        (From, To, Note, Version) = (found.Offer.From, found.Offer.To, found.Offer.Note, found.Version);
        (Departure, Seats) = (RideEditor.DepartureOf(found), found.Offer.Seats.ToString(CultureInfo.InvariantCulture));
        return editor.WhyNot(User, Channel, found) is { } refusal ? Refused(refusal.Reason) : Page();
    }

    public async Task<IActionResult> OnPostAsync(string slug, string ride, CancellationToken cancel)
    {
        if (await LoadAsync(slug, ride, cancel) is not { } found)
            return NotFound();
        var (from, to, departure, seats, note) = Entered();
        var (_, write, refusal) = await editor.EditAsync(User, Channel, ride, new(from, to, departure, seats, note, Version), cancel);
        if (refusal is null)
            return Written(Address, write!);
        // After the warning about another edit, the same form replaces it.
        if (refusal.Status == StatusCodes.Status409Conflict)
            Version = found.Version;
        return Refused(refusal);
    }

    private async Task<Ride?> LoadAsync(string slug, string id, CancellationToken cancel)
    {
        if (
            await channels.FindAsync(RidesFeature.Kind, slug, User, cancel) is not { } channel
            || await rides.FindAsync(channel.Id, id, cancel) is not { } ride
        )
            return null;
        (Channel, Address) = (channel, ride.AddressIn(channel));
        return ride;
    }
}
