using System.Net.Http.Json;
using Connect.BoardWeb.Tests.Moderation;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Theory, Trait("Run", "all")]
    [InlineData(1280, ColorScheme.Light)]
    [InlineData(320, ColorScheme.Dark)]
    public async Task A_moderator_writes_a_note_that_looks_different_has_no_number_and_cannot_be_quoted(int width, ColorScheme colors)
    {
        var topic = await ring.TopicAsync("Cheap tickets for the ferry", "I know where to get them. Write to me.");
        using var moderator = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var page = await OpenAsync(
            ring.A,
            new()
            {
                ViewportSize = new() { Width = width, Height = 800 },
                ColorScheme = colors,
            }
        );
        await using var browser = page.Context;
        await browser.AddCookiesAsync([
            new()
            {
                Name = "connect",
                Value = moderator.Browser.Cookie("connect")!,
                Url = ring.A.Url,
            },
        ]);
        await VisitAsync(page, $"/t/{topic}");
        await page.GetByLabel("Your reply").FillAsync("This account");
        await page.GetByRole(AriaRole.Button, new() { Name = "Write a note for staff" }).ClickAsync();
        await ArriveAsync(page, "/staff-note/");
        await Assertions.Expect(MarkdownIn(page)).ToHaveValueAsync("This account");
        await EditorIn(page).FillAsync("This account has offered");
        await page.Keyboard.TypeAsync(" **tickets** before.");
        await VisitAsync(page, $"/t/{topic}");
        await Assertions.Expect(MarkdownIn(page)).ToBeEmptyAsync();
        await VisitAsync(page, $"/staff-note/{topic}");
        await page.Locator("[data-tool=Markdown]").ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Preview" }).ClickAsync();
        await Assertions.Expect(page.Locator(".preview strong")).ToHaveTextAsync("tickets");
        await CheckAsync("note-form");
        await page.GetByRole(AriaRole.Button, new() { Name = "Add note for staff" }).ClickAsync();
        await Assertions.Expect(page.Locator("#posts[data-connected=yes]")).ToBeVisibleAsync();

        using var admin = ring.Admin(ring.A);
        foreach (var (kind, body) in new[] { ("notes", "I will ask the harbour office."), ("posts", "Please name the seller.") })
            (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/{kind}", new { body })).EnsureSuccessStatusCode();
        await Assertions.Expect(page.Locator("article.post")).ToHaveCountAsync(4);
        var numbers = await page.Locator(".post-head").EvaluateAllAsync<string[]>("heads => heads.map(head => head.dataset.number ?? '')");
        Assert.Equal(["1", "", "", "2"], numbers);
        var grounds = await page.Locator("article.post").EvaluateAllAsync<string[]>("all => all.map(e => getComputedStyle(e).background)");
        Assert.NotEqual(grounds[0], grounds[1]);
        await page.Locator(".prose").First.SelectTextAsync();
        await Assertions.Expect(page.Locator(".quote-this")).ToBeVisibleAsync();
        await page.Locator(".for-moderators .prose").First.SelectTextAsync();
        await Assertions.Expect(page.Locator(".quote-this")).ToBeHiddenAsync();
        await CheckAsync("notes");
        AssertNoFaults();

        async Task CheckAsync(string name)
        {
            // The header stays at the top, and makes a link that is scrolled half below it look too small.
            await page.EvaluateAsync("scrollTo(0, 0)");
            await ShowAsync(page, $"{name}-{width}");
            Assert.Empty(await BarriersAsync(page, Wcag));
            Assert.InRange(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), 1, width);
        }
    }
}
