using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

[Trait("Run", "slow")]
public sealed class TopicLinkTests(MariaDbStage ring)
{
    [Fact]
    public async Task Links_show_the_current_title_only_to_readers_of_the_linked_topic()
    {
        using var moderator = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var member = await TestAccount.NewAsync(ring, ring.A);
        using var guest = new PlainBrowser(ring.B.Url);
        var (target, first) = await moderator.TopicAsync("general", "Outer <mark>");
        var topic = await ring.TopicAsync();
        using var stream = await LiveTests.Listener.OpenAsync(ring.B, $"/t/{topic}/live");
        var body = $"{ring.A.Url.TrimEnd('/')}/t/{target}/words, /t/{target} /p/{first} https://other.example/t/{target} /t/{target}/feed";
        var post = await member.ReplyAsync(topic, body);
        Assert.Contains("Outer &lt;mark&gt;", (await stream.NextPostAsync()).Data, StringComparison.Ordinal);
        await ExpectAsync("Outer <mark>", member.Browser, guest);

        await moderator.CallAsync($"PATCH topics/{target}", new { title = "Inner buoy" });
        await ExpectAsync("Inner buoy", member.Browser, guest);
        var item = await member.CallAsync($"GET posts/{post}");
        Assert.Equal(body, $"{item["body"]}");
        Assert.Contains("Inner buoy", $"{item["html"]}", StringComparison.Ordinal);
        using var feeds = ring.A.Client();
        Assert.DoesNotContain("buoy", await feeds.GetStringAsync($"/t/{topic}/feed"), StringComparison.Ordinal);
        await member.Browser.GoAsync($"/t/{topic}");
        var preview = await member.Browser.SendFilesAsync("#reply", [], ("Body", $"/t/{target}"), ("preview", "1"));
        Assert.Equal("Inner buoy", preview.QuerySelector(".preview .topic-link")!.TextContent);

        await moderator.CallAsync($"PATCH topics/{target}", new { hidden = true });
        await ExpectAsync("Inner buoy", moderator.Browser);
        await ExpectAsync(null, member.Browser, guest);
        Assert.DoesNotContain("buoy", $"{await member.CallAsync($"GET topics/{topic}/posts")}", StringComparison.Ordinal);

        async Task ExpectAsync(string? title, params PlainBrowser[] readers)
        {
            await ring.StepAsync();
            foreach (var reader in readers)
            {
                var links = (await reader.GoAsync($"/t/{topic}")).QuerySelectorAll($"#p-{post} .prose a");
                var titles = links.Where(link => link.TextContent != link.GetAttribute("href")).Select(link => link.TextContent);
                Assert.Equal(5, links.Length);
                Assert.Equal(Enumerable.Repeat(title ?? "", title is null ? 0 : 3), titles);
            }
        }
    }

    [Fact]
    public async Task Guests_lose_the_title_with_the_only_post_of_the_linked_topic_and_get_no_spoiler_in_descriptions()
    {
        using var member = await TestAccount.NewAsync(ring, ring.A);
        using var guest = new PlainBrowser(ring.A.Url);
        var (target, first) = await member.TopicAsync("general", "Gone soon");
        var topic = await ring.TopicAsync(body: $"/t/{target} ||Rosebud||");
        await ring.StepAsync();
        await guest.GoAsync($"/t/{topic}");
        var page = await guest.GoAsync($"/t/{topic}");
        Assert.Equal("Gone soon", page.QuerySelector(".topic-link")!.TextContent);
        page.QuerySelector(".spoiler")!.Remove();
        using var feeds = ring.A.Client();
        var feed = await feeds.GetStringAsync($"/t/{topic}/feed");
        Assert.DoesNotContain("Rosebud", page.DocumentElement.OuterHtml + feed, StringComparison.Ordinal);

        await member.CallAsync($"DELETE posts/{first}");
        Assert.Null((await guest.GoAsync($"/t/{topic}")).QuerySelector(".topic-link"));
    }
}
