using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Offers a ride.</summary>
[Authorize]
public sealed class NewRideModel(ChannelReader channels, RideWriter writer, LastWrite lastWrite) : RideFormPage(lastWrite)
{
    public async Task<IActionResult> OnGetAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        Seats = "3";
        return ContributionRules.WhyClosed(User, Channel) is { } closed ? Refused(closed) : Page();
    }

    public async Task<IActionResult> OnPostAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        var (ride, write, refusal) = await writer.OfferAsync(User, Channel, Entered(), KeyOf(From, To, Seats, Note), cancel);
        return refusal is null ? Written(ride!.AddressIn(Channel), write!) : Refused(refusal);
    }

    private async Task<bool> LoadAsync(string slug, CancellationToken cancel) =>
        (Channel = (await channels.FindAsync(RidesFeature.Kind, slug, User, cancel))!) is not null;
}
