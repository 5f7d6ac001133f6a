using System.Text.RegularExpressions;
using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Code;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Forum.CommonMark;
using Connect.Cli.Demo;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

public sealed class FormulaTests
{
    /// <summary>Displayed formulas of all usual kinds.</summary>
    internal static readonly string[] Usual =
    [
        @"\begin{pmatrix} 1 & 2 \\ 3 & 4 \end{pmatrix} \begin{bmatrix} x \\ y \end{bmatrix} = \begin{vmatrix} a & b \\ c & d \end{vmatrix}",
        @"\begin{aligned} (a+b)^2 &= (a+b)(a+b) \\ &= a^2 + 2ab + b^2 \end{aligned}",
        @"\begin{align} a &= b + c \\ d + e &= f \tag{*} \end{align}",
        @"f'(x) = \begin{cases} 1 & \text{if } x > 0 \\ -\frac{1}{2} & \text{otherwise} \end{cases}",
        @"\left[\begin{array}{cc|r} 1 & 0 & 12 \\ \hline 0 & 1 & 3 \end{array}\right] \boxed{x} \cancel{y}",
        @"\mbox{if } \overline{z} \underbrace{a+b}_{n} \xrightarrow{f} \operatorname{tr} A",
        @"\sum_{i=1}^n \int_0^\infty \frac{\sqrt[3]{x^2+1}}{\binom{n}{k}} \, dx \quad \lim_{x \to 0} \sin x \pmod{n}",
        @"\mathbb{R} \mathcal{L} \mathscr{F} \mathbf{v} \boldsymbol{\alpha} \hat{a} \vec{v} \widehat{abc}",
        @"1 + \cfrac{1}{2 + \cfrac{1}{3 + \cfrac{1}{4 + \cfrac{1}{5 + \cfrac{1}{6 + \cfrac{1}{7 + \cfrac{1}{8}}}}}}}",
        @"\newcommand{\N}[1]{\left\| #1 \right\|} \N{x} \le \N{y} \\ a \ne b",
        string.Join(" + ", Enumerable.Range(0, 30).Select(i => $"a_{{{i}}} x^{{{i}}}")),
    ];

    /// <summary>The posts of <c>formulas.txt</c>, each with the <see cref="TexOf"/> of its formulas.</summary>
    internal static readonly (string Body, string[] Formulas)[] Examples = Read();

    /// <summary>Its clock stands still, so no limit on time applies.</summary>
    private static readonly CodeColors Colors = new(new FakeTimeProvider());

    [Fact]
    public void The_server_finds_the_formulas_of_the_examples_and_changes_nothing_else() => Assert.All(Examples, example =>
        {
            Assert.Equal(example.Formulas, FormulasIn(example.Body));
            Assert.Equal(example.Formulas, FormulasIn(TypedNumbers.Keep(example.Body.ReplaceLineEndings("\r\n"), null, formulas: true)));
            Assert.Empty(Parsed(MarkdownText.ToHtml(example.Body)).QuerySelectorAll(".math"));
            if (example.Formulas.Length == 0)
                Assert.Equal(MarkdownText.ToHtml(example.Body), Html(example.Body));
        });

    [Fact]
    public void The_examples_of_CommonMark_and_the_posts_of_the_demo_look_the_same_with_formulas()
    {
        var demo = DemoContent.Load().Channels.SelectMany(channel => channel.Topics).SelectMany(topic => topic.Posts);
        foreach (var body in demo.Select(post => post.Body).Concat(CommonMarkTests.Examples.Values.Select(example => example.Markdown)))
        {
            Assert.Equal(MarkdownText.ToHtml(body), Html(body));
            // A text without a dollar sign does not reach the parsers of formulas.
            Assert.Equal(MarkdownText.ToHtml($"$5\n\n{body}"), Html($"$5\n\n{body}"));
        }
    }

    [Fact, Trait("Run", "slow")]
    public async Task Usual_formulas_become_MathML_and_only_their_post_gets_the_styles()
    {
        var post = await SetAsync(string.Concat(Usual.Select(tex => $"```math\n{tex}\n```\n")) + "$x^*$, $`y`$, $$z$$\n\n$$\na\n$$");
        Assert.Empty(post.QuerySelectorAll("code").Select(code => code.TextContent));
        Assert.Equal(Usual.Length + 1, post.QuerySelectorAll("div.formula.displayed > math[display=block]").Length);
        Assert.Equal(["x∗", "y", "z"], post.QuerySelectorAll("p > .formula > math").Select(math => math.TextContent.Replace('*', '∗')));
        Assert.Equal("z", post.QuerySelector("p math[display=block]")!.TextContent);
        Assert.Equal(2, post.QuerySelectorAll("link").Length);
        Assert.Equal(2, (await SetAsync(@"$$a \\ b$$")).QuerySelectorAll("mtr").Length);
        Assert.Empty((await SetAsync("It costs $5.\n\n```sh\necho $a\n```")).QuerySelectorAll("link"));
    }

    [Fact, Trait("Run", "slow")]
    public async Task Long_code_below_a_formula_is_folded()
    {
        var code = $"```\n{string.Concat(Enumerable.Repeat("line\n", 100))}```";
        Assert.Contains("class=\"folded\"", PostFolding.Fold((await Colors.AddToAsync(Html($"$x$\n\n{code}"), default))!));
    }

    [Theory]
    [InlineData(@"\href{https:example.org}{a}")]
    [InlineData(@"\url{javascript:alert(1)}")]
    [InlineData(@"\includegraphics{/f/a.png}")]
    [InlineData(@"\class{post}{a}")]
    [InlineData(@"\style{position:fixed}{a}")]
    [InlineData(@"\id{main}{a}")]
    [InlineData(@"\data{send=/signout}{a}")]
    [InlineData(@"\eqref{main}")]
    [InlineData(@"\begin{equation} a \label{main} \end{equation}")]
    [InlineData(@"\color{red} a \colorbox{red}{b} \fcolorbox{red}{blue}{c} \cancelto{0}{d}")]
    [InlineData(@"\rule{900em}{900em} \hspace{900em} \raisebox{900em}{a} \kern-900em b")]
    [InlineData(@"\text{</math><img src=x onerror=alert(1)>""'&amp;} \verb|<script>|")]
    public async Task A_formula_brings_no_links_styles_or_scripts(string tex)
    {
        var post = await SetAsync($"```math\n{tex}\n```\nafter");
        Assert.Equal(tex, post.QuerySelector(".formula")?.GetAttribute("data-formula") ?? post.QuerySelector("code")!.TextContent.Trim());
        Assert.Equal("after", post.QuerySelector("body > p")!.TextContent);
        Assert.Empty(
            post.QuerySelectorAll("a, img, script, [style], [id], .post, [data-send], [mathcolor], [mathbackground], math [href]")
        );
        Assert.DoesNotContain("900", post.QuerySelector("math")?.OuterHtml ?? "", StringComparison.Ordinal);
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_wrong_or_huge_formula_is_shown_as_typed_and_the_next_one_is_set()
    {
        string[] refused =
        [
            @"\frac{a}",
            @"\unknown x_*",
            "\\text{a\u0001}",
            new('x', FormulaHtml.MaxFormula),
            new string('{', 1000) + new string('}', 1000),
            string.Concat(Enumerable.Repeat(@"\sqrt{", 300)) + new string('}', 300),
            @"\def\a{\a}\a",
            @"\def\a#1{\a{#1#1#1#1#1#1#1#1}}\a x",
            @"\begin{alignat}{999999999} a \end{alignat}\gdef\mine{b}\unknown",
            @"\mine",
        ];
        foreach (var tex in refused)
        {
            var post = await SetAsync($"$${tex}$$ and $y$");
            Assert.Equal(($"$${tex}$$", "y"), (post.QuerySelector("code")?.TextContent, post.QuerySelector("math")?.TextContent));
        }
        var many = await SetAsync(string.Concat(Enumerable.Range(0, 10).Select(i => $"$\\text{{{i}{new string('a', 990)}}}$ ")));
        Assert.Equal((FormulaHtml.MaxSource / 1000, 2), (many.QuerySelectorAll("math").Length, many.QuerySelectorAll("code").Length));
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_wrong_formula_is_explained()
    {
        var post = await SetAsync("$\\unknown x$ and $y$\n\n```math\n\\left( <b>\n```");
        Assert.Equal(
            [@"(Error in the formula: Unsupported function name: \unknown)", @"(Error in the formula: Expected '\right', got 'EOF')"],
            post.QuerySelectorAll("code + .formula-fault, pre + .formula-fault").Select(note => note.TextContent.Trim())
        );
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_slow_formula_is_shown_as_typed_and_uses_up_the_budget_for_a_while()
    {
        var clock = new FakeTimeProvider();
        using var colors = new CodeColors(clock);
        clock.AutoAdvanceAmount = CodeColors.Budget;
        Assert.Equal(Html("$a$"), await colors.AddToAsync(Html("$a$"), default));
        clock.AutoAdvanceAmount = TimeSpan.Zero;
        Assert.Null(await colors.AddToAsync(Html("$b$"), default));
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Contains("<mi>b</mi>", await colors.AddToAsync(Html("$b$"), default), StringComparison.Ordinal);
    }

    [Fact]
    public void Excerpts_and_emails_keep_the_source()
    {
        const string Line = @"With $x^*$ and $y^* + ||z|| + 1$ in $\{1, 2\}$",
            Body = $"{Line} ||secret||\n$$\na_1\n- b\n$$\n```math\nc^*\n```",
            Flat = $"{Line} {Spoilers.Placeholder} $$ a_1 - b $$ c^*";
        Assert.Equal((Flat, Flat), (Excerpt.Of(Body, formulas: true).Text, Excerpt.PlainText(Body, formulas: true)));
        var mail = MailedPost.Of(Body, null, null, formulas: true);
        Assert.All([Line, "$$\na_1\n- b\n$$", "c^*"], source => Assert.Contains(source, mail.Text, StringComparison.Ordinal));
        Assert.Contains(@"<code>$\{1, 2\}$</code>", mail.Html, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("$a @ann$ and @bob", "bob")]
    [InlineData("$[a \\to$ @ann](/b)", "")]
    public void A_formula_mentions_nobody_and_uncovers_no_mention(string body, string mentioned) =>
        Assert.Equal(mentioned, string.Join(' ', MarkdownText.MentionsIn(body, formulas: true)));

    /// <summary>Without the dollar signs, and without the line breaks and the margins of a quote or list.</summary>
    internal static string TexOf(string source) => Regex.Replace(source, @"\s[>\s]*", " ").Trim('$', '`', ' ', '\n');

    internal static string[] FormulasIn(string body) => [.. Parsed(Html(body)).QuerySelectorAll(".math").Select(f => TexOf(f.TextContent))];

    internal static string Html(string body) => MarkdownText.ToHtml(body, null, formulas: true);

    internal static async Task<IElement> SetAsync(string body) => Parsed((await Colors.AddToAsync(Html(body), default))!);

    private static IElement Parsed(string html) => new HtmlParser().ParseDocument($"<body>{html}").Body!;

    private static (string, string[])[] Read()
    {
        using var file = new StreamReader(typeof(FormulaTests).Assembly.GetManifestResourceStream("formulas.txt")!);
        var posts = file.ReadToEnd().Split("\n\n", 2)[1].Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return
        [
            .. posts
                .Select(post => post.Replace('⏎', '\n'))
                .Select(post =>
                    (Regex.Replace(post, "[‹›]", ""), Regex.Matches(post, "(?<=‹)[^›]*").Select(f => TexOf(f.Value)).ToArray())
                ),
        ];
    }
}
