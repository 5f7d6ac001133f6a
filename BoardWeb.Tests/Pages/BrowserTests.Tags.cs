using Connect.BoardWeb.Tests.Reading;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Theory, Trait("Run", "all")]
    [InlineData(320)]
    [InlineData(1200, Traits = ["Run", "all"])]
    public async Task Somebody_asks_with_tags_and_accepts_an_answer_with_one_click(int width)
    {
        using var bob = await Reader.NewAsync(ring);
        var page = await OpenAsync(
            ring.A,
            new()
            {
                ViewportSize = new() { Width = width, Height = 700 },
            }
        );
        await using var browser = page.Context;
        await bob.CallAsync($"PUT topics/{await bob.OpenAsync("general")}/tags", new { tags = "tea, night shift".Split(',') });
        await SignUpAsync(page, "Ann");
        await VisitAsync(page, "/c/general/new");
        await page.Locator("#title").FillAsync("Which tea for a long night?");
        await EditorIn(page).FillAsync("I have to stay awake until the upgrade is done.");
        await page.Locator("#tags").FillAsync($"Tea, C#, {new string('m', 50)}");
        await CheckAsync("new-tags");
        await page.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();
        await Assertions.Expect(page.Locator("nav.tags .tag")).ToHaveCountAsync(3);

        await bob.PostAsync(Guid.Parse(new Uri(page.Url).Segments[2].TrimEnd('/')), "Try **Assam**, brewed for four minutes.");
        await ChooseInMenuAsync(page.Locator("article.post").Nth(1), "Accept as answer");
        await Assertions.Expect(page.Locator(".answer")).ToContainTextAsync("Try Assam");
        await Assertions.Expect(page.Locator(".badge.answered")).ToBeVisibleAsync();
        await ArriveAsync(page, "/t/");
        await page.EvaluateAsync("scrollTo(0, 0)"); // axe takes a link that has scrolled half under the title for a small one
        await CheckAsync("answer");
        await VisitAsync(page, "/tag/tea");
        await CheckAsync("tag");
        await VisitAsync(page, "/tags");
        await CheckAsync("tags");

        async Task CheckAsync(string name)
        {
            await ShowAsync(page, $"{name}-{width}");
            string[] rules = ["wcag2a", "wcag2aa", "wcag22aa"];
            Assert.Empty(await BarriersAsync(page, rules));
            Assert.InRange(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), 1, width);
        }
    }
}
