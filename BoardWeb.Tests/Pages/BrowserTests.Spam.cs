using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Tests.Moderation.Spam;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact, Trait("Run", "all")]
    public async Task The_queue_has_no_open_fields_shows_held_tags_and_removes_a_wave_with_two_clicks()
    {
        await using var board = new SpamBoard();
        await board.InitializeAsync();
        var (ads, admin) = (new Advertisements(1), await board.PersonAsync(role: Roles.Administrator));
        string[] tags = ["rolex", "sale"];
        for (var i = 0; i < 20; i++)
        {
            var body = ads.Next("watches", "one-site");
            await board.SendAsync(
                await board.PersonAsync(),
                "channels/general/topics",
                new
                {
                    title = $"Offer {i}",
                    body,
                    tags,
                }
            );
        }
        await board.Api.CallAsync("PUT words", new { word = "heirloom", effect = "wait" });
        await board.SendAsync(
            await board.PersonAsync(),
            "channels/general/topics",
            new
            {
                title = "Who repairs it?",
                body = "My heirloom has stopped.",
                tags,
            }
        );
        var rude = await board.ReplyAsync(await board.PersonAsync(), await board.TopicAsync(), "Read the manual.");
        await board.SendAsync(await board.PersonAsync(), $"posts/{rude}/reports", new { reason = "Unfriendly" });
        var page = await OpenAsync(board.Api.Node);
        await page.GotoAsync($"/signin?ReturnUrl={SpamBoard.Settings}");
        await page.FillAsync("main [name=Name]", admin.Name);
        await page.FillAsync("main [name=Password]", PlainBrowser.Password);
        await page.Keyboard.PressAsync("Enter");
        await page.ClickAsync("#blocked summary");
        await page.FillAsync("#entries", "junk.example\n192.0.2.0/24");
        await page.ClickAsync("#block button");
        await page.Locator("#blocked .post-button").Last.WaitForAsync();
        await CheckAsync("spam-settings");

        await VisitAsync(page, "/moderation");
        Assert.Equal(0, await page.Locator("main [name=Reason]:visible").CountAsync());
        Assert.Contains("#rolex", await page.Locator(".waiting .with-topic").InnerTextAsync(), StringComparison.Ordinal);
        await page.ClickAsync(".wave summary");
        await Assertions.Expect(page.Locator(".wave li", new() { HasText = "#rolex" })).ToHaveCountAsync(20);
        await CheckAsync("spam-queue");
        await page.SetViewportSizeAsync(390, 800);
        await CheckAsync("spam-queue-phone");
        await page.ClickAsync(".wave .danger");
        await page.Locator("#done button").WaitForAsync();
        Assert.Contains("heirloom", await page.Locator(".wave, .waiting").InnerTextAsync(), StringComparison.Ordinal);

        async Task CheckAsync(string name)
        {
            await page.WaitForLoadStateAsync();
            await ShowAsync(page, name);
            Assert.Empty(await BarriersAsync(page, Wcag));
        }
    }
}
