namespace Connect.BoardWeb.Tests.Histories.Actions;

internal static class RideActions
{
    [Action(3, After = nameof(ApplicationActions.OfferRide))]
    public static async Task EditRide(Scene s)
    {
        var ride = s.AnyItem("ride");
        var (slug, id) = (ride.Place, ride.Id);
        var note = $"{(await s.GetAsync(s.Administrator, $"/api/v1/channels/{slug}/rides/{id}"))["note"]}";
        await s.SendAsync(
            ride.Owner,
            s.Either($"PATCH /api/v1/channels/{slug}/rides/{id}", $"POST /c/{slug}/rides/{id}/edit"),
            ("from", "Bonn"),
            ("to", s.OneOf("Ulm", "Kiel")),
            ("departure", $"{DateTime.UtcNow.AddDays(3 + s.Number(3)):yyyy-MM-dd}T10:00"),
            ("seats", 1 + s.Number(2)),
            ("note", note)
        );
    }
}
