using System.Net.Http.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

public sealed partial class RideTests
{
    [Fact]
    public async Task A_passenger_is_sent_a_changed_departure_and_a_cancellation()
    {
        using var channel = await CreateAsync(ring, "rides");
        using var passenger = await TestAccount.NewAsync(ring, ring.A);
        var (callbacks, cancel) = (ring.A.Service<CallbackReader>(), TestContext.Current.CancellationToken);
        var account = (await ring.A.Service<AccountReader>().FindAsync(passenger.Id, cancel))!;
        var ride = await OfferAsync(channel, "Köln", "Bonn", $"{Day}T09:00", 2);
        await JsonAsync(passenger.Api.PutAsync($"{ride}/seat", null, cancel));

        await JsonAsync(channel.Admin.PatchAsJsonAsync(ride, new { departure = $"{Day}T07:00" }, cancel));
        Assert.Matches("was changed.*Bonn.*7:00.* Ride changed: From Köln to Bonn", await SentAsync("ride-edit"));
        await JsonAsync(channel.Admin.DeleteAsync(ride, cancel));
        Assert.Matches("was cancelled.*Bonn.* Ride cancelled: From Köln to Bonn", await SentAsync("ride-off"));

        async Task<string> SentAsync(string kind)
        {
            await Wait.UntilAsync(async () => (await passenger.ListAsync("notifications", "kind")).Contains(kind), kind);
            var unseen = await callbacks.UnseenAsync(account, Guid.Empty, cancel);
            var (call, source) = Assert.Single(unseen, each => each.Source.Notice?.Name == kind);
            var message = await callbacks.MessageAsync(account, call, source, cancel);
            return $"{message.What} {message.Title}";
        }
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_notification_keeps_its_departure_and_a_passenger_who_has_lost_the_channel_gets_none()
    {
        using var channel = await CreateAsync(ring, "rides");
        using var staff = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var ride = await OfferAsync(channel, "Köln", "Bonn", $"{Day}T09:00", 2);
        foreach (var passenger in new[] { channel.Member, staff.Api })
            await JsonAsync(passenger.PutAsync($"{ride}/seat", null));
        await JsonAsync(channel.Admin.PatchAsJsonAsync(ride, new { departure = $"{Day}T07:00" }));
        var first = (await TextsAsync(staff.Api, 2))[0]; // after the one about their role
        await TextsAsync(channel.Member, 1);

        await JsonAsync(channel.Admin.PatchAsJsonAsync($"/api/v1/channels/{channel.Slug}", new { audience = "moderators" }));
        await JsonAsync(channel.Admin.PatchAsJsonAsync(ride, new { departure = $"{Day}T06:00" }));
        await TextsAsync(staff.Api, 3);
        await JsonAsync(channel.Admin.DeleteAsync(ride));

        var texts = await TextsAsync(staff.Api, 4);
        Assert.EndsWith($"cancelled: From Köln to Bonn, {Shown(Day, 6)}", texts[0]);
        Assert.Equal(first, texts[2]);
        Assert.Single(await TextsAsync(channel.Member, 1));
    }
}
