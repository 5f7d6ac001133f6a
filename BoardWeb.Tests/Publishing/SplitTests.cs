using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>The form that moves posts, and the old links of these.</summary>
[Trait("Run", "slow")]
public sealed class SplitTests(MariaDbStage ring)
{
    [Fact]
    public async Task The_old_link_of_a_post_leads_those_to_it_who_see_its_new_place()
    {
        using var ann = await Reader.NewAsync(ring);
        using var guest = new PlainBrowser(ring.A.Url);
        var topic = await ring.TopicAsync();
        var (open, closed) = (await ann.PostAsync(topic, "Open"), await ann.PostAsync(topic, "Closed"));
        var stays = await ann.PostAsync(topic, "Stays");
        var forAll = (await SplitAsync(topic, open, "general"))["topic"];
        var forMembers = (await SplitAsync(topic, closed, await Reader.ChannelAsync(ring, "members")))["topic"];
        await ring.StepAsync();

        // Guests share this page among the links to its posts.
        await guest.GoAsync($"/t/{topic}?at={stays}");
        Assert.Contains("Open", (await guest.GoAsync($"/t/{topic}?at={open}")).QuerySelector("#posts .prose")!.TextContent);
        Assert.StartsWith($"/t/{forAll}?at=", guest.Path);
        await ann.Browser.GoAsync($"/t/{topic}?at={closed}");
        Assert.StartsWith($"/t/{forMembers}?at=", ann.Browser.Path);

        var page = await guest.GoAsync($"/t/{topic}?at={closed}");
        Assert.NotNull(page.QuerySelector($"#p-{closed}.moved"));
        Assert.DoesNotContain($"{forMembers}", page.DocumentElement.OuterHtml + string.Concat(guest.Visited));

        // A position is no link to a post.
        Assert.True(await ann.SeesAsync($"/t/{topic}?number=2", $"#p-{open}.moved"));
    }

    [Fact]
    public async Task The_form_takes_each_address_of_a_post_and_refuses_a_title_beside_it()
    {
        using var mona = await Reader.NewAsync(ring, "moderator");
        var (from, earlier) = (await ring.TopicAsync(), await ring.TopicAsync());
        var moved = await mona.PostAsync(earlier);
        var to = (Guid)(await SplitAsync(earlier, moved, "general"))["topic"]!;
        var there = await mona.PostAsync(to);
        foreach (var address in new[] { $"{ring.A.Url}/p/{there}#history", $"/p/{moved}", $"/t/{earlier}?at={moved}#p-{moved}" })
        {
            await mona.Browser.GoAsync($"/t/{from}/move?at={await mona.PostAsync(from, address)}");
            var refused = await mona.Browser.SendAsync("#move", ("Title", "Lost"), ("To", address));
            Assert.Contains("keeps its title", refused.QuerySelector("#title + .fault")!.TextContent);
            await mona.Browser.SendAsync("#move", ("Title", ""));
            Assert.Equal($"/t/{to}", mona.Browser.Path);
        }

        var slug = await Reader.ChannelAsync(ring, "members");
        var other = $"{(await mona.ItemsAsync("channels")).Single(channel => $"{channel["slug"]}" == slug)["id"]}";
        await mona.Browser.GoAsync($"/t/{from}/move?at={await mona.PostAsync(from, "To a position")}");
        var elsewhere = await mona.Browser.SendAsync("#move", ("Channel", other), ("To", $"/t/{earlier}?at={moved}&old=1"));
        Assert.Contains("stays in its channel", elsewhere.QuerySelector("#channel + .fault")!.TextContent);
        await mona.Browser.GoAsync($"/t/{from}/move?at={await mona.PostAsync(from, "To a position again")}");
        await mona.Browser.SendAsync("#move", ("To", $"/t/{earlier}?at={moved}&old=1"));
        Assert.Equal($"/t/{earlier}", mona.Browser.Path);
    }

    [Fact]
    public async Task A_split_that_leaves_its_posts_only_to_moderators_says_so()
    {
        using var mona = await Reader.NewAsync(ring, "moderator");
        var topic = await mona.OpenAsync(await Reader.ChannelAsync(ring, "people"));
        var general = $"{(await mona.ItemsAsync("channels")).Single(channel => $"{channel["slug"]}" == "general")["id"]}";
        await mona.Browser.GoAsync($"/t/{topic}/move?at={await mona.PostAsync(topic, "Within the channel")}");
        await mona.Browser.SendAsync("#move", ("Title", "Here"));
        Assert.Equal(HttpStatusCode.OK, mona.Browser.Status);

        await mona.Browser.GoAsync($"/t/{topic}/move?at={await mona.PostAsync(topic, "Out of it")}");
        var asked = await mona.Browser.SendAsync("#move", ("Title", "There"), ("Channel", general));
        Assert.Contains("Only moderators could read", asked.QuerySelector(".field-validation-error")!.TextContent);
        var made = await mona.Browser.SendAsync("#move", ("AllowFewerReaders", "true"));
        Assert.StartsWith("There", made.QuerySelector("h1")!.TextContent);

        Assert.Equal("moderators", $"{(await SplitAsync(topic, await mona.PostAsync(topic), "general"))["audience"]}");
    }

    [Fact]
    public async Task A_finished_move_that_is_sent_again_names_the_same_topic_and_its_readers()
    {
        using var mona = await Reader.NewAsync(ring, "moderator");
        var channel = await Reader.ChannelAsync(ring, "members");
        var (call, all) = ($"POST topics/{await mona.OpenAsync(channel)}/move", new { title = "All", channel });

        var first = await mona.CallAsync(call, all);
        var again = await mona.CallAsync(call, all);

        Assert.Equal((1, 0), ((int)first["posts"]!, (int)again["posts"]!));
        Assert.Equal(($"{first["topic"]}", "members"), ($"{again["topic"]}", $"{again["audience"]}"));
    }

    private Task<JsonNode> SplitAsync(Guid topic, Guid post, string channel) =>
        Reader.AdminAsync(
            ring,
            $"POST topics/{topic}/move",
            new
            {
                posts = new[] { post },
                title = "Split",
                channel,
            }
        );
}
