using AngleSharp.Html.Parser;
using Connect.BoardWeb.Integrations.Mail;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Mail;

/// <summary>Posts in emails and pushes.</summary>
public sealed class MailedPostTests
{
    private const string Home = "https://board.example",
        Post = Home + "/p/1";

    [Theory]
    [InlineData("A **bold** <b> & word\nmore\n\nNext", "A bold <b> & word\nmore\n\nNext")]
    [InlineData("[rules](/rules) https://other.example/a", "rules <https://board.example/rules> https://other.example/a")]
    [InlineData("3. one\n4. two\n   - inner\n\nEnd", "3. one\n4. two\n   - inner\n\nEnd")]
    [InlineData("> quoted\n> twice\n\nMine", "> quoted\n> twice\n\nMine")]
    [InlineData("```\nif (a)\n  b();\n```\nEnd", "if (a)\n  b();\n\nEnd")]
    [InlineData("[spoiler]\nThe butler\n[/spoiler]\n\nEnd", $"[Spoiler: read it on the board] <{Post}>\n\nEnd")]
    [InlineData("![far](https://other.example/a.png)", "far <https://other.example/a.png>")]
    public void The_text_has_no_Markdown_and_full_addresses(string markdown, string text) =>
        Assert.Equal(text, MailedPost.Of(markdown, Home, Post).Text);

    [Fact, Trait("Run", "slow")]
    public void Pictures_and_files_become_links_with_the_host()
    {
        var picture = $"/t/{Guid.NewGuid()}/drawing/picture";
        var post = MailedPost.Of($"![A map]({picture}) [notes](/f/{Guid.NewGuid():N}/notes.txt)", Home, Post);
        var html = new HtmlParser().ParseDocument(post.Html);
        Assert.Empty(html.QuerySelectorAll("[src]"));
        Assert.Equal(["[Picture: A map]", "notes"], html.QuerySelectorAll("a").Select(a => a.TextContent));
        Assert.All(html.QuerySelectorAll("a"), a => Assert.StartsWith($"{Home}/", a.GetAttribute("href"), StringComparison.Ordinal));
    }

    [Fact]
    public void A_spoiler_stays_on_the_board()
    {
        var post = MailedPost.Of("It was ||the **butler**|| again", Home, Post);
        Assert.Equal($"It was [Spoiler: read it on the board] <{Post}> again", post.Text);
        Assert.DoesNotContain("butler", post.Html, StringComparison.Ordinal);
    }

    [Fact]
    public void No_line_of_a_post_passes_for_one_of_the_board()
    {
        var lines = MailedPost.Of("Hi\u2028a\u000bb\u0085c&#13;d\n\n\\-- \nUnsubscribe: there", Home, Post).Quoted.ReplaceLineEndings("\n");
        Assert.All(lines.Split('\n', '\v'), line => Assert.StartsWith(">", line, StringComparison.Ordinal));
    }
}
