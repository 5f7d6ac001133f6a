using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    /// <summary>The vertical middles of those elements that a reader can see.</summary>
    private const string Middles = """
        all => all.map(each => each.getBoundingClientRect()).filter(box => box.width > 1).map(box => Math.round(box.top + box.height / 2))
        """;

    [Fact]
    public async Task On_a_phone_the_tabs_take_one_line_and_a_post_shows_three_controls_in_every_language()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var topic = await ann.OpenAsync("general");
        await ann.CallAsync($"PUT topics/{topic}/tags", new { tags = "tea".Split() });
        await bob.PostAsync(topic);
        await bob.WriteToAsync(ann);
        await ring.StepAsync();
        Assert.Equal(6, Language.All.Count);
        foreach (var language in Language.All.Select(each => each.Tag))
        {
            var page = await OpenAsReaderAsync(ann, new() { Locale = language });
            await using var context = page.Context;
            await page.SetViewportSizeAsync(360, 740);
            foreach (var path in new[] { "/", "/top" })
            {
                await VisitAsync(page, path);
                await Assertions.Expect(page.Locator("html")).ToHaveAttributeAsync("lang", language);
                await AssertOneLineAsync(page.Locator(".tabs:has(details) > :not(.next)"), 4);
                await ShowAsync(page, $"controls-{language}-{path[1..]}", fullPage: false);
            }
            await page.Locator(".tabs summary").ClickAsync();
            foreach (var entry in new[] { "/messages", "/tags", "/top", "/people" })
                await Assertions.Expect(page.Locator($".tabs [href='{entry}']")).ToBeInViewportAsync(new() { Ratio = 0.99f });

            await VisitAsync(page, $"/t/{topic}");
            await page.Locator("article.post[data-own]").WaitForAsync();
            foreach (var post in await page.Locator("article.post").AllAsync())
                await AssertOneLineAsync(post.Locator(".post-foot a"), 3);
            await ShowAsync(page, $"controls-{language}-topic", fullPage: false);
        }
        AssertNoFaults();

        static async Task AssertOneLineAsync(ILocator controls, int count)
        {
            var middles = await controls.EvaluateAllAsync<int[]>(Middles);
            Assert.Equal(count, middles.Length);
            Assert.InRange(middles.Max() - middles.Min(), 0, 3);
            Assert.True(await controls.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"));
        }
    }

    [Theory]
    [InlineData(360, true)]
    [InlineData(1200, false, Traits = ["Run", "all"])]
    public async Task The_bell_and_the_menus_of_the_tabs_and_of_a_new_topic_work_by_keyboard(int width, bool hasScripts)
    {
        using var ann = await Reader.NewAsync(ring);
        var topic = await ring.TopicAsync("Work party");
        var page = await OpenAsReaderAsync(ann, new() { JavaScriptEnabled = hasScripts });
        await using var context = page.Context;
        await page.SetViewportSizeAsync(width, 740);
        await VisitAsync(page, $"/t/{topic}");
        await OpenMenuAsync(".levels", "bell");
        await KeysAsync(page, "{Tab}{Enter}");
        await Assertions.Expect(page.Locator(".levels summary")).ToContainTextAsync("Following");

        await VisitAsync(page, "/");
        await OpenMenuAsync(".tabs", "tabs");
        await page.Locator(".tabs [href='/people']").PressAsync("Enter");
        await Assertions.Expect(page.Locator(".tabs summary")).ToContainTextAsync("People");

        await VisitAsync(page, "/c/general/new");
        await Assertions.Expect(page.Locator("#new-poll")).ToBeHiddenAsync();
        await OpenMenuAsync("#extras", "add");
        await page.Locator("#new-drawing summary").PressAsync("Enter");
        await page.Locator("#extras summary").PressAsync("Enter");
        await Assertions.Expect(page.Locator("#new-poll")).ToBeHiddenAsync();
        await Assertions.Expect(page.Locator("#kind")).ToBeVisibleAsync();

        async Task OpenMenuAsync(string menu, string name)
        {
            await page.Locator($"{menu} summary").PressAsync("Enter");
            await ShowAsync(page, $"controls-{name}-{width}", fullPage: false);
            if (hasScripts)
                Assert.Empty(await BarriersAsync(page, Wcag));
        }
    }

    [Fact]
    public async Task A_topic_that_is_marked_unread_from_a_post_stays_so_until_the_reader_returns()
    {
        using var ann = await Reader.NewAsync(ring);
        var (topic, posts) = await FilledTopicAsync(ring, 3);
        var page = await OpenAsReaderAsync(ann, new());
        await using var context = page.Context;
        await VisitAsync(page, $"/t/{topic}");
        await Wait.UntilAsync(async () => await ann.FirstUnreadAsync(topic) is null, "all is read");
        await ChooseInMenuAsync(page.Locator($"#p-{posts[1]}"), "Mark unread from here");
        await Assertions.Expect(page.Locator($"#t-{topic} .unread")).ToContainTextAsync("2 new");
        await ring.A.Service<ReadMarks>().SaveWaitingAsync();
        Assert.Equal(posts[1], await ann.FirstUnreadAsync(topic));
        await page.Locator($"#t-{topic} .title").ClickAsync();
        await Wait.UntilAsync(async () => await ann.FirstUnreadAsync(topic) is null, "all is read again");
        AssertNoFaults();
    }

    [Fact]
    public async Task A_long_topic_is_printed_whole_or_with_a_note_and_End_leads_to_its_last_post()
    {
        var (topic, posts) = await FilledTopicAsync(ring, 241);
        var page = await OpenAsync(ring.A);
        await using var context = page.Context;
        await page.AddInitScriptAsync("print = () => { self.printed = document.querySelectorAll('article.post').length }");
        await VisitAsync(page, $"/t/{topic}");
        await Assertions.Expect(page.Locator(".partial")).ToBeHiddenAsync();
        await page.Keyboard.PressAsync("End");
        await Assertions.Expect(page.Locator($"#p-{posts[^1]}")).ToBeInViewportAsync();
        await ArriveAsync(page, "/t/");
        await page.Keyboard.PressAsync("Home");
        await Assertions.Expect(page.Locator($"#p-{posts[0]}")).ToBeInViewportAsync();
        await ArriveAsync(page, "/t/");

        await page.EmulateMediaAsync(new() { Media = Media.Print });
        await Assertions.Expect(page.Locator(".partial")).ToBeVisibleAsync();
        await ShowAsync(page, "controls-print", fullPage: false);
        await page.EmulateMediaAsync(new() { Media = Media.Screen });
        await page.GetByRole(AriaRole.Link, new() { Name = "Print all posts" }).ClickAsync();
        await page.WaitForFunctionAsync("() => self.printed");
        Assert.Equal(posts.Count, await page.EvaluateAsync<int>("self.printed"));
        await page.EmulateMediaAsync(new() { Media = Media.Print });
        await Assertions.Expect(page.Locator(".partial")).ToBeHiddenAsync();
        AssertNoFaults();
    }
}
