using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Publishing;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Tasks, conflicts and discarded drafts.</summary>
public sealed partial class BrowserTests
{
    [Fact]
    public async Task A_task_is_ticked_by_keyboard_and_a_conflict_stays_in_the_topic()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A);
        var id = await SimultaneousEditTests.SharedAsync(ada, "At nine:\n\n- [ ] paint the door\n- [ ] bring soup");
        var page = await WriterAsync($"/t/{(await ada.CallAsync($"GET posts/{id}"))["topic"]}", inMarkdown: true);
        await using var browser = page.Context;
        await page.SetViewportSizeAsync(360, 740);
        await page.EvaluateAsync("import(document.querySelector('script[src^=\"/js/tasks\"]').src).then(() => { self.isSame = true; })");
        var (post, door) = (page.Locator("article.post"), page.GetByRole(AriaRole.Checkbox, new() { Name = "paint the door" }));
        await door.PressAsync("Space");
        await Assertions.Expect(post.Locator(".ticker")).ToContainTextAsync("Ann");
        await Assertions.Expect(door).ToBeCheckedAsync();
        await Assertions.Expect(door).ToBeFocusedAsync();
        Assert.Empty(await BarriersAsync(page, Wcag));
        await ShowAsync(page, "tasks");

        await post.Locator(".post-foot a[href$='#edit']").DispatchEventAsync("click");
        var text = post.Locator("textarea");
        await text.FillAsync("At ten:\n\n- [x] paint the door\n- [ ] bring soup");
        await ada.CallAsync($"PUT posts/{id}", new { body = "At noon:\n\n- [x] paint the door\n- [x] bring soup" });
        await post.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(post.Locator("#conflict pre")).ToHaveTextAsync(["At noon:", "At ten:"]);
        await Assertions.Expect(text).ToHaveValueAsync("At ten:\n\n- [x] paint the door\n- [x] bring soup");
        Assert.True(await page.EvaluateAsync<bool>("self.isSame"));
        Assert.Empty(await BarriersAsync(page, Wcag));
        await ShowAsync(page, "edit-conflict");
        await post.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(post.Locator(".prose > p")).ToHaveTextAsync("At ten:");
        await Assertions.Expect(post.Locator(".ticker")).ToContainTextAsync(["Ann", ada.Name]);

        await page.EvaluateAsync("() => { self.confirm = question => Boolean(self.asked = question); }");
        await page.GetByRole(AriaRole.Checkbox, new() { Name = "bring soup" }).ClickAsync();
        await Assertions.Expect(post.Locator(".ticker")).ToHaveCountAsync(1);
        Assert.Contains(ada.Name, await page.EvaluateAsync<string>("self.asked"));

        await ArriveAsync(page, "/t/");
        await VisitAsync(page, $"/p/{id}");
        await Assertions.Expect(page.Locator("main form:visible")).ToHaveCountAsync(0);
        await ShowAsync(page, "post-page");
        await page.Locator("#actions > summary").ClickAsync();
        Assert.Empty(await BarriersAsync(page, Wcag));
        await ShowAsync(page, "post-page-actions");
        await page.Locator("#actions a[href$='#edit']").ClickAsync();
        await Assertions.Expect(page.Locator("#edit")).ToBeVisibleAsync();
        AssertNoFaults(except: "status of 409");
    }

    [Fact]
    public async Task A_discarded_reply_and_a_cancelled_edit_do_not_return()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A);
        var id = await SimultaneousEditTests.SharedAsync(ada, "Soup");
        var page = await WriterAsync($"/t/{(await ada.CallAsync($"GET posts/{id}"))["topic"]}", inMarkdown: true);
        await using var browser = page.Context;
        await page.SetViewportSizeAsync(360, 740);
        await page.Locator(".post-foot a[href$='#edit']").DispatchEventAsync("click");
        foreach (var (selector, button) in new[] { ("#edit", "Cancel"), ("#reply", "Discard") })
        {
            var form = page.Locator(selector);
            await form.Locator("textarea").FillAsync("Not meant");
            await Assertions.Expect(form.GetByText("Draft saved")).ToBeVisibleAsync();
            await ShowAsync(page, button, fullPage: false);
            await page.RunAndWaitForResponseAsync(
                () => form.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync(),
                "**/write/draft"
            );
        }
        await Assertions.Expect(page.Locator("#reply:not(.open) textarea")).ToHaveValueAsync("");
        Assert.DoesNotContain("draft:", await page.EvaluateAsync<string>("Object.keys(localStorage).join()"));
        await VisitAsync(page, "/drafts");
        await Assertions.Expect(page.GetByText("You have no drafts")).ToBeVisibleAsync();
        AssertNoFaults();
    }

    [Fact]
    public async Task A_cancelled_edit_whose_draft_had_a_reason_leaves_no_empty_copy()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A);
        var id = await SimultaneousEditTests.SharedAsync(ada, "Soup");
        var page = await WriterAsync($"/p/{id}#edit");
        await using var browser = page.Context;
        var form = page.Locator("#edit");
        await form.Locator("[name=Reason]").FillAsync("Typo");
        await Assertions.Expect(form.GetByText("Draft saved")).ToBeVisibleAsync();

        await VisitAsync(page, $"/t/{(await ada.CallAsync($"GET posts/{id}"))["topic"]}");
        await page.Locator(".post-foot a[href$='#edit']").DispatchEventAsync("click");
        await Assertions.Expect(form.Locator("[name=Reason]")).ToHaveValueAsync("Typo");
        await page.RunAndWaitForResponseAsync(() => form.Locator("[name=discard]").ClickAsync(), "**/write/draft");

        Assert.DoesNotContain("draft:", await page.EvaluateAsync<string>("Object.keys(localStorage).join()"), StringComparison.Ordinal);
    }
}
