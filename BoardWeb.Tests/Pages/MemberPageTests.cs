using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Features.Drafts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Database;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>The pages of members consist of shared fragments. Nothing in them is outdated or meant for somebody else.</summary>
[Trait("Run", "slow")]
public sealed class MemberPageTests(MariaDbStage ring, MySqlStage mysql)
{
    [Fact]
    public async Task Members_get_their_own_name_language_draft_and_unread_posts_around_the_shared_posts()
    {
        using var ann = new PlainBrowser(ring.A.Url);
        using var ben = new PlainBrowser(ring.A.Url);
        var (annId, benId) = (await SignUpAsync(ann), await SignUpAsync(ben));
        using var admin = ring.Admin(ring.A);
        var topic = await ring.TopicAsync(body: "one");
        var read = await ReplyAsync(admin, topic, "two");
        await ReplyAsync(admin, topic, "three");
        await ring.A.Service<ReadMarks>().MarkAsync(annId, topic, read, default);
        await ring.A.Service<DraftStore>().SaveAsync(annId, new(FormPlace.OfReply(topic), "", "", "Ann's draft"), null, default);

        foreach (var list in (string[])["/", "/c/general"])
        {
            Assert.StartsWith(
                "1 new in ",
                (await ann.GoAsync(list)).QuerySelector($"#t-{topic} .unread")!.TextContent,
                StringComparison.Ordinal
            );
            Assert.StartsWith(
                "3 new in ",
                (await ben.GoAsync(list)).QuerySelector($"#t-{topic} .unread")!.TextContent,
                StringComparison.Ordinal
            );
        }
        var (hers, his) = (await ann.GoAsync($"/t/{topic}"), await ben.GoAsync($"/t/{topic}"));
        Assert.Equal(["one", "two", "1 new post", "three"], TextsOf(hers));
        Assert.Equal(["one", "two", "three"], TextsOf(his));
        Assert.Equal(($"/u/{annId}", "Ann's draft"), OwnPartsOf(hers));
        Assert.Equal(($"/u/{benId}", ""), OwnPartsOf(his));

        ben.Language = "de";
        Assert.NotEqual(TextOf(his, ".post-foot"), TextOf(await ben.GoAsync($"/t/{topic}"), ".post-foot"));
        Assert.Equal(TextOf(hers, ".post-foot"), TextOf(await ann.GoAsync($"/t/{topic}"), ".post-foot"));
        Assert.NotEqual(TextOf(await ann.GoAsync("/"), $"#t-{topic} .replies"), TextOf(await ben.GoAsync("/"), $"#t-{topic} .replies"));
        Assert.Equal("four", TextsOf(await ben.SendFormAsync((IHtmlFormElement)his.QuerySelector("#reply")!, ("Body", "four")))[^1]);

        static (string?, string) OwnPartsOf(IHtmlDocument page) => (page.QuerySelector(".me")!.GetAttribute("href"), TextOf(page, "#body"));
    }

    /// <summary>A page without compression is always rendered by its views.</summary>
    [Fact]
    public async Task A_page_that_was_rendered_for_another_member_equals_the_own_page_and_has_valid_forms()
    {
        using var ann = new PlainBrowser(ring.A.Url);
        using var ben = new PlainBrowser(ring.A.Url);
        using var plain = new PlainBrowser(ring.A.Url) { Decompresses = false };
        var (annId, benId) = (await SignUpAsync(ann), await SignUpAsync(ben));
        plain.SetCookie("connect", ben.Cookie("connect")!);
        using var admin = ring.Admin(ring.A);
        var (topic, frames) = (await ring.TopicAsync(), ring.A.Service<PageFrames>());
        var (address, last) = ($"/t/{topic}", await ReplyAsync(admin, topic, "two"));
        foreach (var account in new[] { annId, benId })
            await ring.A.Service<ReadMarks>().MarkAsync(account, topic, last, default);
        IHtmlDocument shared = null!;
        await Wait.UntilAsync(
            async () =>
            {
                await ann.GoAsync(address);
                var before = frames.Used;
                shared = await ben.GoAsync(address);
                return frames.Used > before && WithoutTokens(shared) == WithoutTokens(await plain.GoAsync(address));
            },
            "Ben gets his own page from Ann's"
        );
        Assert.Equal(benId, ring.A.Service<DraftOwners>().Find(shared.QuerySelector("[name=Owner]")!.GetAttribute("value")));
        await ben.SendFormAsync((IHtmlFormElement)shared.QuerySelector("#attention")!, ("Level", NotificationLevel.Mute));
        await AssertOwnAsync();
        await ann.GoAsync(address);
        await ann.SendAsync("#attention", ("Level", NotificationLevel.Mute));
        (ben.Language, plain.Language) = ("de", "de");
        await AssertOwnAsync();
        (ben.Language, plain.Language) = (null, null);
        var name = shared.QuerySelector(".me")!.TextContent;
        await ReplyAsync(admin, await ring.TopicAsync(), $"Hello @\"{name}\"");
        await AssertOwnAsync();
        await ring.A.Service<DraftStore>().SaveAsync(annId, new(FormPlace.OfReply(topic), "", "", "Ann's draft"), null, default);
        await AssertOwnAsync();

        // The author of a topic can rename it.
        await ann.GoAsync("/c/general/new");
        await ann.SendAsync("main form", ("Title", "By Ann"), ("Body", "Hers"));
        address = ann.Path.Split('?')[0];
        // Otherwise Ben's first request would change what is unread.
        await ring.A.Service<ReadMarks>().MarkAsync(benId, Guid.Parse(address.Split('/')[2]), ring.A.Service<Uuid7>().Next(), default);
        await AssertOwnAsync();

        async Task AssertOwnAsync()
        {
            await ann.GoAsync(address);
            Assert.Equal(WithoutTokens(await ben.GoAsync(address)), WithoutTokens(await plain.GoAsync(address)));
            Assert.Equal(HttpStatusCode.OK, ben.Status);
        }

        static string WithoutTokens(IHtmlDocument page)
        {
            var copy = (AngleSharp.Dom.IElement)page.DocumentElement.Clone();
            foreach (var field in copy.QuerySelectorAll("[name=Owner], [name=FormKey], [name=__RequestVerificationToken]"))
                field.RemoveAttribute("value");
            // These change with the time.
            foreach (var part in copy.QuerySelectorAll("time, #here"))
                part.TextContent = "";
            // This changes with any row that arrives between two requests.
            copy.QuerySelector("[data-after]")?.SetAttribute("data-after", "");
            return copy.OuterHtml;
        }
    }

    [Fact]
    public async Task Members_see_each_change_in_the_next_page_on_every_node_that_has_it()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        await SignUpAsync(reader);
        using var admin = ring.Admin(ring.A);
        var (title, text) = (PageTests.Unique(), PageTests.Unique());
        var topic = await ring.TopicAsync($"old {title}");
        await AssertAsync(shown: $"old {title}", gone: text);
        var post = await ReplyAsync(admin, topic, $"written {text}");
        await AssertAsync(shown: $"written {text}", gone: $"edited {text}");
        await ChangeAsync(admin.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = $"edited {text}" }));
        await AssertAsync(shown: $"edited {text}", gone: $"written {text}");
        await ChangeAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { title = $"new {title}" }));
        await AssertAsync(shown: $"new {title}", gone: $"old {title}");
        await ChangeAsync(admin.PostAsJsonAsync($"/api/v1/posts/{post}/erase", new { reason = "a court's order" }));
        await AssertAsync(shown: title, gone: text);
        await ChangeAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { hidden = true }));
        await AssertAsync(shown: "", gone: title);
        await ChangeAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { hidden = false, allowMoreReaders = true }));
        await AssertAsync(shown: title, gone: text);
        await ChangeAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { audience = "moderators" }));
        await AssertAsync(shown: "", gone: title);

        async Task AssertAsync(string shown, string gone)
        {
            foreach (var node in new[] { ring.B, ring.A })
            foreach (var path in new[] { $"/t/{topic}", "/c/general", "/" })
            {
                reader.MoveTo(node.Url);
                var page = (await reader.GoAsync(path)).DocumentElement.OuterHtml;
                Assert.Equal(shown == "" && path == $"/t/{topic}" ? HttpStatusCode.NotFound : HttpStatusCode.OK, reader.Status);
                Assert.Contains(shown, page, StringComparison.Ordinal);
                Assert.DoesNotContain(gone, page, StringComparison.Ordinal);
            }
        }

        static async Task ChangeAsync(Task<HttpResponseMessage> request) => (await request).EnsureSuccessStatusCode();
    }

    /// <summary>A name changes if an earlier account with the same name arrives after a partition.</summary>
    [Fact]
    public async Task Posts_and_rows_are_rendered_again_only_if_something_in_them_has_changed()
    {
        var (cards, rows) = (ring.A.Service<PostHtml>(), ring.A.Service<TopicRowHtml>());
        var topic = (await ring.A.Service<TopicReader>().FindAsync(await ring.TopicAsync(), Identity.Staff, default))!;
        var post = (await ring.A.Service<PostReader>().FindAsync(topic.LastPost, Identity.Staff, default))!;
        var row = (await ring.A.Service<TopicRows>().OfAsync([topic], Identity.Staff, default))[0];
        Assert.Same(await cards.RenderAsync(post, null, "", default), await cards.RenderAsync(post with { }, null, "", default));
        Assert.Same(rows.Render(row), rows.Render(row with { }));

        Assert.Contains("Renamed", await cards.RenderAsync(post with { Author = "Renamed" }, null, "", default), StringComparison.Ordinal);
        foreach (
            var changed in new[]
            {
                row with
                {
                    Topic = topic with { Author = "Renamed" },
                },
                row with
                {
                    Channel = row.Channel! with { Title = "Renamed" },
                },
                row with
                {
                    Activity = row.Activity with { Participants = [new(topic.AuthorId, "Renamed")] },
                },
            }
        )
        {
            Assert.DoesNotContain("Renamed", rows.Render(row), StringComparison.Ordinal);
            Assert.Contains("Renamed", rows.Render(changed), StringComparison.Ordinal);
        }
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_page_gets_each_change_of_a_draft_from_another_node_at_once(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        var (here, there) = (stage.A.Service<DraftStore>(), stage.B.Service<DraftStore>());
        var (me, place) = (Guid.NewGuid(), FormPlace.OfReply(Guid.NewGuid()));
        Assert.Null(await here.FindForPageAsync(me, place, default));
        foreach (var text in (string[])["begun", "", "again", "longer", ""])
        {
            var draft = new FormText(place, "", "", text);
            var saved = await there.SaveAsync(me, draft, null, default);
            Assert.Equal(draft with { Version = saved.Version }, await here.FindForPageAsync(me, place, default));
            Assert.Null(await here.FindForPageAsync(Guid.NewGuid(), place, default));
        }
    }

    private static string TextOf(IHtmlDocument page, string selector) => page.QuerySelector(selector)!.TextContent.Trim();

    private static List<string> TextsOf(IHtmlDocument page) =>
        [.. page.QuerySelectorAll("#posts .prose, #posts .divider").Select(e => e.TextContent.Trim())];

    private static async Task<Guid> SignUpAsync(PlainBrowser reader)
    {
        await reader.SignUpAsync($"Reader {PageTests.Unique()}");
        return Guid.Parse((await reader.GoAsync("/")).QuerySelector(".me")!.GetAttribute("href")!["/u/".Length..]);
    }

    private static async Task<Guid> ReplyAsync(HttpClient http, Guid topic, string body)
    {
        var answer = (await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body })).EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
    }
}
