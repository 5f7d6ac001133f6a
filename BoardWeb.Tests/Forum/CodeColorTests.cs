using System.Text.RegularExpressions;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Code;
using Connect.BoardWeb.Forum.Posts;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

public sealed class CodeColorTests
{
    /// <summary>Its clock stands still, so no limit on time applies.</summary>
    private static readonly CodeColors Colors = new(new FakeTimeProvider());

    [Theory]
    [InlineData("sh", "for f in *; do echo \"$f\"; done # all", "c-word", "for")]
    [InlineData("console", "$ echo 'hello'\nhello", "c-text", "'hello'")]
    [InlineData("Python", "def f(x):\n    return x < 1 # small", "c-note", "# small")]
    [InlineData("js title=a.js", "const a = `x${1}`;", "c-word", "const")]
    [InlineData("ts", "let a: number = 1;", "c-value", "1")]
    [InlineData("c", "int main(void) { return '\\0'; }", "c-name", "main")]
    [InlineData("c++", "template <class T> T a;", "c-word", "template")]
    [InlineData("C#", "var a = \"😀 ü\";", "c-text", "\"😀 ü\"")]
    [InlineData("mysql", "SELECT 1 FROM t WHERE a <> 'b';", "c-word", "SELECT")]
    [InlineData("json", "{\"a\": [true, null]}", "c-name", "\"a\"")]
    [InlineData("yml", "name: \"x\"\nport: 80", "c-value", "80")]
    [InlineData("html", "<script>alert(\"</code>&amp;\")</script>", "c-name", "alert")]
    [InlineData("diff", "-old\n+new", "c-gone", "-old\n")]
    [InlineData("rust", "fn a() -> char { '😀' }", "c-word", "fn")]
    [InlineData("go", "func a() {}", "c-word", "func")]
    [InlineData("php", "<?php echo 'a';", "c-text", "'a'")]
    [InlineData("toml", "a = true", "c-value", "true")]
    public async Task Code_gets_classes_and_keeps_its_text(string language, string code, string kind, string part)
    {
        var page = new HtmlParser().ParseDocument(await ColorAsync(language, code));
        Assert.Equal(code + "\n", page.QuerySelector("pre > code")!.TextContent);
        Assert.Contains(part, page.QuerySelectorAll($"code > .{kind}").Select(span => span.TextContent));
        Assert.All(page.QuerySelectorAll("code *"), element => Assert.Equal(("span", 1), (element.LocalName, element.Attributes.Length)));
    }

    [Theory, Trait("Run", "slow")]
    [InlineData("")]
    [InlineData("text")]
    [InlineData("unknown")]
    [InlineData("extend")]
    [InlineData("__proto__")]
    public async Task Code_without_a_known_language_stays_as_it_is(string language) =>
        Assert.Equal(Html(language, "if (a < 1) return \"b\";"), await ColorAsync(language, "if (a < 1) return \"b\";"));

    [Fact]
    public async Task A_block_beyond_a_limit_stays_plain_and_the_next_one_gets_colors()
    {
        string[] large =
        [
            $"let {new string('a', CodeColors.MaxLine)}",
            string.Concat(Enumerable.Repeat("let a;\n", CodeColors.MaxCode / 6)),
        ];
        foreach (var code in large)
            Assert.Equal(
                Html("js", code) + await ColorAsync("js", "let b;"),
                await Colors.AddToAsync(Html("js", code) + Html("js", "let b;"), default)
            );
    }

    [Fact]
    public async Task Deeply_nested_code_keeps_its_text_and_does_not_change_later_results()
    {
        var before = await ColorAsync("js", "let a = `${1}`;");
        foreach (
            var (language, open, close) in new[] { ("js", "`${\n", "}`\n"), ("bash", "\"$(\n", ")\"\n"), ("jsx", "<a b={\n", "}/>\n") }
        )
        {
            var code = string.Concat(Enumerable.Repeat(open, 100)) + string.Concat(Enumerable.Repeat(close, 100));
            Assert.Equal(Html(language, code), Regex.Replace(await ColorAsync(language, code), "</?span[^>]*>", ""));
        }
        Assert.Equal(before, (await ColorAsync("javascript", "let a = `${1}`;")).Replace("language-javascript", "language-js"));
    }

    [Fact, Trait("Run", "slow")]
    public async Task Slow_code_stays_plain_and_uses_up_only_its_own_budget_for_a_while()
    {
        var clock = new FakeTimeProvider();
        using var colors = new CodeColors(clock);
        var (slow, usual) = (Html("js", "let slow;"), Html("js", "let usual;"));
        clock.AutoAdvanceAmount = CodeColors.Budget;
        Assert.Equal(slow, await colors.AddToAsync(slow, default));
        clock.AutoAdvanceAmount = TimeSpan.Zero;
        Assert.Null(await colors.AddToAsync(usual, default));
        Assert.Contains("c-word", await colors.AddToPreviewAsync(Html("js", "let preview;"), default));
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(await Colors.AddToAsync(usual, default), await colors.AddToAsync(usual, default));
    }

    [Fact]
    public async Task An_export_always_gets_colors_and_takes_none_from_guests()
    {
        var clock = new FakeTimeProvider();
        using var colors = new CodeColors(clock);
        clock.AutoAdvanceAmount = CodeColors.Budget;
        await colors.AddToAsync(Html("js", "let slow;"), CodeColors.Use.Export, default);
        clock.AutoAdvanceAmount = TimeSpan.Zero;
        Assert.Contains("c-word", await colors.AddToAsync(Html("js", "let next;"), CodeColors.Use.Export, default));
        Assert.Contains("c-word", await colors.AddToAsync(Html("js", "let guest;"), CodeColors.Use.Passersby, default));
    }

    private static string Html(string language, string code) => MarkdownText.ToHtml($"```{language}\n{code}\n```");

    private static async Task<string> ColorAsync(string language, string code) => (await Colors.AddToAsync(Html(language, code), default))!;
}
