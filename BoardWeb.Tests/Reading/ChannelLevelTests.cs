using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Followed and muted channels.</summary>
[Trait("Run", "slow")]
public sealed class ChannelLevelTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_followed_channel_notifies_of_new_topics_and_posts_unless_a_topic_has_its_own_level(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await Reader.NewAsync(stage);
        using var bob = await Reader.NewAsync(stage);
        var channel = await Reader.ChannelAsync(stage);
        var (old, normal, muted) = (await bob.OpenAsync(channel), await bob.OpenAsync(channel), await bob.OpenAsync(channel));
        await ann.CallAsync($"PUT channels/{channel}/attention", new { level = "follow" });
        await ann.CallAsync($"PUT topics/{normal}/attention", new { level = "normal" });
        await ann.CallAsync($"PUT topics/{muted}/attention", new { level = "mute" });
        Assert.Empty(await ann.NewsAsync());
        Assert.Equal("follow", (string?)(await ann.CallAsync($"GET topics/{old}/attention"))["level"]);

        foreach (var topic in new[] { old, normal, muted })
            await bob.PostAsync(topic);
        var fresh = await bob.OpenAsync(channel);
        Assert.Equal([("topic", fresh), ("topic", old)], await ann.NewsAsync());
        Assert.Equal(
            [$"{bob.Name} started a topic", "1 new post"],
            (await ann.ItemsAsync("notifications")).Select(n => (string?)n["text"])
        );

        await ann.CallAsync($"PUT channels/{channel}/read", new { upTo = await bob.PostAsync(fresh) });
        Assert.Empty(await ann.NewsAsync());
        await bob.PostAsync(old);
        Assert.Single(await ann.NewsAsync());
        await Reader.AdminAsync(stage, $"PATCH channels/{channel}", new { audience = "moderators" });
        Assert.Empty(await ann.NewsAsync());
    }

    [Fact]
    public async Task A_muted_channel_leaves_the_front_page_the_counts_and_the_notifications_except_for_followed_topics()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var channel = await Reader.ChannelAsync(ring);
        var own = await ann.OpenAsync(channel);
        await ann.Browser.GoAsync($"/c/{channel}");
        var page = await ann.Browser.SendAsync("#attention", ("Level", "mute"));
        Assert.Equal("Mute", page.QuerySelector("#attention [aria-pressed=true]")!.TextContent);
        using var stream = await ann.ListenAsync("/live");
        await stream.NextAsync("ping");

        var other = await bob.OpenAsync(channel, $"Hello @{ann.Name}");
        await bob.PostAsync(own);
        Assert.Equal([("topic", own)], await ann.NewsAsync());
        Assert.Null(await ann.FirstUnreadAsync(other));
        page = await ann.Browser.GoAsync("/");
        Assert.Null(page.GetElementById($"t-{other}"));
        Assert.NotNull(page.GetElementById($"t-{own}"));
        Assert.Equal("1", page.QuerySelector("[data-unread=topics] .number")!.TextContent);
        Assert.Contains($"t-{own}", (await stream.NextAsync("topic")).Data);
        Assert.True(await ann.SeesAsync($"/c/{channel}", $"#t-{other}"));
        Assert.True(await bob.SeesAsync("/", $"#t-{other}"));

        await ann.CallAsync($"PUT channels/{channel}/attention", new { level = "normal" });
        Assert.True(await ann.SeesAsync("/", $"#t-{other}.has-unread"));
    }

    [Fact]
    public async Task After_a_partition_the_later_level_of_a_channel_counts()
    {
        using var ann = await Reader.NewAsync(ring);
        var slug = await Reader.ChannelAsync(ring);
        var channel = (Guid)(await ann.CallAsync($"PUT channels/{slug}/attention", new { level = "follow" }))["id"]!;
        Assert.Equal("follow", await ArriveAsync(4851, DateTimeOffset.UtcNow.AddMinutes(-1)));
        Assert.Equal("mute", await ArriveAsync(4852, DateTimeOffset.UtcNow.AddMilliseconds(5)));

        async Task<string?> ArriveAsync(int origin, DateTimeOffset at)
        {
            await ring.SqlAsync(c =>
                c.Execute(
                    $"INSERT INTO attention VALUES (0x{Guid.CreateVersion7(at):N}, {origin}, 0x{ann.Account.Id:N}, 0x{channel:N}, 'mute')"
                )
            );
            await ring.StepAsync();
            return (string?)(await ann.CallAsync($"GET channels/{slug}/attention"))["level"];
        }
    }
}
