using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>A channel includes those of its subchannels that the reader can see.</summary>
[Trait("Run", "slow")]
public sealed class SubchannelTests(MariaDbStage ring)
{
    [Fact]
    public async Task The_list_the_feed_the_search_and_the_unread_posts_of_a_channel_include_its_subchannels()
    {
        using var ann = await Reader.NewAsync(ring);
        var (parent, word) = (await ring.ChannelWithAsync(), $"w{PageTests.Unique()}");
        var hidden = await ring.TopicInAsync(await ring.ChannelWithAsync($"'parent':'{parent}','audience':'moderators'"), word);
        var topic = await ring.TopicInAsync(await ring.ChannelWithAsync($"'parent':'{parent}'"), word);

        foreach (var address in new[] { $"/c/{parent}", $"/c/{parent}?sort=new", $"/c/{parent}/feed" })
        {
            var html = (await ann.Browser.GoAsync(address)).DocumentElement.OuterHtml;
            Assert.Contains($"/t/{topic}", html);
            Assert.DoesNotContain($"{hidden}", html);
        }
        var row = (await ann.Browser.GoAsync("/channels")).QuerySelector($".channels a[href='/c/{parent}']")!.Closest("li")!;
        Assert.NotNull(row.QuerySelector(".unread"));
        Assert.NotNull(row.QuerySelector($"a[href^='/t/{topic}']"));
        Assert.Empty(await ann.ItemsAsync($"channels/{parent}/topics"));
        Assert.Equal(topic, (Guid)Assert.Single(await ann.ItemsAsync($"channels/{parent}/topics?subchannels=true"))["id"]!);
        await Wait.UntilAsync(async () => (await ann.ItemsAsync($"search?q={word}&channel={parent}")).Count == 1, "the post is found");

        Assert.Single(await ann.ItemsAsync($"channels/{parent}/unread"));
        await ann.CallAsync($"PUT channels/{parent}/read", new { upTo = await ann.FirstUnreadAsync(topic) });
        Assert.Null(await ann.FirstUnreadAsync(topic));
    }

    [Fact]
    public async Task An_administrator_moves_a_subchannel_among_those_of_its_parent()
    {
        using var admin = await Reader.NewAsync(ring, Roles.Administrator);
        var (parent, slugs) = (await ring.ChannelWithAsync(), new List<string>());
        while (slugs.Count < 3)
            slugs.Add(await ring.ChannelWithAsync($"'parent':'{parent}'"));
        var last = (string)(await admin.ItemsAsync("channels")).Single(c => (string?)c["slug"] == slugs[2])["id"]!;

        await MoveUpAsync(slugs[0], slugs[2], slugs[1]);
        await MoveUpAsync(slugs[2], slugs[0], slugs[1]);

        async Task MoveUpAsync(params string[] wanted)
        {
            await admin.Browser.GoAsync("/admin/channels");
            var page = await admin.Browser.SendAsync($"form:has([name=Moved][value='{last}'])");
            var listed = page.QuerySelectorAll("#channels a.channel").Select(link => link.GetAttribute("href")!["/c/".Length..]);
            Assert.Equal(wanted, listed.Where(slugs.Contains));
        }
    }

    [Fact]
    public async Task A_subchannel_has_the_level_of_its_parent_until_it_gets_its_own()
    {
        using var ann = await Reader.NewAsync(ring);
        var parent = await ring.ChannelWithAsync();
        var below = await ring.ChannelWithAsync($"'parent':'{parent}'");
        await ChooseAsync(parent, "follow");
        var topic = await ring.TopicInAsync(below);
        Assert.Equal(topic, Assert.Single(await ann.NewsAsync()).Topic);

        await ChooseAsync(parent, "mute");
        Assert.Equal("mute", (string?)(await ann.CallAsync($"GET channels/{below}/attention"))["level"]);
        Assert.Empty(await ann.ItemsAsync($"channels/{below}/unread"));
        Assert.False(await ann.SeesAsync("/", $"main a[href^='/t/{topic}']"));

        await ChooseAsync(below, "normal");
        Assert.Single(await ann.ItemsAsync($"channels/{below}/unread"));
        Assert.True(await ann.SeesAsync("/", $"main a[href^='/t/{topic}']"));

        Task ChooseAsync(string channel, string level) => ann.CallAsync($"PUT channels/{channel}/attention", new { level });
    }
}
