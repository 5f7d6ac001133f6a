using Connect.BoardWeb.Tests.Moderation;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact, Trait("Run", "all")]
    public async Task An_event_and_a_timer_are_entered_in_one_zone_and_read_in_another()
    {
        var page = await OpenAsync(ring.A, new() { TimezoneId = "Europe/Berlin", Locale = "en-GB" });
        var guest = await OpenAsync(
            ring.B,
            new()
            {
                TimezoneId = "Pacific/Honolulu",
                Locale = "en-GB",
                ColorScheme = ColorScheme.Dark,
                ViewportSize = new() { Width = 320, Height = 640 },
            }
        );
        await using var browser = page.Context;
        await using var other = guest.Context;
        var year = DateTime.UtcNow.Year + 2;
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var (_, earlier) = await ada.TopicAsync("general", "Work day");
        await ada.CallAsync($"PUT posts/{earlier}/event", new { startsAt = DateTimeOffset.UtcNow.AddDays(9) });
        await ring.StepAsync();
        await SignUpAsync(page, "Ines");
        await VisitAsync(page, "/c/general/new");
        await page.GetByLabel("Title").FillAsync("Spring launch");
        await EditorIn(page).FillAsync("The crane costs 30 euro for each boat.");
        await page.Locator("#extras summary").ClickAsync();
        await page.Locator("#new-event summary").ClickAsync();
        foreach (var (name, value) in new[] { ("Day", $"{year}-05-08"), ("Start", "09:00"), ("End", "11:00"), ("Place", "At the crane") })
            await page.Locator($"[name=Event{name}]").FillAsync(value);
        await page.Locator("#event-repeats").SelectOptionAsync("weekly");
        await page.Locator("[name=EventWeeks]").FillAsync("2");
        await CheckAsync(page, "event-new");
        await page.Locator("main .actions button").First.ClickAsync();
        await ArriveAsync(page, "/t/");
        var topic = new Uri(page.Url).AbsolutePath.Split('/')[2];
        await VisitAsync(guest, $"/t/{topic}");

        await page.Locator("[data-answer=going]").ClickAsync();
        await Assertions.Expect(page.Locator("event-card [aria-current]")).ToBeFocusedAsync();
        await Assertions.Expect(guest.Locator("event-card")).ToContainTextAsync("1 going");
        Assert.Matches("8 May.*9:00.*11:00$", await page.Locator(".event-time").InnerTextAsync());
        Assert.Matches("7 May.*21:00.*23:00$", await guest.Locator(".event-time").InnerTextAsync());
        await Assertions.Expect(guest.Locator(".event-zone")).ToBeVisibleAsync();
        await Assertions.Expect(page.Locator(".event-zone")).ToBeHiddenAsync();
        await page.Locator("[data-answer=cannot]").PressAsync("Enter");
        await Assertions.Expect(guest.Locator("event-card")).ToContainTextAsync("0 going, 1 cannot");
        await CheckAsync(page, "event-topic");
        var address = (await page.Locator("event-card .meta:last-child a").First.GetAttributeAsync("href"))!;
        foreach (
            var (path, name) in new[]
            {
                (address, "people"),
                ($"{address.Split('?')[0]}/edit", "edit"),
                ("/events", "list"),
                ("/", "front"),
            }
        )
        {
            await VisitAsync(page, path);
            await CheckAsync(page, $"event-{name}");
        }

        await ada.CallAsync(
            $"PUT accounts/{(await page.Locator("a.me").GetAttributeAsync("href"))![3..]}/role",
            new { role = "administrator" }
        );
        await VisitAsync(page, $"/timers/{topic}");
        await page.GetByLabel("Lock at").FillAsync($"{year}-05-09T18:00");
        await CheckAsync(page, "event-timers");
        await page.Locator("#timers button").ClickAsync();
        await ArriveAsync(page, "/t/");
        await CheckAsync(page, "event-settings");
        await VisitAsync(page, "/c/general/settings#timers");
        await page.EvaluateAsync("scrollTo({ top: 0, behavior: 'instant' })"); // axe takes a link that is half under the header as small
        await CheckAsync(page, "event-channel");
        await ring.StepAsync();
        await VisitAsync(guest, $"/t/{topic}");
        await Assertions.Expect(guest.Locator("#timers")).ToContainTextAsync($"9 May {year}, 06:00");
        await CheckAsync(guest, "event-phone");

        static async Task CheckAsync(IPage shown, string name)
        {
            await ShowAsync(shown, name);
            Assert.Empty(await BarriersAsync(shown, Wcag));
            Assert.InRange(await shown.EvaluateAsync<int>("document.documentElement.scrollWidth"), 1, shown.ViewportSize!.Width);
        }
    }
}
