using System.Net;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>How private messages reach people, and how people get away from them.</summary>
[Trait("Run", "slow")]
public sealed class MessageTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_message_to_all_moderators_notifies_them_and_counts_on_the_shield_until_it_is_read(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var moderator = await Reader.NewAsync(stage, "moderator");
        using var ann = await Reader.NewAsync(stage);
        using var bob = await Reader.NewAsync(stage);
        var before = await ShieldAsync();
        var talk = (Guid)
            (
                await ann.CallAsync(
                    "POST conversations",
                    new
                    {
                        moderators = true,
                        title = "Help",
                        body = "Please",
                    }
                )
            )["id"]!;
        Assert.Equal([("moderators", talk)], await moderator.NewsAsync());
        Assert.Empty(await bob.NewsAsync());
        Assert.Equal(before + 1, await ShieldAsync());
        Assert.True(await moderator.SeesAsync("/moderation", $"#messages a[href^='/t/{talk}']"));

        await moderator.CallAsync($"PUT topics/{talk}/read", new { upTo = await moderator.FirstUnreadAsync(talk) });
        Assert.Empty(await moderator.NewsAsync());
        Assert.Equal(before, await ShieldAsync());
        await ann.PostAsync(talk);
        Assert.Equal([("topic", talk)], await moderator.NewsAsync());

        await moderator.CallAsync($"PUT blocks/{ann.Account.Id}");
        Assert.Empty(await moderator.NewsAsync());
        Assert.Equal(before + 1, await ShieldAsync());
        await moderator.CallAsync($"DELETE blocks/{ann.Account.Id}");
        await moderator.BecomeAsync("member");
        Assert.Empty(await moderator.NewsAsync());

        async Task<int> ShieldAsync() =>
            int.Parse((await moderator.Browser.GoAsync("/")).QuerySelector("#queue .count")!.FirstChild!.TextContent);
    }

    [Fact]
    public async Task An_unknown_recipient_is_named_without_advice_for_the_search()
    {
        using var ann = await Reader.NewAsync(ring);
        await ann.Browser.GoAsync("/new-message");
        var page = await ann.Browser.SendAsync("main form", ("To", "nobody99"), ("Title", "Hello"), ("Body", "Hello"));
        Assert.Contains("There is no person named “nobody99”.", page.QuerySelectorAll(".fault").Select(fault => fault.TextContent));
    }

    [Fact]
    public async Task The_list_tells_a_first_message_from_being_added_and_has_faces_and_current_excerpts()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        using var cyd = await Reader.NewAsync(ring);
        var talk = await bob.WriteToAsync(ann);
        Assert.Equal($"{bob.Name} sent you a private message", (await LatestAsync(ann)).Text);
        await ann.AddAsync(talk, cyd);
        var added = await LatestAsync(cyd);
        Assert.Equal((ann.Name, $"{ann.Name} added you to a private conversation"), (added.Face, added.Text));

        var post = await bob.PostAsync(talk, "> Who won?\n\n**Ida** `<b>` ||Rosebud||");
        var news = await LatestAsync(ann);
        Assert.Equal(bob.Name, news.Face);
        Assert.StartsWith("Ida <b>", news.Excerpt, StringComparison.Ordinal);
        Assert.DoesNotContain("Rosebud", news.Excerpt, StringComparison.Ordinal);
        Assert.Equal(news, await LatestAsync(ann)); // without a new read mark, this page stays in the cache
        await bob.CallAsync($"PUT posts/{post}", new { body = "Nobody" });
        Assert.Equal("Nobody", (await LatestAsync(ann)).Excerpt);
        await bob.CallAsync($"DELETE posts/{post}");
        Assert.NotEqual("Nobody", (await LatestAsync(ann)).Excerpt);

        static async Task<(string? Face, string Text, string? Excerpt)> LatestAsync(Reader reader)
        {
            var row = (await reader.Browser.GoAsync("/notifications")).QuerySelector(".notified li")!;
            var face = row.QuerySelector(".avatar")!.GetAttribute("title");
            return (face, row.QuerySelector(".title")!.TextContent, row.QuerySelector(".excerpt")?.TextContent);
        }
    }

    [Fact]
    public async Task Somebody_who_has_left_a_conversation_is_asked_once_and_returns_only_if_they_agree()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var talk = await bob.WriteToAsync(ann);
        await ann.CallAsync($"DELETE conversations/{talk}/people");
        Assert.Equal(HttpStatusCode.NotFound, (await ann.Api.PostAsync($"/api/v1/conversations/{talk}/rejoin", null)).StatusCode);

        for (var i = 0; i < 2; i++)
            Assert.Equal(ann.Name, (string?)(await bob.AddAsync(talk, ann))["invited"]![0]);
        await bob.PostAsync(talk, $"Come back, @{ann.Name}");
        Assert.Equal([("invited", talk)], await ann.NewsAsync());
        Assert.Empty(await ann.ConversationsAsync());
        Assert.Equal(HttpStatusCode.NotFound, (await ann.Api.GetAsync($"/api/v1/topics/{talk}/posts")).StatusCode);
        Assert.True(await bob.SeesAsync($"/t/{talk}", "#invited"));

        await ann.Browser.GoAsync("/notifications");
        Assert.Contains(bob.Name, (await ann.Browser.FollowAsync(".notified a")).QuerySelector("#rejoin")!.TextContent);
        Assert.Contains("Come back", (await ann.Browser.SendAsync("#rejoin")).QuerySelector("#posts")!.TextContent);
        Assert.Equal([talk], await ann.ConversationsAsync());
    }

    [Fact]
    public async Task A_message_in_an_old_conversation_notifies_also_after_many_later_choices()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var talk = await bob.WriteToAsync(ann);
        await ann.SeeNotificationsAsync();
        var rows = Enumerable
            .Range(0, NotificationReader.MaxFollowed)
            .Select(_ => $"(0x{Guid.CreateVersion7():N}, 4853, 0x{ann.Account.Id:N}, 0x{Guid.CreateVersion7():N}, 'follow')");
        await ring.SqlAsync(c => c.Execute($"INSERT INTO attention VALUES {string.Join(',', rows)}"));
        Assert.Empty(await ann.NewsAsync());
        await bob.PostAsync(talk);
        Assert.Equal([("topic", talk)], await ann.NewsAsync());
    }

    [Fact]
    public async Task Every_open_page_gets_the_number_of_notifications_from_another_node()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        using var header = await ann.ListenAsync("/header/live");
        using var list = await ann.ListenAsync("/live");
        using var topic = await ann.ListenAsync($"/t/{await ring.TopicAsync()}/live");
        await ExpectAsync("0");
        await bob.WriteToAsync(ann);
        await ExpectAsync("1");
        await ann.SeeNotificationsAsync();
        await ExpectAsync("0");

        async Task ExpectAsync(string number)
        {
            foreach (var stream in new[] { header, list, topic })
                Assert.Equal(number, (await stream.NextAsync("bell").WithJobAsync("header numbers", ring.A, ring.B)).Data);
        }
    }
}
