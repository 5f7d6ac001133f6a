using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Topics that are marked as unread again.</summary>
[Trait("Run", "slow")]
public sealed class UnreadMarkTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Posts_are_unread_on_every_node_until_they_are_read_again(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await Reader.NewAsync(stage);
        using var bob = await Reader.NewAsync(stage);
        var topic = await bob.OpenAsync("general");
        var (second, third, last) = (await bob.PostAsync(topic), await bob.PostAsync(topic), await bob.PostAsync(topic));
        await ann.CallAsync($"PUT topics/{topic}/read", new { upTo = third });
        await ann.Browser.GoAsync($"/p/{second}");
        var list = await ann.Browser.SendAsync("#mark-unread");
        Assert.StartsWith("3 new", list.QuerySelector($"#t-{topic} .unread")!.TextContent, StringComparison.Ordinal);

        // As if another node had got it just before.
        await stage.StepAsync();
        stage.B.Service<ReadMarks>().Add(ann.Account.Id, topic, last);
        await stage.B.Service<ReadMarks>().SaveWaitingAsync();
        await stage.StepAsync();
        Assert.Equal(second, await ann.FirstUnreadAsync(topic));
        ann.Browser.MoveTo(stage.B.Url);
        Assert.True(await ann.SeesAsync("/", $"#t-{topic} .title[href$='#p-{second}']"));

        await ann.CallAsync($"PUT topics/{topic}/read", new { upTo = second });
        await ann.CallAsync($"PUT posts/{last}/unread");
        Assert.Equal(third, await ann.FirstUnreadAsync(topic));
        await stage.StepAsync();
        await ann.Browser.GoAsync($"/t/{topic}");
        await stage.StepAsync();
        Assert.Null(await ann.FirstUnreadAsync(topic));
        Assert.Empty(await stage.A.Service<UnreadMarks>().OfAsync(ann.Account.Id, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task It_works_before_the_sign_up_and_after_marking_all_as_read_which_also_ends_it()
    {
        using var bob = await Reader.NewAsync(mariaDb);
        var channel = await Reader.ChannelAsync(mariaDb);
        var topic = await bob.OpenAsync(channel);
        var old = await bob.PostAsync(topic);
        using var ann = await Reader.NewAsync(mariaDb);
        for (var round = 0; round < 2; round++)
        {
            await ann.CallAsync($"PUT posts/{old}/unread");
            Assert.True(await ann.SeesAsync("/unread", $"#t-{topic} .unread"));
            await ann.CallAsync($"PUT channels/{channel}/read", new { upTo = old });
            Assert.False(await ann.SeesAsync("/unread", $"#t-{topic}"));
        }
    }

    [Fact]
    public async Task Marked_posts_stay_unread_when_they_are_moved()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        using var bob = await Reader.NewAsync(mariaDb);
        var topic = await bob.OpenAsync("general");
        var last = await bob.PostAsync(topic);
        await ann.CallAsync($"PUT topics/{topic}/read", new { upTo = last });
        await ann.CallAsync($"PUT posts/{last}/unread");
        await Reader.AdminAsync(mariaDb, $"POST topics/{topic}/move", new { title = "Moved", channel = "general" });
        var moved = (Guid)(await Reader.AdminAsync(mariaDb, $"GET posts/{last}"))["movedTo"]!;
        var target = (Guid)(await ann.CallAsync($"GET posts/{moved}"))["topic"]!;
        Assert.Equal(moved, await ann.FirstUnreadAsync(target));
    }

    [Fact]
    public async Task It_is_not_offered_where_nothing_would_be_unread()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        using var bob = await Reader.NewAsync(mariaDb);
        var topic = await ann.OpenAsync("general");
        var own = await ann.PostAsync(topic);
        await mariaDb.StepAsync();
        Assert.False(await ann.SeesAsync($"/p/{own}", "#mark-unread"));
        await bob.PostAsync(topic);
        await ann.PostAsync(topic);
        await mariaDb.StepAsync();
        Assert.True(await ann.SeesAsync($"/p/{own}", "#mark-unread"));
        await ann.CallAsync($"PUT topics/{topic}/attention", new { level = "mute" });
        Assert.False(await ann.SeesAsync($"/p/{own}", "#mark-unread"));
    }
}
