using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>One ride with its passengers. Its forms join, leave, cancel and erase it, and write to the people in it.</summary>
public sealed class RideModel(
    ChannelReader channels,
    RideReader rides,
    RideWriter writer,
    RideEditor editor,
    RideMessages messages,
    AccountReader accounts,
    BoardSettings board,
    TimeProvider time
) : BoardPage
{
    private Dictionary<Guid, string> _names = [];
    private string? _refusal;

    public ChannelView Channel { get; private set; } = null!;

    public Ride Ride { get; private set; } = null!;

    public RideClock Clock { get; private set; } = null!;

    /// <inheritdoc cref="RideReader.CountChangesAsync"/>
    public long Changes { get; private set; }

    /// <summary>The message to everybody in the car.</summary>
    [BindProperty]
    public string? Body { get; set; }

    public bool MayEdit => editor.WhyNot(User, Channel, Ride) is null;

    public bool MayWrite => Ride.Passengers.Count > 0 && RideMessages.WhyNot(User, Ride) is null;

    public bool IsOpen => ContributionRules.WhyFrozen(User, Channel) is null;

    /// <summary>What the reader must know first; null if there is nothing.</summary>
    public string? Notice =>
        Ride switch
        {
            _ when _refusal is not null => _refusal,
            { IsCancelled: true } => T["Ride.IsCancelled"],
            _ when Clock.HasDeparted(Ride) => T["Ride.HasDeparted"],
            _ when Ride.Refused.Any(request => request.Account == Me) => T["Ride.SeatLost"],
            _ when Ride.HasPassenger(Me) => T["Ride.HasSeat"],
            _ => null,
        };

    /// <summary>It is no time element, because the script of the page would convert that to the reader's time zone.</summary>
    public static string DepartureOf(Ride ride) => RideClock.Format(ride.Departure);

    public static string SeatsOf(Ride ride) =>
        ride.IsCancelled ? T["Ride.Cancelled"] : T["Ride.FreeSeats", ride.FreeSeats, ride.Offer.Seats];

    public string NameOf(Guid account) => _names.GetValueOrDefault(account) ?? AccountName.DisplayName(null, account);

    public async Task<IActionResult> OnGetAsync(string slug, string ride, CancellationToken cancel) =>
        await LoadAsync(slug, ride, cancel) ? Page() : NotFound();

    public async Task<IActionResult> OnPostAsync(string slug, string ride, string? act, CancellationToken cancel)
    {
        if (act is not (RideEvent.Join or RideEvent.Leave or RideEvent.Cancel))
            return BadRequest();
        if (await channels.FindAsync(RidesFeature.Kind, slug, User, cancel) is not { } channel)
            return NotFound();
        var (changed, write, refusal) = await writer.ActAsync(User, channel, ride, act, cancel);
        if (refusal is null)
            return Written(changed!.AddressIn(channel), write!);
        _refusal = refusal.Reason;
        return await LoadAsync(slug, ride, cancel) ? FormWithErrors(refusal.Status) : NotFound();
    }

    public async Task<IActionResult> OnPostMessageAsync(string slug, string ride, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, ride, cancel))
            return NotFound();
        var result = await messages.SendAsync(User, Channel, ride, TypedNumbers.Keep(Body, null, board.HasFormulas), KeyOf(Body), cancel);
        if (result.Refusal is not { } refusal)
            return Written($"/t/{result.Posted.Topic}", result.Posted.Write);
        return Refused(refusal with { Errors = [("", refusal.Reason)] });
    }

    public async Task<IActionResult> OnPostEraseAsync(string slug, string ride, string? reason, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, ride, cancel))
            return NotFound();
        var (_, write, refusal) = await writer.EraseAsync(User, Channel, ride, reason, cancel);
        return refusal is null ? Written(Channel.KindAddress!, write!) : Refused(refusal);
    }

    private async Task<bool> LoadAsync(string slug, string id, CancellationToken cancel)
    {
        if (Ride.DepartureOf(id) is null || await channels.FindAsync(RidesFeature.Kind, slug, User, cancel) is not { } channel)
            return false;
        Changes = await rides.CountChangesAsync(channel.Id, id, cancel);
        if (await rides.FindAsync(channel.Id, id, cancel) is not { } ride)
            return false;
        (Channel, Ride, Clock) = (channel, ride, RideClock.Of(channel, time));
        _names = (await accounts.FindAsync([ride.Driver, .. ride.Passengers.Select(p => p.Account)], cancel)).ToDictionary(
            a => a.Id,
            a => a.Name
        );
        return true;
    }
}
