using System.Net;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>The menus for the status, the assignee and the tags, without scripts.</summary>
[Trait("Run", "slow")]
public sealed class TriageTests(MariaDbStage ring)
{
    private readonly string _x = PageTests.Unique().ToLowerInvariant();

    [Fact]
    public async Task The_menus_of_a_topic_are_forms_whose_first_choice_fits_the_typed_text()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var slug = await IdeaTests.ChannelAsync(ada, "support");
        var (topic, _) = await sam.TopicAsync(slug, "Leak");
        await ada.CallAsync($"PUT topics/{topic}/tags", new { tags = new[] { $"{_x}tls", $"old{_x}ui" } });
        IElement? first = null;

        Assert.Equal(["Planned", "Open", "In progress"], await ChoicesAsync("status", "p"));
        Assert.Equal("Status: Planned s", TextOf(await ChooseFirstAsync(), "[data-menu=status]"));
        Assert.Equal([sam.Name, "Assign to me"], await ChoicesAsync("assignee", $"@{sam.Name}"));
        Assert.Contains(sam.Name, TextOf(await ChooseFirstAsync(), "[data-menu=assignee]"));
        Assert.Equal(["Assign to me", "Nobody"], (await ChoicesAsync("assignee", "")).Take(2));
        Assert.Contains(ada.Name, TextOf(await ChooseFirstAsync(), "[data-menu=assignee]"));
        Assert.Equal("Assign to me", (await ChoicesAsync("assignee", "me"))[0]);
        Assert.Empty(await ChoicesAsync("assignee", $"No {_x}"));
        Assert.Equal($"There is no person named “No {_x}”.", ReasonIn(await ada.Browser.SendAsync("#choices", ("give", $"No {_x}"))));
        await ChoicesAsync("assignee", "nobody");
        Assert.Equal("Assign a", TextOf(await ChooseFirstAsync(), "[data-menu=assignee]"));

        Assert.Equal([$"{_x}tls", $"Add “{_x}t”", $"Remove “{_x}tls”"], await ChoicesAsync("tags", $"{_x}t"));
        Assert.Equal([$"Add “{_x}ui”", $"old{_x}ui", $"Remove “old{_x}ui”"], await ChoicesAsync("tags", $"{_x}ui"));
        Assert.Equal([$"Add “{_x}a, {_x}TLS”"], await ChoicesAsync("tags", $"{_x}a, {_x}TLS"));
        var tags = (await ChooseFirstAsync()).QuerySelectorAll("nav.tags .tag").Select(tag => tag.TextContent);
        Assert.Equal([$"{_x}a", $"{_x}tls", $"old{_x}ui"], tags.OrderBy(tag => tag.Length));
        await ChoicesAsync("tags", "<b>");
        Assert.Contains("must not contain", ReasonIn(await ChooseFirstAsync()));
        Assert.Equal(3, (await ChoicesAsync("tags", "")).TakeWhile(text => text.StartsWith("Remove", StringComparison.Ordinal)).Count());
        Assert.Equal(2, (await ChooseFirstAsync()).QuerySelectorAll("nav.tags .tag").Length);

        async Task<List<string>> ChoicesAsync(string menu, string typed)
        {
            var link = (await ada.Browser.GoAsync($"/t/{topic}")).QuerySelector($"[data-menu={menu}]")!.GetAttribute("href");
            var page = await ada.Browser.GoAsync($"{link}&q={Uri.EscapeDataString(typed)}");
            first = page.QuerySelector("#choices button");
            return [.. page.QuerySelectorAll("#choices bdi").Select(choice => choice.TextContent)];
        }

        async Task<IDocument> ChooseFirstAsync() =>
            await ada.Browser.SendAsync("#choices", (first!.GetAttribute("name")!, first.GetAttribute("value")!));
    }

    [Fact]
    public async Task A_selection_changes_what_it_can_and_names_the_other_topics_with_their_reasons()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var (leak, _) = await ada.TopicAsync(await IdeaTests.ChannelAsync(ada, "support"), "Leak");
        var (chat, _) = await ada.TopicAsync("general", "Chat");

        var page = await ada.Browser.GoAsync($"/moderation/select?all=true&only={leak}&only={chat}");
        Assert.Equal(2, page.QuerySelectorAll("[name=Selected]:checked").Length);
        var form = (IHtmlFormElement)page.QuerySelector("#selection")!;
        form.SetAttribute("action", form.QuerySelector("[formaction*=tags]")!.GetAttribute("formaction"));
        await ada.Browser.SendFormAsync(form, ("Selected[0]", $"{leak}"), ("Selected[1]", $"{chat}"));
        await ada.Browser.SendAsync("#choices", ("give", _x));
        Assert.StartsWith("/moderation/select", ada.Browser.Path);
        Assert.Equal(["Chat", "Leak"], await ada.ListAsync($"tags/{_x}/topics", "title"));

        page = await SendAsync(ada, "status", "planned", leak, chat, Guid.NewGuid());
        Assert.Equal(HttpStatusCode.Conflict, ada.Browser.Status);
        Assert.Equal(
            "Not changed: 2 of 3 topics. “Chat”: This needs a channel for ideas or for support. 1 topic was not found.",
            ReasonIn(page)
        );
        Assert.Equal("planned", $"{(await ada.CallAsync($"GET topics/{leak}/idea"))["status"]}");
    }

    [Fact]
    public async Task Each_reader_gets_only_the_menus_and_the_changes_that_their_rights_allow()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        using var tom = await TestAccount.NewAsync(ring, ring.A);
        var (slug, plain) = (await IdeaTests.ChannelAsync(ada, "support"), await IdeaTests.ChannelAsync(ada, kind: null));
        var (own, _) = await sam.TopicAsync(slug, "Leak");
        var (other, _) = await tom.TopicAsync(slug, "Rust");
        var (secret, _) = await ada.TopicAsync(slug, "Secret");
        await ada.CallAsync($"PATCH topics/{secret}", new { audience = "moderators" });
        await tom.TopicAsync(plain, "Chat");

        // Members share rendered pages from the second request on.
        for (var round = 0; round < 3; round++)
        {
            Assert.Equal("status assignee tags", await MenusAsync(ada, $"/t/{own}"));
            Assert.Equal("tags", await MenusAsync(sam, $"/t/{own}"));
            Assert.Equal("", await MenusAsync(tom, $"/t/{own}"));
            Assert.Equal("status assignee tags", await MenusAsync(ada, $"/c/{slug}"));
            Assert.Equal("tags", await MenusAsync(ada, $"/c/{plain}"));
            Assert.Equal("", await MenusAsync(sam, $"/c/{slug}"));
        }
        Assert.Contains("Only moderators can change this.", ReasonIn(await SendAsync(sam, "status", "done", own)));
        await SendAsync(sam, "assignee", sam.Name, own);
        Assert.Equal(HttpStatusCode.Forbidden, sam.Browser.Status);
        await SendAsync(sam, "tags", _x, secret);
        Assert.Equal(HttpStatusCode.NotFound, sam.Browser.Status);

        var page = await SendAsync(sam, "tags", _x, own, other, secret);
        Assert.Contains("“Rust”: Only moderators and the author", ReasonIn(page));
        Assert.DoesNotContain("Secret", page.DocumentElement.OuterHtml);
        Assert.Equal(["Leak"], await ada.ListAsync($"tags/{_x}/topics", "title"));

        static async Task<string> MenusAsync(TestAccount reader, string address) =>
            string.Join(' ', (await reader.Browser.GoAsync(address)).QuerySelectorAll("[data-menu]").Select(NameOf));

        static string? NameOf(IElement button) => button.GetAttribute("data-menu");
    }

    private static string? ReasonIn(IDocument page) => page.QuerySelector("meta[name=refusal]")?.GetAttribute("content");

    private static string TextOf(IDocument page, string selector) =>
        string.Join(' ', page.QuerySelector(selector)!.TextContent.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Sends a choice as the script does, also if no page offers it.</summary>
    private static async Task<IHtmlDocument> SendAsync(TestAccount by, string menu, string value, params Guid[] topics)
    {
        var form = (await by.Browser.GoAsync("/help")).QuerySelector<IHtmlFormElement>(PlainBrowser.SignOut)!;
        form.SetAttribute("action", $"/triage?menu={menu}{string.Concat(topics.Select(topic => $"&selected={topic}"))}");
        return await by.Browser.SendFormAsync(form, ("give", value));
    }
}
