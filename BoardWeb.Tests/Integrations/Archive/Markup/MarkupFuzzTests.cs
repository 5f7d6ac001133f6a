using System.Net;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Posts;
using Connect.Importers.Markup;
using Connect.Tests;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Markup;

/// <summary>Random and very large texts for all converters. <c>CONNECT_ALL_SEEDS</c> runs more of them.</summary>
public sealed class MarkupFuzzTests
{
    private static readonly bool AllSeeds = Environment.GetEnvironmentVariable("CONNECT_ALL_SEEDS") is not null;

    private static readonly string[] Signs =
    [
        .. "*_~`[]()<>!|#-+=\\&:;@.\"' aZ1é中".Select(c => $"{c}"),
        .. "** ``` 1. --- 🙂 \u00A0 &amp; &#42; :smile: @ada <b> ](/a)".Split(' '),
        " ",
        "word",
    ];

    private static readonly string[] Pieces =
    [
        .. Signs,
        .. "\n¦\n\n¦\r¦\t¦    ¦\0¦\e[0m¦\uD83D¦&#0;¦&#xD800;".Split('¦'),
        .. "> ¦- ¦1. ¦|a|b|\n|-|-|\n¦\n```\n¦http://a.org/¦www.¦upload://10".Split('¦'),
        .. "javascript:x()¦[a](javascript:x())¦![a](¦[a]: ¦<!--¦-->".Split('¦'),
        .. "<script>x()</script>¦<img src=x onerror=x()>¦<!-- s:) --><img >".Split('¦'),
        .. Tags("<{0}>", "</{0}>", "B I S C CODE QUOTE LIST LI TABLE TR TD H1 HR HIDE E s e p br pre ul li td a svg textarea html:b"),
        .. Tags(
            "<{0}=\"javascript:x()\">",
            "<{0}=\"http://a.org/&quot; onclick=&quot;x()\">",
            "URL¦url IMG¦src a¦href QUOTE¦url CODE¦lang"
        ),
        .. Tags(
            "<{0}=\"2\">",
            "<{0}=\"0\" displayname=\"]\"/>",
            "ATTACHMENT¦index POSTMENTION¦id USERMENTION¦id UPL-FILE¦uuid QUOTE¦author"
        ),
        .. Tags("[{0}]", "[/{0}]", "b url img code quote list * poll details email table tr td date= quote=\" url=javascript:x()"),
        .. Tags("\n[{0}]\n", "\n[/{0}]\n", "code quote poll"),
        .. Tags("[{0}:u1]", "[/{0}:u1]", "b url img code quote list * email attachment=0 url=javascript&#58;x()"),
    ];

    private static readonly Func<string, string>[] Converters =
    [
        text => PhpbbMarkup.Convert($"<r>{text}</r>", "u1", ["picture"], new SmallForum()),
        text => PhpbbMarkup.Convert(text, "u1", ["document"], new SmallForum()),
        text => FlarumMarkup.Convert($"<r>{text}", new SmallForum()),
        text => DiscourseMarkup.Convert(text, isHtml: false, new SmallForum()),
        text => DiscourseMarkup.Convert(text, isHtml: true, new SmallForum()),
        text => NodeBbMarkup.Convert(text, new SmallForum()),
    ];

    [Fact, Trait("Run", "slow")]
    public void Random_texts_become_posts_without_scripts()
    {
        var parser = new HtmlParser();
        for (var seed = 0; seed < (AllSeeds ? 5000 : 60); seed++)
        {
            var random = new Random(seed);
            var text = string.Concat(random.GetItems(Pieces, random.Next(1, 60)));
            Assert.DoesNotContain(PlainText.OfHtml(text) + PlainText.OfPhpbb(text, "u1"), char.IsControl);
            foreach (var part in Converters.SelectMany(convert => LongText.Split(convert(text))))
            {
                Assert.True(PostRules.Body(part).Fault is null, $"Seed {seed} gave a text that the board refuses: {part}");
                using var page = parser.ParseDocument(MarkdownText.ToHtml(part));
                var dangerous = page.QuerySelectorAll("script, style, iframe, svg, [onclick], [onerror], [href^='javascript' i], [src=x]");
                Assert.True(dangerous.Length == 0, $"Seed {seed} gave a script: {part}");
            }
        }
    }

    [Fact]
    public void Random_signs_keep_their_characters_and_their_emphasis()
    {
        var parser = new HtmlParser();
        (string Old, string New)[] elements = [("B", "strong"), ("I", "em"), ("S", "del"), ("C", "code"), ("URL url=\"/post/2\"", "a")];
        var wrong = new List<string>();
        for (var seed = 0; seed < (AllSeeds ? 30_000 : 500); seed++)
        {
            var random = new Random(seed);
            var runs = Enumerable
                .Range(0, random.Next(1, 6))
                .Select(_ => (Text: string.Concat(random.GetItems(Signs, random.Next(1, 4))), In: Some()))
                .Where(run => !string.IsNullOrWhiteSpace(run.Text) || !run.In.Contains(elements[^1]))
                .ToList();
            var xml = string.Concat(
                runs.Select(run =>
                    run.In.Aggregate(WebUtility.HtmlEncode(run.Text), (inner, e) => $"<{e.Old}>{inner}</{e.Old.Split(' ')[0]}>")
                    + (random.Next(5) == 0 ? "<br/>" : "")
                )
            );
            var markdown = Converters[0](xml);
            using var page = parser.ParseDocument(MarkdownText.ToHtml(markdown));
            foreach (var element in elements.Prepend(("", "body")))
            {
                var expected = runs.Where(run => element.Item1 == "" || run.In.Contains(element)).Select(run => run.Text);
                var shown = page.QuerySelectorAll(element.Item2).Select(found => found.TextContent);
                if (Visible(expected) != Visible(shown))
                    wrong.Add($"Seed {seed}, {element.Item2}: {xml} gave {markdown}");
            }

            // Code is the innermost element, because it can contain no other.
            List<(string Old, string New)> Some() => [.. elements.Where(_ => random.Next(4) == 0).OrderBy(e => e.Old != "C")];
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong.Take(20)));

        static string Visible(IEnumerable<string> texts) =>
            string.Concat(string.Concat(texts).Where(c => !char.IsWhiteSpace(c) && c != MarkdownLine.Joiner));
    }

    [Theory]
    [Trait("Run", "all")]
    [InlineData(0, "<QUOTE author=\"a\"><LIST><LI><B>")]
    [InlineData(1, "[quote:u1][list:u1][*:u1]")]
    [InlineData(3, "[quote]\n<blockquote><b>")]
    [InlineData(3, "> ")]
    [InlineData(3, "**a [")]
    [InlineData(4, "<table><tr><td><ul><li>")]
    [InlineData(5, "- ")]
    public void Deeply_nested_text_is_kept_and_hidden_text_stays_hidden(int converter, string opening)
    {
        var hidden = converter == 0 ? "<HIDE>SECRET</HIDE>" : "<!-- SECRET -->";
        var text = $"{string.Concat(Enumerable.Repeat(opening, 10_000))}end {hidden}";
        var html = string.Concat(LongText.Split(Converters[converter](text)).Select(Shown.Html));
        Assert.Contains("end", html, StringComparison.Ordinal);
        Assert.DoesNotContain("SECRET", html, StringComparison.Ordinal);
        Assert.DoesNotContain("as-typed", html, StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_address_is_not_repeated_without_limit()
    {
        var url = $"http://a.org/{new string('a', 3000)}";
        var lines = Converters[0]($"<URL url=\"{url}\">{string.Concat(Enumerable.Repeat("X<br/>", 5000))}</URL>");
        var references = Converters[3]($"{string.Concat(Enumerable.Repeat("![X][1]\n\n", 5000))}[1]: {url}");
        Assert.All([lines, references], markdown => Assert.InRange(markdown.Length, 0, 2 << 20));
        Assert.All([lines, references], markdown => Assert.Equal(5000, markdown.Count(c => c == 'X')));
    }

    /// <summary>Time that grows with the square of the length would be a hundred times as long.</summary>
    [Fact]
    [Trait("Run", "all")]
    public void Ten_times_the_text_takes_about_ten_times_as_long()
    {
        const int Length = 6000;
        string[] unclosed = ["<a ", "[b=", "[b=&quot;", "[a]: b\n", "[a](", "http://a(", "a@", "*a_ ", "`a``", "**a [", "<td><ul><li>"];
        var random = new Random(1);
        var pairs = Enumerable.Range(0, AllSeeds ? 20 : 0).Select(_ => string.Concat(random.GetItems(Pieces, 2)));
        var slow = new List<string>();
        foreach (var piece in Pieces.Concat(unclosed).Concat(pairs))
            for (var i = 1; i < Converters.Length; i++)
                if (TimeOf(i, piece, Length) is > 10 and var time && TimeOf(i, piece, 10 * Length) is var more && more > 40 * time)
                    slow.Add($"converter {i}, '{piece}': {time:F0} and {more:F0} ms");
        Assert.True(slow.Count == 0, string.Join('\n', slow));

        static double TimeOf(int converter, string piece, int length)
        {
            var text = string.Concat(Enumerable.Repeat(piece, length / piece.Length));
            IReadOnlyList<string> parts = [];
            var time = ProcessorTime.Of(() => parts = LongText.Split(Converters[converter](text)));
            Assert.All(parts, part => Assert.Null(PostRules.Body(part).Fault));
            return time.TotalMilliseconds;
        }
    }

    private static IEnumerable<string> Tags(string first, string second, string names) =>
        names.Split(' ').SelectMany(name => new[] { first, second }.Select(form => string.Format(form, name.Replace('¦', ' '))));
}
