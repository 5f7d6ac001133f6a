using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Integrations.Archive.Lists;
using Connect.Node.Mail;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Mail.Received.Mails;

namespace Connect.BoardWeb.Tests.Integrations.Mail.Received;

/// <summary>The indentation of emails, in imports of mailing lists and in posts by email.</summary>
public sealed class IndentationTests
{
    private const string Function =
        "import os\n@cache\ndef total(a, *b):\n    s = sum(b)\n\n    return s\n\nclass A:\n\n    x = 1\nprint(A)";

    [Theory]
    [InlineData($"Try this:\n{Function}\nThat should do.", Function)]
    [InlineData($"Try this:\n\n{Function}\n\nIt works", Function)]
    [InlineData("Try this:\n  def f():\n  \treturn 1", "  def f():\n        return 1")]
    [InlineData("def f():\n\u00A0 \u00A0 return 1", "def f():\n    return 1")]
    [InlineData("1. Write\n   def f():\n       pass", "   def f():\n       pass")]
    [InlineData("> def f():\n>     a()\n>\n>     b()\n\nWhy?", "def f():\n    a()\n\n    b()")]
    [InlineData("> >>> def f():\n> ...     pass\n> ...\n> >>> f()\n\nWhy?", ">>> def f():\n...     pass\n...\n>>> f()")]
    [InlineData("int main() {\n  a();\n\n}", "int main() {\n  a();\n\n}")]
    [InlineData("Try this:\n\n    import os\n    def f():\n        pass", "import os\ndef f():\n    pass")]
    public void A_program_becomes_one_block_of_code(string mail, string code)
    {
        var post = new HtmlParser().ParseDocument(MarkdownText.ToHtml(MailText.Markdown(mail)));
        Assert.Equal(code + "\n", Assert.Single(post.QuerySelectorAll("pre")).TextContent);
    }

    [Theory]
    [InlineData("for a in b:\n    c(*a)\n\n    d(*a)")]
    [InlineData("Roses are red,\n  violets are blue")]
    [InlineData("In [1]: if a:\n   ...:     b")]
    public void Other_lines_keep_their_indentation_as_text(string mail)
    {
        var markdown = MailText.Markdown(mail);
        Assert.DoesNotContain("<pre", MarkdownText.ToHtml(markdown), StringComparison.Ordinal);
        var mailed = MailedPost.Of(markdown, null, null);
        Assert.Equal(mail, mailed.Text);
        Assert.Contains("&nbsp;&nbsp;", mailed.Html, StringComparison.Ordinal);
    }

    [Fact]
    public void Imports_and_posts_by_email_keep_the_indentation_of_text_and_HTML()
    {
        const string Code = "def f():\n    return 1",
            Fenced = $"```\n{Code}\n```",
            Markup = "<div>def f():</div><div>&nbsp; &nbsp; return 1</div>";
        using var plain = Of(Plain(Code));
        using var html = Of(Html(Markup));
        Assert.Equal((Fenced, Fenced), (WrittenMail.Of(plain, isReply: true).Markdown, WrittenMail.Of(html, isReply: true).Markdown));
        using var archive = new ListArchive();
        string[] bodies = [Markup, $"<pre>{Code}</pre>"];
        var mails = bodies.Select((body, i) => ListArchive.Email(i + 2, body: body, more: "Content-Type: text/html\n"));
        Assert.Equal([Fenced, Fenced, Fenced], archive.Read([ListArchive.Email(1, body: Code), .. mails]).Bodies);
    }
}
