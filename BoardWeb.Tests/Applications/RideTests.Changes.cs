using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Rides;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

// Time zones, edits, own rides, messages and live seats.
public sealed partial class RideTests
{
    [Fact]
    public async Task A_ride_that_has_departed_in_the_zone_of_its_channel_is_not_listed_and_cannot_be_booked()
    {
        using var channel = await CreateAsync(ring, "rides");
        var (settings, earlier) = ($"/api/v1/channels/{channel.Slug}", DateTime.UtcNow.AddHours(-1));
        var departed = await OfferAsync(channel, "A", "Gone", $"{earlier:yyyy-MM-dd'T'HH:mm}", 1);
        Assert.Equal("Gone", await FindAsync(channel, ""));
        await JsonAsync(channel.Admin.PatchAsJsonAsync(settings, new { timeZone = "Mars" }), 422);
        await JsonAsync(channel.Admin.PatchAsJsonAsync(settings, new { timeZone = "Asia/Tokyo" }));
        await ring.StepAsync();
        var ride = await JsonAsync(channel.Member.GetAsync(await OfferAsync(channel, "A", "B", $"{Day}T23:00Z", 1)));
        Assert.Equal(($"{NextDay}T08:00", $"{NextDay}T08:00:00.000+09:00"), ((string?)ride["departure"], (string?)ride["departsAt"]));
        Assert.Equal("B", await FindAsync(channel, ""));
        await JsonAsync(channel.Member.PutAsync($"{departed}/seat", null), 409);
        await JsonAsync(channel.Admin.PatchAsJsonAsync(departed, new { seats = 2 }), 409);
        Assert.Equal("Gone", await FindAsync(channel, $"date={earlier:dd.MM.yyyy}"));
        Assert.NotNull((await JsonAsync(channel.Member.GetAsync($"{settings}/rides?date=01/02/2027"), 422))["errors"]!["date"]);
        using var guest = new PlainBrowser(ring.A.Url);
        Assert.Contains(
            "two days",
            (await guest.GoAsync($"/c/{channel.Slug}/rides?date=01/02/2027")).QuerySelector("main .fault")!.TextContent
        );
    }

    [Fact]
    public async Task A_place_matches_beginnings_only_if_no_ride_has_the_whole_word()
    {
        using var channel = await CreateAsync(ring, "rides");
        foreach (var (hour, place) in ((string[])["Essenbach", "Gießen", "Essen", "München"]).Index())
            await OfferAsync(channel, "Ulm", place, $"{Day}T0{hour}:00", 1);
        Assert.Equal("Essen", await FindAsync(channel, "to=Essen"));
        Assert.Equal("Essenbach Essen", await FindAsync(channel, "to=Ess&limit=1"));
        Assert.Equal("München", await FindAsync(channel, "to=Muenchen"));
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_edited_ride_keeps_its_address_and_passengers_and_moves_in_all_lists(string engine)
    {
        using var channel = await CreateAsync(StageOn.Of(engine, ring, mysql), "rides");
        using var second = await CreateAsync(channel.Stage, "rides");
        using var other = await MemberAsync(channel.Stage);
        var (ride, driver) = (await OfferAsync(channel, "A", "B", $"{Day}T08:00", 3), channel.Admin);
        await OfferAsync(channel, "A", "C", $"{Day}T09:00", 3);
        await JsonAsync(channel.Member.PostAsJsonAsync(RidesOf(second), new NewRide("A", "Own", $"{Day}T10:00", 1)), 201);
        var version = (Guid)(await JsonAsync(channel.Member.PutAsync($"{ride}/seat", null)))["version"]!;
        await JsonAsync(other.PutAsync($"{ride}/seat", null));
        Assert.Equal("B Own", await OwnAsync(channel.Member));

        await JsonAsync(other.PatchAsJsonAsync(ride, new RideChanges(To: "X")), 403);
        Assert.NotNull((await JsonAsync(driver.PatchAsJsonAsync(ride, new RideChanges(Seats: 1)), 422))["errors"]!["seats"]);
        await JsonAsync(driver.PatchAsJsonAsync(ride, new RideChanges(To: " ")), 422);
        await JsonAsync(driver.PatchAsJsonAsync(ride, new RideChanges(Departure: $"{NextDay}T06:00")));
        await JsonAsync(driver.PatchAsJsonAsync(ride, new RideChanges(To: "D", Version: version)), 409);
        var wanted = new RideChanges(To: "D", Departure: $"{NextDay}T07:00", Seats: 2);
        var edited = await JsonAsync(driver.PatchAsJsonAsync(ride, wanted));
        Assert.Equal(("A", 2, 0), ((string?)edited["from"], edited["passengers"]!.AsArray().Count, (int)edited["freeSeats"]!));
        Assert.Equal($"{edited}", $"{await JsonAsync(driver.PatchAsJsonAsync(ride, wanted))}");
        Assert.Equal("C D", await FindAsync(channel, "limit=1"));
        Assert.Equal(("C", "D"), (await FindAsync(channel, $"date={Day}"), await FindAsync(channel, $"date={NextDay}")));
        Assert.Equal("Own D", await OwnAsync(channel.Member));

        await JsonAsync(driver.PatchAsJsonAsync(ride, new RideChanges(Departure: $"{Day}T08:00")));
        Assert.Equal("D C", await FindAsync(channel, ""));
        await JsonAsync(other.DeleteAsync($"{ride}/seat"));
        Assert.Equal("", await OwnAsync(other));
        await JsonAsync(driver.DeleteAsync(ride));
        await JsonAsync(driver.PatchAsJsonAsync(ride, new RideChanges(To: "E")), 409);
    }

    [Fact]
    public async Task An_outdated_form_keeps_its_own_changes_and_takes_those_of_another_edit()
    {
        using var channel = await CreateAsync(ring, "rides");
        using var driver = await Reader.NewAsync(ring);
        var id = (await driver.CallAsync($"POST channels/{channel.Slug}/rides", new NewRide("Bonn", "Ulm", $"{Day}T08:00", 3)))["id"];
        await ring.StepAsync();
        await driver.Browser.GoAsync($"/c/{channel.Slug}/rides/{id}/edit");
        var address = $"{RidesOf(channel)}/{id}";
        await JsonAsync(driver.Api.PatchAsJsonAsync(address, new RideChanges(Departure: $"{Day}T09:00", Seats: 4, Note: "no dogs")));
        var warned = await driver.Browser.SendAsync("#edit", ("Seats", "2"));
        Assert.Contains("changed after you opened it", warned.QuerySelector("#edit .fault")!.TextContent);
        await driver.Browser.SendAsync("#edit", ("Note", warned.QuerySelector("#note")!.TextContent));
        var ride = await JsonAsync(driver.Api.GetAsync(address));
        Assert.Equal(($"{Day}T09:00", 2, "no dogs"), ((string?)ride["departure"], (int)ride["seats"]!, (string?)ride["note"]));
    }

    [Fact]
    public async Task A_message_reaches_everybody_in_the_car_who_has_not_blocked_its_author()
    {
        using var channel = await CreateAsync(ring, "rides");
        using var driver = await Reader.NewAsync(ring);
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var offered = await driver.CallAsync($"POST channels/{channel.Slug}/rides", new NewRide("Bonn", "Ulm", $"{Day}T08:00", 3));
        var (ride, message) = ($"{RidesOf(channel)}/{offered["id"]}", new RideMessageBody("I am late."));
        await JsonAsync(driver.Api.PostAsJsonAsync($"{ride}/messages", message), 409);
        await JsonAsync(ann.Api.PutAsync($"{ride}/seat", null));
        await JsonAsync(bob.Api.PutAsync($"{ride}/seat", null));
        await bob.CallAsync($"PUT blocks/{ann.Account.Id}");
        await JsonAsync(channel.Member.PostAsJsonAsync($"{ride}/messages", message), 403);
        await JsonAsync(ann.Api.PostAsJsonAsync($"{ride}/messages", new RideMessageBody(" ")), 422);
        var topic = (await JsonAsync(ann.Api.PostAsJsonAsync($"{ride}/messages", message), 201))["id"];
        await ring.StepAsync();
        var arrived = Assert.Single((await driver.CallAsync("GET conversations"))["items"]!.AsArray())!;
        Assert.Equal($"From Bonn to Ulm, {Shown(Day, 8)}", (string?)arrived["title"]);
        Assert.Empty((await bob.CallAsync("GET conversations"))["items"]!.AsArray());
        await JsonAsync(channel.Member.GetAsync($"/api/v1/topics/{topic}"), 404);
    }

    [Fact]
    public async Task The_stream_of_a_ride_tells_of_a_booking_on_another_node_and_ends_with_the_access()
    {
        using var channel = await CreateAsync(ring, "rides");
        var ride = await OfferAsync(channel, "A", "B", $"{Day}T08:00", 1);
        using var guest = await LiveTests.Listener.OpenAsync(ring.A, $"/c/{channel.Slug}/rides/live?ride={ride.Split('/')[^1]}");
        Assert.Equal("1", (await guest.NextAsync("changes")).Data);
        await OfferAsync(channel, "A", "C", $"{Day}T09:00", 1);
        await JsonAsync(channel.Member.PutAsync($"{ride}/seat", null));
        await ring.StepAsync();
        Assert.Equal("2", (await guest.NextAsync("changes")).Data);
        await JsonAsync(
            channel.Admin.PatchAsJsonAsync($"/api/v1/channels/{channel.Slug}", new { audience = "members", allowMoreReaders = true })
        );
        await JsonAsync(channel.Admin.DeleteAsync(ride));
        await ring.StepAsync();
        Assert.Equal(["reload"], (await guest.EndAsync()).Select(item => item.EventType).Where(type => type != "ping"));
    }

    [Fact, Trait("Run", "all")]
    public async Task Each_notification_names_route_and_day_while_its_reader_can_see_the_ride()
    {
        using var channel = await CreateAsync(ring, "rides");
        using var driver = await Reader.NewAsync(ring);
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var offered = await driver.CallAsync($"POST channels/{channel.Slug}/rides", new NewRide("Bonn", "Ulm", $"{Day}T08:00", 3));
        var (ride, which) = ($"{RidesOf(channel)}/{offered["id"]}", $"From Bonn to Ulm, {Shown(NextDay, 9)}");
        await JsonAsync(ann.Api.PutAsync($"{ride}/seat", null));
        await JsonAsync(bob.Api.PutAsync($"{ride}/seat", null));
        await JsonAsync(bob.Api.DeleteAsync($"{ride}/seat"));
        await JsonAsync(driver.Api.PatchAsJsonAsync(ride, new RideChanges(Departure: $"{NextDay}T09:00")));
        string[] booked =
        [
            $"{bob.Name} gave up a seat on your ride: {which}",
            $"{bob.Name} took a seat on your ride: {which}",
            $"{ann.Name} took a seat on your ride: {which}",
        ];
        Assert.Equal(booked.Order(), (await TextsAsync(driver.Api, 3)).Order());
        var moved = $"A ride on which you have a seat was changed: {which} (first offered for {Shown(Day, 8)})";
        Assert.Equal([moved], await TextsAsync(ann.Api, 1));
        await JsonAsync(driver.Api.DeleteAsync(ride));
        Assert.Equal($"A ride on which you had a seat was cancelled: {which}", (await TextsAsync(ann.Api, 2))[0]);
        Assert.Empty(await TextsAsync(bob.Api, 0));

        var settings = $"/api/v1/channels/{channel.Slug}";
        await JsonAsync(channel.Admin.PatchAsJsonAsync(settings, new { audience = "moderators" }));
        Assert.All(await TextsAsync(ann.Api, 2), text => Assert.EndsWith($": first offered for {Shown(Day, 8)}", text));
        await JsonAsync(channel.Admin.PatchAsJsonAsync(settings, new { audience = "members", allowMoreReaders = true }));
        await JsonAsync(channel.Admin.DeleteAsync(ride));
        Assert.Equal($"A moderator removed your ride: {Shown(NextDay, 9)}", (await TextsAsync(driver.Api, 4))[0]);
    }

    [Fact, Trait("Run", "all")]
    public async Task An_edit_stores_the_whole_offer()
    {
        using var channel = await CreateAsync(ring, "rides");
        using var driver = ring.A.Client(ring.Token, retries: false);
        var ride = await OfferAsync(channel, "A", "B", $"{Day}T08:00", 3);
        await JsonAsync(channel.Member.PutAsync($"{ride}/seat", null));
        await JsonAsync(driver.PatchAsJsonAsync(ride, new RideChanges(To: "C", Seats: 2)));
        const string Latest = "SELECT body FROM document WHERE collection = @all AND doc_key = @id ORDER BY id DESC LIMIT 1";
        var stored = await ring.SqlAsync(c =>
            c.QuerySingle<string>(Latest, new { all = Ride.CollectionOf(channel.Id), id = ride.Split('/')[^1] })
        );
        Assert.Equal("""{"from":"A","to":"C","seats":2,"note":""}""", stored);
    }

    private static string RidesOf(TestChannel channel) => $"/api/v1/channels/{channel.Slug}/rides";

    private static string Shown(string day, int hour) =>
        DateTime.Parse(day, CultureInfo.InvariantCulture).AddHours(hour).ToString("dddd, d MMM yyyy, HH:mm", CultureInfo.InvariantCulture);

    /// <summary>The destinations of all pages of somebody's own rides.</summary>
    private static async Task<string> OwnAsync(HttpClient who)
    {
        var found = new List<JsonNode?>();
        for (var after = ""; after is not null; )
        {
            var page = await JsonAsync(who.GetAsync($"/api/v1/rides?limit=1&after={after}"));
            found.AddRange(page["items"]!.AsArray().Select(ride => ride!["to"]));
            after = (string?)page["next"];
        }
        return string.Join(' ', found);
    }

    /// <summary>The texts of all notifications, the latest first, when there are at least so many.</summary>
    private async Task<List<string>> TextsAsync(HttpClient who, int count)
    {
        JsonArray items = [];
        await ring.A.RunJobUntilAsync(
            "ride notifications",
            async () => (items = (await JsonAsync(who.GetAsync("/api/v1/notifications")))["items"]!.AsArray()).Count >= count,
            $"{count} notifications"
        );
        return [.. items.Select(item => (string)item!["text"]!)];
    }
}
