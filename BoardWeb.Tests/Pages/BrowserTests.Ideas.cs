using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Features;
using Connect.BoardWeb.Tests.Moderation;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact, Trait("Run", "all")]
    public async Task A_member_votes_in_the_list_edits_a_shared_post_in_place_and_gets_the_template_of_a_channel()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var slug = await IdeaTests.ChannelAsync(ada);
        var (crane, _) = await ada.TopicAsync(slug, "Book the crane online");
        await ada.TopicAsync(slug, "A second trolley for dinghies");
        var (lights, post) = await ada.TopicAsync(slug, "Lights on the outer jetty");
        await ada.CallAsync($"PUT topics/{lights}/vote");
        await ada.CallAsync($"PATCH topics/{lights}/idea", new { status = "planned", assignee = ada.Name });
        await ada.CallAsync($"PUT posts/{post}/shared");
        await ada.CallAsync($"PUT channels/{slug}/template", new { body = "What is missing?" });
        var page = await OpenAsync(ring.A);
        await page.SetViewportSizeAsync(1200, 1700); // so that the header covers no button
        await SignUpAsync(page, "Voter");

        await page.GotoAsync($"/c/{slug}");
        await page.EvaluateAsync("import(document.querySelector('script[src*=ideas]').src).then(() => 0)");
        await page.Locator($"#vote-{crane} button").ClickAsync();
        await Assertions.Expect(page.Locator(".idea-votes")).ToHaveTextAsync(["1", "0", "1"]);
        await Assertions.Expect(page.Locator(".idea-votes[aria-pressed=true]")).ToBeFocusedAsync();
        await CheckAsync("list");

        await page.GotoAsync($"/t/{lights}");
        var shared = page.Locator("article.post");
        await ChooseInMenuAsync(shared, "Edit");
        await shared.Locator("[contenteditable=true]").FillAsync("Three lamps are enough.");
        await shared.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(shared.Locator(".edited")).ToBeVisibleAsync();
        await ArriveAsync(page, "/t/");
        await CheckAsync("topic");
        await page.GotoAsync($"/p/{post}");
        await CheckAsync("history");

        await page.GotoAsync("/new-topic");
        await page.Locator("#channel").SelectOptionAsync(slug);
        await Assertions.Expect(MarkdownIn(page)).ToHaveValueAsync("What is missing?");
        await CheckAsync("template");
        await page.Locator("#channel").SelectOptionAsync("general");
        await Assertions.Expect(MarkdownIn(page)).ToHaveValueAsync("");
        await page.EvaluateAsync("import('/js/draft.js#0').then(() => 0)");
        Assert.DoesNotContain(":topic-", await page.EvaluateAsync<string>("Object.keys(localStorage).join()"));

        var voter = (await ring.A.Service<AccountReader>().NamedAsync((await page.Locator(".me").TextContentAsync())!, default))[0];
        await ada.CallAsync($"PUT accounts/{voter.Id}/role", new { role = "administrator" });
        await page.GotoAsync($"/c/{slug}/settings#template");
        await CheckAsync("settings");
        await page.GotoAsync($"/triage?menu=assignee&selected={lights}");
        await CheckAsync("triage");
        await page.GetByRole(AriaRole.Button, new() { Name = "Assign to me" }).ClickAsync();
        await ArriveAsync(page, "/t/");
        await page.SetViewportSizeAsync(360, 700);
        await CheckAsync("phone-topic");
        await page.GotoAsync("/assigned");
        await Assertions.Expect(page.Locator(".topics .title")).ToHaveTextAsync("Lights on the outer jetty");
        await CheckAsync("phone-assigned");

        async Task CheckAsync(string name)
        {
            await ShowAsync(page, $"ideas-{name}");
            Assert.Empty(await BarriersAsync(page, Wcag));
        }
    }
}
