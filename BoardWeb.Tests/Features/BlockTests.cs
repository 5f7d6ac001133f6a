using System.Net;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class BlockTests(MariaDbStage ring, MySqlStage mysql)
{
    [Fact]
    public async Task Forms_block_a_person_whose_posts_are_folded_only_for_the_blocker_on_every_node()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        using var carl = await Reader.NewAsync(ring);
        var topic = await ring.TopicAsync();
        var folded = $"#p-{await bob.PostAsync(topic, "An insult")} details.ignored:not([open]) .prose";
        await ann.Browser.GoAsync($"/u/{bob.Account.Id}");
        Assert.NotNull((await ann.Browser.SendAsync("#block")).QuerySelector("#unblock"));

        var row = (await ann.Browser.GoAsync("/")).GetElementById($"t-{topic}")!.OuterHtml;
        Assert.DoesNotContain("insult", row);
        Assert.DoesNotContain(bob.Name, row);
        Assert.Contains("insult", (await carl.Browser.GoAsync("/")).GetElementById($"t-{topic}")!.TextContent);
        // Twice, because members share the page that the first of them has caused.
        for (var i = 0; i < 2; i++)
        {
            Assert.True(await ann.SeesAsync($"/t/{topic}", folded));
            Assert.False(await carl.SeesAsync($"/t/{topic}", ".ignored"));
            Assert.False(await bob.SeesAsync($"/t/{topic}", ".ignored"));
        }
        using (var stream = await ann.ListenAsync($"/t/{topic}/live"))
        {
            await stream.NextAsync("ping");
            await bob.PostAsync(topic);
            Assert.Contains("folded ignored", (await stream.NextAsync("post")).Data);
        }

        ann.Browser.MoveTo(ring.B.Url);
        Assert.True(await ann.SeesAsync($"/t/{topic}", folded));
        Assert.Equal(bob.Name, (await ann.Browser.GoAsync("/account/blocks")).QuerySelector(".blocks .title")!.TextContent);
        await ann.Browser.SendAsync("#unblock", ("person", $"{bob.Account.Id}"));
        Assert.False(await ann.SeesAsync($"/t/{topic}", ".ignored"));
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Replies_mentions_and_reactions_of_a_blocked_person_are_silent_and_hide_no_others(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await Reader.NewAsync(stage);
        using var bob = await Reader.NewAsync(stage);
        using var carl = await Reader.NewAsync(stage);
        var topic = await ann.OpenAsync("general");
        var post = await ann.PostAsync(topic);
        await ann.CallAsync($"PUT blocks/{bob.Account.Id}");

        await bob.PostAsync(topic, inReplyTo: post);
        await bob.OpenAsync("general", $"Hello @{ann.Name}");
        await bob.CallAsync($"PUT posts/{post}/reactions/like");
        Assert.Empty(await ann.NewsAsync());
        Assert.Null(await ann.FirstUnreadAsync(topic));
        Assert.False(await ann.SeesAsync("/", "[data-unread=topics] .number"));

        await carl.CallAsync($"PUT posts/{post}/reactions/like");
        var wanted = await carl.PostAsync(topic);
        await bob.PostAsync(topic);
        Assert.Equal([("topic", topic), ("reaction", topic)], await ann.NewsAsync());
        var items = await ann.ItemsAsync("notifications");
        Assert.Equal((wanted, 1, carl.Name), ((Guid)items[0]["post"]!, (int)items[0]["posts"]!, (string?)items[1]["by"]));
        Assert.Equal(wanted, await ann.FirstUnreadAsync(topic));
    }

    [Fact]
    public async Task No_conversation_of_a_blocked_person_arrives_and_they_are_not_told()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        using var carl = await Reader.NewAsync(ring);
        var (old, group) = (await ann.WriteToAsync(bob), await bob.WriteToAsync(ann, carl));
        await ann.CallAsync($"PUT topics/{group}/read", new { upTo = await ann.FirstUnreadAsync(group) });
        await ann.CallAsync($"PUT blocks/{bob.Account.Id}");

        var (direct, withOthers, added) = (await bob.WriteToAsync(ann), await bob.WriteToAsync(ann, carl), await bob.WriteToAsync(carl));
        await bob.AddAsync(added, ann);
        await bob.PostAsync(old);
        await bob.PostAsync(group);
        await carl.PostAsync(withOthers, $"Hello @{ann.Name}");
        await carl.PostAsync(added);
        Assert.Empty(await ann.NewsAsync());
        Assert.Equal([group], await ann.ConversationsAsync());
        Assert.False(await ann.SeesAsync("/", "[data-unread=messages]"));
        Assert.Contains(ann.Name, (await bob.Browser.GoAsync($"/t/{direct}")).QuerySelector(".participants")!.TextContent);

        await carl.PostAsync(group);
        Assert.Equal([("topic", group)], await ann.NewsAsync());
        await ann.CallAsync($"DELETE conversations/{group}/people");
        await bob.AddAsync(group, ann);
        Assert.Empty(await ann.NewsAsync());

        await ann.CallAsync($"DELETE blocks/{bob.Account.Id}");
        Assert.Equal(new[] { old, direct, withOthers, added }.Order(), (await ann.ConversationsAsync()).Order());
    }

    [Fact]
    public async Task A_moderator_cannot_be_blocked_and_an_earlier_block_rests_while_they_moderate()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        await ann.CallAsync($"PUT blocks/{bob.Account.Id}");
        var talk = await bob.WriteToAsync(ann);
        await bob.BecomeAsync("moderator");
        Assert.Equal([("private", talk)], await ann.NewsAsync());
        Assert.False((bool)Assert.Single(await ann.ItemsAsync("blocks"))["active"]!);
        await ann.CallAsync($"DELETE blocks/{bob.Account.Id}");
        foreach (var (id, status) in new[] { (bob.Account.Id, 409), (ann.Account.Id, 409), (Guid.CreateVersion7(), 404) })
            Assert.Equal((HttpStatusCode)status, (await ann.Api.PutAsync($"/api/v1/blocks/{id}", null)).StatusCode);
        await bob.BecomeAsync("member");
    }

    [Fact]
    public async Task After_a_partition_a_block_covers_what_the_other_side_sent_and_the_later_choice_counts()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        await bob.WriteToAsync(ann);
        Assert.Single(await ann.NewsAsync());
        await ArriveAsync(4854, true, TimeSpan.FromMinutes(1));
        Assert.Empty(await ann.NewsAsync());
        await ArriveAsync(4855, false, TimeSpan.FromMinutes(2));
        Assert.Empty(await ann.ConversationsAsync());
        await ArriveAsync(4856, false, TimeSpan.Zero);
        Assert.Single(await ann.NewsAsync());

        async Task ArriveAsync(int origin, bool blocked, TimeSpan age)
        {
            var row = $"0x{Guid.CreateVersion7(DateTimeOffset.UtcNow - age):N}, {origin}, 0x{ann.Account.Id:N}, 0x{bob.Account.Id:N}";
            await ring.SqlAsync(c => c.Execute($"INSERT INTO account_block VALUES ({row}, {blocked})"));
            await ring.StepAsync();
        }
    }
}
