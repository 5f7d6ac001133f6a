using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Posts;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum.CommonMark;

/// <summary>
/// Every example of the CommonMark specification. Posts differ from it in a few points, which <see cref="InBoard"/> applies to all
/// examples. Other differences are listed in <see cref="Different"/> with their reasons.
/// </summary>
public sealed partial class CommonMarkTests
{
    /// <summary>The examples that a post shows in another way, by reason.</summary>
    private static readonly Dictionary<string, int[]> Different = new()
    {
        ["HTML is shown as it was written"] =
        [
            .. Enumerable.Range(148, 44).Except([168]),
            .. new[] { 21, 31, 201, 308, 309, 344, 475, 476, 477, 491, 494, 524, 536, 613, 614, 615, 616, 617, 623 },
            .. new[] { 625, 626, 627, 628, 629, 630, 631, 642, 643 },
        ],
        ["Links lead to web pages, email addresses and pages of the board; others are shown as they were written"] =
        [
            .. new[] { 194, 195, 200, 202, 203, 204, 346, 484, 485, 486, 487, 492, 495, 496, 498, 499, 500, 502, 503, 504 },
            .. new[] { 517, 520, 522, 531, 567, 573, 576, 577, 578, 580, 596, 598, 599, 600, 601 },
        ],
        ["Definitions that no link uses are shown, because they can be text"] =
        [
            207,
            208,
            210,
            317,
            537,
            538,
            544,
            545,
            563,
            565,
            571,
            592,
        ],
        ["Addresses without angle brackets are links"] = [602, 608, 611],
        ["The description of a picture that is shown as a link can have emphasis"] = [585, 589],
        ["A space or tab that is written as a reference keeps its width"] = [40],
        ["Labels are compared without regard to case, but ẞ is not SS"] = [540],
    };

    internal static readonly Dictionary<int, (string Markdown, string Html, string Section)> Examples = Read();

    public static TheoryData<int, string> Numbers => [.. Examples.Select(e => (e.Key, e.Value.Section))];

    [Theory]
    [MemberData(nameof(Numbers))]
    public void A_post_looks_as_the_specification_says(int number, string section)
    {
        var (markdown, html, _) = Examples[number];
        var (expected, shown) = (Text(InBoard(Parsed(html))), Text(Parsed(MarkdownText.ToHtml(markdown))));
        if (!Different.Any(d => d.Value.Contains(number)))
            Assert.Equal((section, expected), (section, shown));
        else
            Assert.NotEqual(expected, shown); // otherwise the list is out of date
    }

    /// <summary>Left out are definitions that a link uses, and the names of languages and references.</summary>
    [Fact]
    public void No_word_disappears_where_a_post_looks_different()
    {
        foreach (var number in Different.SelectMany(d => d.Value).Except([40, 161, 503, 531, 565, 571, 585, 589]))
        {
            var (markdown, _, _) = Examples[number];
            var shown = Parsed(MarkdownText.ToHtml(markdown));
            var text = shown.TextContent + string.Concat(shown.QuerySelectorAll("a").Select(a => a.GetAttribute("href")));
            foreach (var word in Word().Matches(markdown).Select(m => m.Value))
                Assert.True(text.Contains(word, StringComparison.Ordinal), $"{number}: '{word}' is missing in {shown.InnerHtml}");
        }
    }

    [Fact]
    public void The_file_has_all_examples() => Assert.Equal(Enumerable.Range(1, 652), Examples.Keys);

    private static IElement Parsed(string html) => new HtmlParser().ParseDocument(html).Body!;

    /// <summary>
    /// Titles in a post are smaller than the title of the topic, pictures of other sites are links, and links have no tooltips.
    /// </summary>
    private static IElement InBoard(IElement body)
    {
        var document = body.Owner!;
        foreach (var picture in body.QuerySelectorAll("img").ToList())
        {
            var (address, text) = (picture.GetAttribute("src") ?? "", picture.GetAttribute("alt") ?? "");
            if (picture.Closest("a") is not null)
            {
                picture.Replace(document.CreateTextNode(text));
                continue;
            }
            var link = document.CreateElement("a");
            link.SetAttribute("href", address);
            link.TextContent = text.Length > 0 ? text : address;
            picture.Replace(link);
        }
        foreach (var link in body.QuerySelectorAll("a").ToList())
            link.RemoveAttribute("title");
        foreach (var heading in body.QuerySelectorAll("h1, h2, h3, h4, h5, h6").ToList())
        {
            var smaller = document.CreateElement($"h{Math.Min(6, heading.LocalName[1] - '0' + 2)}");
            smaller.Append([.. heading.ChildNodes]);
            heading.Replace(smaller);
        }
        return body;
    }

    /// <summary>The elements and texts, without attributes of the board, and with every line break as a space.</summary>
    private static string Text(INode node)
    {
        var text = new StringBuilder();
        Write(node, isCode: false);
        return Spaces()
            .Replace(text.ToString(), " ")
            .Replace("> ", ">", StringComparison.Ordinal)
            .Replace(" <", "<", StringComparison.Ordinal);

        void Write(INode from, bool isCode)
        {
            foreach (var child in from.ChildNodes)
            {
                if (child is not IElement element)
                {
                    text.Append(isCode ? child.TextContent.Replace(' ', '·').Replace('\n', '¶') : child.TextContent);
                    continue;
                }
                if (element.LocalName == "br")
                {
                    text.Append(' ');
                    continue;
                }
                var attributes = element.Attributes.Where(a => a.Name is "href" or "class" or "start").Select(a => $" {a.Name}={a.Value}");
                text.Append(CultureInfo.InvariantCulture, $"<{element.LocalName}{string.Concat(attributes)}>");
                Write(element, isCode || element.LocalName == "code");
                text.Append(CultureInfo.InvariantCulture, $"</{element.LocalName}>");
            }
        }
    }

    private static Dictionary<int, (string, string, string)> Read()
    {
        using var file = typeof(CommonMarkTests).Assembly.GetManifestResourceStream("CommonMark.examples.txt")!;
        using var reader = new StreamReader(file);
        return Example()
            .Matches(reader.ReadToEnd().Replace('→', '\t'))
            .ToDictionary(
                e => int.Parse(e.Groups[1].ValueSpan, CultureInfo.InvariantCulture),
                e => (e.Groups[3].Value, e.Groups[4].Value, e.Groups[2].Value)
            );
    }

    [GeneratedRegex(@"^`{32} (\d+) (.*)\n((?:.*\n)*?)\.\n((?:.*\n)*?)(?=`{32}|\z)", RegexOptions.Multiline)]
    private static partial Regex Example();

    [GeneratedRegex("[a-zA-Z0-9]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
