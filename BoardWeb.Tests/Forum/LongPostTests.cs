using System.Net.Http.Json;
using System.Text.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>The work for a page is limited, whatever people have written.</summary>
[Trait("Run", "slow")]
public sealed class LongPostTests(MariaDbStage ring)
{
    [Fact]
    public async Task Pages_of_long_posts_have_fewer_posts_and_together_show_all_of_them()
    {
        const int PerPage = PostReader.MaxPageText / PostRules.MaxBodyBytes;
        var body = new string('x', PostRules.MaxBodyBytes);
        var topic = await ring.TopicAsync(body: body);
        using var admin = ring.Admin(ring.A);
        var replies = new List<string>();
        for (var i = 0; i < 2 * PerPage; i++)
            replies.Add(await PostAsync(admin, topic, body));
        using var reader = new PlainBrowser(ring.A.Url);
        foreach (var (first, link) in new[] { ($"/t/{topic}", "a[rel=next]"), ($"/t/{topic}?end=1", "a[rel~=prev]") })
        {
            List<IHtmlDocument> pages = [await reader.GoAsync(first)];
            while (pages[^1].QuerySelector(link) is not null && pages.Count < replies.Count)
                pages.Add(await reader.FollowAsync(link));
            Assert.All(pages, page => Assert.InRange(Shown(page).Count(), 1, PerPage));
            Assert.Empty(replies.Except(pages.SelectMany(Shown)));
        }
        foreach (var reply in replies)
            Assert.Contains(reply, Shown(await reader.GoAsync($"/t/{topic}?at={reply}")));
        var listed = await admin.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts?limit=200");
        Assert.Equal(
            (PerPage, replies[PerPage - 2]),
            (listed.GetProperty("items").GetArrayLength(), listed.GetProperty("next").GetString())
        );

        using var stream = await LiveTests.Listener.OpenAsync(ring.A, $"/t/{topic}/live?after=1.{Guid.Empty:N}");
        await stream.NextAsync("ping");
        Assert.Equal("missed", (await stream.NextAsync()).Data);

        static IEnumerable<string> Shown(IHtmlDocument page) =>
            page.QuerySelectorAll("article.post").Select(p => p.GetAttribute("data-id")!);
    }

    [Fact]
    public async Task Headings_skip_no_level_on_the_page_and_keep_their_tags_in_the_API()
    {
        var topic = await ring.TopicAsync(body: "## a\n\n#### b\n\n#### c\n\n# d\n\n## e\n\n`<h3>`");
        using var reader = new PlainBrowser(ring.A.Url);
        var headings = (await reader.GoAsync($"/t/{topic}")).QuerySelectorAll(".prose [aria-level]");
        Assert.Equal(["3", "4", "4", "3", "4"], headings.Select(heading => heading.GetAttribute("aria-level")));
        var posts = await Reader.AdminAsync(ring, $"GET topics/{topic}/posts");
        Assert.StartsWith("<h4>a</h4>", (string?)posts["items"]![0]!["html"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Older_edits_are_compared_only_when_they_are_opened()
    {
        using var admin = ring.Admin(ring.A);
        var post = await PostAsync(admin, await ring.TopicAsync(), "text0");
        (await admin.PutAsync($"/api/v1/posts/{post}/shared", null)).EnsureSuccessStatusCode();
        for (var i = 1; i <= 5; i++)
            (await admin.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = $"text{i}" })).EnsureSuccessStatusCode();
        using var reader = new PlainBrowser(ring.A.Url);
        Assert.Equal(["text5", "text4", "text3"], Added(await reader.GoAsync($"/p/{post}")));
        Assert.Equal(
            ["text5", "text4", "text3", "text1"],
            Added(await reader.FollowAsync("#history li:nth-last-child(2) a[rel=nofollow]"))
        );

        var view = (await ring.A.Service<PostReader>().FindAsync(Guid.Parse(post), Identity.Guest, CancellationToken.None))!;
        var history = ring.A.Service<PostHistory>();
        var latest = (await history.OfAsync(view, Identity.Guest, null, CancellationToken.None))[0].Changes;
        Assert.Same(latest, (await history.OfAsync(view, Identity.Guest, null, CancellationToken.None))[0].Changes); // compared only once

        static IEnumerable<string> Added(IHtmlDocument page) => page.QuerySelectorAll(".diff ins").Select(e => e.TextContent);
    }

    [Theory]
    [InlineData('*')]
    [InlineData('[')]
    [InlineData('`')]
    [InlineData('|')]
    public void A_text_with_many_escaped_signs_is_shown_without_backslashes(char sign)
    {
        const int Signs = PostRules.MaxBodyBytes / 2;
        Assert.Equal($"<p>{new string(sign, Signs)}</p>", MarkdownText.ToHtml(string.Concat(Enumerable.Repeat($@"\{sign}", Signs))).Trim());
    }

    [Theory]
    [InlineData("*a*\n\n```\n…\n```", false)]
    [InlineData("```sh\r\na\r\n```\r\n\r\n````\r\n```\r\n…\r\n````\r\nb", false)]
    [InlineData("```\na\n```\n…\n```\nb\n```", true)]
    [InlineData(" ```\n```\n…\n```", true)]
    [InlineData("~~~\n```\n~~~\n…\n```", true)]
    [InlineData("```\n ```\n…\n```", true)]
    [InlineData("$$\n```\n$$\n…\n```", true)]
    [InlineData("```a`\n…\n```", true)]
    public void Many_signs_are_too_many_only_outside_of_fenced_code(string text, bool showsSource)
    {
        var html = MarkdownText.ToHtml(text.Replace("…", new string('!', 5000), StringComparison.Ordinal));
        Assert.Equal(showsSource, html.Contains("as-typed", StringComparison.Ordinal));
    }

    [Fact]
    public void A_text_that_would_make_far_more_HTML_is_shown_as_it_was_written()
    {
        string[] texts =
        [
            $"{Repeat("[a] ", 300)}\n\n[a]: http://example.org/{new string('a', 300)}",
            $"{Repeat("[][a] ", 1000)}\n\n[a]: http://example.org/{new string('a', 60)}",
            $"{Repeat("|a", 900)}|\n{Repeat("|-", 900)}|\n{Repeat("a|\n", 2000)}",
        ];
        Assert.All(texts, text => Assert.StartsWith("<p class=\"as-typed\"", MarkdownText.ToHtml(text), StringComparison.Ordinal));
        // Markdig repeats addresses only up to 100,000 characters, and leaves the other references as text.
        var repeating = $"{Repeat("[a] ", 3000)}\n\n[a]: http://example.org/{new string('a', 15_000)}";
        Assert.InRange(MarkdownText.ToHtml(repeating).Length, 15_000, 120_000);
        Assert.StartsWith("<table", MarkdownText.ToHtml($"{Repeat("|a", 9)}|\n{Repeat("|-", 9)}|\n{Repeat("|1|2|3|4|5|6|7|8|9|\n", 300)}"));

        static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));
    }

    private static async Task<string> PostAsync(HttpClient http, Guid topic, string body)
    {
        var answer = (await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body })).EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetString()!;
    }
}
