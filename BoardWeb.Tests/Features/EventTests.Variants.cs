using System.Globalization;
using Connect.BoardWeb.Features.Events;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

public sealed partial class EventTests
{
    private static readonly DateTimeOffset Saturday = new(2030, 1, 5, 9, 0, 0, TimeSpan.Zero);

    private static EventPlan Weekly => new EventBody(Saturday, Saturday.AddHours(2), "Shed", Repeats: "weekly").Read(null, NewYear).Plan!;

    [Theory]
    [InlineData("02:00", "03:30", 90)]
    [InlineData("02:30", "04:00", 90)]
    [InlineData("02:00", "02:30", 30)]
    [InlineData("01:00", "02:30", 90)]
    public void A_date_that_starts_or_ends_in_the_skipped_hour_keeps_its_length(string start, string end, int minutes)
    {
        var form = new EventForm("2030-03-24", start, "", end, "Berlin", "") { Repeats = "weekly" };
        var date = form.Read().Body!.Read(null, NewYear).Plan!.On(new(2030, 3, 31));
        Assert.Equal(TimeSpan.FromMinutes(minutes), date.EndsAt - date.StartsAt);
    }

    [Theory]
    [InlineData("EST", "America/New_York")]
    [InlineData("mst", "America/Denver")]
    public void The_form_and_the_API_ask_for_a_city_instead_of_a_zone_that_hides_summer_time(string zone, string city)
    {
        var ofDate = new EventDateBody(null, null) { TimeZone = zone };
        Assert.Contains(city, new EventForm("2030-05-08", "09:00", "", "", zone, "").Read().Refusal!.Reason);
        Assert.Contains(city, new EventBody(Saturday, TimeZone: zone).Read(null, NewYear).Refusal!.Reason);
        Assert.Contains(city, ofDate.Read(Weekly, Weekly.Day, NewYear).Refusal!.Reason);
    }

    [Theory, InlineData("GMT"), InlineData("gmt"), InlineData("UTC")]
    public void The_API_takes_GMT_and_UTC_and_the_form_asks_for_a_city_instead_of_GMT(string zone)
    {
        var start = new DateTimeOffset(2030, 5, 8, 9, 0, 0, TimeSpan.Zero);
        var (body, refusal) = new EventForm("2030-05-08", "09:00", "", "", zone, "").Read();
        if (zone == "UTC")
            Assert.Equal(start, body!.StartsAt);
        else
            Assert.Contains("Europe/London", refusal!.Reason);
        Assert.Equal(start.DateTime, new EventBody(start, TimeZone: zone).Read(null, NewYear).Plan!.Local(start).DateTime);
    }

    [Theory, InlineData("2030-01-11"), InlineData("2030-01-13")]
    public void A_date_over_midnight_keeps_its_length_when_only_its_day_is_changed(string day)
    {
        var form = new EventForm("2030-01-05", "22:00", "", "02:00", "Berlin", "") { Repeats = "weekly" };
        var date = form.Read().Body!.Read(null, NewYear).Plan!.On(new(2030, 1, 12));
        var moved = (EventForm.Of(date) with { Day = day }).Read().Body!;
        Assert.Equal(TimeSpan.FromHours(4), moved.EndsAt - moved.StartsAt);
    }

    [Fact]
    public void Past_dates_keep_their_days_times_places_and_states_through_several_changes()
    {
        var plan = Changed(Weekly, new(Saturday.AddDays(7), Place: "Quay"), afterDays: 1);
        Assert.Equal("5 09 Shed, 12 09 Quay, 19 09 Quay, 26 09 Quay", DatesOf(plan));
        plan = Changed(plan, new(Saturday.AddDays(15).AddHours(1), Place: "Quay", EveryWeeks: 2), afterDays: 8);
        Assert.Equal("5 09 Shed, 12 09 Quay, 20 10 Quay, 3 10 Quay", DatesOf(plan));
        plan = Changed(plan, new(plan.StartsAt, Place: "Quay", EveryWeeks: 1), afterDays: 24);
        Assert.Equal("5 09 Shed, 12 09 Quay, 20 10 Quay, 3 10 Quay", DatesOf(plan));
        Assert.True(plan.HasDate(new(2030, 2, 10)));
        plan = Changed(plan, new(plan.StartsAt, Place: "Quay", Cancelled: true), afterDays: 24);
        Assert.Equal([false, false, false, true], plan.DatesSince(NewYear).Take(4).Select(date => date.IsCancelled));
        plan = Changed(plan, new(plan.StartsAt, Place: "Lake") { Scope = "all" }, afterDays: 24);
        Assert.Equal("5 10 Lake, 12 10 Lake, 20 10 Lake, 3 10 Lake", DatesOf(plan));
        Assert.Empty(plan.OtherPlaces);
    }

    [Theory]
    [InlineData(10, 8, false)]
    [InlineData(10, 11, true)]
    [InlineData(4, 3, false)]
    [InlineData(4, 5, true)]
    public void Ticks_for_a_moved_date_are_outdated_when_its_own_time_is_over(int movedToDay, int today, bool isOutdated)
    {
        var second = new DateOnly(2030, 1, 12);
        var move = new EventDateBody(second, null) { StartsAt = Saturday.AddDays(movedToDay) };
        var series = new PostEvent(Guid.Empty, move.Read(Weekly, second, NewYear).Plan!, new([]));

        Assert.Equal(isOutdated, series.HasMovedOn(since: Saturday.AddDays(1), Saturday.AddDays(today)));
    }

    [Fact]
    public void A_date_follows_its_series_where_it_does_not_differ_and_stays_between_its_neighbours()
    {
        var (second, third) = (new DateOnly(2030, 1, 12), new DateOnly(2030, 1, 19));
        var plan = new EventDateBody(second, null) { Place = "Lake" }
            .Read(Weekly, second, NewYear)
            .Plan!;
        plan = new EventDateBody(third, null) { StartsAt = Saturday.AddDays(19) }
            .Read(plan, third, NewYear)
            .Plan!;
        var moved = plan.Next(Saturday.AddDays(18));
        Assert.Equal((third, Saturday.AddDays(19).AddHours(2)), (moved.Day, moved.EndsAt));
        Assert.NotNull(
            new EventDateBody(third, null) { StartsAt = Saturday.AddDays(21) }
                .Read(plan, third, NewYear)
                .Refusal
        );
        Assert.NotNull(
            new EventDateBody(third, null) { StartsAt = Saturday.AddDays(7) }
                .Read(plan, third, NewYear)
                .Refusal
        );
        Assert.NotNull(
            new EventDateBody(second, null) { EndsAt = Saturday.AddDays(30) }
                .Read(plan, second, NewYear)
                .Refusal
        );

        // A program sends back what it has read.
        Assert.All(plan.DifferingSince(NewYear), date => Assert.Equal(plan, Changed(plan, new(date.StartsAt, date.EndsAt, date.Place), 1)));

        plan = Changed(plan, new(Saturday.AddHours(1), Place: "Quay"), afterDays: 1);
        Assert.Equal("5 09 Shed, 12 10 Lake, 24 09 Quay, 26 10 Quay", DatesOf(plan));
        plan = Changed(plan, new(Saturday.AddDays(8), Place: "Quay"), afterDays: 1);
        Assert.Equal(["Shed"], plan.OtherPlaces);
    }

    [Fact]
    public void A_date_cannot_return_to_its_usual_time_if_the_next_one_was_moved_before_that()
    {
        var (second, third) = (new DateOnly(2030, 1, 12), new DateOnly(2030, 1, 19));
        var plan = Moved(Moved(Weekly, second, Saturday.AddDays(3), "Shed"), third, Saturday.AddDays(5), "Shed");
        var reset = new EventDateBody(null, null) { Reset = true };

        Assert.NotNull(reset.Read(plan, second, NewYear).Refusal);
        Assert.Equal(Weekly, reset.Read(reset.Read(plan, third, NewYear).Plan!, second, NewYear).Plan);
    }

    [Fact]
    public void Dates_keep_their_own_places_if_a_new_time_of_the_series_would_change_their_order()
    {
        var plan = Moved(Weekly, new(2030, 1, 12), Saturday.AddDays(7), "Lake");
        plan = Moved(plan, new(2030, 1, 19), Saturday.AddDays(7).AddHours(3), "Quay");

        plan = Changed(plan, new(Saturday.AddHours(4), Place: "Shed"), afterDays: -1);

        Assert.Equal("5 13 Shed, 12 13 Lake, 19 13 Quay, 26 13 Shed", DatesOf(plan));
    }

    /// <param name="answers">For the first dates.</param>
    /// <param name="expected">The days of January of which the person hears without an answer.</param>
    [Theory]
    [InlineData("going", 0, -1, "")]
    [InlineData("going", 0, 1, "12")]
    [InlineData("maybe", 12, 1, "12 19")]
    [InlineData("going", 12, 8, "19")]
    [InlineData("going", 0, 8, "")]
    [InlineData("cannot", 0, 1, "")]
    [InlineData("going cannot", 0, 1, "")]
    [InlineData("going none", 0, 1, "")]
    [InlineData("cannot going", 12, 8, "19")]
    public void People_who_went_last_time_are_counted_for_the_next_date(string answers, int cancelled, int afterDays, string expected)
    {
        var plan = Weekly with { CancelledDays = new(cancelled == 0 ? [] : [new(2030, 1, cancelled)]) };
        var given = answers.Split(' ').Select((answer, i) => new StoredAnswer(default, default, default, answer, plan.Day.AddDays(7 * i)));
        var implied = Regulars.With(given, plan, Saturday.AddDays(afterDays)).Where(answer => answer.IsImplied);
        Assert.Equal(expected, string.Join(' ', implied.Select(answer => answer.Day!.Value.Day)));
    }

    [Theory, InlineData("MariaDB"), InlineData("MySQL"), Trait("Run", "slow")]
    public async Task A_date_keeps_its_own_time_and_place_after_a_rewind_and_a_move_and_loses_them_with_its_event(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ada = await TestAccount.NewAsync(stage, stage.A, "administrator");
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        var slug = await RemovalTests.ChannelAsync(ada, "members");
        var (topic, post) = await ann.TopicAsync(slug, "Rowing");
        var startsAt = new DateTimeOffset(Soon.Date.AddHours(9), TimeSpan.Zero);
        var days = Enumerable.Range(0, 3).Select(week => $"{startsAt.AddDays(7 * week):yyyy-MM-dd}").ToList();
        var (weekly, lake) = (
            new
            {
                startsAt,
                repeats = "weekly",
                place = "Shed",
            },
            $"Lake{Guid.NewGuid():N}"
        );
        await ann.CallAsync($"PUT posts/{post}/event", weekly);

        await ann.CallAsync($"PUT posts/{post}/event/date", new { date = days[1], place = lake });
        await ann.CallAsync($"PUT posts/{post}/event/date", new { date = days[2], startsAt = startsAt.AddDays(15).AddHours(1) });
        await ann.RefusedAsync(
            422,
            $"PUT posts/{post}/event/date",
            new
            {
                date = days[0],
                place = "Quay",
                cancelled = true,
            }
        );
        var expected = $"+0 09 Shed, +0 09 {lake}, +1 10 Shed";
        Assert.Equal(expected, await DatesAsync());
        Assert.Equal(days[1..], (await ann.CallAsync($"GET posts/{post}/event"))["event"]!["changedDates"]!.AsArray().Select(d => $"{d}"));
        await Wait.UntilAsync(async () => (await ann.ListAsync($"search?q={lake}", "topic")).Count > 0, "the search has the place");

        await mona.Browser.GoAsync($"/p/{post}/event/edit");
        await mona.Browser.SendAsync("#event", ("EventScope", "date"), ("EventPlace", "Quay"));
        await mona.Browser.GoAsync($"/p/{post}/event/edit?date={days[1]}");
        await mona.Browser.SendAsync("#reset", ("state", "usual"));
        await mona.Browser.GoAsync($"/p/{post}/event/edit");
        await mona.Browser.SendAsync("#event", ("EventStart", "11:00"));
        Assert.Equal("+0 11 Quay, +0 11 Shed, +1 10 Shed", await DatesAsync());
        await IdeaTests.RewindAsync(ada, mona);
        Assert.Equal(expected, await DatesAsync());

        await ada.CallAsync($"POST topics/{topic}/move", new { title = "Moved", channel = slug });
        post = (Guid)(await ada.CallAsync($"GET posts/{post}"))["movedTo"]!;
        Assert.Equal(expected, await DatesAsync());
        await ada.CallAsync($"DELETE posts/{post}/event");
        await ada.CallAsync($"PUT posts/{post}/event", weekly);
        Assert.Equal("+0 09 Shed, +0 09 Shed, +0 09 Shed", await DatesAsync());

        // The form has the second date, and ending the repetition there keeps the first.
        await ada.CallAsync($"PUT posts/{post}/event/date", new { date = days[0], cancelled = true });
        await ada.Browser.GoAsync($"/p/{post}/event/edit");
        await ada.Browser.SendAsync("#event", ("EventRepeats", ""));
        var ended = (await ada.CallAsync($"GET posts/{post}/event"))["event"]!;
        Assert.Equal(days[..2], [$"{ended["firstDate"]}", $"{ended["lastDate"]}"]);
        await ada.CallAsync($"DELETE posts/{post}/event");

        async Task<string> DatesAsync() => string.Join(", ", await Task.WhenAll(days.Select(DateAsync)));

        async Task<string> DateAsync(string day)
        {
            var date = (await ada.CallAsync($"GET posts/{post}/event?date={day}"))["event"]!;
            var start = ((DateTimeOffset)date["startsAt"]!).UtcDateTime;
            return $"+{(start - DateTime.Parse(day, CultureInfo.InvariantCulture)).Days} {start:HH} {date["place"]}";
        }
    }

    [Fact, Trait("Run", "slow")]
    public async Task With_HTTPS_the_address_is_in_no_link_that_apps_may_fetch_without_it()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3", settings => settings.Web.PublicUrl = "https://club.example");
        await node.ReadyAsync();
        using var ann = await TestAccount.NewAsync(ring, node);
        await ann.Browser.GoAsync("/account/calendar");

        var page = await ann.Browser.SendAsync("#create");

        Assert.StartsWith("https://club.example/calendar.ics", page.QuerySelector("main .secret")!.TextContent);
        Assert.Empty(page.QuerySelectorAll("[href^=webcal]"));
    }

    [Fact, Trait("Run", "slow")]
    public async Task An_empty_calendar_has_a_component_and_names_its_interval()
    {
        using var app = ring.A.Client();
        var file = await app.GetStringAsync("/calendar.ics?key=revoked");
        Assert.Matches(@"(?s)\r\nBEGIN:VTIMEZONE\r\n.*\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\nEND:VCALENDAR\r\n\z", file);
        Assert.Contains("\r\nREFRESH-INTERVAL;VALUE=DURATION:PT1H\r\n", file);
        Assert.Contains("\r\nX-PUBLISHED-TTL:PT1H\r\n", file);
        Assert.Empty(await ReadWithIcalJsAsync(file));
    }

    private static EventPlan Moved(EventPlan series, DateOnly day, DateTimeOffset start, string place)
    {
        var body = new EventDateBody(day, null) { StartsAt = start, Place = place };
        return body.Read(series, day, NewYear).Plan!;
    }

    private static EventPlan Changed(EventPlan before, EventBody body, int afterDays)
    {
        var now = Saturday.AddDays(afterDays);
        var (plan, refusal) = body.Read(before, now);
        Assert.Null(refusal);
        return PastDates.Keep(before, plan!, rewrites: body.Scope == "all", now);
    }

    /// <summary>The day of the month, the hour and the place of the first four.</summary>
    private static string DatesOf(EventPlan plan) =>
        string.Join(", ", plan.DatesSince(NewYear).Take(4).Select(date => $"{date.StartDay.Day} {date.StartsAt:HH} {date.Place}"));
}
