using Connect.BoardWeb.Api.Feeds;
using Xunit;

namespace Connect.BoardWeb.Tests.Api;

/// <summary>The sites that may read feeds, as people type them.</summary>
public sealed class FeedSiteTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData(" Example.ORG/ ", "example.org")]
    [InlineData("HTTPS://www.example.org:443/docs/index.html?from=http://x#top", "https://www.example.org")]
    [InlineData("example.org/go?to=https://other.example", "example.org")]
    [InlineData("a.org, b.org;\r\n\"//c.org\" <https://d.org> a.org.", "a.org b.org c.org https://d.org")]
    [InlineData("localhost:4000 http://[::1]:8000/ http://wiki", "localhost:4000 http://[::1]:8000 http://wiki")]
    [InlineData("https://bücher.example", "https://xn--bcher-kva.example")]
    public void Addresses_become_what_browsers_send(string typed, string sites) => Assert.Equal((sites, null), FeedSites.Parse(typed));

    [Theory]
    [InlineData("*")]
    [InlineData("*.example.org")]
    [InlineData("null")]
    [InlineData("ftp://example.org")]
    [InlineData("file:///home/ann/index.html")]
    [InlineData("ann@example.org")]
    [InlineData("example.org:port")]
    public void The_error_names_what_is_no_site(string wrong) =>
        Assert.Contains($"\"{wrong}\"", FeedSites.Parse($"good.example\n{wrong}").Fault, StringComparison.Ordinal);

    [Fact]
    public void A_list_that_does_not_fit_is_refused_and_not_cut()
    {
        var typed = string.Join('\n', Enumerable.Range(0, 30).Select(number => $"site-{number}.example.org"));
        Assert.Contains("400", FeedSites.Parse(typed).Fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://a.example", true)]
    [InlineData("http://a.example", true)]
    [InlineData("https://b.example", true)]
    [InlineData("http://b.example", false)]
    [InlineData("https://a.example:8443", false)]
    [InlineData("https://www.a.example", false)]
    [InlineData("https://a.example.org", false)]
    [InlineData("null", false)]
    public void Only_the_listed_sites_are_allowed(string origin, bool isAllowed) =>
        Assert.Equal(isAllowed, FeedSites.Allows("a.example https://b.example", origin));
}
