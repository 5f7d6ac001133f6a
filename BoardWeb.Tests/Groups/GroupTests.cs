using System.Net;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Groups;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Groups.GroupCalls;

namespace Connect.BoardWeb.Tests.Groups;

[Trait("Run", "slow")]
public sealed class GroupTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Somebody_who_is_removed_loses_the_channels_of_the_group_also_on_open_pages_of_another_node(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await Reader.NewAsync(stage);
        var group = await stage.GroupAsync(ann);
        var below = await stage.ChannelWithAsync($"'parent':'{await stage.ChannelWithAsync(Only(group))}'");
        var word = $"secret{PageTests.Unique()}";
        var topic = await stage.TopicInAsync(below, $"{word} @{group.Name}");
        Assert.Equal([("mention", topic)], await ann.NewsAsync());
        await Wait.UntilAsync(async () => (await ann.ItemsAsync($"search?q={word}")).Count == 1, "the search finds it");
        ann.Browser.MoveTo(stage.B.Url);
        Assert.True(await ann.SeesAsync("/", $"a[href^='/t/{topic}']"));
        using var open = await ann.ListenAsync($"/t/{topic}/live");
        using var list = await ann.ListenAsync("/live");
        await Task.WhenAll(open.NextAsync("ping"), list.NextAsync("ping"));

        await stage.ChangeAsync(group, "remove", ann);

        // Nothing else is written, and only the removal can make a list load itself again.
        Assert.Equal("hidden", (await open.NextAsync("reload")).Data);
        Assert.StartsWith("repaired", (await list.NextAsync("reload")).Data, StringComparison.Ordinal);
        foreach (var page in new[] { "/", "/unread", "/channels", "/notifications", $"/search?q={word}" })
            Assert.False(await ann.SeesAsync(page, $"a[href*='{topic}'], a[href='/c/{below}']"), page);
        await ann.Api.ExpectAsync(404, $"GET topics/{topic}/posts");
        await ann.Api.ExpectAsync(404, $"POST topics/{topic}/posts", "{'body':'Still here'}");
        Assert.Empty(await ann.NewsAsync());
    }

    [Fact, Trait("Run", "all")]
    public async Task An_administrator_manages_a_group_with_forms_and_a_member_leaves_it()
    {
        using var admin = await Reader.NewAsync(ring, Roles.Administrator);
        using var ann = await Reader.NewAsync(ring);
        var (browser, name) = (admin.Browser, $"Crew {PageTests.Unique()}");
        await browser.GoAsync("/new-group");
        Assert.Contains("A person has", (await browser.SendAsync("#group", ("Name", ann.Name))).Body!.TextContent);
        await browser.SendAsync("#group", ("Name", name), ("Description", "<b>1</b>"));
        var address = browser.Path;
        var id = address["/g/".Length..];

        var refused = await browser.SendAsync("#members", ("People", $"{ann.Name}\r\nNobody Here"));
        Assert.Contains("Nobody Here", refused.QuerySelector("#members .fault")!.TextContent);
        Assert.Contains(ann.Name, refused.QuerySelector("#people")!.TextContent);
        var filled = await browser.SendAsync("#members", ("People", $"@{ann.Name.ToUpperInvariant()},\r\n{admin.Account.Id}; {ann.Name}"));
        Assert.Equal(2, filled.QuerySelectorAll(".people-list li").Length);
        Assert.Equal("<b>1</b>", filled.QuerySelector(".lead")!.TextContent);
        await browser.SendAsync("#remove", ("People", $"{admin.Account.Id}"));

        var slug = await ring.ChannelWithAsync("'audience':'moderators'");
        await browser.GoAsync($"/c/{slug}/settings");
        await browser.SendAsync("#readers", ("Audience", "people"), ("Groups", id), ("AllowMoreReaders", "true"));
        await browser.GoAsync($"/c/{slug}/settings");
        await browser.SendAsync("main form", ("Title", "Saved again"));
        Assert.True(await ann.SeesAsync(address, $"main a[href='/c/{slug}']"));
        Assert.True(await ann.SeesAsync($"/u/{ann.Account.Id}", $"a[href='{address}']"));

        await browser.GoAsync($"{address}/settings");
        await browser.SendAsync("#delete");
        await ann.Api.ExpectAsync(404, $"GET channels/{slug}/topics");
        await ann.Api.ExpectAsync(404, $"GET groups/{id}");
        await browser.GoAsync($"{address}/settings");
        await browser.SendAsync("#delete");
        await browser.GoAsync($"{address}/settings");
        await browser.SendAsync("#group", ("Name", $"New {name}"));
        await ann.Api.ExpectAsync(200, $"GET channels/{slug}/topics");

        Assert.Contains($"New {name}", (await ann.Browser.GoAsync(address)).QuerySelector("h1")!.TextContent);
        await ann.Browser.SendAsync("#leave");
        await ann.Api.ExpectAsync(404, $"GET channels/{slug}/topics");
        Assert.Contains($"left the group New {name}", (await browser.GoAsync("/moderation/log")).QuerySelector(".log li")!.TextContent);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_mention_of_a_group_notifies_once_and_only_those_who_were_in_it_and_can_read_the_post()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var (group, second) = (await ring.GroupAsync(ann), await ring.GroupAsync(ann));
        var topic = await ring.TopicInAsync("general", $"@{group.Name} and @{second.Name}");
        var post = (await ann.ItemsAsync($"topics/{topic}/posts"))[0];
        Assert.Contains($"href=\"/g/{group.Id}\"", (string)post["html"]!);
        await ring.AdminAsync($"PUT posts/{post["id"]}", $"{{'body':'@{second.Name} and @{group.Name} again'}}");
        await ring.TopicInAsync(await ring.ChannelWithAsync("'audience':'moderators'"), $"@{group.Name}");
        var both = await ring.TopicInAsync("general", $"@{group.Name} and @{ann.Name}");
        Assert.Equal([("mention", both), ("mention", topic)], await ann.NewsAsync());
        Assert.Contains("mentioned your group @g", (string)(await ann.ItemsAsync("notifications"))[1]["text"]!);
        await ann.SeeNotificationsAsync();

        // Only the group itself can mention it, unless an administrator chooses otherwise.
        var plain = await bob.PostAsync(topic, $"@{group.Name}");
        Assert.DoesNotContain("href", (string)(await bob.CallAsync($"GET posts/{plain}"))["html"]!);
        Assert.Empty(await ann.NewsAsync());
        await ring.ChangeAsync(group, "add", bob);
        Assert.Empty(await bob.NewsAsync());

        await ann.CallAsync($"PUT topics/{topic}/attention", new { level = "follow" });
        for (var i = 0; i < GroupMentions.MaxPosts; i++)
            await bob.PostAsync(topic, $"@{group.Name} {i}");
        Assert.Equal(GroupMentions.MaxPosts, (await ann.NewsAsync()).Count);
        Assert.Empty(await bob.NewsAsync());
        Assert.Contains("within an hour", await bob.Api.ExpectAsync(429, $"POST topics/{topic}/posts", $"{{'body':'@{group.Name}'}}"));
        await bob.Api.ExpectAsync(429, $"PUT posts/{await bob.PostAsync(topic)}", $"{{'body':'@{group.Name}'}}");
        await ann.CallAsync($"PUT blocks/{bob.Account.Id}");
        Assert.Empty(await ann.NewsAsync());
    }

    [Fact]
    public async Task Ticks_do_not_count_towards_the_limit_of_mentions_and_other_edits_do()
    {
        using var ann = await Reader.NewAsync(ring);
        var (group, topic, posts) = (await ring.GroupAsync(ann), await ring.TopicInAsync("general"), new List<string>());
        for (var i = 0; i < GroupMentions.MaxPosts; i++)
        {
            var post = (await ring.AdminAsync($"POST topics/{topic}/posts", $"{{'body':'- [ ] @{group.Name} {i}'}}"))["id"];
            posts.Add($"posts/{post}");
            await ring.AdminAsync($"PUT {posts[i]}/shared");
            await ann.CallAsync($"PUT {posts[i]}", new { body = $"- [x] @{group.Name} {i}" });
        }
        await ann.PostAsync(topic, $"@{group.Name}");

        foreach (var post in posts.Skip(1))
            await ann.CallAsync($"PUT {post}", new { body = $"- [x] @{group.Name} soup" });
        await ann.Api.ExpectAsync(429, $"POST topics/{topic}/posts", $"{{'body':'@{group.Name} again'}}");
        await ann.CallAsync($"PUT {posts[0]}", new { body = $"- [ ] @{group.Name} 0" });
    }

    [Fact]
    public async Task A_new_member_sees_no_earlier_versions_and_no_hidden_group_and_a_closed_account_leaves()
    {
        using var ann = await Reader.NewAsync(ring);
        var group = await ring.GroupAsync();
        var slug = await ring.ChannelWithAsync($"'parent':'{await ring.ChannelWithAsync(Only(group))}'");
        var topic = await ring.TopicInAsync(slug);
        var post = (await ring.AdminAsync($"POST topics/{topic}/posts", "{'body':'first'}"))["id"];
        await ring.AdminAsync($"PUT posts/{post}/shared", "{}");
        await EditAsync("unseen");
        await ring.ChangeAsync(group, "add", ann);
        await EditAsync("seen");
        await EditAsync("latest");
        Assert.Equal([null, "seen", "latest"], (await ann.ItemsAsync($"posts/{post}/revisions")).Select(r => (string?)r["body"]));

        await ring.AdminAsync($"PATCH groups/{group.Id}", "{'visibility':'moderators'}");
        await ann.Api.ExpectAsync(200, $"GET topics/{topic}");
        Assert.DoesNotContain($"{group.Id}", await ann.Api.ExpectAsync(200, "GET channels") + await ann.Api.ExpectAsync(200, "GET groups"));
        Assert.False(await ann.SeesAsync($"/u/{ann.Account.Id}", $"a[href='/g/{group.Id}']"));

        await ann.Browser.GoAsync("/account/close");
        await ann.Browser.SendAsync("#close", ("Name", ann.Name), ("Posts", "anonymous"), ("Password", PlainBrowser.Password));
        Assert.Equal(HttpStatusCode.OK, ann.Browser.Status);
        await Wait.UntilAsync(async () => (int)(await ring.AdminAsync($"GET groups/{group.Id}"))["members"]! == 0, "the group is empty");

        Task EditAsync(string body) => ring.AdminAsync($"PUT posts/{post}", $"{{'body':'{body}'}}");
    }

    [Fact]
    public async Task Of_two_groups_that_got_one_name_during_a_partition_the_earlier_keeps_it()
    {
        using var admin = ring.Admin(ring.A);
        var (group, later) = (await ring.GroupAsync(), await ring.GroupAsync());
        await admin.ExpectAsync(409, $"PATCH groups/{later.Id}", $"{{'name':'{group.Name.ToUpperInvariant()}'}}");
        await admin.ExpectAsync(422, "POST groups", "{'name':'a/b'}");
        await ring
            .A.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDecision(next(), later.Id, GroupProperty.Name, group.Name, later.Id, "")]));

        Assert.Equal(group.Name, (string?)(await ring.AdminAsync($"GET groups/{group.Id}"))["name"]);
        Assert.Equal($"{group.Name}~{$"{later.Id}"[^4..]}", (string?)(await ring.AdminAsync($"GET groups/{later.Id}"))["name"]);
        await ring.AdminAsync($"DELETE groups/{group.Id}");
        await admin.ExpectAsync(409, $"PATCH groups/{group.Id}", "{'deleted':false}");
    }

    [Theory]
    [InlineData("Ann Lee, Bob")]
    [InlineData("Ann Lee\nBob\n")]
    [InlineData("\uFEFFAnn Lee\r\n\r\nBob\r\n")]
    [InlineData("\"Ann Lee\";\"Bob\"")]
    [InlineData(" @\"Ann\u00A0Lee\"\t@Bob ")]
    public void A_list_of_people_can_be_pasted_from_anywhere(string text) => Assert.Equal(["Ann Lee", "Bob"], PeopleList.Split(text));
}
