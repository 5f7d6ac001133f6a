using System.Net;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Groups;

/// <summary>What moderators of a channel cannot bring about on any path.</summary>
[Trait("Run", "slow")]
public sealed class ChannelModeratorLimitTests(MariaDbStage stage) : IAsyncLifetime
{
    private const string Allow = "'allowMoreReaders':true";

    private Reader _ann = null!;
    private string _own = "";

    public async ValueTask InitializeAsync()
    {
        _ann = await Reader.NewAsync(stage);
        _own = await stage.ChannelWithAsync();
        await stage.AdminAsync($"PATCH channels/{_own}", $"{{'moderators':{{'people':['{_ann.Name}']}},{Allow}}}");
        await stage.A.StepAsync();
    }

    public ValueTask DisposeAsync()
    {
        _ann.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_report_about_them_stays_open_whatever_they_do_with_its_post_and_topic()
    {
        using var bob = await Reader.NewAsync(stage);
        var topic = await stage.TopicInAsync(_own);
        var post = await _ann.PostAsync(topic);
        var (aboutAnn, aboutBob) = (await ReportAsync(post), await ReportAsync(await bob.PostAsync(topic)));

        await _ann.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        await _ann.CallAsync($"PATCH topics/{topic}", new { hidden = false, allowMoreReaders = true });
        foreach (var action in "hide show".Split(' '))
            await _ann.Api.ExpectAsync(200, "POST decisions", $"{{'action':'{action}','ids':['{topic}']}}");
        await _ann.CallAsync($"DELETE posts/{post}");
        await _ann.CallAsync($"POST posts/{post}/restore", new { });
        await _ann.CallAsync($"POST topics/{topic}/move", new { to = await stage.TopicInAsync(_own) });

        Assert.Empty(await _ann.ItemsAsync("reports"));
        Assert.Null(await FindAsync(aboutBob));
        await CloseAsync(aboutAnn);
    }

    [Fact]
    public async Task A_report_about_their_words_in_the_post_of_somebody_else_is_about_them()
    {
        using var bob = await Reader.NewAsync(stage);
        var topic = await stage.TopicInAsync(_own);
        var (kept, replaced, asked) = (await bob.PostAsync(topic), await bob.PostAsync(topic), await bob.PostAsync(topic));
        await bob.Api.ExpectAsync(200, $"PUT posts/{kept}/shared");
        await _ann.Api.ExpectAsync(200, $"PUT posts/{kept}", "{'body':'You fool'}");
        await bob.Api.ExpectAsync(200, $"PUT posts/{kept}", "{'body':'You fool and more'}");
        await _ann.Api.ExpectAsync(200, $"PUT posts/{replaced}", "{'body':'You fool'}");
        await bob.Api.ExpectAsync(200, $"PUT posts/{replaced}", "{'body':'Cheap pills'}");
        await _ann.Api.ExpectAsync(200, $"PUT posts/{asked}/poll", "{'question':'Who is a fool?','choices':['Bob','Cem']}");
        var (aboutText, aboutPoll, aboutBob) = (await ReportAsync(kept), await ReportAsync(asked), await ReportAsync(replaced));
        await _ann.Api.ExpectAsync(200, $"PUT posts/{replaced}", "{'body':'Advertisement removed'}");

        await _ann.Api.ExpectAsync(404, $"POST reports/{await FindAsync(aboutText)}/handled", "{}");
        await _ann.CallAsync($"POST topics/{topic}/move", new { to = await stage.TopicInAsync(_own) });

        Assert.Equal(aboutBob, $"{Assert.Single(await _ann.ItemsAsync("reports"))!["reason"]}");
        foreach (var report in new[] { aboutText, aboutPoll, aboutBob })
            await CloseAsync(report);
    }

    [Fact]
    public async Task They_neither_change_nor_take_over_a_timer_that_will_lock_their_own_topic()
    {
        var (own, other) = (await _ann.OpenAsync(_own), await stage.TopicInAsync(_own));
        var (soon, later) = ($"'{DateTime.UtcNow.Year + 2}-01-01T00:00:00Z'", $"'{DateTime.UtcNow.Year + 3}-01-01T00:00:00Z'");
        var timers = $"'lockAt':{soon},'lockDaysAfterAnswer':3";
        await stage.AdminAsync($"PUT topics/{own}/timers", $"{{{timers}}}");
        await stage.AdminAsync($"PUT topics/{other}/timers", $"{{{timers}}}");

        await _ann.Api.ExpectAsync(200, $"PUT topics/{own}/timers", $"{{{timers},'unpinAt':{soon}}}");
        foreach (var fewer in new[] { "", $"'lockAt':{soon}", $"'lockAt':{later},'lockDaysAfterAnswer':3" })
            await _ann.Api.ExpectAsync(403, $"PUT topics/{own}/timers", $"{{{fewer}}}");
        await _ann.Api.ExpectAsync(200, $"PUT topics/{other}/timers", "{}");

        await _ann.CallAsync($"PATCH topics/{own}", new { locked = true });
        Assert.NotNull((await stage.AdminAsync($"GET topics/{own}/timers"))["nextLock"]);
    }

    [Fact]
    public async Task Locking_their_own_topic_by_hand_ends_no_timer_for_its_answer()
    {
        var (own, other) = (await _ann.OpenAsync(_own), await stage.TopicInAsync(_own));
        foreach (var topic in new[] { own, other })
        {
            await stage.AdminAsync($"PUT topics/{topic}/timers", "{'lockDaysAfterAnswer':3}");
            await stage.AdminAsync($"PUT topics/{topic}/answer", $"{{'post':'{await _ann.PostAsync(topic)}'}}");
            foreach (var locked in new[] { true, false })
            {
                await _ann.CallAsync($"PATCH topics/{topic}", new { locked });
                Assert.Equal(topic == own, (await stage.AdminAsync($"GET topics/{topic}/timers"))["nextLock"] is not null);
            }
        }
    }

    [Theory, InlineData("'archived':true"), InlineData("'start':{'audience':'moderators'},'reply':{'audience':'moderators'}")]
    public async Task They_move_their_own_posts_only_to_where_they_could_write_them(string closed)
    {
        var (below, own, locked) = (
            await stage.ChannelWithAsync($"'parent':'{_own}'"),
            await _ann.OpenAsync(_own),
            await _ann.OpenAsync(_own)
        );
        var (there, other) = (await stage.TopicInAsync(below), await stage.TopicInAsync(_own));
        await stage.AdminAsync($"PATCH channels/{below}", $"{{{closed}}}");
        await stage.AdminAsync($"PATCH topics/{locked}", "{'locked':true}");
        await stage.A.StepAsync();

        foreach (var to in new[] { $"'to':'{locked}'", $"'to':'{there}'", $"'title':'News','channel':'{below}'" })
            await _ann.Api.ExpectAsync(403, $"POST topics/{own}/move", $"{{{to}}}");
        await _ann.Api.ExpectAsync(403, $"PATCH topics/{own}", $"{{'channel':'{below}'}}");
        await _ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'move','ids':['{own}'],'channel':'{below}'}}");

        await _ann.CallAsync($"POST topics/{other}/move", new { to = there });
    }

    [Fact]
    public async Task A_report_about_an_account_that_was_merged_into_theirs_is_about_them()
    {
        using var former = await Reader.NewAsync(stage);
        var topic = await stage.TopicInAsync(_own);
        var report = await ReportAsync(await former.PostAsync(topic));
        await stage.AdminAsync($"PUT accounts/{former.Account.Id}/merge", $"{{'into':'{_ann.Account.Id}'}}");
        await stage.A.StepAsync();

        Assert.Empty(await _ann.ItemsAsync("reports"));
        await _ann.Api.ExpectAsync(404, $"POST reports/{await FindAsync(report)}/handled", "{}");
        await _ann.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        await CloseAsync(report);
    }

    [Fact]
    public async Task Deleting_and_hiding_close_no_report_that_is_only_for_the_staff()
    {
        using var bob = await Reader.NewAsync(stage);
        var topic = await stage.TopicInAsync(await stage.ChannelWithAsync());
        var post = await bob.PostAsync(topic);
        var report = await ReportAsync(post);
        await stage.AdminAsync($"PATCH topics/{topic}", $"{{'channel':'{_own}','allowMoreReaders':true}}");

        await _ann.CallAsync($"DELETE posts/{post}");
        await _ann.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        await CloseAsync(report);
    }

    [Fact]
    public async Task Moving_a_post_reveals_no_report_that_is_only_for_the_staff_whose_queue_follows_it()
    {
        using var bob = await Reader.NewAsync(stage);
        var topic = await stage.TopicInAsync(await stage.ChannelWithAsync());
        var report = await ReportAsync(await bob.PostAsync(topic));
        await stage.AdminAsync($"PATCH topics/{topic}", $"{{'channel':'{_own}','allowMoreReaders':true}}");
        var split = await SplitAsync(topic, _own);
        Assert.Empty(await _ann.ItemsAsync("reports"));

        await stage.AdminAsync($"PATCH topics/{topic}", "{'hidden':true}");
        var live = (await stage.AdminAsync("GET reports"))["items"]!.AsArray().Single(r => (string?)r!["reason"] == report)!["post"];
        Assert.Contains($"{live}", (await stage.AdminAsync($"GET topics/{split}/posts")).ToJsonString());
        await stage.AdminAsync("POST decisions", $"{{'action':'delete','ids':['{live}']}}");
        Assert.Null(await FindAsync(report));
    }

    [Fact]
    public async Task They_bring_things_back_after_further_people_were_named()
    {
        using var bob = await Reader.NewAsync(stage);
        await stage.AdminAsync($"PATCH channels/{_own}", $"{{'audience':'people','people':['{_ann.Name}']}}");
        var (hidden, other) = (await stage.TopicInAsync(_own), await stage.TopicInAsync(_own));
        var post = (await stage.AdminAsync($"POST topics/{other}/posts", "{'body':'About Bob'}"))["id"];
        await _ann.CallAsync($"DELETE posts/{post}");
        await _ann.CallAsync($"PATCH topics/{hidden}", new { hidden = true });
        await stage.AdminAsync($"PATCH channels/{_own}", $"{{'people':['{_ann.Name}','{bob.Name}'],'allowMoreReaders':true}}");
        await _ann.Api.ExpectAsync(422, "POST decisions", $"{{'action':'show','ids':['{hidden}']}}");
        await _ann.Api.ExpectAsync(422, "POST decisions", $"{{'action':'restore','ids':['{post}']}}");
        await _ann.Api.ExpectAsync(200, $"PATCH topics/{hidden}", "{'hidden':false,'allowMoreReaders':true}");
        await _ann.Api.ExpectAsync(200, $"POST posts/{post}/restore?allowMoreReaders=true", "{}");
    }

    [Fact]
    public async Task A_post_of_a_hidden_topic_returns_to_them_only_after_the_question()
    {
        var topic = await stage.TopicInAsync(await stage.ChannelWithAsync("'audience':'moderators'"));
        var post = (await stage.AdminAsync($"POST topics/{topic}/posts", "{'body':'About Ann'}"))["id"];
        await stage.AdminAsync($"DELETE posts/{post}");
        await stage.AdminAsync($"PATCH topics/{topic}", $"{{'hidden':true,'channel':'{_own}','allowMoreReaders':true}}");
        using var mia = await Reader.NewAsync(stage);
        await stage.AdminAsync($"PUT accounts/{mia.Account.Id}/role", "{'role':'moderator'}");
        await stage.A.StepAsync();
        Assert.Contains("allowMoreReaders", await mia.Api.ExpectAsync(422, "POST decisions", $"{{'action':'restore','ids':['{post}']}}"));
    }

    [Fact]
    public async Task They_move_no_hidden_topic_to_further_moderators()
    {
        using var bob = await Reader.NewAsync(stage);
        var (topic, below) = (await stage.TopicInAsync(_own), await stage.ChannelWithAsync($"'parent':'{_own}'"));
        await stage.AdminAsync($"PATCH channels/{below}", $"{{'moderators':{{'people':['{bob.Name}']}},{Allow}}}");
        await _ann.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        await _ann.Api.ExpectAsync(403, $"PATCH topics/{topic}", $"{{'channel':'{below}'}}");
        await _ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'move','ids':['{topic}'],'channel':'{below}',{Allow}}}");
        await _ann.CallAsync(
            $"PATCH topics/{topic}",
            new
            {
                channel = below,
                hidden = false,
                allowMoreReaders = true,
            }
        );
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Posts_of_a_topic_for_members_reach_no_guest_by_a_merge_or_a_split(bool hidden)
    {
        var (topic, open) = (await stage.TopicInAsync(_own), await stage.TopicInAsync(_own));
        await Reader.AdminAsync(stage, $"PATCH topics/{topic}", new { audience = "members", hidden });

        await _ann.Api.ExpectAsync(403, $"POST topics/{topic}/move", $"{{'to':'{open}',{Allow}}}");
        Assert.Equal(hidden, await _ann.SeesAsync($"/t/{topic}/move", "input[name=AllowMoreReaders]"));
        Assert.Equal(HttpStatusCode.NotFound, await ForGuestsAsync(await SplitAsync(topic, _own)));
    }

    [Theory, InlineData("members"), InlineData("people")]
    public async Task A_topic_leaves_a_private_channel_only_for_as_few_readers(string audience)
    {
        var named = audience == "people" ? $",'people':['{_ann.Name}']" : "";
        var fields = $"'parent':'{_own}','audience':'{audience}'{named}";
        var (closed, alike) = (await stage.ChannelWithAsync(fields), await stage.ChannelWithAsync(fields));
        var topic = await stage.TopicInAsync(closed);
        await stage.A.StepAsync();

        await _ann.Api.ExpectAsync(403, $"PATCH topics/{topic}", $"{{'channel':'{_own}'}}");
        await _ann.Api.ExpectAsync(403, $"PATCH topics/{topic}", $"{{'channel':'{_own}','hidden':true}}");
        await _ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'move','ids':['{topic}'],'channel':'{_own}',{Allow}}}");
        await _ann.CallAsync($"PATCH topics/{topic}", new { channel = alike });
        topic = await SplitAsync(topic, closed);
        if (audience == "people")
            await _ann.Api.ExpectAsync(403, $"POST topics/{topic}/move", $"{{'title':'Split','channel':'{_own}',{Allow}}}");
        else
            topic = await SplitAsync(topic, _own);
        Assert.Equal(HttpStatusCode.NotFound, await ForGuestsAsync(topic));
    }

    [Fact]
    public async Task They_publish_posts_of_a_hidden_topic_after_the_question()
    {
        var topic = await stage.TopicInAsync(_own);
        await _ann.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        await _ann.Api.ExpectAsync(422, $"POST topics/{topic}/move", $"{{'title':'Split','channel':'{_own}'}}");
        Assert.Equal(HttpStatusCode.OK, await ForGuestsAsync(await SplitAsync(topic, _own)));
    }

    [Fact]
    public async Task They_show_nothing_that_was_hidden_before_its_channel_was_opened()
    {
        await stage.AdminAsync($"PATCH channels/{_own}", "{'audience':'members'}");
        var topic = await stage.TopicInAsync(_own);
        await stage.AdminAsync($"PATCH topics/{topic}", "{'hidden':true}");
        await stage.AdminAsync($"PATCH channels/{_own}", "{'audience':'everybody','allowMoreReaders':true}");

        await _ann.Api.ExpectAsync(403, $"PATCH topics/{topic}", "{'hidden':false}");
        await _ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'show','ids':['{topic}'],{Allow}}}");
        await _ann.Api.ExpectAsync(403, $"POST topics/{topic}/move", $"{{'title':'Split','channel':'{_own}',{Allow}}}");
        await _ann.CallAsync($"PATCH topics/{topic}", new { locked = true });
    }

    [Fact]
    public async Task They_still_rename_topics_in_an_archived_channel_where_authors_get_no_links_or_forms()
    {
        using var bob = await Reader.NewAsync(stage);
        var topic = await bob.OpenAsync(_own);
        var reply = await _ann.PostAsync(topic);
        await _ann.Api.ExpectAsync(200, $"PATCH topics/{topic}", "{'title':'Which tea?'}");
        await stage.AdminAsync($"PUT channels/{_own}/kind", "{'kind':'support'}");
        await stage.AdminAsync($"PUT topics/{topic}/tags", "{'tags':['old-teas']}");
        await ExpectLinksAsync(true);

        await stage.AdminAsync($"PATCH channels/{_own}", "{'archived':true}");

        await ExpectLinksAsync(false);
        Assert.True(await _ann.SeesAsync($"/t/{topic}", ".head a[href$='/settings']"));
        await ExpectFormsAsync(_ann, true);
        await _ann.Api.ExpectAsync(200, $"PATCH topics/{topic}", "{'title':'Tidied'}");

        async Task ExpectLinksAsync(bool shown)
        {
            await stage.A.StepAsync();
            Assert.Equal(shown, await bob.SeesAsync($"/t/{topic}", ".head a[href$='/settings']"));
            Assert.Equal(shown, await bob.SeesAsync($"/t/{topic}", ".accept-answer"));
            Assert.Equal(shown, await bob.SeesAsync($"/p/{reply}", "form#answer"));
            await ExpectFormsAsync(bob, shown);
        }

        async Task ExpectFormsAsync(Reader who, bool shown)
        {
            Assert.Equal(shown, await who.SeesAsync($"/t/{topic}", "[data-menu=tags]"));
            var page = await who.Browser.GoAsync($"/t/{topic}/settings");
            Assert.Equal(HttpStatusCode.OK, who.Browser.Status);
            Assert.Equal(shown, page.QuerySelector("form [name='Title']") is not null);
            Assert.Equal(!shown, page.Body!.TextContent.Contains("This channel is archived.", StringComparison.Ordinal));
            await who.Browser.GoAsync($"/triage?menu=tags&selected={topic}");
            page = await who.Browser.SendAsync("#choices", ("give", "old-teas"));
            Assert.Equal(shown ? HttpStatusCode.OK : HttpStatusCode.Forbidden, who.Browser.Status);
            Assert.Equal(!shown, page.QuerySelector("meta[name=refusal][content*='This channel is archived.']") is not null);
        }
    }

    [Theory]
    [InlineData("PATCH", "", "{'title':'For the crew'}")]
    [InlineData("POST", "/posts", "{'body':'For the crew'}")]
    [InlineData("PUT", "/tags", "{'tags':['for-the-crew']}")]
    public async Task They_show_no_topic_that_was_private_for_a_time_while_it_was_hidden(string method, string path, string words)
    {
        var crew = await stage.ChannelWithAsync($"'parent':'{_own}','audience':'people','people':['{_ann.Name}']");
        var (topic, unchanged) = (await stage.TopicInAsync(_own), await stage.TopicInAsync(_own));
        await stage.A.StepAsync();
        foreach (var each in new[] { topic, unchanged })
        {
            await _ann.CallAsync($"PATCH topics/{each}", new { hidden = true });
            await _ann.CallAsync($"PATCH topics/{each}", new { channel = crew });
        }
        await stage.AdminAsync($"{method} topics/{topic}{path}", words);
        await stage.AdminAsync($"PATCH channels/{crew}", "{'audience':'everybody','allowMoreReaders':true}");

        await _ann.Api.ExpectAsync(403, $"PATCH topics/{unchanged}", "{'hidden':false}");
        await _ann.Api.ExpectAsync(403, $"PATCH topics/{topic}", "{'hidden':false}");
        await _ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'show','ids':['{topic}'],{Allow}}}");
        await _ann.Api.ExpectAsync(403, $"POST topics/{topic}/move", $"{{'title':'Split','channel':'{_own}',{Allow}}}");
        Assert.Equal(HttpStatusCode.NotFound, await ForGuestsAsync(topic));
        await stage.AdminAsync($"PATCH topics/{topic}", "{'hidden':false,'allowMoreReaders':true}");
    }

    [Theory, InlineData("everybody", 200), InlineData("members", 403)]
    public async Task They_show_what_was_hidden_in_another_channel_if_that_was_as_open(string audience, int status)
    {
        var topic = await stage.TopicInAsync(await stage.ChannelWithAsync($"'audience':'{audience}'"));
        await stage.AdminAsync($"PATCH topics/{topic}", "{'hidden':true}");
        await stage.AdminAsync($"PATCH topics/{topic}", $"{{'channel':'{_own}','allowMoreReaders':true}}");

        await _ann.Api.ExpectAsync(status, "POST decisions", $"{{'action':'show','ids':['{topic}'],{Allow}}}");
    }

    [Fact]
    public async Task They_approve_nothing_that_was_rejected_before_its_channel_was_opened()
    {
        using var bob = await Reader.NewAsync(stage);
        await stage.AdminAsync($"PATCH channels/{_own}", "{'audience':'members'}");
        var (topic, word) = (await stage.TopicInAsync(_own), $"w{PageTests.Unique().ToLowerInvariant()}");
        await stage.AdminAsync("PUT words", $"{{'word':'{word}','effect':'wait'}}");
        await stage.A.StepAsync();
        var post = (await bob.CallAsync($"POST topics/{topic}/posts", new { body = word }))["id"];
        await stage.AdminAsync($"DELETE words?word={word}");
        await stage.AdminAsync($"POST waiting/{post}/reject", "{}");
        await stage.AdminAsync($"PATCH channels/{_own}", "{'audience':'everybody','allowMoreReaders':true}");
        await _ann.Api.ExpectAsync(403, $"POST waiting/{post}/approve?allowMoreReaders=true", "{}");
        await stage.AdminAsync($"POST waiting/{post}/approve?allowMoreReaders=true", "{}");
    }

    [Fact]
    public async Task They_undo_no_deletion_from_before_the_topic_was_opened()
    {
        using var bob = await Reader.NewAsync(stage);
        var topic = await stage.TopicInAsync(_own);
        await stage.AdminAsync($"PATCH topics/{topic}", "{'audience':'members'}");
        var post = await bob.PostAsync(topic);
        var deletion = await _ann.CallAsync("POST decisions", new { action = "delete", ids = new[] { post } });
        await stage.AdminAsync($"PATCH topics/{topic}", "{'audience':'everybody','allowMoreReaders':true}");

        await _ann.Api.ExpectAsync(403, $"POST posts/{post}/restore?allowMoreReaders=true", "{}");
        await _ann.Api.ExpectAsync(403, "POST decisions/undo", $"{{'decisions':{deletion["decisions"]!.ToJsonString()},{Allow}}}");
        await _ann.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        await _ann.Api.ExpectAsync(403, "POST decisions", $"{{'action':'restore','ids':['{post}'],{Allow}}}");
        await stage.AdminAsync($"POST posts/{post}/restore?allowMoreReaders=true", "{}");
    }

    [Theory, InlineData("refuse"), InlineData("wait")]
    public async Task No_title_of_theirs_skips_the_word_list(string effect)
    {
        var (topic, word) = (await stage.TopicInAsync(_own), $"w{PageTests.Unique().ToLowerInvariant()}");
        var split = $"{{'title':'A {word}','channel':'{_own}'}}";
        await stage.AdminAsync("PUT words", $"{{'word':'{word}','effect':'{effect}'}}");

        Assert.Contains(word, await _ann.Api.ExpectAsync(422, $"POST topics/{topic}/move", split));
        Assert.Contains(word, await _ann.Api.ExpectAsync(422, $"PATCH topics/{topic}", $"{{'title':'A {word}'}}"));
        await stage.AdminAsync($"POST topics/{topic}/move", split);
        await stage.AdminAsync($"DELETE words?word={word}");
    }

    /// <returns>The reason, by which a report is found also after a move.</returns>
    private async Task<string> ReportAsync(Guid post)
    {
        var reason = $"Rude {PageTests.Unique()}";
        await Reader.AdminAsync(stage, $"POST posts/{post}/reports", new { reason });
        return reason;
    }

    private async Task<Guid?> FindAsync(string reason) =>
        (Guid?)(await stage.AdminAsync("GET reports"))["items"]!.AsArray().SingleOrDefault(r => (string?)r!["reason"] == reason)?["id"];

    /// <summary>Fails unless the report is open.</summary>
    private async Task CloseAsync(string reason) =>
        await stage.AdminAsync($"POST reports/{Assert.NotNull(await FindAsync(reason))}/handled", "{}");

    private async Task<Guid> SplitAsync(Guid topic, string channel)
    {
        var moved = await _ann.CallAsync(
            $"POST topics/{topic}/move",
            new
            {
                title = "Split",
                channel,
                allowMoreReaders = true,
            }
        );
        return (Guid)moved["topic"]!;
    }

    private async Task<HttpStatusCode> ForGuestsAsync(Guid topic)
    {
        using var guest = stage.A.Client();
        using var answer = await guest.GetAsync($"/t/{topic}");
        return answer.StatusCode;
    }
}
