using Connect.BoardWeb.Tests.Moderation.Spam;
using Connect.Node.Decisions;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>The setting changes all posts, so these tests run on a board whose tests take turns.</summary>
[Collection<OnSpamBoard>, Trait("Run", "slow")]
public sealed class RepositorySettingTests(SpamBoard board)
{
    [Fact]
    public async Task Old_posts_follow_the_repository_on_pages_in_feeds_and_in_the_API()
    {
        var api = board.Api;
        using var admin = api.Browser();
        using var guest = api.Browser();
        using var client = api.Node.Client(api.Token);
        await admin.SignInAsync("administrator", api.Token);
        var (topic, post) = await api.TopicAsync(await api.ChannelAsync("everybody"), "Same as #12");
        await AssertLeadsToAsync(null);
        try
        {
            var refused = await admin.SendAsync("#repository-form", ("Repository", "tideline"));
            Assert.Contains("names no repository", refused.QuerySelector("#repository-form .fault")!.TextContent);
            await admin.SendAsync("#repository-form", ("Repository", "acme/tideline"));
            await admin.SendAsync("#contact-form");
            await AssertLeadsToAsync("https://github.com/acme/tideline/issues/12");
            await admin.SendAsync("#repository-form", ("Repository", "https://codeberg.org/acme/tideline.git"));
            await AssertLeadsToAsync("https://codeberg.org/acme/tideline/issues/12");
            await admin.SendAsync("#repository-form", ("Repository", ""));
            await AssertLeadsToAsync(null);
        }
        finally
        {
            await api.SetAsync(SettingKinds.Repository, "");
        }

        async Task AssertLeadsToAsync(string? address)
        {
            foreach (var reader in new[] { admin, guest })
                Assert.Equal(address, (await reader.GoAsync($"/t/{topic}")).QuerySelector(".post .prose a")?.GetAttribute("href"));
            foreach (var path in new[] { $"/t/{topic}/feed", $"/api/v1/posts/{post}" })
                Assert.Equal(address is not null, (await client.GetStringAsync(path)).Contains(address ?? "/issues/"));
            await admin.GoAsync("/settings");
        }
    }
}
