using Connect.BoardWeb.Tests.Forum;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    [Fact]
    public async Task The_editor_finds_the_same_formulas_as_the_server_and_keeps_them_in_edits_pastes_and_quotes()
    {
        var page = await WithDocumentsAsync();
        await using var browser = page.Context;
        await page.EvaluateAsync("markdown.formulas.areOn = true");
        foreach (var (body, formulas) in FormulaTests.Examples)
        {
            Assert.Equal(formulas, (await CallAsync<string[]>("formulasShown", body)).Select(FormulaTests.TexOf));
            var respelled = await CallAsync<string>("respelled", body);
            Assert.Equal(formulas, FormulaTests.FormulasIn(respelled));
            if (formulas.Length == 0)
                Assert.Equal(FormulaTests.Html(body), FormulaTests.Html(respelled));
            else
                Assert.Equal(
                    formulas,
                    FormulaTests.FormulasIn(await page.EvaluateAsync<string>("t => documents.markdownOf('', t, '', '')", body))
                );
        }
        await AssertUndamagedAsync(
            page,
            [.. FormulaTests.Examples.Select(example => example.Body).Where(body => body.Contains("holds"))],
            9
        );

        var post = await FormulaTests.SetAsync("‹With $x^*$, $`y^*`$ and $\\wrong_*$\n$$\na \\\\ b\n$$\nend›");
        Assert.Equal(
            "With $x^*$, $`y^*`$ and $\\wrong_*$\n\n```math\na \\\\ b\n```\n\nend",
            await CallAsync<string>("quoted", post.InnerHtml)
        );

        foreach (var (html, markdown) in Clipboards.Formulas)
            Assert.Equal(markdown, await page.EvaluateAsync<string>("html => documents.pastedAt('‸', html, 'plain')", html));

        // Random words and formats have dollar signs too.
        var texts = await page.EvaluateAsync<string[]>("Array.from({ length: 200 }, (_, seed) => documents.written(seed))");
        foreach (var text in texts.Where(text => text.Contains('$')))
            Assert.Equal((await CallAsync<string[]>("formulasShown", text)).Select(FormulaTests.TexOf), FormulaTests.FormulasIn(text));

        Task<TResult> CallAsync<TResult>(string name, string text) => page.EvaluateAsync<TResult>($"text => documents.{name}(text)", text);
    }

    [Fact]
    public async Task Typed_formulas_keep_their_signs_and_fit_on_a_phone()
    {
        using var admin = new PlainBrowser(ring.A.Url);
        await admin.SignInAsync("administrator", ring.Token);
        await SwitchAsync("true");
        try
        {
            var longLine =
                $"In a line ${FormulaTests.Usual[^1]}$ and $\\frac{{a}}{{b}} + \\sqrt{{x_1^2}}$, $\\text{{{new string('w', 80)}}}$."
                + @" $\wrong$";
            var topic = await ring.TopicAsync(body: string.Concat(FormulaTests.Usual.Select(tex => $"$$\n{tex}\n$$\n")) + longLine);
            var page = await WriterAsync($"/t/{topic}");
            await using var browser = page.Context;
            await page.SetViewportSizeAsync(360, 740);
            await page.Locator(".compose textarea").EvaluateAsync("text => text.focus()");
            await EditorIn(page).WaitForAsync();
            const string Prices = "For **$5**, *$HOME*, **20 $** and $`a^*b^*`$";
            await page.Keyboard.TypeAsync(Prices);
            await Assertions.Expect(MarkdownIn(page)).ToHaveValueAsync(Prices);
            await page.Keyboard.PressAsync("Control+a");
            await page.Keyboard.PressAsync("Backspace");
            await page.Keyboard.TypeAsync(
                @"With $x^*$ and $y^*$ in $\{a^*, b^*\}$ for $5 and *more*, $HOME/$USER" + "\n$$\n- a_1 \\\\ b\n$$end"
            );
            await Assertions
                .Expect(MarkdownIn(page))
                .ToHaveValueAsync(
                    @"With $x^*$ and $y^*$ in $\{a^*, b^*\}$ for $5 and *more*, $HOME/$USER" + "\n\n```math\n- a_1 \\\\ b\n```\n\nend"
                );
            await Assertions.Expect(EditorIn(page).Locator(".tex")).ToHaveTextAsync(["$x^*$", "$y^*$", @"$\{a^*, b^*\}$"]);
            await ShowAsync(page, "formulas-typed");
            await page.GetByRole(AriaRole.Button, new() { Name = "Post", Exact = true }).ClickAsync();
            await Assertions.Expect(page.Locator("article.post").Last.Locator("math")).ToHaveCountAsync(4);
            await page.WaitForFunctionAsync(
                "() => [...document.fonts].some(font => font.family.includes('Board') && font.status === 'loaded')"
            );
            Assert.Equal(0, await page.EvaluateAsync<int>("document.documentElement.scrollWidth - document.documentElement.clientWidth"));
            Assert.True(
                await page.Locator(".formula.displayed").Nth(FormulaTests.Usual.Length - 1).EvaluateAsync<bool>("f => f.scrollWidth > 360")
            );
            var letter = page.Locator(".formula:not(.displayed) mfrac > mi").First;
            Assert.True(await letter.EvaluateAsync<bool>("letter => parseFloat(getComputedStyle(letter).fontSize) >= 14"));
            await ShowAsync(page, "formulas");
            AssertNoFaults();
        }
        finally
        {
            await SwitchAsync("false");
        }

        async Task SwitchAsync(string isOn)
        {
            await admin.GoAsync("/settings");
            await admin.SendAsync("form:has([name=Formulas])", ("Formulas", isOn));
        }
    }
}
