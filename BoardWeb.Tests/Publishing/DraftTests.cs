using System.Net;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Drafts;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Texts that somebody has not posted yet.</summary>
public sealed class DraftTests(MariaDbStage ring, MySqlStage mysql)
{
    private static readonly FormPlace Place = FormPlace.OfNewTopic("tea");

    [Fact]
    public async Task A_reply_sent_after_the_session_has_ended_is_in_the_form_after_signing_in_on_another_node()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        var name = await SignUpAsync(reader);
        var topic = await ring.TopicAsync();
        await reader.GoAsync($"/t/{topic}");
        reader.SetCookie("connect", "");
        var signIn = await reader.SendAsync("#reply", ("Body", "Long and\nthoughtful"));
        Assert.Equal("/signin", reader.Path.Split('?')[0]);
        Assert.Contains("Your text is saved", signIn.Body!.TextContent, StringComparison.Ordinal);

        reader.MoveTo(ring.B.Url);
        var page = await reader.SendAsync("main form", ("Name", name), ("Password", PlainBrowser.Password));
        Assert.Equal("Long and\nthoughtful", page.QuerySelector("#body")!.TextContent.Trim());
        await reader.SendAsync("#reply", ("Body", "Long and thoughtful"));
        page = await reader.GoAsync($"/t/{topic}");
        Assert.Equal(2, page.QuerySelectorAll("article.post").Length);
        Assert.Equal("", page.QuerySelector("#body")!.TextContent.Trim());
    }

    [Theory, Trait("Run", "slow")]
    [InlineData("reply", "")]
    [InlineData("quote", "> Which knot?")]
    public async Task A_guest_who_wants_to_answer_a_post_signs_up_and_gets_the_form(string link, string text)
    {
        using var guest = new PlainBrowser(ring.A.Url);
        var page = await guest.GoAsync($"/t/{await ring.TopicAsync("Knots", "Which knot?")}");
        var post = page.QuerySelector("article.post")!.GetAttribute("data-id");
        page = await guest.GoAsync(page.QuerySelector($".post-foot a[href*='{link}=']")!.GetAttribute("href")!);
        Assert.Equal("/signin", guest.Path.Split('?')[0]);
        await guest.GoAsync(page.QuerySelector("main a[href^='/signup']")!.GetAttribute("href")!);
        page = await guest.SendAsync("main form", ("Name", $"Guest {PageTests.Unique()}"), ("Password", PlainBrowser.Password));
        Assert.Equal(post, page.QuerySelector("#reply [name=InReplyTo]")!.GetAttribute("value"));
        Assert.EndsWith(text, page.QuerySelector("#body")!.TextContent.Trim(), StringComparison.Ordinal);
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_draft_keeps_tags_and_a_poll_also_without_a_text_until_it_is_discarded()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        var name = await SignUpAsync(reader);
        await reader.GoAsync("/new-topic");
        reader.SetCookie("connect", "");
        var choices = string.Join('\n', Enumerable.Range(1, 15).Select(n => $"{n} & {new string('ü', 70)}"));
        await reader.SendAsync("main form", ("Tags", "knots"), ("PollQuestion", "Which?"), ("PollChoices", choices), ("PollSecret", "on"));

        reader.MoveTo(ring.B.Url);
        var page = await reader.SendAsync("main form", ("Name", name), ("Password", PlainBrowser.Password));
        Assert.Equal("knots", page.QuerySelector("#tags")!.GetAttribute("value"));
        Assert.Equal("Which?", page.QuerySelector("#new-poll[open] #poll-question")!.GetAttribute("value"));
        Assert.Equal(choices, page.QuerySelector("#poll-choices")!.TextContent);
        Assert.NotNull(page.QuerySelector("[name=PollSecret][checked]"));
        var form = reader.Path;
        var discard = Assert.Single((await reader.GoAsync("/drafts")).QuerySelectorAll("main form button"));
        await reader.SendAsync("main form", ("Place", discard.GetAttribute("value")!));
        Assert.Equal("", (await reader.GoAsync(form)).QuerySelector("#poll-choices")!.TextContent);
    }

    [Fact]
    public async Task A_new_topic_sent_after_the_session_has_ended_keeps_its_title_channel_and_audience()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        var name = await SignUpAsync(reader);
        await reader.GoAsync("/new-topic");
        reader.SetCookie("connect", "");
        await reader.SendAsync("main form", ("In", "general"), ("Audience", "members"), ("Title", "Tea"), ("Body", "Which one?"));
        var form = await reader.SendAsync("main form", ("Name", name), ("Password", PlainBrowser.Password));
        Assert.StartsWith("/new-topic?draft=", reader.Path, StringComparison.Ordinal);
        Assert.Equal("general", ((IHtmlSelectElement)form.QuerySelector("#channel")!).Value);
        Assert.Equal("members", ((IHtmlSelectElement)form.QuerySelector("#audience")!).Value);
        Assert.Equal("Tea", form.QuerySelector("#title")!.GetAttribute("value"));
        Assert.Equal("Which one?", form.QuerySelector("#body")!.TextContent.Trim());

        var list = await reader.GoAsync("/drafts");
        Assert.Equal("Tea", list.QuerySelector(".drafts .title")!.TextContent);
        list = await reader.SendAsync(".drafts form", ("Place", list.QuerySelector(".drafts [name=Place]")!.GetAttribute("value")!));
        Assert.Equal("/drafts", reader.Path);
        Assert.Empty(list.QuerySelectorAll(".drafts li"));
        Assert.Equal("", (await reader.GoAsync("/new-topic")).QuerySelector("#body")!.TextContent.Trim());
    }

    [Theory, Trait("Run", "slow")]
    [InlineData("topic-general", "/c/general/new")]
    [InlineData("message-", "/new-message")]
    public async Task A_draft_of_an_earlier_release_is_in_its_form_until_it_is_posted(string place, string address)
    {
        using var reader = new PlainBrowser(ring.A.Url);
        var me = await AccountAsync(reader);
        await ring.A.Service<DraftStore>().SaveAsync(me, new(FormPlace.Parse(place)!, "Tea", "", "Which one?"), null, default);
        await reader.GoAsync("/drafts");
        var form = await reader.FollowAsync(".drafts .title");
        Assert.Equal((address, "Which one?"), (reader.Path, form.QuerySelector("#body")!.TextContent.Trim()));
        await reader.SendAsync("main form", ("To", "administrator"), ("Body", "Which one?"));
        Assert.StartsWith("/t/", reader.Path, StringComparison.Ordinal);
        Assert.Empty((await reader.GoAsync("/drafts")).QuerySelectorAll(".drafts li"));
    }

    [Fact]
    public async Task The_error_page_shows_a_text_that_could_not_be_kept()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        await SignUpAsync(reader);
        var page = await reader.ForgeAsync($"/t/{await ring.TopicAsync()}", ("Body", "Without a <valid> form"));
        Assert.Equal(HttpStatusCode.BadRequest, reader.Status);
        Assert.Equal("Without a <valid> form", page.QuerySelector("textarea")!.TextContent.Trim());
    }

    /// <summary>A form names its author. Nobody else gets the text, and nobody can save a text for somebody else.</summary>
    [Fact, Trait("Run", "slow")]
    public async Task Only_the_author_of_a_form_gets_its_text()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        await SignUpAsync(reader);
        var topic = await ring.TopicAsync();
        var form = (await reader.GoAsync($"/t/{topic}")).QuerySelector("#reply")!;
        using var other = new PlainBrowser(ring.A.Url);
        await SignUpAsync(other);
        foreach (var owner in new[] { form.QuerySelector("[name=Owner]")!.GetAttribute("value")!, "forged", "" })
        {
            await other.ForgeAsync($"/t/{topic}", ("Body", "secret"), ("Place", $"reply-{topic}"), ("Owner", owner));
            Assert.Equal(HttpStatusCode.BadRequest, other.Status);
        }
        Assert.Empty((await other.GoAsync("/drafts")).QuerySelectorAll(".drafts li"));
        Assert.Empty((await reader.GoAsync("/drafts")).QuerySelectorAll(".drafts li"));
        using var guest = ring.A.Client();
        Assert.Equal(HttpStatusCode.Redirect, (await guest.GetAsync("/drafts")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await guest.GetAsync("/write/people?q=a")).StatusCode);
        await other.ForgeAsync("/write/draft", ("Body", "secret"), ("Place", $"reply-{topic}"), ("Seen", "0"));
        Assert.Equal(HttpStatusCode.BadRequest, other.Status);
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task A_device_does_not_replace_a_draft_of_another_one_that_it_has_not_shown(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        var (phone, laptop) = (stage.A.Service<DraftStore>(), stage.B.Service<DraftStore>());
        var me = Guid.NewGuid();
        var first = await phone.SaveAsync(me, Text("Begun"), 0, default);
        Assert.Equal("Begun", (await laptop.FindAsync(me, Place, default))!.Body);
        var second = await laptop.SaveAsync(me, Text("Begun on the phone"), first.Version, default);
        Assert.True(second.Version > first.Version);
        var refused = await phone.SaveAsync(me, Text("Begun twice"), first.Version, default);
        Assert.Equal((second.Version, "Begun on the phone"), (refused.Version, refused.Newer?.Body));
        await phone.SaveAsync(me, Text("Begun twice"), refused.Version, default);
        Assert.Equal("Begun twice", Assert.Single(await laptop.ListAsync(me, default)).Body);

        // A request that was sent before the post must not bring the text back.
        await laptop.SaveAsync(me, FormText.Emptied(Place), null, default);
        Assert.True((await phone.SaveAsync(me, Text("Begun twice"), refused.Version + 1, default)).Newer?.IsEmpty);
        Assert.Empty(await phone.ListAsync(me, default));
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_draft_above_the_limit_is_refused_with_the_reason_and_deletes_no_other()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        var (drafts, me) = (ring.A.Service<DraftStore>(), await AccountAsync(reader));
        for (var i = 0; i < DraftStore.MaxDrafts; i++)
            await drafts.SaveAsync(me, new(FormPlace.OfNewTopic($"c{i}"), "", "", $"{i}"), 0, default);

        var page = await reader.GoAsync("/new-message");
        var token = page.QuerySelector("[name=__RequestVerificationToken]")!.GetAttribute("value")!;
        page = await reader.ForgeAsync(
            "/write/draft",
            ("Place", $"{Place}"),
            ("Body", "More"),
            ("Seen", "0"),
            ("__RequestVerificationToken", token)
        );

        Assert.Equal(HttpStatusCode.Conflict, reader.Status);
        Assert.Contains("200 other drafts", page.Body!.TextContent, StringComparison.Ordinal);
        var kept = await drafts.ListAsync(me, default);
        Assert.Equal(Enumerable.Range(0, DraftStore.MaxDrafts).Reverse().Select(i => $"{i}"), kept.Select(d => d.Body));
        Assert.NotNull(await drafts.KeepAsync(me, kept[^1] with { Body = "Changed" }, default));
    }

    [Fact]
    public async Task An_old_draft_stays_and_only_an_emptied_one_expires()
    {
        var (me, other) = (Guid.NewGuid(), FormPlace.OfMessage(null));
        await ring.SqlAsync(c =>
        {
            // Node 12 no longer exists.
            DraftTable.Write(c, 11, me, Text("Old") with { Version = 10 });
            DraftTable.Write(c, 12, me, new(other, "", "", "Posted", 10));
            DraftTable.Write(c, 11, me, FormText.Emptied(other) with { Version = 20 });
            foreach (var days in (int[])[100, 200, 200])
            {
                DraftTable.Clean(c, 11, DateTimeOffset.UnixEpoch.AddDays(days), null);
                Assert.Equal("Old", Assert.Single(DraftTable.List(c, me, 9)).Body);
            }
            Assert.Null(DraftTable.Find(c, me, other));
            return true;
        });
    }

    [Fact]
    public async Task The_list_does_not_discard_a_draft_that_was_continued_since()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        var (drafts, me) = (ring.A.Service<DraftStore>(), await AccountAsync(reader));
        await drafts.KeepAsync(me, Text("Begun"), default);
        await reader.GoAsync("/drafts");
        await drafts.KeepAsync(me, Text("Continued on the phone"), default);

        await reader.SendAsync("main form", ("Place", $"{Place}"));

        Assert.Equal(HttpStatusCode.Conflict, reader.Status);
        Assert.Equal("Continued on the phone", Assert.Single(await drafts.ListAsync(me, default)).Body);
    }

    [Fact]
    public async Task The_latest_row_of_all_nodes_counts_also_if_it_is_empty()
    {
        var me = Guid.NewGuid();
        await ring.SqlAsync(c =>
        {
            Write(8, "from n2", 20);
            Write(7, "from n1", 10);
            Assert.Equal("from n2", Found()?.Body);
            Write(7, "from n1", 30);
            Assert.Equal("from n1", Found()?.Body);
            Write(8, "", 40);
            Assert.True(Found()?.IsEmpty);
            Assert.Empty(DraftTable.List(c, me, 9));
            // A node deletes only what no longer counts, and nothing of another node.
            DraftTable.Clean(c, 8, DateTimeOffset.UnixEpoch, null);
            Assert.Equal(4, Rows()); // a new topic has a second row for its fields
            DraftTable.Clean(c, 7, DateTimeOffset.UnixEpoch, null);
            Assert.Equal(2, Rows());
            Assert.True(Found()?.IsEmpty);
            return true;

            void Write(uint node, string body, long version) => DraftTable.Write(c, node, me, Text(body) with { Version = version });
            FormText? Found() => DraftTable.Find(c, me, Place);
            long Rows() =>
                Dapper.SqlMapper.ExecuteScalar<long>(c, "SELECT COUNT(*) FROM draft WHERE account_id = @me", new { me = Ids.Bytes(me) });
        });
    }

    [Theory]
    [InlineData("topic-")]
    [InlineData("topic-tea")]
    [InlineData("topic-tea.012345678")]
    [InlineData("message-.abcdef012")]
    [InlineData("reply-0199f5a0-0000-7000-8000-000000000001")]
    [InlineData("edit-0199f5a0-0000-7000-8000-000000000001")]
    public void A_place_can_be_read_again(string place) => Assert.Equal(place, FormPlace.Parse(place)?.ToString());

    [Theory]
    [InlineData("")]
    [InlineData("topic")]
    [InlineData("topic-/../x")]
    [InlineData("reply-1")]
    [InlineData("topic-tea.")]
    [InlineData("topic-tea.012345678.012345678")]
    [InlineData("reply-0199f5a0-0000-7000-8000-000000000001.012345678")]
    [InlineData("other-tea")]
    public void Other_places_are_refused(string place) => Assert.Null(FormPlace.Parse(place));

    private static FormText Text(string body) => new(Place, "", "", body);

    private static async Task<Guid> AccountAsync(PlainBrowser reader)
    {
        await SignUpAsync(reader);
        return Guid.Parse((await reader.GoAsync("/drafts")).QuerySelector(".me")!.GetAttribute("href")!["/u/".Length..]);
    }

    private static async Task<string> SignUpAsync(PlainBrowser reader)
    {
        var name = $"Writer {PageTests.Unique()}";
        await reader.SignUpAsync(name);
        return name;
    }
}
