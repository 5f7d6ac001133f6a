using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Publishing;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact]
    public async Task All_reactions_are_given_and_taken_back_below_the_post()
    {
        var topic = await ring.TopicAsync();
        var page = await WriterAsync($"/t/{topic}");
        await using var browser = page.Context;
        await page.SetViewportSizeAsync(320, 640);
        var (react, choices) = (page.GetByRole(AriaRole.Link, new() { Name = "React", Exact = true }), page.Locator(".popup button"));
        await react.PressAsync("Enter");
        await Assertions.Expect(choices).ToHaveCountAsync(5);
        await page.Keyboard.PressAsync("ArrowRight");
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(page.Locator("[data-react=thanks]")).ToContainTextAsync("1");
        await Assertions.Expect(react).ToBeFocusedAsync();

        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(choices.Nth(1)).ToHaveAttributeAsync("aria-pressed", "true");
        await ShowAsync(page, "reactions");
        Assert.Empty(await FlawsAsync(page, "reactions"));
        await choices.Nth(1).ClickAsync();
        await Assertions.Expect(page.Locator("[data-react=thanks]")).ToHaveCountAsync(0);
        Assert.Contains($"/t/{topic}", page.Url, StringComparison.Ordinal);
        AssertNoFaults();
    }

    [Fact, Trait("Run", "all")]
    public async Task Portraits_are_whole_and_notifications_names_and_profiles_fit_a_phone()
    {
        using var bob = await Reader.NewAsync(ring);
        var page = await WriterAsync("/");
        await using var browser = page.Context;
        var text = $"Here are the photos of the crew, @{(await page.Locator(".me").TextContentAsync())!.Trim().Replace(' ', '_')}\n";
        foreach (var (width, height) in new[] { (600, 900), (900, 600), (600, 800) })
        {
            using var content = new ByteArrayContent(FileTests.Png(width, height));
            using var answer = await bob.Api.PostAsync("/api/v1/files?name=crew.png", content);
            text += $"\n{(await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!["markdown"]}";
        }
        var topic = await bob.OpenAsync("general", text);
        await CheckAsync("faces", "/notifications", ".notified .excerpt");
        await CheckAsync("names", $"/search?q={bob.Name}", ".named .avatar");
        await CheckAsync("channel-name", "/search?q=general", ".named .channel");
        await CheckAsync("profile-end", $"/u/{bob.Account.Id}", ".hits ~ * #block");
        await CheckAsync("portraits", $"/t/{topic}", ".media-grid");
        await Assertions.Expect(page.Locator(".media-grid img").First).ToHaveCSSAsync("object-fit", "contain");

        async Task CheckAsync(string name, string address, string part)
        {
            await VisitAsync(page, address);
            await Assertions.Expect(page.Locator(part).First).ToBeAttachedAsync();
            foreach (var width in new[] { 900, 320 })
            {
                await page.SetViewportSizeAsync(width, 640);
                await ShowAsync(page, $"{name}-{width}", fullPage: false);
            }
            Assert.Empty(await FlawsAsync(page, name));
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task The_end_of_a_ban_is_in_the_readers_time_zone()
    {
        var page = await OpenAsync(ring.A, new() { TimezoneId = "Asia/Tokyo", Locale = "en-GB" });
        await using var browser = page.Context;
        await SignUpAsync(page, "Ann");
        var (account, topic) = ((await page.Locator(".me").GetAttributeAsync("href"))![3..], await ring.TopicAsync());
        await VisitAsync(page, $"/p/{(await Reader.AdminAsync(ring, $"GET topics/{topic}/posts"))["items"]![0]!["id"]}");
        await page.Locator("#actions > summary").ClickAsync();
        await Reader.AdminAsync(ring, $"PUT accounts/{account}/ban", new { until = DateTime.UtcNow.Date.AddDays(3), reason = "<b>Spam" });
        var local = new Regex("banned until .*, 09:00: <b>Spam");
        await page.Locator("#react button").First.ClickAsync();
        await Assertions.Expect(page.Locator("main")).ToContainTextAsync(local);
        await VisitAsync(page, $"/t/{topic}");
        await Assertions.Expect(page.Locator("#standing")).ToContainTextAsync(local);
        await Assertions.Expect(page.Locator(".notice.closed")).ToContainTextAsync(local);
        AssertNoFaults(except: "status of 403");
    }

    [Fact, Trait("Run", "all")]
    public async Task The_boards_name_is_whole_beside_a_wide_logo()
    {
        await using var stage = new OwnStage(Node.Settings.Engine.MariaDB);
        await stage.InitializeAsync();
        using var owner = new PlainBrowser(stage.A.Url);
        await owner.SignInAsync("administrator", stage.Token);
        await owner.GoAsync("/settings");
        await owner.SendAsync("#name-form", ("Name", ClubName));
        await owner.GoAsync("/admin/appearance");
        await owner.SendFilesAsync("#logo", [("logo.svg", System.Text.Encoding.UTF8.GetBytes(ClubLogo))]);
        var page = await OpenAsync(stage.A);
        await using var browser = page.Context;
        await VisitAsync(page, "/");
        await CheckAsync("guest");
        await SignUpAsync(page, "Ann");
        await CheckAsync("member");

        async Task CheckAsync(string reader)
        {
            foreach (var width in new[] { 320, 390, 768 })
            {
                await page.SetViewportSizeAsync(width, 300);
                await ShowAsync(page, $"logo-{reader}-{width}", fullPage: false);
                Assert.Equal(0, await page.Locator(".brand picture + span").EvaluateAsync<int>("s => s.scrollWidth - s.clientWidth"));
                Assert.InRange((await page.Locator(".top").BoundingBoxAsync())!.Height, 50, 72);
                Assert.InRange(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), 0, width);
            }
        }
    }
}
