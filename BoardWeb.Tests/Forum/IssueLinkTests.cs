using System.Text.RegularExpressions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>References like <c>#123</c> lead to the issues of the board's repository.</summary>
public sealed partial class IssueLinkTests
{
    private static readonly Repository Tideline = new("https://code.example", "acme/tideline");

    [Theory]
    [InlineData(" acme/tideline ", "https://github.com/acme/tideline")]
    [InlineData("acme/.github.git", "https://github.com/acme/.github")]
    [InlineData("github.com/acme/next.js/", "https://github.com/acme/next.js")]
    [InlineData("HTTPS://GitHub.com/Acme/Tideline/milestones?state=open#top", "https://github.com/Acme/Tideline")]
    [InlineData("git@github.com:acme/tideline.git", "https://github.com/acme/tideline")]
    [InlineData("https://ann:secret@gitlab.com/acme/tools/tideline.git", "https://gitlab.com/acme/tools/tideline")]
    [InlineData("https://gitlab.com/acme/tools/tideline/-/issues/4", "https://gitlab.com/acme/tools/tideline")]
    [InlineData("https://codeberg.org/acme/issues/src/branch/main", "https://codeberg.org/acme/issues")]
    [InlineData("http://forge:3000/acme/tideline", "http://forge:3000/acme/tideline")]
    [InlineData("", null)]
    [InlineData("tideline", null)]
    [InlineData("https://github.com", null)]
    [InlineData("https://github.com/acme", null)]
    [InlineData("acme/tide line", null)]
    [InlineData("acme/..", null)]
    [InlineData("acme/\"><b>", null)]
    [InlineData("javascript://x/acme/tideline", null)]
    public void A_repository_is_read_as_people_type_it(string typed, string? address)
    {
        Assert.Equal(address, Repository.Of(typed)?.Address);
        Assert.Equal(Repository.Of(typed), Repository.Of(address));
    }

    /// <param name="expected">The links, each as its text and its path.</param>
    [Theory]
    [InlineData("Same as #12", "#12=acme/tideline/issues/12")]
    [InlineData("#12 is back", "#12=acme/tideline/issues/12")]
    [InlineData("# Fix (#12)", "#12=acme/tideline/issues/12")]
    [InlineData("**\"#12\"**.", "#12=acme/tideline/issues/12")]
    [InlineData("Fixes:#12", "#12=acme/tideline/issues/12")]
    [InlineData("参照#12です", "#12=acme/tideline/issues/12")]
    [InlineData("#1/#2-#3", "#1=acme/tideline/issues/1 #2=acme/tideline/issues/2 #3=acme/tideline/issues/3")]
    [InlineData("Is it Tideline#1234?", "Tideline#1234=acme/tideline/issues/1234")]
    [InlineData(@"See dotnet/my\_lib.js#7.", "dotnet/my_lib.js#7=dotnet/my_lib.js/issues/7")]
    [InlineData("`#1` and\n\n```\n#2\n```\n\n    #3", "")]
    [InlineData("[see #1](/help#2) https://example.org/a/b#3 example.org/page#4 ftp://host/a/b#5", "")]
    [InlineData(@"&#123; &amp;#123; \&#123; ##1", "")]
    [InlineData("# 123\n\n## 4 ##", "")]
    [InlineData("C#7 café#1 #0 #007 #1st #12ab34 #1234567890", "")]
    [InlineData("$x \\#1$", "")]
    public void References_become_links_outside_of_code_and_addresses(string body, string expected)
    {
        var html = MarkdownText.ToHtml(body, null, formulas: true, Tideline);
        Assert.Equal(expected, string.Join(' ', Link().Matches(html).Select(link => $"{link.Groups[2]}={link.Groups[1]}")));
        Assert.Equal(MarkdownText.ToHtml(body, null, formulas: true), Link().Replace(html, "$2"));
    }

    [Fact]
    public void A_text_has_a_limited_number_of_links()
    {
        var body = string.Join(' ', Enumerable.Repeat("#1", 2 * IssueLinks.MaxLinks));
        Assert.Equal(IssueLinks.MaxLinks, Link().Count(MarkdownText.ToHtml(body, repository: Tideline)));
    }

    [Fact]
    public void An_email_has_the_link_in_both_of_its_parts()
    {
        Letter letter = new("Subject", "Lead") { Items = [new(null, null, null, "See #12")] };
        var item = new LetterView(letter, BoardSettings.Default with { Repository = Tideline }, "https://board.example").Items[0];
        Assert.Contains("href=\"https://code.example/acme/tideline/issues/12\"", item.Html);
        Assert.Contains("#12 <https://code.example/acme/tideline/issues/12>", item.Text);
    }

    [GeneratedRegex("""<a href="https://code\.example/([^"]+)" rel="nofollow noopener ugc">([^<]+)</a>""")]
    private static partial Regex Link();
}
