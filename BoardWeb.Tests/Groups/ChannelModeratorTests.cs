using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Groups;

/// <summary>Moderators of single channels.</summary>
[Trait("Run", "slow")]
public sealed class ChannelModeratorTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private const string Hide = "{'hidden':true}";

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Their_queue_has_only_the_held_posts_and_reports_of_others_in_their_channels(string engine)
    {
        var ring = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var (own, other, word) = (await ring.ChannelWithAsync(), await ring.ChannelWithAsync(), $"w{PageTests.Unique()}");
        var (here, there) = (await ring.TopicInAsync(await ring.ChannelWithAsync($"'parent':'{own}'")), await ring.TopicInAsync(other));
        await ring.AdminAsync("PUT words", $"{{'word':'{word}','effect':'wait'}}");
        Guid[] held = [await bob.PostAsync(here, word), await bob.PostAsync(there, word), await ann.PostAsync(here, word)];
        await ring.AdminAsync($"DELETE words?word={word}");
        Guid[] posts = [await bob.PostAsync(here), await bob.PostAsync(there), await ann.PostAsync(here)];
        var reports = new List<Guid>();
        foreach (var post in posts)
            reports.Add((Guid)(await ring.AdminAsync($"POST posts/{post}/reports", "{'reason':'Rude'}"))["id"]!);
        await ann.Api.ExpectAsync(403, "GET waiting");
        await NameAsync(ring, own, $"'people':['{ann.Name}']");

        var waiting = Assert.Single(await ann.ItemsAsync("waiting"));
        Assert.Equal((held[0], (string?)null), ((Guid)waiting["id"]!, (string?)waiting["word"]));
        Assert.Equal(reports[0], (Guid)Assert.Single(await ann.ItemsAsync("reports"))["id"]!);
        var page = await ann.Browser.GoAsync("/moderation");
        Assert.Equal([$"p-{held[0]}", $"p-{posts[0]}"], page.QuerySelectorAll("article.post").Select(p => p.Id!).Order());
        await Wait.UntilAsync(
            async () => (await ann.Browser.GoAsync("/")).QuerySelector("#queue .count")?.FirstChild?.TextContent == "2",
            "the number counts only these"
        );
        await ann.Api.ExpectAsync(200, $"GET posts/{held[0]}");
        await ann.Api.ExpectAsync(404, $"GET posts/{held[1]}");
        foreach (var i in Enumerable.Range(1, 2))
        {
            await ann.Api.ExpectAsync(404, $"POST waiting/{held[i]}/approve", "{}");
            await ann.Api.ExpectAsync(404, $"POST reports/{reports[i]}/handled", "{}");
            await ann.Api.ExpectAsync(422, "POST decisions", $"{{'action':'close','ids':['{posts[i]}']}}");
            await ring.AdminAsync("POST decisions", $"{{'action':'delete','ids':['{held[i]}','{posts[i]}']}}");
        }
        await ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'remove-authors','ids':['{posts[0]}']}}");
        await ann.Api.ExpectAsync(403, "GET decisions");
        await ann.Api.ExpectAsync(403, "GET words");

        await ann.CallAsync($"POST waiting/{held[0]}/approve", new { });
        await ann.CallAsync("POST decisions", new { action = "delete", ids = posts[..1] });
        Assert.Empty(await ann.ItemsAsync("waiting"));
        Assert.Empty(await ann.ItemsAsync("reports"));
        await ann.Browser.GoAsync($"/p/{posts[0]}");
        await ann.Browser.SendAsync("#restore");
        Assert.Equal("A reply", (string?)(await bob.CallAsync($"GET posts/{posts[0]}"))["body"]);
    }

    [Fact]
    public async Task They_change_only_topics_of_their_channels_and_move_only_between_these()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        var (own, other) = (await mariaDb.ChannelWithAsync(), await mariaDb.ChannelWithAsync());
        var below = await mariaDb.ChannelWithAsync($"'parent':'{own}'");
        var closed = await mariaDb.ChannelWithAsync($"'parent':'{own}','audience':'moderators'");
        var (here, there) = (await mariaDb.TopicInAsync(own), await mariaDb.TopicInAsync(other));
        var (inClosed, forStaff) = (await mariaDb.TopicInAsync(closed), await mariaDb.TopicInAsync(own));
        await mariaDb.AdminAsync($"PATCH topics/{forStaff}", "{'audience':'moderators'}");
        await NameAsync(mariaDb, own, $"'people':['{ann.Name}']");

        await ann.Api.ExpectAsync(403, $"PATCH topics/{there}", Hide);
        await ann.Api.ExpectAsync(404, $"GET topics/{inClosed}");
        await ann.Api.ExpectAsync(404, $"GET topics/{forStaff}");
        await ann.Api.ExpectAsync(403, $"PATCH topics/{here}", $"{{'channel':'{other}'}}");
        await ann.Api.ExpectAsync(403, $"PATCH topics/{here}", "{'audience':'members'}");
        await ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'move','ids':['{here}'],'channel':'{other}'}}");
        await ann.Api.ExpectAsync(403, $"POST topics/{here}/move", $"{{'to':'{there}'}}");
        await ann.Api.ExpectAsync(403, $"POST topics/{there}/move", $"{{'to':'{here}'}}");
        await ann.Api.ExpectAsync(403, $"PATCH channels/{own}", "{'title':'Mine'}");

        var form = await ann.Browser.GoAsync($"/t/{here}/settings");
        Assert.Equal([own, $"{own} › {below}"], form.QuerySelectorAll("#channel option").Select(option => option.TextContent));
        await ann.Browser.SendAsync("#lock");
        await ann.CallAsync($"PATCH topics/{here}", new { channel = below, hidden = true });
        await ann.PostAsync(here);
        Assert.Equal(2, (await ann.Browser.GoAsync($"/t/{here}")).QuerySelectorAll("h1 .badge").Length);
        using var guest = mariaDb.A.Client();
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync($"/t/{here}")).StatusCode);
    }

    [Fact, Trait("Run", "all")]
    public async Task They_neither_read_nor_restore_what_was_deleted_while_the_topic_was_closed_to_them()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        using var admin = await Reader.NewAsync(mariaDb, Roles.Administrator);
        var (own, word) = (await mariaDb.ChannelWithAsync(), $"w{PageTests.Unique()}");
        var topic = await mariaDb.TopicInAsync(await mariaDb.ChannelWithAsync("'audience':'moderators'"));
        await NameAsync(mariaDb, own, $"'people':['{ann.Name}']");
        var secret = await admin.PostAsync(topic, word);
        await admin.CallAsync("POST decisions", new { action = "delete", ids = new[] { secret } });
        await admin.CallAsync($"PATCH topics/{topic}", new { channel = own, hidden = true });
        var later = await admin.PostAsync(topic, "Written while hidden");
        await ann.CallAsync("POST decisions", new { action = "delete", ids = new[] { later } });

        Assert.Contains("Written while hidden", await HistoryAsync(later));
        Assert.DoesNotContain(word, await HistoryAsync(secret));
        Assert.False(await ann.SeesAsync($"/p/{secret}", "#restore"));
        Assert.True(await ann.SeesAsync($"/p/{later}", "#restore"));
        await ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'restore','ids':['{secret}'],'allowMoreReaders':true}}");
        await ann.CallAsync("POST decisions", new { action = "restore", ids = new[] { later } });

        async Task<string> HistoryAsync(Guid post) =>
            (await ann.Browser.GoAsync($"/p/{post}?old=1&change={post}")).QuerySelector("#history")!.TextContent;
    }

    [Fact, Trait("Run", "all")]
    public async Task The_right_needs_the_scope_and_ends_with_the_group_a_ban_or_read_only()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        var (group, slug) = (await mariaDb.GroupAsync(ann), await mariaDb.ChannelWithAsync());
        var topic = await mariaDb.TopicInAsync(slug);
        await mariaDb.AdminAsync($"PATCH topics/{topic}", Hide);
        await NameAsync(mariaDb, slug, $"'groups':['{group.Name}']");
        var token = await mariaDb.AdminAsync("POST tokens", $"{{'account':'{ann.Name}','scopes':['read','write']}}");
        using var limited = mariaDb.A.Client((string)token["token"]!);
        await limited.ExpectAsync(404, $"GET topics/{topic}");

        foreach (var what in "read-only ban".Split(' '))
        {
            await ann.Api.ExpectAsync(200, $"GET topics/{topic}");
            await Reader.AdminAsync(mariaDb, $"PUT accounts/{ann.Account.Id}/{what}", new { until = DateTimeOffset.UtcNow.AddDays(1) });
            await ann.Api.ExpectAsync(404, $"GET topics/{topic}");
            await mariaDb.AdminAsync($"PUT accounts/{ann.Account.Id}/{what}", "{'until':null}");
        }
        await mariaDb.B.StepAsync();
        using var stream = await ann.ListenAsync($"/t/{topic}/live");
        await mariaDb.ChangeAsync(group, "remove", ann);
        await ann.Api.ExpectAsync(404, $"GET topics/{topic}");
        await stream.NextAsync("reload");
        ann.Browser.MoveTo(mariaDb.B.Url);
        await ann.Browser.GoAsync($"/t/{topic}");
        Assert.Equal(HttpStatusCode.NotFound, ann.Browser.Status);
    }

    [Fact]
    public async Task Naming_asks_first_and_each_row_of_the_settings_changes_only_its_own_fields()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        using var admin = await Reader.NewAsync(mariaDb, Roles.Administrator);
        var (slug, closed) = (await mariaDb.ChannelWithAsync(), await mariaDb.ChannelWithAsync("'audience':'people'"));
        var named = $"'moderators':{{'people':['{ann.Name}']}}";
        Assert.Contains("allowMoreReaders", await admin.Api.ExpectAsync(422, $"PATCH channels/{slug}", $"{{{named}}}"));
        Assert.Contains(ann.Name, await admin.Api.ExpectAsync(422, $"PATCH channels/{closed}", $"{{{named},'allowMoreReaders':true}}"));

        var browser = admin.Browser;
        await browser.GoAsync("/admin/channels");
        await browser.SendAsync($"form[action='/c/{slug}/settings']");
        await browser.GoAsync($"/c/{slug}/settings");
        await browser.SendAsync("#texts", ("Description", "Boats"));
        var refused = await browser.SendAsync("#moderators", ("ModeratorsPeople", "Nobody at all"));
        Assert.Equal("Nobody at all", refused.QuerySelector("details[open] [name=ModeratorsPeople]")!.GetAttribute("value"));
        await browser.SendAsync("#moderators", ("ModeratorsPeople", ann.Name));
        Assert.False((bool)(await ItemAsync(ann))["moderators"]!["allowed"]!);
        await browser.SendAsync("#more-readers", ("AllowMoreReaders", "true"));
        var item = await ItemAsync(ann);
        Assert.Equal("""{"people":[],"groups":[],"allowed":true}""", item["moderators"]!.ToJsonString());
        Assert.Equal(("Boats", true), ((string)item["description"]!, (bool)item["archived"]!));
        Assert.Contains(ann.Name, (await browser.GoAsync("/admin/channels")).QuerySelector("#channels")!.TextContent);

        async Task<JsonNode> ItemAsync(Reader reader) => (await reader.ItemsAsync("channels")).Single(c => (string?)c["slug"] == slug);
    }

    [Fact, Trait("Run", "all")]
    public async Task Only_administrators_bring_people_into_a_group_that_moderates()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        using var bob = await Reader.NewAsync(mariaDb);
        using var admin = await Reader.NewAsync(mariaDb, Roles.Administrator);
        var (group, slug) = (await mariaDb.GroupAsync(ann), await mariaDb.ChannelWithAsync());
        var (named, change) = ($"'groups':['{group.Name}']", $"PATCH groups/{group.Id}");
        await mariaDb.AdminAsync(change, "{'joining':'open'}");
        await admin.Api.ExpectAsync(422, $"PATCH channels/{slug}", $"{{'moderators':{{{named}}},'allowMoreReaders':true}}");
        await mariaDb.AdminAsync(change, "{'joining':'request'}");
        await mariaDb.AdminAsync($"{change}/owners", $"{{'add':['{ann.Name}']}}");
        await NameAsync(mariaDb, slug, named);

        Assert.Contains(slug, await admin.Api.ExpectAsync(422, change, "{'joining':'open','allowMoreReaders':true}"));
        await ann.Api.ExpectAsync(403, $"{change}/members", $"{{'add':['{bob.Name}']}}");
        var account = await mariaDb.A.Service<AccountReader>().FindAsync(admin.Account.Id, default);
        var user = Identity.Of(account!, "test", DateTimeOffset.UtcNow);
        var (outcome, _) = await mariaDb.A.Service<InvitationWriter>().CreateAsync(user, new("", 1, Group: group.Id), default);
        Assert.Contains(slug, outcome.Refusal!.Reason);
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines)), Trait("Run", "all")]
    public async Task What_was_held_or_reported_before_a_move_stays_with_the_moderators_of_the_board(string engine)
    {
        var ring = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        using var admin = await Reader.NewAsync(ring, Roles.Administrator);
        var (own, word) = (await ring.ChannelWithAsync(), $"w{PageTests.Unique()}");
        var topic = await ring.TopicInAsync(await ring.ChannelWithAsync($"'audience':'people','people':['{bob.Name}']"));
        await NameAsync(ring, own, $"'people':['{ann.Name}']");
        var reported = await bob.PostAsync(topic);
        var report = (Guid)(await admin.CallAsync($"POST posts/{reported}/reports", new { reason = "Rude" }))["id"]!;
        await ring.AdminAsync("PUT words", $"{{'word':'{word}','effect':'wait'}}");
        var secret = await bob.PostAsync(topic, word);
        var merge = $"{{'to':'{await ring.TopicInAsync(own)}','allowMoreReaders':true}}";
        Assert.Contains("rejected", await admin.Api.ExpectAsync(422, $"POST topics/{topic}/move", merge));
        await admin.CallAsync($"PATCH topics/{topic}", new { channel = own, allowMoreReaders = true });
        var later = await bob.PostAsync(topic, $"{word} again");
        await ring.AdminAsync($"DELETE words?word={word}");

        Assert.Equal(later, (Guid)Assert.Single(await ann.ItemsAsync("waiting"))["id"]!);
        Assert.Empty(await ann.ItemsAsync("reports"));
        Assert.False(await ann.SeesAsync($"/t/{topic}", $"#p-{secret}"));
        await ann.Api.ExpectAsync(404, $"GET posts/{secret}");
        await ann.Api.ExpectAsync(404, $"POST reports/{report}/handled", "{}");
        await admin.CallAsync($"POST waiting/{secret}/reject", new { });
        await ann.Api.ExpectAsync(404, $"GET posts/{secret}");
        await admin.CallAsync("POST decisions", new { action = "delete", ids = new[] { later, reported } });
    }

    [Fact, Trait("Run", "all")]
    public async Task Moving_a_hidden_topic_to_them_asks_and_their_own_one_stays_as_others_decided()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        using var admin = await Reader.NewAsync(mariaDb, Roles.Administrator);
        var own = await mariaDb.ChannelWithAsync();
        var (topic, other) = (await ann.OpenAsync(await mariaDb.ChannelWithAsync()), await mariaDb.TopicInAsync(own));
        await NameAsync(mariaDb, own, $"'people':['{ann.Name}']");
        await admin.CallAsync($"PATCH topics/{topic}", new { hidden = true, locked = true });
        var move = $"'action':'move','ids':['{topic}'],'channel':'{own}'";
        Assert.Contains("allowMoreReaders", await admin.Api.ExpectAsync(422, "POST decisions", $"{{{move}}}"));
        await admin.Api.ExpectAsync(200, "POST decisions", $"{{{move},'allowMoreReaders':true}}");

        await ann.Api.ExpectAsync(403, $"PATCH topics/{topic}", "{'hidden':false}");
        await ann.Api.ExpectAsync(422, "POST decisions", $"{{'action':'unlock','ids':['{topic}']}}");
        await ann.Api.ExpectAsync(403, $"POST topics/{topic}/move", $"{{'to':'{other}','allowMoreReaders':true}}");
        await admin.CallAsync(
            $"PATCH topics/{topic}",
            new
            {
                hidden = false,
                locked = false,
                allowMoreReaders = true,
            }
        );
        await ann.CallAsync($"PATCH topics/{topic}", new { locked = true });
        await ann.CallAsync($"PATCH topics/{topic}", new { locked = false });
    }

    [Fact, Trait("Run", "all")]
    public async Task Other_members_do_not_wait_for_the_feed_after_a_decision()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        var account = await mariaDb.A.Service<AccountReader>().FindAsync(ann.Account.Id, default);
        await mariaDb.AdminAsync($"PATCH topics/{await mariaDb.TopicInAsync(await mariaDb.ChannelWithAsync())}", Hide);
        var user = Identity.Of(account!, "test", DateTimeOffset.UtcNow);
        Assert.True(mariaDb.A.Service<IChannelModerators>().AddToAsync(user, default).AsTask().IsCompletedSuccessfully);
    }

    private static async Task NameAsync(StageOn stage, string channel, string who)
    {
        await stage.AdminAsync($"PATCH channels/{channel}", $"{{'moderators':{{{who}}},'allowMoreReaders':true}}");
        await stage.A.StepAsync();
    }
}
