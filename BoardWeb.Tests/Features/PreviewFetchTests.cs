using System.Text;
using Connect.BoardWeb.Features.Previews;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class PreviewFetchTests
{
    private const string YouTube = "https://www.youtube-nocookie.com/embed/abc?autoplay=1&start=",
        Vimeo = "https://player.vimeo.com/video/123?autoplay=1&dnt=1";

    private static readonly Uri Page = new("http://site.example/a/page");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("https://a.example/x", "a.example")]
    [InlineData("Look:\r\n\r\nwww.a.example  \r\n\r\nNice", "a.example")]
    [InlineData("http://a.example/#1\n\nhttp://a.example/#2", "a.example")]
    [InlineData("http://a.example\n\nhttp://b.example\n\nhttp://c.example\n\nhttp://d.example", "a.example b.example c.example")]
    [InlineData("See https://a.example", "")]
    [InlineData("<https://a.example>", "")]
    [InlineData("[words](https://a.example)", "")]
    [InlineData("> https://a.example", "")]
    [InlineData("```\nhttps://a.example\n```", "")]
    [InlineData("||https://a.example||", "")]
    [InlineData("[spoiler]\n\nhttps://a.example\n\n[/spoiler]", "")]
    [InlineData("https://a.example:8443/", "")]
    [InlineData("https://ann:secret@a.example/", "")]
    [InlineData("https://board.example/c/general", "")]
    public void Only_a_few_bare_addresses_of_other_sites_that_stand_alone_count(string body, string sites) =>
        Assert.Equal(sites, string.Join(' ', PreviewAddress.In(body, "board.example").Select(address => address.Site)));

    [Theory]
    [InlineData("https://www.youtube.com/watch?v=abc&t=1m30s", YouTube + "90")]
    [InlineData("https://youtu.be/abc?si=x&t=7", YouTube + "7")]
    [InlineData("https://m.youtube.com/shorts/abc?t=99999999999", YouTube + "0")]
    [InlineData("https://vimeo.com/123", Vimeo)]
    [InlineData("https://vimeo.com/123/0f9e#t=1m", Vimeo + "&h=0f9e#t=60s")]
    [InlineData("https://vimeo.com/about", null)]
    [InlineData("https://www.youtube.com/watch?v=../other", null)]
    [InlineData("https://www.youtube.com/watch", null)]
    [InlineData("https://youtube.com.a.example/watch?v=abc", null)]
    public void Videos_are_known_by_their_address(string url, string? player) =>
        Assert.Equal(player, PreviewVideo.Of(new PreviewAddress(new Uri(url)))?.Player);

    [Theory]
    [InlineData("Look:\n\nhttps://a.example", true)]
    [InlineData("https://a.example\n\nNice", false)]
    [InlineData("https://a.example\n\n<https://a.example>", false)]
    public void Only_the_last_paragraph_gives_way_to_its_card(string body, bool endsText) =>
        Assert.Equal(endsText, Assert.Single(PreviewAddress.In(body, null)).EndsText);

    [Theory]
    [InlineData("<TITLE>\n Fish &amp;\n chips </TITLE>", "Fish & chips")]
    [InlineData("<title>C</title><meta name=twitter:title content=B><meta content='A' property='og:title'>", "A")]
    [InlineData("<title>C</title><meta property=og:title content=''><meta name=twitter:title content=B>", "B")]
    [InlineData("<script>'<title>No</title>'</script><!-- <title>No</title> --><title>Yes</title>", "Yes")]
    [InlineData("<svg><title>Icon</title></svg>", null)]
    public void A_title_comes_from_Open_Graph_then_from_Twitter_cards_then_from_the_page(string html, string? title) =>
        Assert.Equal(title, PageSummary.OfHtml(new(Page, Encoding.UTF8.GetBytes(html), null))?.Title);

    [Theory]
    [InlineData(1251, "windows-1251", "", "Погода")]
    [InlineData(932, null, "<meta http-equiv=Content-Type content='text/html; charset=Shift_JIS'>", "天気")]
    [InlineData(1252, "iso-8859-1", "", "Böen – 5 €")]
    [InlineData(1252, null, "", "Böen")]
    [InlineData(65001, "unknown", "", "Böen")]
    public void Pages_are_read_in_their_charset(int codePage, string? header, string meta, string title)
    {
        var encoding = CodePagesEncodingProvider.Instance.GetEncoding(codePage) ?? Encoding.UTF8;
        Assert.Equal(title, PageSummary.OfHtml(new(Page, encoding.GetBytes($"{meta}<title>{title}</title>"), header))?.Title);
    }

    [Fact]
    public void The_data_of_a_video_gives_its_title_author_and_picture()
    {
        var data = """{"title":"Start","author_name":"Club","thumbnail_url":"http://site.example/a.jpg"}"""u8.ToArray();
        Assert.Equal(new PageSummary("Start", "Club", new(Page, "/a.jpg")), PageSummary.OfVideo(new(Page, data, null)));
        Assert.Null(PageSummary.OfVideo(new(Page, "[1]"u8.ToArray(), null)));
    }

    [Fact]
    public async Task Addresses_that_are_not_public_are_refused_without_a_connection_also_after_a_redirect()
    {
        await using var site = await PreviewSite.StartAsync();
        using var web = new PublicWeb(site.Network, new FakeTimeProvider());
        string[] refused =
        [
            "http://127.0.0.1/page/a",
            "http://[::1]/page/a",
            "http://2130706433/page/a",
            "http://192.168.1.1/page/a",
            "http://inner.example/page/a",
            "http://mixed.example/page/a",
            "http://site.example:8080/page/a",
            "http://ann:secret@site.example/page/a",
            "ftp://site.example/page/a",
        ];
        foreach (var url in refused)
            Assert.Null(await web.GetAsync(new(url), [], 1000, Cancel));
        Assert.Empty(site.Wanted);

        foreach (var url in refused)
            Assert.Null(await web.GetAsync(new(Page, $"/to?url={Uri.EscapeDataString(url)}"), [], 1000, Cancel));
        Assert.Equal(refused.Select(_ => "/to"), site.Requests);
        Assert.Single(site.Wanted.Distinct());
        Assert.Equal("/page/a", (await web.GetAsync(new(Page, "/to?url=/page/a"), [], 1000, Cancel))?.Url.AbsolutePath);
    }

    [Fact]
    public async Task Downloads_are_limited_in_bytes_redirects_type_and_rate()
    {
        await using var site = await PreviewSite.StartAsync();
        using var web = new PublicWeb(site.Network, new FakeTimeProvider());
        Assert.Null(await web.GetAsync(new(Page, "/loop"), [], 1000, Cancel));
        Assert.Equal(PublicWeb.MaxRedirects + 1, site.Requests.Count);
        Assert.Equal(100_000, (await web.GetAsync(new(Page, "/packed"), [], 100_000, Cancel))?.Bytes.Length);
        Assert.Equal(10, (await web.GetAsync(new(Page, "/page/a"), [], 10, Cancel))?.Bytes.Length);
        Assert.Null(await web.GetAsync(new(Page, "/page/a"), ["image/png"], 1000, Cancel));

        for (var i = 0; i < PublicWeb.MaxOfSite; i++)
            await web.GetAsync(new(Page, "/page/a"), [], 1000, Cancel);
        Assert.Equal(PublicWeb.MaxOfSite, site.Requests.Count);
        Assert.NotNull(await web.GetAsync(new("http://other.example/page/a"), [], 1000, Cancel));
    }

    [Fact]
    public async Task A_site_that_does_not_answer_is_given_up()
    {
        var (time, silence) = (new FakeTimeProvider(), new TaskCompletionSource<System.Net.IPAddress[]>());
        var network = new PreviewNetwork((_, end) => silence.Task.WaitAsync(end), (_, _, _) => throw new InvalidOperationException());
        using var web = new PublicWeb(network, time);
        var download = web.GetAsync(Page, [], 1000, Cancel);
        Assert.False(download.IsCompleted);
        time.Advance(PublicWeb.Deadline);
        Assert.Null(await download);
    }
}
