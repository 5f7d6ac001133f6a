using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact, Trait("Run", "all")]
    public async Task A_poll_beside_colored_code_takes_clicks_on_a_small_phone_and_updates_another_node()
    {
        var page = await OpenAsync(
            ring.A,
            new()
            {
                ViewportSize = new() { Width = 320, Height = 640 },
                TimezoneId = "Europe/Berlin",
            }
        );
        var guest = await OpenAsync(ring.B, new() { ColorScheme = ColorScheme.Dark });
        await using var browser = page.Context;
        await using var other = guest.Context;
        await SignUpAsync(page, "Ann");
        await VisitAsync(page, "/c/general/new");
        await page.GetByLabel("Title").FillAsync("Which day?");
        await EditorIn(page).FillAsync("```python\ndef day(n=5):  # Friday\n    return \"soon\"\n```\n\n```diff\n-old\n+new\n```");
        await page.Locator("#extras summary").ClickAsync();
        await page.Locator("#new-poll summary").ClickAsync();
        await page.Locator("#poll-question").FillAsync("When do we meet?");
        await page.Locator("#poll-choices").FillAsync($"Friday\nSaturday\n{new string('m', 60)}");
        await page.Locator("[name=PollMultiple]").CheckAsync();
        await page.Locator("#poll-closes").FillAsync("2099-07-01T18:00");
        await CheckAsync("new-poll");
        await page.Locator("main .actions button").First.ClickAsync();
        await ArriveAsync(page, "/t/");
        await Assertions.Expect(page.Locator(".poll time")).ToHaveAttributeAsync("datetime", "2099-07-01T16:00:00.000Z");
        await Assertions.Expect(page.Locator("pre .c-word").First).ToHaveTextAsync("def");
        await VisitAsync(guest, new Uri(page.Url).AbsolutePath);

        var (addresses, choices) = (new System.Collections.Concurrent.ConcurrentBag<string>(), page.Locator(".poll li a"));
        var friday = (await choices.First.GetAttributeAsync("data-give"))!;
        page.Request += (_, request) => addresses.Add(request.Url);
        foreach (var (choice, own) in new[] { (0, 1), (1, 2), (0, 1) })
        {
            await choices.Nth(choice).ClickAsync();
            await Assertions.Expect(page.Locator(".poll .own")).ToHaveCountAsync(own);
        }
        await Assertions.Expect(choices.First).ToBeFocusedAsync();
        Assert.DoesNotContain(addresses, address => address.Contains(friday));
        await Assertions.Expect(guest.Locator(".poll .votes")).ToHaveTextAsync(["0 votes · 0%", "1 vote · 100%", "0 votes · 0%"]);
        await CheckAsync("poll");
        await ShowAsync(guest, "poll-dark");
        Assert.Empty(await BarriersAsync(guest, Wcag));

        await page.Locator(".poll .meta a").ClickAsync();
        await ArriveAsync(page, "/p/");
        await CheckAsync("poll-votes");
        await VisitAsync(page, $"{new Uri(page.Url).AbsolutePath}/edit");
        await Assertions.Expect(page.Locator("#poll-closes")).ToHaveValueAsync("2099-07-01T18:00");
        await CheckAsync("edit-poll");

        async Task CheckAsync(string name)
        {
            await ShowAsync(page, name);
            Assert.Empty(await BarriersAsync(page, Wcag));
            Assert.InRange(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), 1, 320);
        }
    }
}
