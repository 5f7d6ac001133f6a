using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>What belongs to the readers of posts moves with them.</summary>
[Trait("Run", "slow")]
public sealed class MovedReaderTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task After_a_merge_followers_get_the_answer_and_exactly_the_unread_posts_are_unread(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await Reader.NewAsync(stage);
        using var bob = await Reader.NewAsync(stage);
        using var carl = await Reader.NewAsync(stage);
        var (target, source) = (await bob.OpenAsync("general"), await ann.OpenAsync("general"));
        var neverRead = await ann.FirstUnreadAsync(target);
        await carl.CallAsync($"PUT topics/{source}/attention", new { level = "follow" });
        await carl.CallAsync($"PUT topics/{target}/attention", new { level = "mute" });
        await ann.CallAsync($"PUT topics/{source}/read", new { upTo = await bob.PostAsync(source, $"Read by @{ann.Name}") });
        await bob.PostAsync(source, "Read too");
        await ann.CallAsync($"PUT topics/{source}/read", new { upTo = await ann.FirstUnreadAsync(source) });

        await Reader.AdminAsync(stage, $"POST topics/{source}/move", new { to = target });
        Assert.Equal([("decision", source)], await ann.NewsAsync());
        Assert.Equal(neverRead, await ann.FirstUnreadAsync(target));
        Assert.StartsWith("1 ", (await ann.Browser.GoAsync("/")).QuerySelector($"#t-{target} .unread")!.TextContent);
        await ann.CallAsync($"PUT topics/{target}/read", new { upTo = neverRead });
        Assert.Null(await ann.FirstUnreadAsync(target));
        Assert.False(await ann.SeesAsync("/", "[data-unread=topics] .number"));

        var answer = await bob.PostAsync(target);
        Assert.Equal(("topic", target), (await ann.NewsAsync())[0]);
        Assert.Equal((answer, answer), ((Guid)(await ann.ItemsAsync("notifications"))[0]["post"]!, await ann.FirstUnreadAsync(target)));
        Assert.Empty(await carl.NewsAsync());
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_move_makes_no_old_post_of_its_target_news_and_keeps_what_was_news(bool merges)
    {
        using var author = await Reader.NewAsync(ring);
        using var mentioned = await Reader.NewAsync(ring);
        using var behind = await Reader.NewAsync(ring);
        using var informed = await Reader.NewAsync(ring);
        using var ofChannel = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var channel = await Reader.ChannelAsync(ring);
        await ofChannel.CallAsync($"PUT channels/{channel}/attention", new { level = "follow" });
        var source = await author.OpenAsync("general");
        foreach (var follower in new[] { mentioned, behind, informed, ofChannel })
            await follower.CallAsync($"PUT topics/{source}/attention", new { level = "follow" });
        var post = await bob.PostAsync(source, $"For @{mentioned.Name}");
        foreach (var reader in new[] { author, ofChannel })
            await reader.CallAsync($"PUT topics/{source}/read", new { upTo = post });
        await informed.SeeNotificationsAsync();
        var target = await bob.OpenAsync(channel, "Never opened");
        await bob.PostAsync(target, "Never read");

        await Reader.AdminAsync(ring, $"POST topics/{source}/move", new { posts = merges ? null : new[] { post }, to = target });

        Assert.DoesNotContain(("topic", target), await author.NewsAsync());
        Assert.NotNull(await author.FirstUnreadAsync(target));
        Assert.Empty(await informed.NewsAsync());
        Assert.Equal([("mention", target)], await mentioned.NewsAsync());
        Assert.Equal([("topic", target)], await behind.NewsAsync());
        Assert.Equal([("topic", target)], await ofChannel.NewsAsync());
        var answer = await bob.PostAsync(target, "After the move");
        Assert.Equal(("topic", target), (await author.NewsAsync())[0]);
        Assert.Equal(answer, (Guid)(await author.ItemsAsync("notifications"))[0]["post"]!);
    }

    [Fact]
    public async Task After_a_split_levels_marks_and_notifications_are_in_the_new_topic()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        using var carl = await Reader.NewAsync(ring);
        var source = await ann.OpenAsync("general");
        var question = await ann.PostAsync(source);
        await carl.CallAsync($"PUT topics/{source}/attention", new { level = "mute" });
        var read = await bob.PostAsync(source, "Read");
        await ann.CallAsync($"PUT topics/{source}/read", new { upTo = read });
        var seen = await bob.PostAsync(source, "Seen in the list", question);
        await ann.SeeNotificationsAsync();
        var fresh = await bob.PostAsync(source, "New", question);

        var body = new
        {
            posts = new[] { read, seen, fresh },
            title = "Split",
            channel = "general",
        };
        var split = (Guid)(await Reader.AdminAsync(ring, $"POST topics/{source}/move", body))["topic"]!;
        var posts = await ann.ItemsAsync($"topics/{split}/posts");
        Assert.Equal((Guid)posts[1]["id"]!, await ann.FirstUnreadAsync(split));
        Assert.Equal([("reply", split)], await ann.NewsAsync());
        Assert.Equal([(Guid)posts[2]["id"]!, (Guid)posts[1]["id"]!], (await ann.ItemsAsync("notifications")).Select(n => (Guid)n["post"]!));
        Assert.Equal("follow", (string?)(await ann.CallAsync($"GET topics/{split}/attention"))["level"]);
        Assert.Equal("mute", (string?)(await carl.CallAsync($"GET topics/{split}/attention"))["level"]);
    }

    [Fact]
    public async Task The_last_post_that_a_follower_saw_in_the_list_is_not_new_after_a_split()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var source = await ann.OpenAsync("general");
        // A part of the id of a copy is random.
        for (var i = 0; i < 6; i++)
        {
            var body = new
            {
                posts = new[] { await bob.PostAsync(source, $"Seen {i}") },
                title = $"Split {i}",
                channel = "general",
            };
            await ann.SeeNotificationsAsync();
            await Reader.AdminAsync(ring, $"POST topics/{source}/move", body);
            Assert.Empty(await ann.NewsAsync());
        }
    }

    [Fact]
    public async Task An_open_report_follows_its_post_and_a_closed_one_stays_closed()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var (source, target) = (await bob.OpenAsync("general"), await ring.TopicAsync());
        var post = await bob.PostAsync(source);
        var (closed, open) = ($"Closed {post}", $"Open {post}");
        var handled = (await ann.CallAsync($"POST posts/{post}/reports", new { reason = closed }))["id"];
        await Reader.AdminAsync(ring, $"POST reports/{handled}/handled", new { });
        await ann.CallAsync($"POST posts/{post}/reports", new { reason = open });

        await Reader.AdminAsync(ring, $"POST topics/{source}/move", new { posts = new[] { post }, to = target });
        var copy = (Guid)(await ann.ItemsAsync($"topics/{target}/posts"))[^1]["id"]!;
        var reports = ring.B.Service<Reports>();
        var report = await reports.FindAsync(Assert.Single(await reports.OpenAmongAsync([copy], Viewer.Staff, default)), default);
        Assert.Equal((open, ann.Name), (report!.Reason, report.By));
        Assert.Empty(await reports.OpenAmongAsync([post], Viewer.Staff, default));
    }

    [Theory]
    [InlineData("member")]
    [InlineData("moderator")]
    public async Task A_reply_that_was_typed_during_two_merges_is_posted_in_the_last_topic(string role)
    {
        using var ann = await Reader.NewAsync(ring, role);
        var (source, between, target) = (await ring.TopicAsync(), await ring.TopicAsync(), await ring.TopicAsync());
        await ann.Browser.GoAsync($"/t/{source}");
        await Reader.AdminAsync(ring, $"POST topics/{source}/move", new { to = between });
        await Reader.AdminAsync(ring, $"POST topics/{between}/move", new { to = target });
        await ann.Browser.SendAsync("#reply", ("Body", "Typed meanwhile"));
        Assert.Equal("Typed meanwhile", (string?)(await ann.ItemsAsync($"topics/{target}/posts"))[^1]["body"]);
        await ann.BecomeAsync("member");
    }

    [Fact]
    public async Task A_reply_to_a_moved_post_follows_it_and_gets_more_readers_only_when_it_is_sent_again()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var (source, target) = (await bob.OpenAsync(await Reader.ChannelAsync(ring, "members")), await ring.TopicAsync());
        var post = await bob.PostAsync(source);
        await ann.Browser.GoAsync($"/t/{source}?reply={post}");
        await Reader.AdminAsync(
            ring,
            $"POST topics/{source}/move",
            new
            {
                posts = new[] { post },
                to = target,
                allowMoreReaders = true,
            }
        );

        var page = await ann.Browser.SendAsync("#reply", ("Body", "For members"));
        Assert.Contains("more readers", page.QuerySelector("#reply .notice")!.TextContent);
        Assert.Equal(2, (await ann.ItemsAsync($"topics/{target}/posts")).Count);
        await ann.Browser.SendAsync("#reply", ("Body", page.QuerySelector("#reply textarea")!.TextContent));
        var posts = await ann.ItemsAsync($"topics/{target}/posts");
        Assert.Equal(("For members", (Guid)posts[1]["id"]!), ((string?)posts[2]["body"], (Guid)posts[2]["inReplyTo"]!));
    }
}
