using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Offers a ride. The fields are those of <see cref="NewRide"/>.</summary>
[Authorize]
public sealed class NewRideModel(ChannelReader channels, RideWriter writer, LastWrite lastWrite) : BoardPage(lastWrite)
{
    public ChannelView Channel { get; private set; } = null!;

    [BindProperty]
    public string? From { get; set; }

    [BindProperty]
    public string? To { get; set; }

    [BindProperty]
    public string? Departure { get; set; }

    /// <summary>A text here, so that <see cref="RideWriter"/> explains all errors.</summary>
    [BindProperty]
    public string? Seats { get; set; } = "3";

    [BindProperty]
    public string? Note { get; set; }

    public async Task<IActionResult> OnGetAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        return ContributionRules.WhyClosed(User, Channel) is { } closed ? Refused(closed) : Page();
    }

    public async Task<IActionResult> OnPostAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        var offer = new NewRide(From, To, Departure, int.TryParse(Seats, out var seats) ? seats : null, Note?.ReplaceLineEndings("\n"));
        var (ride, write, refusal) = await writer.OfferAsync(User, Channel, offer, KeyOf(From, To, Seats, Note), cancel);
        return refusal is null ? Written(ride!.AddressIn(Channel), write!) : Refused(refusal);
    }

    private async Task<bool> LoadAsync(string slug, CancellationToken cancel) =>
        (Channel = (await channels.FindAsync(RidesFeature.Kind, slug, User, cancel))!) is not null;
}
