using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web.Fragments;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Members share the rendered front page and channels. A page without compression is always rendered by its views, so it shows
/// what a member must get.</summary>
[Trait("Run", "slow")]
public sealed class SharedListTests(MariaDbStage ring)
{
    private const string Token = "[name=__RequestVerificationToken]";

    [Fact]
    public async Task Members_with_different_unread_posts_and_notifications_share_a_list_and_get_their_own_numbers()
    {
        using var ann = await Member.SignUpAsync(ring);
        using var ben = await Member.SignUpAsync(ring);
        using var admin = ring.Admin(ring.A);
        var (first, second) = (await ring.TopicAsync(body: $"Hello @\"{ben.Name}\""), await ring.TopicAsync());
        var reply = await IdAsync(admin.PostAsJsonAsync($"/api/v1/topics/{second}/posts", new { body = "two" }));
        await ring.A.Service<ReadMarks>().MarkAsync(ann.Id, second, reply, default);
        var frames = ring.A.Service<PageFrames>();
        foreach (var list in (string[])["/", "/c/general"])
        {
            IHtmlDocument his = null!;
            // A frame can expire between the two requests.
            await Wait.UntilAsync(
                async () =>
                {
                    await ann.Browser.GoAsync(list);
                    var before = frames.Used;
                    his = await ben.Browser.GoAsync(list);
                    return frames.Used > before;
                },
                "Ben gets his own list from Ann's"
            );
            Assert.Equal(Comparable(await ben.Plain.GoAsync(list)), Comparable(his));
            Assert.Equal(("1", "3 new", true), NumbersOf(his));
            Assert.Equal(("0", "1 new", false), NumbersOf(await ann.OwnPageAsync(list)));
        }
        await ben.Browser.SendAsync("#read");
        Assert.Null((await ben.OwnPageAsync("/")).QuerySelector(".has-unread, .tabs .number, .side .number"));
        Assert.NotNull((await ann.OwnPageAsync("/")).QuerySelector($"#t-{first}.has-unread"));

        (string, string, bool) NumbersOf(IHtmlDocument page) =>
            (
                page.QuerySelector("#bell")!.FirstChild!.TextContent,
                page.QuerySelector(".side [href='/c/general'] + .number")!.TextContent,
                page.QuerySelector($"#t-{second} .unread") is not null
            );
    }

    [Fact]
    public async Task A_shared_list_follows_the_rights_choices_and_language_of_each_member_at_once()
    {
        using var ann = await Member.SignUpAsync(ring);
        using var ben = await Member.SignUpAsync(ring);
        using var admin = ring.Admin(ring.B);
        var (slug, secret) = ($"c{Guid.NewGuid():N}"[..12], PageTests.Unique());
        var topic = await ring.TopicAsync();
        var post = await IdAsync(admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "two" }));
        foreach (var member in new[] { ann, ben })
            await ring.A.Service<ReadMarks>().MarkAsync(member.Id, topic, post, default);
        await AssertOwnAsync();

        string[] people = [ann.Name];
        await IdAsync(
            admin.PostAsJsonAsync(
                "/api/v1/channels",
                new
                {
                    slug,
                    title = secret,
                    audience = "people",
                    people,
                    parent = "general",
                }
            )
        );
        var hidden = await IdAsync(admin.PostAsJsonAsync($"/api/v1/channels/{slug}/topics", new { title = secret, body = secret }));
        await ChangeAsync(admin.PutAsJsonAsync($"/api/v1/topics/{hidden}/tags", new { tags = (string[])[slug] }));
        await AssertOwnAsync(ann);
        people = [ben.Name];
        await ChangeAsync(
            admin.PatchAsJsonAsync(
                $"/api/v1/channels/{slug}",
                new
                {
                    audience = "people",
                    people,
                    allowMoreReaders = true,
                }
            )
        );
        await AssertOwnAsync(ben);

        await ann.Browser.GoAsync("/c/general");
        await ann.Browser.SendAsync("#attention", ("Level", NotificationLevel.Mute));
        Assert.Null((await ann.OwnPageAsync("/")).QuerySelector($"#t-{topic}"));
        await AssertOwnAsync(ben);
        (ann.Browser.Language, ann.Plain.Language) = ("de", "de");
        await AssertOwnAsync(ben);
        (ann.Browser.Language, ann.Plain.Language) = (null, null);
        await ann.Browser.GoAsync("/c/general");
        await ann.Browser.SendAsync("#attention", ("Level", NotificationLevel.Normal)); // muting includes the subchannel

        await SetRoleAsync(ann, "moderator");
        await SetRoleAsync(ben, "administrator");
        await AssertOwnAsync(ann, ben);
        await SetRoleAsync(ann, "reader");
        await SetRoleAsync(ben, "member");
        await AssertOwnAsync(ben);
        await ChangeAsync(admin.PatchAsJsonAsync($"/api/v1/channels/{slug}", new { deleted = true }));
        await AssertOwnAsync();

        async Task SetRoleAsync(Member member, string role)
        {
            using var here = ring.Admin(ring.A);
            await ChangeAsync(here.PutAsJsonAsync($"/api/v1/accounts/{member.Id}/role", new { role }));
        }

        async Task AssertOwnAsync(params Member[] insiders)
        {
            foreach (var member in new[] { ann, ben })
            {
                // The channel names its subchannels, and the front page has their topics.
                foreach (var list in (string[])["/", "/c/general"])
                    Assert.Equal(
                        insiders.Contains(member),
                        Comparable(await member.OwnPageAsync(list)).Contains(secret, StringComparison.Ordinal)
                    );
                await member.OwnPageAsync($"/t/{topic}");
            }
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task Members_who_share_the_page_of_messages_get_only_their_own_conversations()
    {
        using var ann = await Member.SignUpAsync(ring);
        using var ben = await Member.SignUpAsync(ring);
        using var writer = await Reader.NewAsync(ring);
        var talks = new List<(Member To, Guid Id)>();
        foreach (var member in new[] { ann, ben })
        {
            string[] to = [member.Name];
            var message = new
            {
                to,
                title = "Hello",
                body = $"Hello {PageTests.Unique()}",
            };
            talks.Add((member, (Guid)(await writer.CallAsync("POST conversations", message))["id"]!));
        }
        foreach (var (member, id) in talks.Concat(talks))
            Assert.Equal([$"t-{id}"], (await member.OwnPageAsync("/messages")).QuerySelectorAll(".topics > li").Select(row => row.Id));
    }

    [Fact, Trait("Run", "all")]
    public async Task A_shared_list_has_the_current_link_to_older_topics()
    {
        using var ann = await Member.SignUpAsync(ring);
        for (var i = 0; i < TopicReader.PageSize; i++)
            await ring.TopicAsync();
        var links = new List<string?>();
        for (var i = 0; i < 3; i++)
        {
            await ring.TopicAsync();
            foreach (var list in (string[])["/", "/c/general"])
                links.Add((await ann.OwnPageAsync(list)).QuerySelector("a.older")!.GetAttribute("href"));
        }
        Assert.Distinct(links);
    }

    [Fact]
    public async Task A_page_needs_no_statement_if_a_step_has_begun_since_its_request_arrived()
    {
        var feed = ring.A.Service<ChangeFeed>();
        var arrival = feed.NextStep;
        await feed.LatestAsync(default);
        feed.BeginPage(arrival);
        Assert.True(feed.CurrentAsync(default).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Tokens_of_forms_last_for_a_few_pages_and_belong_to_one_browser()
    {
        using var ann = await Member.SignUpAsync(ring);
        var address = $"/t/{await ring.TopicAsync()}";
        var pages = new List<IHtmlDocument>();
        for (var i = 0; i < 20; i++)
            pages.Add(await ann.Browser.GoAsync(address));
        foreach (var field in (string[])[Token, "[name=Owner]"])
            Assert.InRange(pages.CountBy(page => page.QuerySelector(field)!.GetAttribute("value")!).Max(same => same.Value), 2, 16);
        Assert.Distinct(pages.Select(page => page.QuerySelector("#reply [name=FormKey]")!.GetAttribute("value")));

        await ann.Plain.GoAsync(address); // gets a cookie for forms
        await ann.Plain.GoAsync(address);
        await ann.Plain.SendAsync("#attention", ("Level", NotificationLevel.Follow));
        Assert.Equal(HttpStatusCode.OK, ann.Plain.Status);
        await ann.Plain.SendFormAsync((IHtmlFormElement)pages[^1].QuerySelector("#attention")!, ("Level", NotificationLevel.Mute));
        Assert.Equal(HttpStatusCode.BadRequest, ann.Plain.Status);
        await ann.Browser.SendAsync("#attention", ("Level", NotificationLevel.Mute));
        Assert.Equal(HttpStatusCode.OK, ann.Browser.Status);
    }

    /// <summary>Without what differs between two requests.</summary>
    private static string Comparable(IHtmlDocument page)
    {
        var copy = (IElement)page.DocumentElement.Clone();
        foreach (var field in copy.QuerySelectorAll($"{Token}, [name=Owner], [name=FormKey]"))
            field.RemoveAttribute("value");
        foreach (var part in copy.QuerySelectorAll("time, #here, #board-here"))
            part.Remove();
        copy.QuerySelector("[data-after]")?.RemoveAttribute("data-after");
        return copy.OuterHtml;
    }

    private static async Task ChangeAsync(Task<HttpResponseMessage> request) => (await request).EnsureSuccessStatusCode();

    private static async Task<Guid> IdAsync(Task<HttpResponseMessage> request) =>
        (await (await request).EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();

    /// <param name="Plain">The same session in a browser that accepts no compression.</param>
    internal sealed record Member(Guid Id, string Name, PlainBrowser Browser, PlainBrowser Plain) : IDisposable
    {
        public static async Task<Member> SignUpAsync(MariaDbStage ring)
        {
            var (name, browser) = ($"Reader {PageTests.Unique()}", new PlainBrowser(ring.A.Url));
            await browser.SignUpAsync(name);
            var plain = new PlainBrowser(ring.A.Url) { Decompresses = false };
            plain.SetCookie("connect", browser.Cookie("connect")!);
            var profile = (await browser.GoAsync("/")).QuerySelector(".me")!.GetAttribute("href")!;
            return new(Guid.Parse(profile["/u/".Length..]), name, browser, plain);
        }

        /// <summary>Also checks that it equals the page that the views render for this member.</summary>
        public async Task<IHtmlDocument> OwnPageAsync(string path)
        {
            var page = await Browser.GoAsync(path);
            Assert.Equal(HttpStatusCode.OK, Browser.Status);
            Assert.Equal(Comparable(await Plain.GoAsync(path)), Comparable(page));
            return page;
        }

        public void Dispose()
        {
            Browser.Dispose();
            Plain.Dispose();
        }
    }
}
