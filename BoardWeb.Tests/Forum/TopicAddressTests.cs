using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.AspNetCore.Routing;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>Addresses of topics, channels and people, and what other sites show for them.</summary>
public sealed class TopicAddressTests(MariaDbStage ring)
{
    [Theory]
    [InlineData("Tea or coffee?", "tea-or-coffee")]
    [InlineData("  C++ vs. C#: don't panic!  ", "c-vs-c-dont-panic")]
    [InlineData("Grüße aus Łódź", "grüße-aus-łódź")]
    [InlineData("你好，世界", "你好-世界")]
    [InlineData("ПРИВЕТ мир", "привет-мир")]
    [InlineData("สวัสดี", "สวัสดี")]
    [InlineData("💥", "")]
    [InlineData("Feed", "")] // the address of the feed
    [InlineData("../../etc/passwd?x=1#y", "etc-passwd-x-1-y")]
    public void The_address_of_a_topic_has_the_words_of_its_title(string title, string words) =>
        Assert.Equal(words, TopicAddress.WordsOf(title));

    [Fact]
    public void Long_titles_are_cut_after_a_word_and_never_inside_a_character()
    {
        Assert.Equal(
            string.Join('-', Enumerable.Repeat("word", 16)),
            TopicAddress.WordsOf(string.Join(' ', Enumerable.Repeat("word", 40)))
        );
        Assert.Equal(80, TopicAddress.WordsOf(new string('x', 200)).Length);
        Assert.False(char.IsHighSurrogate(TopicAddress.WordsOf("x" + string.Concat(Enumerable.Repeat("𠮷", 99)))[^1]));
    }

    [Fact]
    public void No_title_has_the_address_of_another_page()
    {
        var others = ring
            .A.Service<EndpointDataSource>()
            .Endpoints.OfType<RouteEndpoint>()
            .Select(e => e.RoutePattern)
            .Where(p => p.PathSegments is [{ IsSimple: true }, { IsSimple: true }, { IsSimple: true }, ..])
            .Where(p => p.RawText!.TrimStart('/').StartsWith("t/{", StringComparison.Ordinal))
            .Select(p => p.PathSegments[2].Parts[0])
            .OfType<Microsoft.AspNetCore.Routing.Patterns.RoutePatternLiteralPart>()
            .Select(p => p.Content)
            .Distinct()
            .ToList();
        Assert.Contains("live", others);
        Assert.All(others, other => Assert.NotEqual(other, TopicAddress.WordsOf(other), StringComparer.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task Wrong_titles_lead_to_the_right_address_and_never_tell_the_title_of_a_hidden_topic()
    {
        using var guest = ring.B.Client();
        var topic = await ring.TopicAsync("Привет, tea");
        var right = $"/t/{topic}/{Uri.EscapeDataString("привет-tea")}";
        Assert.Equal(HttpStatusCode.OK, (await guest.GetAsync($"/t/{topic}")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await guest.GetAsync(right)).StatusCode);
        var answer = await guest.GetAsync($"/t/{topic}/an-old-title?end=1");
        Assert.Equal((HttpStatusCode.MovedPermanently, right + "?end=1"), (answer.StatusCode, answer.Headers.Location?.OriginalString));
        using var admin = ring.Admin(ring.A);
        (await admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { hidden = true })).EnsureSuccessStatusCode();
        answer = await guest.GetAsync($"/t/{topic}/an-old-title");
        Assert.Equal((HttpStatusCode.NotFound, null), (answer.StatusCode, answer.Headers.Location));
        Assert.DoesNotContain("tea", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Channels_and_people_are_found_in_upper_and_lower_case()
    {
        using var guest = ring.B.Client();
        var answer = await guest.GetAsync("/c/General?sort=new");
        Assert.Equal((HttpStatusCode.MovedPermanently, "/c/general?sort=new"), (answer.StatusCode, $"{answer.Headers.Location}"));
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync("/c/Nowhere")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await guest.GetAsync("/u/Administrator")).StatusCode);
    }

    [Fact]
    public async Task Other_sites_show_title_text_and_picture_of_a_link()
    {
        const string Picture = "/f/01920000-0000-7000-8000-000000000001/a-boat-640x480.png";
        var topic = await ring.TopicAsync("Boats & \"tea\"", $"> quoted\n\nThe **first** post\n\n![A boat]({Picture})");
        using var browser = new Pages.PlainBrowser(ring.B.Url);
        var page = await browser.GoAsync($"/t/{topic}");
        Assert.Equal("Boats & \"tea\"", Meta("og:title"));
        Assert.Equal("administrator: The first post", Meta("og:description"));
        Assert.Equal(ring.B.Url + Picture, Meta("og:image"));
        Assert.Equal($"{ring.B.Url}/t/{topic}/boats-tea", Meta("og:url"));
        await browser.SignUpAsync($"Reader {Pages.PageTests.Unique()}");
        page = await browser.GoAsync($"/t/{topic}");
        Assert.Empty(page.QuerySelectorAll("meta[property^='og:']")); // what members see may not be for everybody

        string? Meta(string property) => page.QuerySelector($"meta[property='{property}']")?.GetAttribute("content");
    }
}
