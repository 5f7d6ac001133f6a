using System.Text.RegularExpressions;
using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Forum;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Pasted plain text: readers get all of it, unless it is unmistakably Markdown.</summary>
public sealed partial class BrowserTests
{
    private const string PastedLetter =
        "Dear all,\n\n    the hall is ours on Friday.  Bring *one* cake.\n\n\n- soup\n  - hot\n\nYours\n-- \nAnn";

    private const string PastedProgram = "import os\n\ndef total(items):\n    s = sum(items)\n\n    return s";

    /// <summary>The signs that Markdown or the board know, and white space of all kinds.</summary>
    private static readonly string[] Signs =
    [
        .. @"*_`~|[]()<>!#-+=&\:.,;'""$/@^{}%?".Select(sign => $"{sign}"),
        .. """
            tea Milk größer 花子 שלום 😀 3 17. 1) 3*4 my_cup __init__ ** __ ~~ ``` --- === || $$ $x^2$ $`a`$ $5 \(x^*\) \[a_1\] C:\tea \\ \*
            @ann @ann_b @ann~ab12 @"Ann" ＠"Ann" #tag :smile: :a: fe80::a:b:1 &amp; &#32; &copy; <b> </b> <!-- --> [x] [^1] [^1]:
            [a]: [a](/b) ![a](b) [spoiler] [/spoiler] [details] <details> </details> <https://tea.example> ann@tea.example
            www.tea.example https://tea.example/a_b*c https://tea.example/?a=$b$&amp;c=(d) f(x); --force /etc/hosts
            """.Split([' ', '\n']),
        .. (string[])["  ", "    ", "\t", "\u00A0", "\u3000", "\u2060", "\u200B", "- ", "> ", "# ", "1. ", "- [ ] "],
    ];

    [Theory]
    [InlineData(300)]
    [InlineData(5000, Traits = ["Run", "all"])]
    public async Task Readers_get_every_character_of_any_other_plain_text_also_after_an_edit(int count)
    {
        string[] texts =
        [
            "kill `pidof nginx`",
            "unzip *backup*",
            "ip a add fe80::a:b:1/64",
            "> /var/log/syslog",
            @"Both \(x^*\) and \(y^*\) are in \(\{1, 2\}\).",
            "args:\n  - |\n    ls *a* | wc\n  - |-\n    echo __b__",
            string.Join('\n', Enumerable.Repeat("Ann: *so* a_b: c_d: yes!", 700)),
            PastedLetter,
            PastedProgram,
            .. Enumerable.Range(0, count).Select(RandomPlainText),
        ];
        var page = await WithDocumentsAsync();
        await using var browser = page.Context;
        foreach (var formulas in (bool[])[true, false])
        {
            await page.EvaluateAsync("isOn => { markdown.formulas.areOn = isOn; }", formulas);
            var stored = await page.EvaluateAsync<string[][]>("texts => texts.map(documents.pasted)", texts);
            var posts = stored.Select(all => Array.ConvertAll(all, text => HtmlOfForm(text, formulas))).ToArray();
            var shown = await page.EvaluateAsync<string[][]>("posts => posts.map(all => all.map(documents.shown))", posts);
            Assert.All(texts.Zip(shown), each => Assert.All(each.Second, one => Assert.Equal(each.First, one)));
        }
    }

    [Fact]
    public async Task A_letter_stays_prose_a_program_becomes_code_and_an_assistants_answer_is_formatted()
    {
        const string Traceback = "Traceback (most recent call last):\n  File \"/pkg/__init__.py\", line 1, in <module>\nKeyError: 'a'";
        const string Answer =
            "## Roots\n\nUse **this** for \\(ax^2 + c\\) and $x^*$:\n\n\\[\nx = \\sqrt{-c}\n\\]\n\n"
            + "1. Take `\\(c\\)`\n2. Run\n\n```python\nprint(\"\\(x\\)\")\n```";
        (string Html, string Plain, string Elements)[] pasted =
        [
            ("", PastedLetter, "p p p"),
            ($"<pre>{PastedLetter}</pre>", PastedLetter, "p p p"),
            ("", "Liebe Anna,\n\n\tanbei die Liste (Stand: 3. Mai).\n\nViele Grüße\nBen\nhttps://tea.example/?a=b", "p p p a"),
            ("", PastedProgram, "pre code"),
            ("", "# settings\nserver:\n  hosts:\n    - a", "pre code"),
            ("", "all: a.o\n\tcc -o $@ *.o\n\n\techo `date`  ", "pre code"),
            ("", "$ rm -f build/*.o dist/*.tmp", "pre code"),
            ("", $"This is all that I get:\n\n{Traceback}\n\nIs it build/*.o or __init__.py again?", "p pre code p"),
            ("", "# Plan\n\nWe **meet** at six.\n\n~~~~~~~~", "p p p"),
            ("", "  File \"/a/__main__.py\", line 1, in <module>\n    x = foo(1);\n        ~~~", "pre code"),
            ("", Answer, "h4 p strong code.math code.math pre code.math ol li code li pre code.language-python"),
            ("", "**See** [this](https://tea.example/)", "p strong a"),
            ("", "a | b\n--|--\n1 | 2", "table thead tr th th tbody tr td td"),
            ("", "[spoiler]\nanswer = 42\n[/spoiler]", "details.spoiler summary p"),
        ];
        var page = await WithDocumentsAsync();
        await using var browser = page.Context;
        await page.EvaluateAsync("markdown.formulas.areOn = true");
        foreach (var (html, plain, elements) in pasted)
        {
            var post = new HtmlParser().ParseDocument(HtmlOfForm(await StoredAsync(html, plain), formulas: true)).Body!;
            var names = post.QuerySelectorAll(":not(br):not(span)").Select(each => $"{each.LocalName}.{each.ClassName}".TrimEnd('.'));
            Assert.Equal((plain, elements), (plain, string.Join(' ', names)));
        }
        Assert.Equal(["ax^2 + c", "x^*", @"x = \sqrt{-c}"], FormulaTests.FormulasIn(await StoredAsync("", Answer)));
        await page.EvaluateAsync("markdown.formulas.areOn = false");
        Assert.Contains(
            @"\(ax^2 + c\)",
            Published(await StoredAsync("", Answer)).QuerySelector("p")!.TextContent,
            StringComparison.Ordinal
        );

        Task<string> StoredAsync(params string[] clipboard) =>
            page.EvaluateAsync<string>("all => documents.pastedAt('‸', ...all)", clipboard);
    }

    [Fact]
    public async Task A_text_is_pasted_into_a_line_a_list_a_quote_a_cell_and_code()
    {
        var page = await WithDocumentsAsync();
        await using var browser = page.Context;
        await page.EvaluateAsync("markdown.formulas.areOn = true");
        (string Before, string Pasted, string After)[] pastes =
        [
            ("Run ‸ now", "unzip *backup*", @"Run unzip \*backup\* now"),
            ("Run ‸ now", "rm -f *.o\n", "Run `rm -f *.o` now"),
            ("Run ‸ now", "a  =  1", "Run a &#32;= &#32;1 now"),
            ("**a‸b**", " *c*\r\n  d ", "**a \\*c\\*\n&#32; d b**"),
            ("a‸b", "One\n\nTwo", "aOne\n\nTwob"),
            ("See https://tea.example/?‸", "list=5", "See https://tea.example/?list=5"),
            ("So $‸$", @"x  = \frac{a}{b}", @"So $x  = \frac{a}{b}$"),
            ("So $x + ‸", @"\alpha = y", @"So $x + \alpha = y"),
            ("Set $PATH=‸", "a   b", "Set $PATH=a &#32; b"),
            ("echo $a ‸", "b  c $d$", @"echo $a b &#32;c \$d\$"),
            ("‸", "```\na\n```\n\n[\\[a^2\\] b](/c) \\[C++\\]", "```\na\n```\n\n[\\[a^2\\] b](/c) \\[C++]"),
            ("‸", "```\na\n```\n\n    ls \\( b \\)", "```\na\n```\n\n```\nls \\( b \\)\n```"),
            ("‸", "```\na\n```\n\n- b\n\n    \\(c\\)", "```\na\n```\n\n- b\n\n  $c$"),
            ("- ‸\n- c", "1. One\n   # Two", "- 1\\. One\n  &#32;  # Two\n- c"),
            ("> ‸", "> One\n\n\nTwo", "> \\> One\n> \\\n> \\\n> Two"),
            ("# ‸", "*One*", @"# \*One\*"),
            ("| a |\n| --- |\n| ‸ |", "$x$ | b\n\t:smile:\n", "| a |\n| --- |\n| \\$x\\$ \\| b &#9;\\:smile: |"),
            ("```\n‸\n```", "[a](https://tea.example/)\n\t*b*", "```\n[a](https://tea.example/)\n\t*b*\n```"),
        ];
        foreach (var (before, pasted, after) in pastes)
            Assert.Equal(after, await page.EvaluateAsync<string>("all => documents.pastedAt(...all)", new[] { before, "", pasted }));
    }

    [Fact]
    public async Task In_the_field_for_Markdown_a_text_stays_Markdown_and_its_code_gets_fences()
    {
        var page = await WithDocumentsAsync();
        await using var browser = page.Context;
        // The result is null if the pasted text stays.
        (string Before, string Pasted, string After, string? Result)[] pastes =
        [
            ("", "[details=\"Solution\"]\n\nx = 1;\ny = 2;\n\n[/details]", "", null),
            ("", "key = (||a_b||);", "", null),
            ("", "- [spoiler]\n  x = 1;\n  y = 2;\n  [/spoiler]", "", null),
            ("", "# Setup\n\nIt needs **.NET**  and :tea:.\n\n    make all=1", "", null),
            ("", @"a \*b\* c \[1\]", "", null),
            ("", "Run `make -j4` first", "", null),
            ("", "Use `a=b`\nor `ls -l`", "", null),
            ("", "Try *this*:\n\n    sed s/\\(a*\\)/b/\n\n[Why](https://tea.example/)", "", null),
            ("So $", @"x = \frac{a}{b}", "$", null),
            ("$$\n", @"x = \frac{a}{b}", "\n$$", null),
            ("> ```\n> ", "a = 1", "", null),
            ("- ```\n  ", "a = 1;\nb = 2;", "", null),
            ("- a\n\n      ", "x = 1", "", null),
            ("See https://tea.example/?", "list=5", "", null),
            ("", ">>> Shall we meet (at six)?\n>> Yes.\n> Good.\n\nSee you there.", "", null),
            ("", PastedProgram, "", $"```\n{PastedProgram}\n```\n\n"),
            ("", "I ran *this* one:\n\n$ ls *.o\n\nWhat is wrong?", "", "I ran *this* one:\n\n```\n$ ls *.o\n```\n\nWhat is wrong?"),
            ("", "Dear all,\n\n    Come in.\n\nAnn\n--\nChair", "", "Dear all,\n\n&#32;   Come in.\n\nAnn\n\\--\nChair"),
            ("", @"Both \(x^*\) and y", "", @"Both \\(x^\*\\) and y"),
        ];
        foreach (var (before, pasted, after, result) in pastes)
        {
            string[] all = ["", pasted, before, after];
            Assert.Equal(result ?? pasted, await page.EvaluateAsync<string>("all => documents.markdownOf(...all)", all));
        }
    }

    [Fact]
    public async Task Before_the_editor_has_loaded_only_code_and_formulas_get_a_text_without_escapes()
    {
        var page = await WithDocumentsAsync();
        await using var browser = page.Context;
        await page.EvaluateAsync("markdown.formulas.areOn = true");
        const string Early = "around => markdown.markdownsOf({ html: '', plain: 'a*b*c' }, ...around, false)[0].markdown";
        (string Before, string After, string Result)[] pastes =
        [
            ("echo $PATH ", " cost 5$", @"a\*b\*c"),
            ("- a\n\n    b ", "", @"a\*b\*c"),
            ("a\n\n    b ", "", "a*b*c"),
            ("So $", "$", "a*b*c"),
        ];
        foreach (var (before, after, result) in pastes)
            Assert.Equal(result, await page.EvaluateAsync<string>(Early, new[] { before, after }));
    }

    [Fact]
    public async Task One_undo_or_one_tap_gives_another_reading_of_a_pasted_text()
    {
        (string Pasted, string First, string Other)[] readings =
        [
            ("server:\n  port: 80", "```\nserver:\n  port: 80\n```", "server:\n&#32; port: 80"),
            ("# Plan\n\nWe *meet* at six.", "\\# Plan\n\nWe \\*meet\\* at six.", "# Plan\n\nWe *meet* at six."),
            ("Dear Ann,\nthanks", "Dear Ann,\nthanks", "```\nDear Ann,\nthanks\n```"),
            ("[a](https://tea.example/)", "[a](https://tea.example/)", @"\[a](https://tea.example/)"),
        ];
        var page = await WriterAsync($"/t/{await ring.TopicAsync()}");
        await using var browser = page.Context;
        await page.SetViewportSizeAsync(375, 667);
        await KeysAsync(page, "r");
        await Assertions.Expect(EditorIn(page)).ToBeFocusedAsync();
        foreach (var (pasted, first, other) in readings)
        {
            await EditorIn(page).EvaluateAsync(Paste, new[] { "", pasted });
            await ExpectAsync(first);
            foreach (var stored in (string[])[other, ""])
            {
                await EditorIn(page).PressAsync("Control+z");
                await ExpectAsync(stored);
            }
        }

        // The keyboards of phones paste by typing.
        await page.Keyboard.InsertTextAsync("unzip *backup*");
        await ExpectAsync(@"unzip \*backup\*");
        await CheckEditorAsync(page, "editor-pasted");
        await ChooseAsync("Formatted text", "unzip *backup*");
        await ChooseAsync("Code", "```\nunzip *backup*\n```");
        await ChooseAsync("Plain text", @"unzip \*backup\*");

        // What the author types next is no code.
        await page.Keyboard.TypeAsync(" or ");
        await Assertions.Expect(page.Locator(".readings")).ToBeHiddenAsync();
        await EditorIn(page).EvaluateAsync(Paste, (string[])["", "ls -l\n"]);
        await page.Keyboard.TypeAsync(" or");
        await EditorIn(page).EvaluateAsync(Paste, (string[])["", "a();\nb();"]);
        await page.Keyboard.TypeAsync("Thanks");
        await ExpectAsync("unzip \\*backup\\* or `ls -l` or\n\n```\na();\nb();\n```\n\nThanks");

        await page.Locator("[data-tool=Markdown]").ClickAsync();
        await MarkdownIn(page).FillAsync("");
        await MarkdownIn(page).EvaluateAsync(Paste, (string[])["", "*a*"]);
        await ExpectAsync("*a*");
        await ChooseAsync("Plain text", @"\*a\*");
        await ChooseAsync("Formatted text", "*a*");

        // What is cut from the field is Markdown, wherever it is pasted.
        await KeysAsync(page, "{Control+a}{Control+x}");
        await ExpectAsync("");
        await page.Locator("[data-tool=Markdown]").ClickAsync();
        await KeysAsync(page, "{Control+v}");
        await Assertions.Expect(EditorIn(page).Locator("em")).ToHaveTextAsync("a");
        AssertNoFaults();

        Task ExpectAsync(string stored) => Assertions.Expect(MarkdownIn(page)).ToHaveValueAsync(stored);

        async Task ChooseAsync(string name, string stored)
        {
            await page.GetByRole(AriaRole.Group, new() { Name = "Paste as:" }).GetByText(name, new() { Exact = true }).ClickAsync();
            await ExpectAsync(stored);
        }
    }

    [Fact]
    public async Task A_text_that_is_pasted_before_the_editor_has_loaded_is_literal_too()
    {
        var page = await WriterAsync($"/t/{await ring.TopicAsync()}");
        await using var browser = page.Context;
        using var line = new SemaphoreSlim(0);
        await page.RouteAsync(Bundle, async route =>
        {
            await line.WaitAsync();
            await route.ContinueAsync();
        });
        await KeysAsync(page, "r");
        await MarkdownIn(page).EvaluateAsync(Paste, (string[])["", "unzip *backup*"]);
        line.Release();
        await Assertions.Expect(EditorIn(page)).ToHaveTextAsync("unzip *backup*");
        await page.GetByRole(AriaRole.Button, new() { Name = "Formatted text" }).ClickAsync();
        await Assertions.Expect(EditorIn(page).Locator("em")).ToHaveTextAsync("backup");
        AssertNoFaults();
    }

    [Fact]
    public async Task A_pasted_letter_keeps_its_spaces_as_a_draft_and_as_a_post()
    {
        var page = await WriterAsync($"/t/{await ring.TopicAsync()}");
        await using var browser = page.Context;
        await page.SetViewportSizeAsync(375, 667);
        await KeysAsync(page, "r");
        await EditorIn(page).EvaluateAsync(Paste, (string[])["", PastedLetter]);
        await ShowAsync(page, "editor-letter", fullPage: false);
        await page.ReloadAsync();
        await EditorIn(page).PressAsync("Control+End");
        await KeysAsync(page, " Lee{Control+Enter}");
        await Assertions.Expect(page.Locator("article.post")).ToHaveCountAsync(2);
        Assert.Equal($"{PastedLetter} Lee", await page.Locator("article.post .prose").Last.InnerTextAsync());
        await ShowAsync(page, "letter");
        AssertNoFaults();
    }

    /// <summary>Its first and last lines are not blank. It has no fence, rule of a table, line with a tag, or link with a text.</summary>
    private static string RandomPlainText(int seed)
    {
        var random = new Random(seed);
        while (true)
        {
            var lines = Enumerable.Range(0, random.Next(1, 8)).Select(_ => string.Concat(Enumerable.Range(0, random.Next(7)).Select(Sign)));
            var text = string.Join('\n', lines).TrimEnd();
            if (!Regex.IsMatch(text, @"\A\s*$|^ *(```|~~~|\[/?spoiler\]\s*$)|^[ :|-]*-[ :|-]*$(?<=\|.*)|\]\(http", RegexOptions.Multiline))
                return text;
        }

        string Sign(int at) => Signs[random.Next(Signs.Length)] + (random.Next(3) == 0 ? " " : "");
    }

    /// <summary>The post that a form's text becomes.</summary>
    private static string HtmlOfForm(string markdown, bool formulas) =>
        MarkdownText.ToHtml(TypedNumbers.Keep(markdown.ReplaceLineEndings("\r\n"), null, formulas), null, formulas);

    private static IElement Published(string markdown) => new HtmlParser().ParseDocument(HtmlOfForm(markdown, formulas: false)).Body!;
}
