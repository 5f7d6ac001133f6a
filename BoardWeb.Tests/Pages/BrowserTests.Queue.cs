using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Features;
using Connect.BoardWeb.Tests.Moderation;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact, Trait("Run", "all")]
    public async Task The_support_queue_has_the_keys_of_lists_and_no_barriers_on_a_phone()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var slug = await IdeaTests.ChannelAsync(ada, "support");
        var (upgrade, _) = await sam.TopicAsync(slug, "Certificate check fails after the upgrade to 4.2");
        var (limit, _) = await sam.TopicAsync(slug, "How do I limit the number of connections?");
        await ada.CallAsync($"PUT topics/{upgrade}/tags", new { tags = (string[])["tls"] });
        await ada.CallAsync($"PATCH topics/{limit}/idea", new { status = "in-progress", assignee = ada.Name });
        await ada.ReplyAsync(limit, "On which system?");
        await sam.ReplyAsync(limit, "Debian");
        var page = await OpenAsync(ring.A);
        await SignUpAsync(page, "Maintainer");
        var me = (await ring.A.Service<AccountReader>().NamedAsync((await page.Locator(".me").TextContentAsync())!, default))[0];
        await ada.CallAsync($"PUT accounts/{me.Id}/role", new { role = "moderator" });

        await page.GotoAsync($"/c/{slug}");
        await page.EvaluateAsync("import(document.querySelector('script[src*=keys]').src).then(() => 0)");
        await page.Keyboard.PressAsync("j");
        await page.Keyboard.PressAsync("j");
        await Assertions.Expect(page.Locator($"#t-{limit} .title")).ToBeFocusedAsync();
        await ShowAsync(page, "queue");
        await page.SetViewportSizeAsync(360, 700);
        Assert.Empty(await FlawsAsync(page, "queue-phone"));
    }
}
