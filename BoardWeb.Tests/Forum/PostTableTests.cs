using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Posts;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>Tables without empty lines around them.</summary>
public sealed class PostTableTests
{
    private const string Table = "| a | b |\n|---|--:|\n| 1 | 2 |";

    [Theory]
    [InlineData($"{Table}\nSource: mine", "table:ab12 p:Source:mine")]
    [InlineData($"{Table}\r\nOne\r\nTwo", "table:ab12 p:OneTwo")]
    [InlineData("a | b\n--|--\n1 | 2\nText", "table:ab12 p:Text")]
    [InlineData("| a | b |\n|-|-|\nText", "table:ab p:Text")]
    [InlineData($"{Table}\n    Indented", "table:ab12 p:Indented")]
    [InlineData($"{Table}\nUse `a|b` or \\|", "table:ab12 p:Usea|bor|")]
    [InlineData($"{Table}\n---\nText", "table:ab12 hr: p:Text")]
    [InlineData($"{Table}\n- Item", "table:ab12 ul:Item")]
    [InlineData($"Above\n{Table}\nBelow", "p:Above table:ab12 p:Below")]
    [InlineData($"{Table}\nBetween\n{Table}", "table:ab12 p:Between table:ab12")]
    [InlineData("> | a | b |\n> |-|-|\n> | 1 | 2 |\n> Text", "table:ab12 p:Text")]
    [InlineData("- | a | b |\n  |-|-|\n  | 1 | 2 |\n  Text", "ul:ab12Text")]
    [InlineData("| a | b |\n|-|-|\n| `1|2` | 3\\|4 |\n|  |  |\nText", "table:ab1|23|4 p:Text")]
    [InlineData("a | b\nc | d\nText", "p:a|bc|dText")]
    [InlineData($"```\n{Table}\nText\n```", "pre:|a|b||---|--:||1|2|Text")]
    public void Text_directly_beside_a_table_is_a_paragraph_of_its_own(string text, string expected)
    {
        var blocks = new HtmlParser()
            .ParseDocument(MarkdownText.ToHtml(text))
            .QuerySelectorAll("body > :not(blockquote), blockquote > *")
            .Select(block => $"{block.LocalName}:{string.Concat(block.TextContent.Where(c => !char.IsWhiteSpace(c)))}");
        Assert.Equal(expected, string.Join(' ', blocks));
    }
}
