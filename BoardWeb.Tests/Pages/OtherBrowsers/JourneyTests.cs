using System.Diagnostics;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Publishing;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>What members do every day, in the engines besides Chromium.</summary>
[Trait("Run", "all")]
public sealed class JourneyTests(MariaDbStage ring)
{
    private const string LastPost = "#posts article.post:last-of-type",
        PageDown = "\uE00F";

    [Fact]
    public async Task In_Firefox_a_member_signs_up_writes_uploads_quotes_reads_on_and_goes_back()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "A network namespace needs root.");
        var script = Path.Combine(Programs.Repository, "scripts/get-internet");
        using var unpacking = Process.Start(new ProcessStartInfo(script) { RedirectStandardOutput = true })!;
        var folder = await unpacking.StandardOutput.ReadLineAsync();
        Assert.NotNull(folder);
        using var browser = new Firefox(new(ring.A.Url), folder);
        await TravelAsync(browser);
    }

    [Fact]
    public async Task In_WebKit_a_member_signs_up_writes_uploads_quotes_reads_on_and_goes_back()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "A network namespace needs root.");
        Assert.True(File.Exists("/usr/bin/WebKitWebDriver"), "WebKitGTK is missing. Run scripts/setup --all.");
        using var browser = new WebKit(new(ring.A.Url));
        await TravelAsync(browser);
    }

    private async Task TravelAsync(DrivenBrowser browser)
    {
        await browser.BeginAsync();
        await browser.OpenAsync($"{ring.A.Url}/signup");
        await browser.ClickAsync("#name");
        await browser.TypeAsync($"Ann {PageTests.Unique()}");
        await browser.ClickAsync("#password");
        await browser.TypeAsync(PlainBrowser.Password + DrivenBrowser.Enter);
        await browser.UntilAsync("$('.me')");
        await WriteAsync(browser);
        await QuoteAsync(browser);
        await ReadAsync(browser);
    }

    private async Task WriteAsync(DrivenBrowser browser)
    {
        await browser.OpenAsync($"{ring.A.Url}/c/general/new");
        await browser.ClickAsync(".compose");
        await browser.TypeAsync("The fee is "); // the editor can still be loading
        await browser.UntilAsync("document.activeElement.matches('.ProseMirror')");
        await browser.TypeAsync("~~20~~ ");
        await browser.ClickAsync("[data-tool=Bold]");
        await browser.TypeAsync("30");
        await browser.ClickAsync("[data-tool=Bold]");
        await browser.TypeAsync($" euro for 3*4 m, or 2*15.{DrivenBrowser.Enter}");
        await browser.ChooseFileAsync("form input[type=file][name=Files]", "berth.png", FileTests.Png(200, 100));
        await browser.UntilAsync("$('.ProseMirror img[src^=\"/f/\"]')?.naturalWidth === 200");
        await browser.ClickAsync("[name=Title]");
        await browser.TypeAsync($"Berths {PageTests.Unique()}{DrivenBrowser.Enter}");
        await browser.UntilAsync("$('.post .prose img')?.naturalWidth === 200");
        await AssertFeeAsync(browser, ".post .prose");
    }

    private static async Task QuoteAsync(DrivenBrowser browser)
    {
        var source = await browser.ValueAsync("$('article.post').dataset.id");
        await browser.SelectAsync(".post .prose p");
        await browser.ClickAsync(".quote-this");
        await browser.UntilAsync("$('#reply.open .ProseMirror:focus blockquote')");
        await browser.TypeAsync("That is fair.");
        await browser.ClickAsync("#reply .actions > button:first-of-type");
        await browser.UntilAsync($"$('{LastPost} blockquote') && !$('#reply.open')");
        await AssertFeeAsync(browser, $"{LastPost} blockquote");
        Assert.Contains($"{source}", (string?)await browser.ValueAsync($"$('{LastPost} blockquote a').href"), StringComparison.Ordinal);
        Assert.Equal("That is fair.", (string?)await browser.ValueAsync($"$('{LastPost} .prose > p').textContent"));

        await browser.ClickAsync(".post .choose");
        await browser.ClickAsync(".popup [value=thanks]");
        await browser.UntilAsync("$('.post [data-react=thanks]')");

        await browser.ClickAsync(".post .prose img");
        await browser.UntilAsync("$('dialog.viewer[open]')");
        await browser.BackAsync();
        await browser.UntilAsync($"!$('dialog.viewer') && $('#p-{source}')");
    }

    private async Task ReadAsync(DrivenBrowser browser)
    {
        using var bob = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var (topic, _) = await bob.TopicAsync("general", "The log of the season");
        for (var number = 2; number <= 160; number++)
            await bob.ReplyAsync(topic, $"Day {number}");
        await browser.OpenAsync($"{ring.A.Url}/t/{topic}");
        await browser.UntilAsync($"{TopOf(85)} < innerHeight", () => browser.TypeAsync(PageDown));
        await browser.RestAsync();
        await browser.ValueAsync($"$('{HeadOf(85)}').scrollIntoView({{ block: 'center' }})");
        var top = await browser.ValueAsync(TopOf(85));
        await browser.ClickAsync($"{HeadOf(85)} .author");
        await browser.UntilAsync("$('.person h1')");
        await browser.BackAsync();
        await browser.UntilAsync(IsAt(85, top));
        await browser.ReloadAsync();
        await browser.UntilAsync(IsAt(85, top));

        // What was loaded, but never on the screen, is still unread.
        await browser.OpenAsync($"{ring.A.Url}/unread");
        await browser.ClickAsync($"a.title[href^='/t/{topic}']");
        await browser.UntilAsync("$('.divider + .post')");
        Assert.InRange((int)(await browser.ValueAsync("Number($('.divider + .post .post-head').dataset.number)"))!, 80, 99);

        // Earlier posts arrive without a jump.
        await browser.OpenAsync($"{ring.A.Url}/t/{topic}?number=150");
        await browser.RestAsync();
        var first = (
            await browser.ValueAsync("(scrollTo(0, 0), (h => [+h.dataset.number, h.getBoundingClientRect().top])($('.post-head')))")
        )!;
        await browser.UntilAsync($"$('{HeadOf((int)first[0]! - 1)}') && {IsAt((int)first[0]!, first[1])}");

        static string HeadOf(int number) => $".post-head[data-number=\"{number}\"]";

        static string TopOf(int number) => $"$('{HeadOf(number)}')?.getBoundingClientRect().top";

        static string IsAt(int number, object? top) => $"Math.abs({TopOf(number)} - ({top})) <= 2";
    }

    private static async Task AssertFeeAsync(DrivenBrowser browser, string selector) =>
        Assert.Contains(
            "The fee is <del>20</del> <strong>30</strong> euro for 3*4 m, or 2*15.",
            (string?)await browser.ValueAsync($"$('{selector}').innerHTML"),
            StringComparison.Ordinal
        );
}
