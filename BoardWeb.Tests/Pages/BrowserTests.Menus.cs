using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact, Trait("Run", "all")]
    public async Task Lists_continue_and_emoji_are_found_by_their_names()
    {
        var page = await WriterAsync("/c/general/new", inMarkdown: true);
        var text = page.GetByLabel("Text");
        await text.FocusAsync();
        await Assertions.Expect(text).ToHaveAttributeAsync("aria-autocomplete", "list");
        foreach (
            var (typed, written) in new[]
            {
                ("- a\nb\n\nc", "- a\n- b\n\nc"),
                ("3. Mai\n17. Mai\n28. Juni", "3. Mai\n17. Mai\n28. Juni"),
                ("9. a\nb", "9. a\n10. b"),
                ("> * [x] a\nb", "> * [x] a\n> * [ ] b"),
                ("```\n- a\nb", "```\n- a\nb"),
                ("-5 degrees\n* * *\nb", "-5 degrees\n* * *\nb"),
            }
        )
        {
            await text.FillAsync("");
            await text.PressSequentiallyAsync(typed);
            await Assertions.Expect(text).ToHaveValueAsync(written);
        }

        await text.FillAsync("Ahoy ");
        await page.GetByRole(AriaRole.Button, new() { Name = "Emoji" }).ClickAsync();
        await page.GetByRole(AriaRole.Searchbox, new() { Name = "Emoji" }).FillAsync("sailb");
        await page.Keyboard.PressAsync("Enter");
        await page.Keyboard.TypeAsync("!");
        Assert.Matches("^Ahoy ⛵\uFE0F?!$", await text.InputValueAsync());
        await page.GetByRole(AriaRole.Button, new() { Name = "Emoji" }).ClickAsync();
        await Assertions.Expect(page.Locator(".popup button").First).ToHaveAccessibleNameAsync("sailboat");
        await ShowAsync(page, "emoji");
    }

    [Fact, Trait("Run", "all")]
    public async Task The_menu_of_a_post_offers_what_its_reader_may_do()
    {
        var page = await WriterAsync("/c/general/new");
        await page.GetByLabel("Title").FillAsync("A menu");
        await EditorIn(page).FillAsync("With few entries");
        await page.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();
        await ArriveAsync(page, "/t/");
        var more = page.Locator("article.post").GetByRole(AriaRole.Link, new() { Name = "More" });
        var items = page.Locator(".popup :is(a, button)");
        await more.ClickAsync();
        await Assertions.Expect(items).ToContainTextAsync(["Quote", "Copy link", "Edit", "Delete…"]);
        await Assertions.Expect(items.GetByText("Report…")).ToHaveCountAsync(0);
        await Assertions.Expect(items.GetByText("Move…")).ToHaveCountAsync(0);
        await ShowAsync(page, "more");
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(items).ToHaveCountAsync(0);
        await Assertions.Expect(more).ToBeFocusedAsync();

        await page.Keyboard.PressAsync("Enter");
        await page.Locator(".popup form[action^='/bookmarks'] button").ClickAsync();
        await Assertions.Expect(page.Locator(".post .bookmark")).ToHaveCountAsync(1);

        await page.Context.ClearCookiesAsync();
        await page.ReloadAsync();
        await more.ClickAsync();
        await Assertions.Expect(items).ToHaveTextAsync(["Quote", "Copy link", "Open on its own page"]);
    }

    private static async Task ChooseInMenuAsync(ILocator post, string entry)
    {
        await post.Page.WaitForLoadStateAsync();
        await post.Locator(".post-foot > a:last-child").ClickAsync();
        await post.Page.Locator(".popup.more").GetByText(entry, new() { Exact = true }).ClickAsync();
    }
}
