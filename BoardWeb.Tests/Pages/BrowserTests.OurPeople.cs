using Connect.BoardWeb.Tests.Accounts;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact, Trait("Run", "all")]
    public async Task An_owner_admits_only_their_people_and_a_member_keeps_their_account_on_a_phone()
    {
        await using var stage = new OrganizationStage();
        await stage.InitializeAsync();
        await stage.Calls.CallAsync("POST groups", new { name = "chemists" });
        await stage.Person().Browser.SignUpAsync("Ann");
        await stage.Person("Ben").EnterAsync();

        var page = await ArrivingAsync("olga", 1100);
        await SignInAsync("administrator", stage.Ring.Token);
        await VisitAsync(page, "/admin/sign-in");
        await LookAsync("providers", "#our-people a");
        await page.Locator("details:has(#try-acme) summary").ClickAsync();
        await page.Locator("#claim-try-acme").FillAsync("groups");
        await page.Locator("#accepted-try-acme").FillAsync("staff");
        await LookAsync("rule", "#try-acme button");
        await LookAsync("try", "#try");
        await LookAsync("list", "#require button");
        await page.Locator("details:has(#map) summary").ClickAsync();
        await page.Locator("#claim-map").FillAsync("groups");
        await page.Locator("#accepted-map").FillAsync("lab");
        await page.Locator("#map button").ClickAsync();
        await page.Locator("#more-readers button").ClickAsync();
        await LookAsync("on", "#affected a");

        page = await ArrivingAsync("ann", 375);
        await LookAsync("sign-in", ".sign-in-with a");
        await LookAsync("name", "#keep-account");
        await LookAsync("link", "#first-link");
        await SignInAsync("Ann", PlainBrowser.Password);
        Assert.Contains("status of 422", Assert.Single(_faults)); // the question about more readers

        async Task<IPage> ArrivingAsync(string sub, int width)
        {
            var opened = await OpenAsync(
                stage.Ring.A,
                new()
                {
                    ViewportSize = new() { Width = width, Height = 700 },
                }
            );
            var person = Employee.CookieOf(new { sub, groups = "staff" });
            await opened.Context.AddCookiesAsync([
                new()
                {
                    Name = "person",
                    Value = person,
                    Url = stage.Provider.Url,
                },
            ]);
            await VisitAsync(opened, "/signin");
            return opened;
        }

        async Task SignInAsync(string name, string password)
        {
            await page.Locator("#name").FillAsync(name);
            await page.Locator("#password").FillAsync(password);
            await page.Locator("main form button").ClickAsync();
            await Assertions.Expect(page.Locator(".me")).ToHaveTextAsync(name);
        }

        async Task LookAsync(string name, string next)
        {
            await page.Locator(next).First.WaitForAsync();
            await ArriveAsync(page, "/");
            await ShowAsync(page, $"ours-{name}", fullPage: true);
            Assert.Empty(await BarriersAsync(page, Wcag));
            await page.Locator(next).First.ClickAsync();
        }
    }
}
