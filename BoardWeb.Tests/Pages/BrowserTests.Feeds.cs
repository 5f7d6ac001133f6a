using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact]
    public async Task The_lines_of_the_manual_show_titles_as_text_on_a_listed_site()
    {
        const string Title = "<img src=x onerror=alert(1)> & tea";
        var manual = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs/use/feeds.md"));
        var lines = manual.Split("```html\n")[1].Split("\n```")[0];
        Assert.Equal(10, lines.Split('\n').Length);
        var html = lines.Replace("https://forum.example.org", ring.A.Url, StringComparison.Ordinal);
        var (app, url) = LocalApp.Make();
        await using var site = app;
        site.Run(context => Results.Content($"<!DOCTYPE html>{html}", "text/html").ExecuteAsync(context));
        await site.StartAsync();
        using var owner = new PlainBrowser(ring.A.Url);
        await owner.SignInAsync("administrator", ring.Token);
        await owner.GoAsync("/settings/feeds");
        await owner.SendAsync("#sites", ("Sites", url));
        var topic = await ring.TopicAsync(Title);

        // The pages of the other tests send a header of their own, which the board allows to no other site.
        Assert.SkipWhen(chromium.Browser is null, BrowserProgram.Missing);
        await using var browser = await chromium.Browser!.NewContextAsync();
        var page = await browser.NewPageAsync();
        await page.GotoAsync(url);
        await Assertions.Expect(page.Locator($"#forum li a[href*='/t/{topic}']")).ToHaveTextAsync(Title, new() { Timeout = PageTimeout });
        await owner.SendAsync("#sites", ("Sites", ""));
    }
}
