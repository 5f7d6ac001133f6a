using Connect.BoardWeb.Tests.Stage;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Theory, Trait("Run", "all")]
    [InlineData(320)]
    [InlineData(1100)]
    public async Task A_browser_counts_as_a_view_and_top_topics_and_the_form_of_a_webhook_are_accessible(int width)
    {
        await ring.A.ViewAsync(await ring.TopicAsync("Crew wanted for Wednesday evenings"), 12);
        var topic = await ring.TopicAsync("Which antifouling works in fresh water?");
        var page = await OpenAsync(
            ring.A,
            new()
            {
                ViewportSize = new() { Width = width, Height = 640 },
            }
        );
        await using var browser = page.Context;
        await VisitAsync(page, $"/t/{topic}");
        await VisitAsync(page, "/signin");
        await page.Locator("main [name=Name]").FillAsync("administrator");
        await page.Locator("main [name=Password]").FillAsync(ring.Token);
        await page.Locator("main [name=Password]").PressAsync("Enter");
        await ArriveAsync(page, "/");
        await ring.A.SaveViewsAsync();

        await VisitAsync(page, $"/t/{topic}");
        await CheckAsync("views", "#figures", "1 view");
        await VisitAsync(page, "/top");
        await CheckAsync("top", "#topics", "12 views");
        await VisitAsync(page, "/hooks");
        await page.Locator("#hooks summary").ClickAsync();
        await CheckAsync("new-webhook", "#format", "Mattermost");

        async Task CheckAsync(string name, string part, string text)
        {
            await Assertions.Expect(page.Locator(part)).ToContainTextAsync(text);
            await ShowAsync(page, $"{name}-{width}");
            Assert.Empty(await BarriersAsync(page, Wcag));
            Assert.InRange(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), 1, width);
        }
    }
}
