using System.Diagnostics;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Events;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Topics with a time and a place. <c>TimedSidesTests</c> has the reminders.</summary>
public sealed partial class EventTests(MariaDbStage ring, MySqlStage mysql)
{
    private static readonly DateTimeOffset Soon = DateTimeOffset.UtcNow.AddDays(9);

    [Theory]
    [InlineData("2030-05-08|9:00||13:00|berlin", "2030-05-08 07:00:00Z 2030-05-08 11:00:00Z")]
    [InlineData("2030-10-27|02:30|||Europe/Berlin", "2030-10-27 00:30:00Z ")]
    [InlineData("2030-05-08|09:00|||Asia/Calcutta", "2030-05-08 03:30:00Z ")]
    [InlineData("2030-05-08|22:00||02:00|", "2030-05-08 22:00:00Z 2030-05-09 02:00:00Z")]
    [InlineData("2030-05-08||2030-05-09||Pacific/Auckland", "2030-05-08 00:00:00Z 2030-05-09 00:00:00Z")]
    [InlineData("2030-03-31|02:30|||Europe/Berlin", "This time does not exist")]
    [InlineData("2030-05-08|09:00|||Atlantis", "This server does not know")]
    [InlineData("2030-05-08||2030-05-07||", "The event cannot end")]
    [InlineData("2030-02-30||||", "Enter days like")]
    [InlineData("2030-05-08|||13:00|", "Enter when")]
    [InlineData("2029-05-08||||", "This time is in the past")]
    [InlineData("0030-05-08|09:00|||Europe/Berlin", "This time is more than")]
    public void The_form_reads_local_times_or_names_the_fault(string typed, string expected)
    {
        var fields = typed.Split('|');
        var (body, unreadable) = new EventForm(fields[0], fields[1], fields[2], fields[3], fields[4], "").Read();
        var now = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var (plan, refusal) = body?.Read(null, now) ?? (null, unreadable);
        Assert.StartsWith(expected, refusal?.Reason ?? $"{plan!.StartsAt:u} {plan.EndsAt:u}");
        if (plan is not null)
            Assert.Equal(plan, EventForm.Of(plan).Read().Body!.Read(null, now).Plan);
    }

    [Fact, Trait("Run", "slow")]
    public async Task Another_program_reads_the_right_times_across_the_start_of_summer_time()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var last = new DateOnly(DateTime.UtcNow.Year + 2, 3, 31);
        var sunday = last.AddDays(-(int)last.DayOfWeek);
        var (before, change, after) = ($"{sunday.AddDays(-1):O}", $"{sunday:O}", $"{sunday.AddDays(1):O}");
        var words = @"Shed; A, ""B"" \n C:\ \, <i> " + string.Concat(Enumerable.Repeat("港😀ü", 30));
        var slug = await RemovalTests.ChannelAsync(ann, "moderators");
        (Guid Topic, Guid Post) made = default;
        foreach (var (day, start, end) in new[] { (change, "09:00", ""), (change, "", ""), (before, "22:00", "06:00") })
        {
            made = await ann.TopicAsync(slug, words);
            await ann.Browser.GoAsync($"/p/{made.Post}/event/edit");
            await ann.Browser.SendAsync(
                "#event",
                ("EventDay", day),
                ("EventStart", start),
                ("EventEnd", end),
                ("EventZone", "Berlin"),
                ("EventPlace", words)
            );
            await ann.CallAsync($"PUT posts/{made.Post}/event/answer", new { answer = "going" });
        }

        var events = await ReadCalendarAsync(ann, "/events.ics?mine=true");

        Assert.Equal(
            [$"{before} 22:00:00 to {change} 06:00:00, 7 h", $"{change} to {after}, 24 h", $"{change} 09:00:00 to {change} 09:00:00, 0 h"],
            events.Select(each => $"{each!["time"]}")
        );
        Assert.All(events, each => Assert.Equal([words, words], [$"{each!["summary"]}", $"{each["location"]}"]));
        await ann.CallAsync(
            $"PUT posts/{made.Post}/event",
            new
            {
                startsAt = Soon,
                cancelled = true,
                place = "a\r\nEND:VEVENT",
            }
        );
        await ann.CallAsync($"POST topics/{made.Topic}/move", new { title = "Moved", channel = slug });
        var single = Assert.Single(await ReadCalendarAsync(ann, $"/p/{made.Post}/event.ics"))!;
        Assert.Equal($"{events[0]!["uid"]} CANCELLED", $"{single["uid"]} {single["status"]}");
    }

    [Fact, Trait("Run", "slow")]
    public async Task An_event_has_the_readers_of_its_post_and_a_rewind_brings_it_back()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var guest = ring.B.Client();
        var (topic, post) = await ann.TopicAsync(await RemovalTests.ChannelAsync(ada, "members"), "Launch");
        var (address, plan) = ($"posts/{post}/event", new { startsAt = Soon, place = $"<b>{ann.Name}</b>" });
        await ann.RefusedAsync(403, $"PUT posts/{await ann.ReplyAsync(topic, "Mine too")}/event", plan);
        Assert.Contains("offset", await ann.RefusedAsync(400, $"PUT {address}", new { startsAt = $"{Soon:s}" }));
        await ann.CallAsync($"PUT {address}", plan);
        await ann.RefusedAsync(422, $"PUT {address}/answer", new { answer = "yes" });
        await ann.CallAsync($"PUT {address}/answer", new { answer = "going" });
        Assert.Equal(
            [plan.place, "1 going · Add to calendar"],
            (await ann.Browser.GoAsync("/events?mine=true")).QuerySelectorAll("event-card .meta").Select(line => line.TextContent)
        );
        Assert.DoesNotContain(ann.Name, await guest.GetStringAsync("/events.ics"));

        await mona.CallAsync($"DELETE {address}");
        Assert.Empty(await ann.ListAsync("events?mine=true", "title"));
        await ada.Browser.GoAsync($"/admin/rewind?person={mona.Id}&since=2020-01-01T00:00");
        await ada.Browser.SendAsync("#rewind");
        Assert.Equal(["going"], await ann.ListAsync("events?mine=true", "answer"));

        await ada.CallAsync($"PUT {address}/answer", new { answer = "maybe" });
        await ada.CallAsync($"PATCH topics/{topic}", new { locked = true });
        await ann.RefusedAsync(403, $"PUT {address}", plan);
        await ann.Browser.GoAsync($"/p/{post}/event/edit");
        Assert.NotNull((await ann.Browser.SendAsync("#state", ("state", "cancelled"))).QuerySelector("event-card.cancelled"));
        await ann.CallAsync($"POST accounts/{ann.Id}/close", new { name = ann.Name, posts = "anonymous" });
        Assert.Equal([ada.Name], await ada.ListAsync($"{address}/answers", "name"));
        var cancelled = (await ada.CallAsync($"GET {address}"))["event"]!;
        Assert.Equal((0, 1), ((int)cancelled["going"]!, (int)cancelled["maybe"]!));
        Assert.DoesNotContain("going", (await ada.Browser.GoAsync($"/t/{topic}")).QuerySelector("event-card")!.TextContent);
        await ada.CallAsync($"DELETE posts/{post}");
        Assert.Empty(await ada.ListAsync("events?mine=true", "title"));
        await ada.RefusedAsync(404, $"GET {address}");
    }

    private async Task<JsonArray> ReadCalendarAsync(TestAccount reader, string address)
    {
        using var http = ring.A.Client();
        http.DefaultRequestHeaders.Add("Cookie", $"connect={reader.Browser.Cookie("connect")}");
        return await ReadWithIcalJsAsync(await http.GetStringAsync(address));
    }

    internal static async Task<JsonArray> ReadWithIcalJsAsync(string file)
    {
        var tools = await OutputAsync(Path.Combine(Programs.Repository, "scripts/get-javascript"));
        var script = Path.Combine(Programs.Repository, "BoardWeb.Tests/Features/read-calendar.mjs");
        return JsonNode.Parse(await OutputAsync("node", script, tools, file))!.AsArray();
    }

    private static async Task<string> OutputAsync(string program, params string[] arguments)
    {
        using var run = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = await run.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(5));
        await run.WaitForExitAsync();
        Assert.Equal(0, run.ExitCode);
        return output.Trim();
    }
}
