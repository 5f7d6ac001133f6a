using Connect.BoardWeb.Tests.Integrations.Archive.People;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Theory, Trait("Run", "all")]
    [InlineData(320, ColorScheme.Light)]
    [InlineData(1200, ColorScheme.Dark)]
    public async Task The_pages_for_claiming_and_merging_have_no_barriers_and_fit_the_screen(int width, ColorScheme colors)
    {
        var people = new OldPeople(ring.A, ring.Token);
        var (first, second) = ($"Old{PageTests.Unique()}", $"W{Guid.NewGuid():N}");
        var (withPassword, withCode) = (await people.AddAsync(first, "tea"), await people.AddAsync(second, "tea"));
        var (page, admin) = (await OpenAsync(ring.A, Options()), await OpenAsync(ring.A, Options()));
        await using var browser = page.Context;
        await using var other = admin.Context;
        await SignUpAsync(page, "Ann");
        var ann = (await page.Locator(".me").TextContentAsync())!;

        await VisitAsync(page, "/account/merge");
        await CheckAsync(page, "claim");
        await ClaimAsync("coffee");
        await Assertions.Expect(page.Locator("main .fault")).ToContainTextAsync("wrong");
        await CheckAsync(page, "claim-wrong");
        await ClaimAsync("tea");
        await Assertions.Expect(page.Locator("#merged")).ToContainTextAsync(first);

        await VisitAsync(page, $"/reset?code={await people.CodeAsync(withCode)}");
        await CheckAsync(page, "claim-reset");
        await page.Locator("#claim").ClickAsync();
        await ArriveAsync(page, "/account/merge");
        await CheckAsync(page, "claim-code");
        await page.Locator("#with-code button").ClickAsync();
        await Assertions.Expect(page.Locator("#merged")).ToContainTextAsync(second);
        await CheckAsync(page, "claim-profile");
        await VisitAsync(page, "/account/close");
        await CheckAsync(page, "claim-close");

        await VisitAsync(admin, $"/signin?returnUrl=/u/{withCode}");
        await admin.Locator("main [name=Name]").FillAsync("administrator");
        await admin.Locator("main [name=Password]").FillAsync(ring.Token);
        await admin.Locator("main [name=Password]").PressAsync("Enter");
        await ArriveAsync(admin, "/u/");
        await CheckAsync(admin, "merged-profile");
        await admin.Locator("#merge-account").ClickAsync();
        await ArriveAsync(admin, "/u/.*/merge");
        await CheckAsync(admin, "merge-undo");
        await admin.Locator("#undo button").ClickAsync();
        await admin.GetByRole(AriaRole.Link, new() { Name = "Merge into another account" }).ClickAsync();
        await MergeAsync($"Nobody{withPassword:N}");
        await Assertions.Expect(admin.Locator("#into-fault")).ToContainTextAsync("exactly one account");
        await CheckAsync(admin, "merge-wrong");
        await MergeAsync(ann);
        await Assertions.Expect(admin.Locator("main .notice a")).ToContainTextAsync(ann);

        BrowserNewContextOptions Options() =>
            new()
            {
                ViewportSize = new() { Width = width, Height = 640 },
                ColorScheme = colors,
            };

        async Task ClaimAsync(string password)
        {
            await page.GetByLabel("Username or email address of the other account").FillAsync(first);
            await page.GetByLabel("Password of the other account").FillAsync(password);
            await page.Locator("#with-password button").ClickAsync();
        }

        async Task MergeAsync(string into)
        {
            await admin.GetByLabel("Username of the account that remains").FillAsync(into);
            await admin.Locator("#merge button").ClickAsync();
        }

        async Task CheckAsync(IPage shown, string name)
        {
            await ArriveAsync(shown, "/");
            await ShowAsync(shown, $"{name}-{width}");
            Assert.Empty(await BarriersAsync(shown, Wcag));
            Assert.InRange(await shown.EvaluateAsync<int>("document.documentElement.scrollWidth"), 1, width);
        }
    }
}
