using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages.Forum;
using Connect.Node.Database;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>Positions, dates and folded texts in long topics.</summary>
public sealed class LongTopicTests
{
    private static readonly DateTimeOffset Begin = new(2024, 1, 30, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(5, 0.01, "")]
    [InlineData(3, 1.0, "30 Jan 1, 31 Jan 2, 1 Feb 3")]
    [InlineData(30, 1.0, "30 Jan 1, 2 Feb 4, 5 Feb 7, 8 Feb 10, 11 Feb 13, 14 Feb 16, 17 Feb 19, 20 Feb 22, 23 Feb 25, 26 Feb 28")]
    [InlineData(9, 15.0, "Jan 2024 1, Feb 2024 2, Mar 2024 4, Apr 2024 6, May 2024 8")]
    [InlineData(4, 800.0, "2024 1, 2026 2, 2028 3, 2030 4")]
    public void A_long_topic_is_divided_into_days_months_or_years(int posts, double days, string expected)
    {
        var marks = Timeline.Of(new([.. Enumerable.Range(0, posts).Select(i => Uuid7.LowestAt(Begin.AddDays(i * days)))]));
        Assert.Equal(expected, string.Join(", ", marks.Select(m => $"{m.Label} {m.Number}")));
    }

    [Fact]
    public void Positions_are_counted_from_one_and_numbers_outside_the_topic_lead_to_its_ends()
    {
        var ids = Enumerable.Range(0, 5).Select(i => Uuid7.LowestAt(Begin.AddMinutes(i))).ToArray();
        var positions = new PostPositions(ids[..4]).With(ids[3], ids[3..]);
        Assert.Equal([1, 5, null], [positions.NumberOf(ids[0]), positions.NumberOf(ids[4]), positions.NumberOf(Guid.NewGuid())]);
        Assert.Equal([ids[0], ids[0], ids[4], ids[4]], [positions[-3], positions[1], positions[5], positions[9999]]);
        Assert.Equal([2, 6], [positions.NumberFrom(Uuid7.LowestAt(Begin.AddSeconds(1))), positions.NumberFrom(Guid.AllBitsSet)]);
    }

    [Fact]
    public void Long_quotes_and_code_are_folded_with_their_first_words_and_short_ones_are_not()
    {
        var words = string.Join(' ', Enumerable.Repeat("a <b> & c", 100));
        var code = string.Join('\n', Enumerable.Range(0, 60).Select(i => $"line {i}"));
        var text = $"> **Ann**:\n> {words}\n>\n> - x\n> > deeper\n\nAn answer\n\n> a short quote\n\n```\n{code}\n```\n\n---\n\nThe end";
        var html = MarkdownText.ToHtml(text);
        var page = new HtmlParser().ParseDocument(PostFolding.Fold(html));
        Assert.Equal(2, page.QuerySelectorAll("details").Length);
        Assert.StartsWith(
            "Ann: a <b> & c a <b> & c",
            page.QuerySelector("details:has(blockquote) summary")!.TextContent,
            StringComparison.Ordinal
        );
        Assert.Equal("Code with 60 lines", page.QuerySelector("details:has(pre) summary")!.TextContent);
        Assert.Equal(["An answer", "The end"], page.QuerySelectorAll("body > p").Select(p => p.TextContent));
        Assert.Equal("a short quote", page.QuerySelector("body > blockquote")!.TextContent.Trim());
        // Nothing is lost: without the folds the text is the same.
        foreach (var summary in page.QuerySelectorAll("summary"))
            summary.Remove();
        Assert.Equal(Plain(new HtmlParser().ParseDocument(html).Body!.TextContent), Plain(page.Body!.TextContent));

        static string Plain(string text) => string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }

    [Theory]
    [InlineData("> a\n>\n", 10, false)]
    [InlineData("> a\n>\n", 20, true)]
    [InlineData("    a\n", 50, true)]
    public void Many_short_lines_are_folded(string line, int count, bool isFolded)
    {
        var html = MarkdownText.ToHtml(string.Concat(Enumerable.Repeat(line, count)));
        Assert.Equal(isFolded, PostFolding.Fold(html) != html);
    }

    [Fact]
    public void The_rest_of_a_very_long_post_is_folded_unless_it_is_short()
    {
        var paragraph = string.Join(' ', Enumerable.Repeat("word", 200)) + "\n\n"; // 1,000 characters
        Assert.Equal(0, Folds(8));
        Assert.Equal(1, Folds(20));

        int Folds(int paragraphs)
        {
            var html = PostFolding.Fold(MarkdownText.ToHtml(string.Concat(Enumerable.Repeat(paragraph, paragraphs))));
            var page = new HtmlParser().ParseDocument(html);
            Assert.Equal(paragraphs, page.QuerySelectorAll("p").Length);
            return page.QuerySelectorAll("body > details").Length;
        }
    }
}
