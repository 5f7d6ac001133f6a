using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

[Trait("Run", "slow")]
public sealed class LinkingTopicTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_topic_lists_the_topics_whose_posts_link_to_it_or_to_its_posts()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var (target, first) = await ann.TopicAsync("general", "The target");
        await ann.ReplyAsync(target, $"Itself: /t/{target}");
        await ring.TopicAsync("Bare <b>", $"See {ring.A.Url.TrimEnd('/')}/t/{target}/words and /t/{target}.");
        await ring.TopicAsync("In words", $"See [that topic](/t/{target}?at={first}#p-{first}).");
        await ring.TopicAsync("To a post", $"See /p/{first}");
        await ring.TopicAsync("No links", $"`/t/{target}` https://other.example/t/{target} ||/t/{target}||");
        await IndexAsync();

        using var guest = new PlainBrowser(ring.B.Url);
        foreach (var reader in new[] { ann.Browser, guest })
            Assert.Equal(["To a post", "In words", "Bare <b>"], await LinkingAsync(reader, target));
        Assert.Equal("To a post", (await guest.FollowAsync("#linking + ul a")).QuerySelector("h1")!.TextContent);
        // Its page shares a frame with this one.
        var other = await ring.TopicAsync();
        await ring.TopicAsync("Elsewhere", $"/t/{other}");
        await IndexAsync();
        Assert.Equal(["Elsewhere"], await LinkingAsync(guest, other));
    }

    [Fact]
    public async Task Links_in_old_posts_count_on_a_new_node_and_after_its_restart()
    {
        var target = await ring.TopicAsync();
        await ring.TopicAsync("From before", $"/t/{target}");
        var file = Path.Combine(ring.Server.Folder, $"links-{PageTests.Unique()}.db");
        for (var start = 0; start < 2; start++)
        {
            await using var node = await BoardNode.StartAsync(ring.Server, "n3", change: settings => settings.Web.SearchFile = file);
            await node.ReadyAsync();
            await node.Service<SearchIndexer>().CatchUpAsync(default);
            using var guest = new PlainBrowser(node.Url);
            Assert.Equal(["From before"], await LinkingAsync(guest, target));
        }
    }

    [Theory]
    [InlineData("edited")]
    [InlineData("deleted")]
    [InlineData("hidden")]
    [InlineData("removed")]
    [InlineData("restricted")]
    [InlineData("moved")]
    public async Task A_link_goes_with_its_post_without_waiting_for_the_index(string change)
    {
        using var moderator = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var member = await TestAccount.NewAsync(ring, ring.A);
        using var reader = await TestAccount.NewAsync(ring, ring.A);
        using var guest = new PlainBrowser(ring.B.Url);
        var staff = $"c{PageTests.Unique()}";
        await moderator.CallAsync(
            "POST channels",
            new
            {
                slug = staff,
                title = "Staff",
                audience = "moderators",
            }
        );
        var (target, source) = (await ring.TopicAsync(), await ring.TopicAsync("The source"));
        var (secret, _) = await moderator.TopicAsync(staff, "The secret");
        var post = await member.ReplyAsync(source, $"/t/{target}");
        await IndexAsync();
        foreach (var browser in new[] { reader.Browser, guest, guest })
            Assert.Equal(["The source"], await LinkingAsync(browser, target));

        await (
            change switch
            {
                "edited" => member.CallAsync($"PUT posts/{post}", new { body = "Never mind" }),
                "deleted" => member.CallAsync($"DELETE posts/{post}"),
                "hidden" => moderator.CallAsync($"PATCH topics/{source}", new { hidden = true }),
                "removed" => moderator.CallAsync($"PUT accounts/{member.Id}/removal", new { }),
                "restricted" => moderator.CallAsync($"PATCH topics/{source}", new { channel = staff }),
                _ => moderator.CallAsync($"POST topics/{source}/move", new { posts = new[] { post }, to = secret }),
            }
        );
        await ring.StepAsync();
        Assert.Empty(await LinkingAsync(reader.Browser, target));
        Assert.Empty(await LinkingAsync(guest, target));

        await IndexAsync();
        string[] ofStaff = change switch
        {
            "restricted" => ["The source"],
            "moved" => ["The secret"],
            _ => [],
        };
        Assert.Equal(ofStaff, await LinkingAsync(moderator.Browser, target));
        Assert.Null((await guest.GoAsync($"/t/{target}")).QuerySelector("#linking"));
    }

    [Fact]
    public async Task Links_to_a_merged_topic_count_for_the_topic_to_which_they_lead()
    {
        using var moderator = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var guest = new PlainBrowser(ring.B.Url);
        var (first, second) = (await ring.TopicAsync(), await ring.TopicAsync());
        var last = await ring.TopicAsync("Itself", $"/t/{first}");
        await ring.TopicAsync("The source", $"/t/{first}");
        await moderator.CallAsync($"POST topics/{first}/move", new { to = second });
        await moderator.CallAsync($"POST topics/{second}/move", new { to = last });
        await IndexAsync();
        Assert.Equal(["The source"], await LinkingAsync(guest, last));

        await ring.TopicAsync("Direct", $"/t/{last}");
        await IndexAsync();
        var version = ring.B.Service<LinkingTopics>().VersionOf(last);
        Assert.Equal(version, ring.B.Service<LinkingTopics>().VersionOf(last));
        await ring.TopicAsync("Later", $"/t/{first}");
        await IndexAsync();
        Assert.NotEqual(version, ring.B.Service<LinkingTopics>().VersionOf(last));
        Assert.Equal(["Later", "Direct", "The source"], await LinkingAsync(guest, last));
    }

    [Fact]
    public async Task Private_links_are_not_shown_and_displace_no_others()
    {
        using var moderator = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var member = await TestAccount.NewAsync(ring, ring.A);
        var target = await ring.TopicAsync();
        await ring.TopicAsync("Open", $"/t/{target}");
        await moderator.CallAsync(
            "POST conversations",
            new
            {
                to = new[] { member.Name },
                title = "Between us",
                body = $"/t/{target}",
            }
        );
        var body = $"/t/{target}";
        for (var i = 0; i < LinkingTopics.MaxShown; i++)
            await moderator.CallAsync(
                "POST channels/general/topics",
                new
                {
                    title = $"Staff {i}",
                    body,
                    audience = "moderators",
                }
            );
        await IndexAsync();

        Assert.Equal(["Open"], await LinkingAsync(member.Browser, target));
        Assert.Equal(LinkingTopics.MaxShown, (await LinkingAsync(moderator.Browser, target)).Count);
    }

    private static async Task<List<string>> LinkingAsync(PlainBrowser reader, Guid topic) =>
        [.. (await reader.GoAsync($"/t/{topic}")).QuerySelectorAll("#linking + ul a").Select(link => link.TextContent)];

    private Task IndexAsync() => Task.WhenAll(new[] { ring.A, ring.B }.Select(node => node.Service<SearchIndexer>().CatchUpAsync(default)));
}
