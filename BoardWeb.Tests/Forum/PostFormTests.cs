using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Forum.Posts;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>Spoilers, sections, tasks, footnotes and files in the text of a post.</summary>
public sealed class PostFormTests
{
    private const string Files = "/f/01920000-0000-7000-8000-000000000001";
    private const string Picture = $"![boat]({Files}/boat-64x32.webp)";

    [Theory]
    [InlineData("The winner is ||Secret||.")]
    [InlineData("# ||**Secret** and https://example.com/Secret||")]
    [InlineData("What if (say) \"||Secret||\" or ||Secret||'s dog did it?")]
    [InlineData("||Secret|| and ||Secret||")]
    [InlineData("犯人は||Secret||です")]
    [InlineData("It is [SPOILER] Secret [/spoiler]!")]
    [InlineData("||a [b Secret||")]
    [InlineData("[the ||Secret||](https://example.com)")]
    [InlineData("One\r\n> - two\r\n>   ||a\r\n>   Secret||")]
    [InlineData("| a | b |\n|-|-|\n| [spoiler]Secret[/spoiler] | c |")]
    [InlineData("Look:\n[spoiler]\nSecret\n\n```\n[/spoiler]\nSecret\n```\n\n[who]: Secret\n[/spoiler]")]
    [InlineData("[spoiler]\na[^1]\n\n[^1]: Secret\n[/spoiler]")]
    public void A_spoiler_is_covered_in_a_post_and_its_quote_and_is_left_out_elsewhere(string spoiler)
    {
        var text = $"{spoiler}\n\nOpen";
        foreach (var shown in new[] { Shown(text), Shown(PostRules.Quote("Ann", text)) })
        {
            Assert.Contains("Secret", shown.TextContent, StringComparison.Ordinal);
            foreach (var covered in shown.QuerySelectorAll(".spoiler"))
                covered.Remove();
            Assert.DoesNotContain("Secret", shown.TextContent, StringComparison.Ordinal);
            Assert.Contains("Open", shown.TextContent, StringComparison.Ordinal);
        }
        Assert.All(new[] { Spoilers.Remove(text), Excerpt.Of(text).Text, Excerpt.PlainText(text) }, rest =>
        {
            Assert.DoesNotContain("Secret", rest, StringComparison.Ordinal);
            Assert.EndsWith("Open", rest, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("||", "||")]
    [InlineData("[spoiler]\n", "\n[/spoiler]")]
    public void A_spoiler_stays_hidden_where_a_long_text_is_cut_or_folded(string begin, string end)
    {
        var text = $"{begin}{string.Join(' ', Enumerable.Repeat("Secret", 400))}{end}";
        var folded = new HtmlParser().ParseDocument(PostFolding.Fold(MarkdownText.ToHtml($"> a\n> {text.Replace("\n", "\n> ")}")));
        string[] parts =
        [
            Excerpt.Of(text[..Excerpt.SourceLength]).Text,
            PostContent.TextOf(MarkdownText.ToHtml(Spoilers.Remove(text)), new char[10_000], []).ToString(),
            PostRules.Quote("Ann", text),
            Excerpt.PlainText($"{text} {new string('*', 5000)}"),
            folded.QuerySelector(".folded > summary")!.TextContent,
        ];
        Assert.All(parts, part => Assert.DoesNotContain("Secret", part, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a || b || c")]
    [InlineData("a||b||c")]
    [InlineData("if (a)||(b)||(c)")]
    [InlineData("first ||' '|| last, 'a'||'b'||'c'")]
    [InlineData("if (a ||b|| c)")]
    [InlineData("while((a ||b(1)|| c) && d)")]
    [InlineData("'a'||name||'b', 'a' ||name|| 'b'")]
    [InlineData("\"first\"||sep||\"last\"")]
    [InlineData("||x||^2")]
    [InlineData("||Name||Age||")]
    [InlineData("||Name||(kg)||")]
    [InlineData("||Имя||Возраст||Город||")]
    [InlineData("[spoiler] Episode 3")]
    [InlineData("[details]")]
    [InlineData("<details>")]
    [InlineData("Use [^abc]+ or [^0-9]")]
    [InlineData("[^abc]: any other letter")]
    [InlineData("[x] is no list")]
    public void Texts_that_only_look_like_these_forms_stay_text(string text)
    {
        var paragraph = Assert.Single(Shown(text).Children);
        Assert.Equal((text, 0), (paragraph.TextContent, paragraph.ChildElementCount));
        Assert.Equal(text, Excerpt.Of(text).Text);
    }

    [Fact]
    public void An_explained_range_of_a_regular_expression_is_no_footnote() =>
        Assert.Empty(Shown("Use [^a-z] here.\n\n[^a-z]: any other letter").QuerySelectorAll("sup, ol"));

    [Fact]
    public void Bars_in_tables_and_code_are_no_spoilers_and_links_around_spoilers_are_checked()
    {
        Assert.Equal(5, Shown("|a|b|c|d|e|\n|-|-|-|-|-|\n| 1 ||3|| 5 |").QuerySelectorAll("td").Length);
        Assert.Empty(Shown("`||a||` \\||b||\n\n    ||c||").QuerySelectorAll(".spoiler"));
        Assert.Empty(Shown("[a](javascript:x) ||[b](javascript:x)|| [c](javascript:x)").QuerySelectorAll("a"));
    }

    [Theory]
    [InlineData("[details=\"A <b>\"]", "[/details]")]
    [InlineData("[details=A <b>]", "[/details]")]
    [InlineData("<details>\n<summary>A <b></summary>\n", "</details>")]
    [InlineData("<details><summary>A <b></summary>", "</details>")]
    public void A_section_folds_its_blocks(string begin, string end)
    {
        var text = $"{begin}\n- a\n  - b\n\n{begin}\nc\n{end}\n{end}\nAfter";
        var shown = Shown(text);
        Assert.Equal("details p", string.Join(' ', shown.Children.Select(child => child.LocalName)));
        Assert.Equal("A <b>", shown.QuerySelector("summary")!.TextContent);
        Assert.Equal("b", shown.QuerySelector("details li li")!.TextContent);
        Assert.Equal("c", shown.QuerySelector("details details p")!.TextContent);
        Assert.Equal("A <b> After", Excerpt.Of(text).Text);
    }

    [Fact]
    public void Only_the_beginning_of_an_item_makes_a_task()
    {
        var items = Shown("- [x] a\n- [ ] b\n- c[x] d\n- [x](https://example.com) e").QuerySelectorAll("li");
        Assert.Equal([true, false, null, null], items.Select(item => item.QuerySelector("input")?.HasAttribute("checked")));
    }

    [Fact]
    public void Footnotes_link_both_ways_also_in_quotes_and_with_ids_of_their_own_post()
    {
        const string Text = "> a[^1]\n>\n> [^1]: quoted\n\n[^1]: own\n[^2]: unused\n\nb[^1]";
        var cache = new MarkdownText();
        var page = new HtmlParser().ParseDocument(cache.ToHtml(Guid.NewGuid(), Text) + cache.ToHtml(Guid.NewGuid(), Text));
        Assert.Distinct(page.QuerySelectorAll("[id]").Select(element => element.Id));
        var marks = page.QuerySelectorAll(".footnote-ref a");
        var notes = marks.Select(mark => page.GetElementById(mark.GetAttribute("href")![1..])!).ToList();
        Assert.Equal(["quoted", "own", "quoted", "own"], notes.Select(note => note.QuerySelector("p")!.TextContent.Split('\n')[0]));
        Assert.Equal(marks.Select(mark => $"#{mark.Id}"), notes.Select(note => note.QuerySelector("a")!.GetAttribute("href")));
        Assert.Contains("[^2]: unused", page.Body!.TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("start-1920x1080.mp4", "video", "metadata")]
    [InlineData("start.webm", "video", "metadata")]
    [InlineData("horn.opus", "audio", "none")]
    public void Video_and_sound_of_this_board_have_a_player_and_a_download(string name, string tag, string preload)
    {
        var shown = Shown($"![{name}]({Files}/{name}) ![other](https://example.com/{name})");
        var player = Assert.Single(shown.QuerySelectorAll("video, audio, img"));
        Assert.Equal((tag, $"{Files}/{name}", preload), (player.LocalName, player.GetAttribute("src"), player.GetAttribute("preload")));
        Assert.Equal($"{Files}/{name}", shown.QuerySelector("a[download]")!.GetAttribute("href"));
    }

    [Fact]
    public void Pictures_and_videos_without_text_between_them_are_a_grid()
    {
        var shown = Shown($"{Picture}\n{Picture}\n\n![v]({Files}/v.mp4)\n\nText {Picture} and {Picture} {Picture}");
        Assert.Equal([3, 2], shown.QuerySelectorAll(".media-grid").Select(grid => grid.ChildElementCount));
    }

    [Fact]
    public void A_link_to_a_file_is_a_card_if_it_stands_alone()
    {
        var card = Assert.Single(Shown($"[a]({Files}/a.pdf \"<b>14 MB\")\n\nSee [b]({Files}/b.pdf)").QuerySelectorAll(".file-card"));
        Assert.Equal(("PDF", "a <b>14 MB"), (card.GetAttribute("data-type"), card.TextContent));
    }

    private static IElement Shown(string text) => new HtmlParser().ParseDocument(MarkdownText.ToHtml(text)).Body!;
}
