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
        Assert.Matches("was changed.*Bonn.*7:00", await SentAsync("ride-edit"));
        await JsonAsync(channel.Admin.DeleteAsync(ride, cancel));
        Assert.Matches("was cancelled.*Bonn", await SentAsync("ride-off"));

        async Task<string> SentAsync(string kind)
        {
            await Wait.UntilAsync(async () => (await passenger.ListAsync("notifications", "kind")).Contains(kind), kind);
            var unseen = await callbacks.UnseenAsync(account, Guid.Empty, cancel);
            var (call, source) = Assert.Single(unseen, each => each.Source.Notice?.Name == kind);
            var message = await callbacks.MessageAsync(account, call, source, cancel);
            return $"{message.What} {message.Title}";
        }
    }
}
