using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Features.Rides;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>Rides through their API.</summary>
[Trait("Run", "slow")]
public sealed partial class RideTests(MariaDbStage ring, MySqlStage mysql)
{
    private static readonly string Day = $"{DateTime.UtcNow.AddDays(3):yyyy-MM-dd}",
        NextDay = $"{DateTime.UtcNow.AddDays(4):yyyy-MM-dd}";

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task People_offer_find_join_leave_and_cancel_rides(string engine)
    {
        using var channel = await CreateAsync(StageOn.Of(engine, ring, mysql), "rides");
        using var other = await MemberAsync(channel.Stage);
        var (driver, member) = (channel.Admin, channel.Member);
        await OfferAsync(channel, "Köln", "Bonn", $"{NextDay}T07:00", 2);
        var ride = await OfferAsync(channel, "Köln Hbf", "Aachen", $"{Day}T18:30", 1);
        await OfferAsync(channel, "Bonn", "Köln", $"{Day}T08:00", 3);
        Assert.Equal("Köln Aachen Bonn", await FindAsync(channel, "limit=1"));
        Assert.Equal("Aachen Bonn", await FindAsync(channel, "from=KÖLN"));
        Assert.Equal("Aachen", await FindAsync(channel, $"from=köln&date={Day}"));
        Assert.Equal("Bonn", await FindAsync(channel, "to=bon"));
        Assert.Equal("Aachen", await FindAsync(channel, "from=koln hbf"));

        await JsonAsync(driver.PutAsync($"{ride}/seat", null), 409);
        for (var i = 0; i < 2; i++)
            Assert.Equal(0, (int)(await JsonAsync(member.PutAsync($"{ride}/seat", null)))["freeSeats"]!);
        await JsonAsync(other.PutAsync($"{ride}/seat", null), 409);
        Assert.Equal(1, (int)(await JsonAsync(member.DeleteAsync($"{ride}/seat")))["freeSeats"]!);
        await JsonAsync(other.PutAsync($"{ride}/seat", null));
        await JsonAsync(other.DeleteAsync(ride), 403);
        Assert.True((bool)(await JsonAsync(driver.DeleteAsync(ride)))["cancelled"]!);
        await JsonAsync(member.PutAsync($"{ride}/seat", null), 409);
        Assert.Equal("ride-off", (string?)(await NotificationAsync(other))["kind"]);
        Assert.Empty((await JsonAsync(member.GetAsync("/api/v1/notifications")))["items"]!.AsArray());
    }

    [Fact]
    public async Task A_moderator_removes_the_texts_of_a_ride_also_after_its_driver_has_cancelled_it()
    {
        using var channel = await CreateAsync(ring, "rides");
        var offer = new
        {
            from = "Buy pills",
            to = "Bonn",
            departure = $"{Day}T08:00",
            seats = 1,
            note = "Buy pills",
        };
        var rides = $"/api/v1/channels/{channel.Slug}/rides";
        var ride = $"{rides}/{(await JsonAsync(channel.Member.PostAsJsonAsync(rides, offer), 201))["id"]}";
        await JsonAsync(channel.Member.DeleteAsync(ride));
        Assert.Equal("Bonn", await FindAsync(channel, ""));
        await JsonAsync(channel.Admin.DeleteAsync(ride));
        Assert.Equal("", await FindAsync(channel, ""));
        Assert.DoesNotContain("pills", await channel.Member.GetStringAsync(ride), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_erased_ride_is_gone_and_its_passengers_are_told()
    {
        using var channel = await CreateAsync(ring, "rides");
        var (ride, other) = (
            await OfferAsync(channel, "Home", "B", $"{Day}T08:00", 1),
            await OfferAsync(channel, "A", "C", $"{Day}T09:00", 1)
        );
        await JsonAsync(channel.Member.PutAsync($"{ride}/seat", null));
        await JsonAsync(channel.Member.PostAsJsonAsync($"{ride}/erase", new { reason = "mine" }), 403);
        await JsonAsync(channel.Admin.PostAsJsonAsync($"{ride}/erase", new { reason = " " }), 422);
        await JsonAsync(channel.Admin.PostAsJsonAsync($"{ride}/erase", new { reason = channel.Slug }));
        await JsonAsync(channel.Member.GetAsync(ride), 404);
        Assert.Equal("C", await FindAsync(channel, ""));
        Assert.Equal("ride-off", (string?)(await NotificationAsync(channel.Member).WithJobAsync("ride notifications", ring.A))["kind"]);
        const string Subject = "SELECT o.body FROM decision d JOIN document o ON o.id = d.subject_id WHERE d.reason = @Slug";
        Assert.Contains("Home", await ring.SqlAsync(c => c.QuerySingle<string>(Subject, new { channel.Slug }))); // for the daemons

        using var admin = new PlainBrowser(ring.A.Url);
        await admin.SignInAsync("administrator", ring.Token);
        await admin.GoAsync(other.Replace("/api/v1/channels", "/c"));
        Assert.NotNull((await admin.SendAsync("#erase", ("reason", "a law"))).QuerySelector("#rides .empty"));
        Assert.Contains("erased a ride", (await admin.GoAsync("/moderation/log")).Body!.TextContent);
    }

    [Fact]
    public async Task A_seat_goes_to_an_earlier_request_that_arrives_later_and_the_other_person_is_told_once()
    {
        using var channel = await CreateAsync(ring, "rides");
        var ride = await OfferAsync(channel, "A", "B", $"{Day}T08:00", 1);
        var token = await ring.MemberAsync($"Late {PageTests.Unique()}");
        using var late = ring.B.Client(token);
        var account = (await JsonAsync(late.PutAsync($"{ride}/seat", null)))["passengers"]![0];
        var (id, early, request) = (ride.Split('/')[^1], Guid.CreateVersion7(), Guid.CreateVersion7(DateTimeOffset.UtcNow.AddMinutes(-1)));
        await ring.SqlAsync(c =>
            c.Execute(
                $"INSERT INTO document VALUES (0x{request:N}, 4712, @name, @key, 0x{early:N}, @body)",
                new
                {
                    name = Ride.CollectionOf(channel.Id),
                    key = $"{id}:other",
                    body = """{"action":"join"}""",
                }
            )
        );
        await ring.StepAsync();
        var notification = await NotificationAsync(late).WithJobAsync("ride notifications", ring.A);
        Assert.Equal(("seat-lost", id, true), ((string?)notification["kind"], (string?)notification["ride"], (bool)notification["new"]!));
        var merged = await JsonAsync(late.GetAsync(ride));
        Assert.Equal(($"{early}", $"{account}"), ($"{merged["passengers"]![0]}", $"{merged["refused"]![0]}"));

        using var browser = new PlainBrowser(ring.A.Url);
        var name = (await ring.A.Service<Connect.BoardWeb.Accounts.AccountReader>().FindAsync((Guid)account!, default))!.Name;
        Assert.StartsWith(
            "1",
            (await browser.SignInAsync(name, token)).QuerySelector(".notifications .count")!.TextContent,
            StringComparison.Ordinal
        );
        Assert.Single((await browser.GoAsync("/notifications")).QuerySelectorAll(".notified li"));
        Assert.StartsWith(
            "You have no seat",
            (await browser.FollowAsync(".notified a")).QuerySelector(".notice")!.TextContent,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Simultaneous_requests_get_no_more_seats_than_there_are()
    {
        using var channel = await CreateAsync(ring, "rides");
        var ride = await OfferAsync(channel, "A", "B", $"{Day}T08:00", 2);
        var people = new List<HttpClient>();
        for (var i = 0; i < 5; i++)
            people.Add(await MemberAsync(ring));
        var answers = await Task.WhenAll(people.Select(who => who.PutAsync($"{ride}/seat", null)));
        Assert.Equal([200, 200, 409, 409, 409], answers.Select(a => (int)a.StatusCode).Order());
        people.ForEach(who => who.Dispose());
    }

    [Fact]
    public void All_orders_of_arrival_give_the_same_seats()
    {
        const string Id = "202701010800-0123456789ab";
        var people = Enumerable.Range(0, 6).Select(_ => Guid.NewGuid()).ToArray();
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var offer = new Document(Id, Guid.NewGuid(), Guid.Empty, JsonElement.Parse("""{"from":"A","to":"B","seats":2}"""));
            Document[] documents = [offer, .. Enumerable.Range(0, 12).Select(Event)];
            var ride = Ride.Of(Id, documents)!;
            random.Shuffle(documents);
            var again = Ride.Of(Id, documents)!;
            Assert.Equal([.. ride.Passengers, .. ride.Refused], [.. again.Passengers, .. again.Refused]);
            Assert.InRange(ride.Passengers.Count, 0, 2);
            Assert.Distinct(ride.Passengers.Concat(ride.Refused).Select(request => request.Account));

            Document Event(int number) =>
                new(
                    $"{Id}:{number}",
                    Guid.NewGuid(),
                    people[random.Next(people.Length)],
                    JsonSerializer.SerializeToElement(new { action = random.Next(3) == 0 ? RideEvent.Leave : RideEvent.Join })
                );
        }
    }

    [Fact]
    public async Task Invalid_offers_are_refused_and_a_repeated_one_is_saved_once()
    {
        using var channel = await CreateAsync(ring, "rides");
        var (rides, valid) = ($"/api/v1/channels/{channel.Slug}/rides", new NewRide("A", "B", $"{Day}T08:00", 3));
        NewRide[] invalid =
        [
            valid with
            {
                From = " ",
            },
            valid with
            {
                To = "a\nb",
            },
            valid with
            {
                Departure = "2020-01-01T08:00",
            },
            valid with
            {
                Departure = "9999-12-31T23:59",
            },
            valid with
            {
                Departure = $"{Day}T08:00+22:00",
            },
            valid with
            {
                Seats = 0,
            },
            valid with
            {
                Seats = null,
            },
            valid with
            {
                Note = new('n', 401),
            },
        ];
        foreach (var offer in invalid)
            Assert.Single((await JsonAsync(channel.Member.PostAsJsonAsync(rides, offer), 422))["errors"]!.AsObject());
        await JsonAsync(channel.Member.PostAsJsonAsync("/api/v1/channels/general/rides", valid), 404);
        channel.Member.DefaultRequestHeaders.Add("Idempotency-Key", "once");
        for (var i = 0; i < 2; i++)
            await JsonAsync(channel.Member.PostAsJsonAsync(rides, valid), 201);
        Assert.Equal("B", await FindAsync(channel, ""));
    }

    [Fact]
    public async Task Rides_of_a_private_channel_do_not_exist_for_others()
    {
        using var channel = await CreateAsync(ring, "rides", audience: "moderators");
        var ride = await OfferAsync(channel, "A", "B", $"{Day}T08:00", 1);
        var id = ride.Split('/')[^1];
        foreach (var path in (string[])[ride, ride[..^(id.Length + 1)], $"/c/{channel.Slug}/rides", $"/c/{channel.Id:N}/rides/{id}"])
            Assert.Equal((path, HttpStatusCode.NotFound), (path, (await channel.Member.GetAsync(path)).StatusCode));
        await JsonAsync(channel.Member.PutAsync($"{ride}/seat", null), 404);
    }

    /// <summary>The administrator offers a ride. Returns its address in the API.</summary>
    private static async Task<string> OfferAsync(TestChannel channel, string from, string to, string departure, int seats)
    {
        var rides = $"/api/v1/channels/{channel.Slug}/rides";
        return $"{rides}/{(await JsonAsync(channel.Admin.PostAsJsonAsync(rides, new NewRide(from, to, departure, seats)), 201))["id"]}";
    }

    /// <summary>The destinations of all pages.</summary>
    private static async Task<string> FindAsync(TestChannel channel, string query)
    {
        var found = new List<JsonNode?>();
        for (var after = ""; after is not null; )
        {
            var page = await JsonAsync(channel.Member.GetAsync($"/api/v1/channels/{channel.Slug}/rides?{query}{after}"));
            found.AddRange(page["items"]!.AsArray().Select(ride => ride!["to"]));
            after = page["next"] is { } next ? $"&after={next}" : null;
        }
        return string.Join(' ', found);
    }

    private static async Task<JsonNode> NotificationAsync(HttpClient who)
    {
        JsonArray items = [];
        await Wait.UntilAsync(
            async () => (items = (await JsonAsync(who.GetAsync("/api/v1/notifications")))["items"]!.AsArray()).Count > 0,
            "a notification"
        );
        return Assert.Single(items)!;
    }
}
