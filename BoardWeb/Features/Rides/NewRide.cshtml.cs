using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Offers a ride.</summary>
[Authorize]
public sealed class NewRideModel(ChannelReader channels, RideWriter writer) : RideFormPage
{
    public IActionResult OnGet()
    {
        Seats = "3";
        return ContributionRules.WhyClosed(User, Channel) is { } closed ? ErrorPage(closed) : Page();
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var (ride, write, refusal) = await writer.OfferAsync(User, Channel, Entered(), KeyOf(From, To, Seats, Note), cancel);
        return refusal is null ? Written(ride!.AddressIn(Channel), write!) : Refused(refusal);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel) =>
        (Channel = (await channels.FindAsync(RidesFeature.Kind, Route("slug"), User, cancel))!) is not null;
}
