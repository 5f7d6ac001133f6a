using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Demo;
using Connect.Node.Settings;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact, Trait("Run", "all")]
    public async Task The_demonstration_shows_groups_tags_polls_an_answer_and_colors_without_barriers()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server, "m1");
        await using var node = await BoardNode.StartAsync(server, "m1");
        await node.ReadyAsync();
        await new DemoImport(node.Url, token, "ring").RunAsync(DateTimeOffset.UtcNow, default);
        await node.StepAsync();
        using var admin = node.Client(token);
        using var guest = node.Client();
        Assert.Equal(System.Net.HttpStatusCode.NotFound, (await guest.GetAsync("/c/hive-log")).StatusCode);
        foreach (var slug in new[] { "bees", "hive-log" })
        {
            var channels = (await admin.GetFromJsonAsync<JsonNode>("/api/v1/channels"))!["items"]!.AsArray();
            var group = (await admin.GetFromJsonAsync<JsonNode>("/api/v1/groups"))!["items"]![0]!["id"]!;
            Assert.Contains($"{group}", $"{channels.Single(channel => (string?)channel!["slug"] == slug)}");
        }

        var page = await OpenAsync(node);
        await using var browser = page.Context;
        await CheckAsync("front", "/", "main", "Eleven kilos");
        await Assertions.Expect(page.Locator(".topics .title", new() { HasText = "A bench" })).ToBeInViewportAsync();
        await Assertions.Expect(page.Locator(".topics .title", new() { HasText = "Open day" })).ToBeInViewportAsync();
        await CheckAsync("event", await TopicAsync("general", "Open day"), "article.post", "23 going");
        foreach (var part in new[] { ".coauthors", ".task", ".prose img" })
            await Assertions.Expect(page.Locator("article.post").First.Locator(part).First).ToBeVisibleAsync();
        await Assertions.Expect(page.Locator(".prose img").First).Not.ToHaveJSPropertyAsync("naturalWidth", 0);
        await CheckAsync("ideas", "/c/ideas", ".idea-votes", "17");
        await CheckAsync("subchannel", "/c/garden", "main", "Hive news");
        await CheckAsync("poll", await TopicAsync("bees", "Eleven"), ".poll li:nth-child(3)", "17 votes");
        await Assertions.Expect(page.Locator("a.mention")).ToHaveTextAsync("@beekeepers");
        await CheckAsync("group", (await page.Locator("a.mention").GetAttributeAsync("href"))!, "main", "Nikos");
        await CheckAsync("tag", "/tag/repair", "main", "It creaks");
        await CheckAsync("secret-poll", await TopicAsync("general", "Solar"), ".poll", "39 people voted");
        await CheckAsync("answer", await TopicAsync("bicycles", "It creaks"), "article.post", "Seat post!");
        await CheckAsync("code", await TopicAsync("electronics", "Moisture"), "pre:has(.c-word)", "");
        await CheckAsync("staff", await TopicAsync("general", "Start here"), ".post-head .staff", "Moderator");
        await CheckAsync("who-reacted", (await page.Locator(".who").First.GetAttributeAsync("href"))!, "h1", "Who reacted");
        await Assertions.Expect(page.Locator("#reacted-like a").First).ToBeInViewportAsync();

        async Task<string> TopicAsync(string channel, string title)
        {
            var topics = (await admin.GetFromJsonAsync<JsonNode>($"/api/v1/channels/{channel}/topics"))!["items"]!.AsArray();
            return $"/t/{topics.Single(topic => $"{topic!["title"]}".StartsWith(title, StringComparison.Ordinal))!["id"]}";
        }

        async Task CheckAsync(string name, string address, string selector, string text)
        {
            await VisitAsync(page, address);
            await ShowAsync(page, $"demo-{name}", fullPage: false);
            await Assertions.Expect(page.Locator(selector).First).ToContainTextAsync(text);
            Assert.Empty(await BarriersAsync(page, Wcag));
        }
    }
}
