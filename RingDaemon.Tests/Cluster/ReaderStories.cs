using Connect.Cli.Local;
using Microsoft.Playwright;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>What people see in a browser while the ring is healthy and while a node fails. Each story ends with a healthy ring.</summary>
/// <remarks>Set CONNECT_SCREENSHOTS to a folder to save pictures of the pages.</remarks>
[Collection<MariaDbRing>, Trait("Run", "slow")]
public sealed class ReaderStories(MariaDbRing ring, Chromium chromium) : IClassFixture<Chromium>
{
    private static readonly string? Screenshots = Environment.GetEnvironmentVariable("CONNECT_SCREENSHOTS");

    [Fact, Trait("Run", "all")]
    public async Task A_post_appears_without_a_reload_on_a_page_served_by_another_node()
    {
        await ring.BeginAsync();
        await using var ann = await chromium.ReaderAsync(ring.BoardOf("n1"));
        await using var bob = await chromium.ReaderAsync(ring.BoardOf("n2"));
        await ann.SignUpAsync("Ann");
        var topic = await ann.OpenTopicAsync(
            "Which tea for rainy days?",
            "I am for **Assam**, strong, with milk.\n\n> It rains all week.\n\n"
                + "See [the forecast](https://weather.example/), then run `make tea`."
        );
        await bob.SignUpAsync("Bob");
        await bob.ListenAsync(topic);
        Assert.Equal("n2", bob.Stream);
        Assert.Equal("n1", await ann.NodeAsync());

        await ann.ReplyAsync("It is raining now.");
        await Assertions.Expect(bob.Saying("It is raining now.")).ToHaveCountAsync(1);
        Assert.True(await bob.NeverReloadedAsync());

        await ann.ListenAsync(topic);
        Assert.Equal("n1", ann.Stream);
        await bob.Page.GetByLabel("Your reply").FillAsync("Lapsang. It smells of campfire:\n\n1. boil\n2. wait four minutes\n3. *sniff*");
        Assert.Equal(200, await bob.PostAsync());
        await Assertions.Expect(ann.Saying("campfire")).ToHaveCountAsync(1);
        Assert.True(await ann.NeverReloadedAsync());
        await Assertions.Expect(bob.Posts).ToHaveCountAsync(3);

        await ann.Saying("campfire").GetByRole(AriaRole.Link, new() { Name = "Reply" }).ClickAsync();
        await ann.ReplyAsync("Then I come round!");
        await Assertions.Expect(bob.Saying("Then I come round!").Locator(".replies-to")).ToContainTextAsync("Bob");
        await Assertions.Expect(bob.Posts).ToHaveCountAsync(4);
        await ShowAsync(topic, bob.Page);
        await ring.HealthyAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task The_board_works_without_scripts_through_the_load_balancer()
    {
        await ring.BeginAsync();
        var name = Named("Plain");
        await using (var reader = await chromium.ReaderAsync(ring.Balancer, new() { JavaScriptEnabled = false }))
        {
            await reader.SignUpAsync(name);
            await reader.SignOutAsync();
        }
        // Without the first browser's cookies the load balancer may choose any node, so every node must have the account soon.
        await using var again = await chromium.ReaderAsync(ring.Balancer, new() { JavaScriptEnabled = false });
        await again.SignInAsync(name);
        var topic = await again.OpenTopicAsync("No scripts", "Just HTML");
        await again.ReplyAsync("And a reply");
        await again.Page.Locator(".crumbs").GetByRole(AriaRole.Link).ClickAsync();
        await again.Page.Locator($"a.title[href^='{topic}']").ClickAsync();
        await Assertions
            .Expect(again.Posts)
            .ToHaveTextAsync([
                new System.Text.RegularExpressions.Regex("Just HTML"),
                new System.Text.RegularExpressions.Regex("And a reply"),
            ]);
        await ring.HealthyAsync();
    }

    [Theory]
    [InlineData(Target.Node)]
    [InlineData(Target.Mysql, Traits = ["Run", "all"])]
    [InlineData(Target.Web, Traits = ["Run", "all"])]
    public async Task A_reader_whose_node_fails_stays_signed_in_and_can_read_and_post(Target what)
    {
        await ring.BeginAsync();
        var name = Named("Cleo");
        await using var cleo = await chromium.ReaderAsync(ring.Balancer);
        await cleo.SignUpAsync(name);
        var topic = await cleo.OpenTopicAsync($"Who serves this? ({what})", "A header says it.");
        await cleo.ReplyAsync("Written before the node died.");
        var tab = await cleo.TabAsync();
        // The load balancer's cookie sends both tabs to the same node. On a busy machine, the quick probe can change it in between.
        await Eventually.IsTrueAsync(async () =>
        {
            await tab.ListenAsync(topic);
            return tab.Stream == await cleo.NodeAsync();
        });
        var dying = tab.Stream!;

        await ring.KillAsync(dying, what);
        await Reader.OkAsync(() => cleo.Page.ReloadAsync());
        await Assertions.Expect(cleo.Page.Locator(".me")).ToHaveTextAsync(name);
        await Assertions.Expect(cleo.Saying("Written before the node died.")).ToHaveCountAsync(1);
        Assert.NotEqual(dying, await cleo.NodeAsync());
        var followed = await cleo.Page.RunAndWaitForResponseAsync(
            () => cleo.Page.Locator(".crumbs").GetByRole(AriaRole.Link).ClickAsync(),
            r => r.Request.IsNavigationRequest
        );
        Assert.Equal(200, followed.Status);
        await cleo.Page.Locator($"a.title[href^='{topic}']").ClickAsync();
        await cleo.ReplyAsync("Written after the node died.");

        // The other tab was not reloaded. Its stream has connected to another node and missed no post.
        await Assertions.Expect(tab.Saying("Written after the node died.")).ToHaveCountAsync(1);
        await Assertions.Expect(tab.Page.Locator("#posts[data-connected=yes]")).ToBeVisibleAsync();
        Assert.NotEqual(dying, tab.Stream);
        Assert.True(await tab.NeverReloadedAsync());
        await Assertions.Expect(tab.Posts).ToHaveCountAsync(3);
        await Assertions.Expect(cleo.Posts).ToHaveCountAsync(3);

        await ring.StartAsync(dying);
        await cleo.ReplyAsync("Written when the node was back.");
        await Assertions.Expect(tab.Posts).ToHaveCountAsync(4);
        await ring.EqualAsync();
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Target.Node)]
    [InlineData(Target.Mysql)]
    public async Task A_reply_sent_to_a_node_that_has_just_failed_is_saved_once(Target what)
    {
        await ring.BeginAsync();
        await using var dora = await chromium.ReaderAsync(ring.Balancer);
        await dora.SignUpAsync(Named("Dora"));
        var topic = await dora.OpenTopicAsync($"In the middle of it ({what})", "Somebody is typing.");
        var dying = await dora.NodeAsync();
        await dora.Page.GetByLabel("Your reply").FillAsync("Typed before, sent after.");
        await ring.KillAsync(dying, what);

        // After an error page the reader goes back and posts again. The form keeps the text and its idempotency key.
        var attempts = 1;
        for (int status; (status = await dora.PostAsync()) != 200; attempts++)
        {
            Assert.True(attempts < 100, $"{what} of {dying} killed: after {attempts} attempts it is still {status}");
            await dora.Page.GoBackAsync();
            await Assertions.Expect(dora.Page.Locator("#reply textarea")).ToHaveValueAsync("Typed before, sent after.");
        }
        await Assertions.Expect(dora.Saying("Typed before, sent after.")).ToHaveCountAsync(1);
        await Reader.OkAsync(() => dora.Page.GotoAsync(topic));
        await Assertions.Expect(dora.Posts).ToHaveCountAsync(2);

        await ring.StartAsync(dying);
        foreach (var node in ring.Names)
        {
            await using var reader = await chromium.ReaderAsync(ring.BoardOf(node));
            await Reader.OkAsync(() => reader.Page.GotoAsync(topic));
            await Assertions.Expect(reader.Posts).ToHaveCountAsync(2);
        }
        await ring.EqualAsync();
    }

    private static string Named(string name) => $"{name} {Guid.NewGuid().ToString("N")[..6]}";

    /// <summary>Saves pictures of the main pages, in light and dark colors, wide and narrow.</summary>
    private async Task ShowAsync(string topic, IPage signedIn)
    {
        if (Screenshots is null)
            return;
        await signedIn.SetViewportSizeAsync(1100, 760);
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            await signedIn.EmulateMediaAsync(new() { ColorScheme = scheme });
            await signedIn.ScreenshotAsync(
                new() { Path = Path.Combine(Screenshots, $"conversation-{scheme}.png".ToLowerInvariant()), FullPage = true }
            );
        }
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            foreach (var width in new[] { 1100, 360 })
            {
                await using var viewer = await chromium.ReaderAsync(
                    ring.Balancer,
                    new()
                    {
                        ColorScheme = scheme,
                        ViewportSize = new() { Width = width, Height = 760 },
                    }
                );
                foreach (var (path, name) in new[] { ("/", "index"), ("/c/general", "channel"), (topic, "topic"), ("/signup", "signup") })
                {
                    await Reader.OkAsync(() => viewer.Page.GotoAsync(path));
                    await viewer.Page.ScreenshotAsync(
                        new() { Path = Path.Combine(Screenshots, $"{name}-{width}-{scheme}.png".ToLowerInvariant()), FullPage = true }
                    );
                }
            }
        }
    }
}
