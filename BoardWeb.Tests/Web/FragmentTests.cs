using System.IO.Compression;
using System.Text;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

/// <summary>Parts of pages that are compressed once.</summary>
public sealed class FragmentTests
{
    [Theory]
    [InlineData("<a href=\"?before=7\">", true)]
    [InlineData("<a href=\"?before=7\" dir=\"auto\">", false)]
    public void A_page_is_not_shared_if_its_markup_differs_from_an_own_text(string html, bool isShared) =>
        Assert.Equal(isShared, IsShared(html, new("key", [], ["before=7\">"]) { Private = ["before=7"] }));

    [Fact]
    public void A_frame_gets_the_values_of_each_page_and_encodes_their_texts()
    {
        var (first, list) = (new DefaultHttpContext(), new PlaceholderList());
        first.Features.Set(list);
        var placeholders = first.PlaceholdersOf(new Uri("http://first/"));
        var (text, html) = (
            placeholders.Text(2, (uri, i) => $"<{uri.Host[..i]}>"),
            placeholders.Html((page, uri) => page.Html.Add($"<b>{uri.Port}</b>"))
        );
        var frame = new PageFrame(Encoding.UTF8.GetBytes($"ä{html}{text} Ann {text}"), list, ["Ann"]);
        var second = new PageWriter(new DefaultHttpContext(), new("key", [new Uri("http://second:7/")], ["Ben"]));
        frame.Fill(second);
        Assert.Equal("ä<b>7</b>&lt;se&gt; Ben &lt;se&gt;", second.Html.Take());
    }

    [Fact]
    public void A_gap_cannot_keep_the_data_of_its_first_reader()
    {
        var context = new DefaultHttpContext();
        context.Features.Set(new PlaceholderList());
        Assert.Throws<ArgumentException>(() => context.PlaceholdersOf("value").Text(_ => context.User));
    }

    /// <summary>The decompressor verifies the checksum and the length. Few different bytes compress well, and 256 not at all.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(256)]
    public void Joined_parts_are_a_gzip_file_of_their_texts(int differentBytes)
    {
        var random = new Random(differentBytes);
        int[] lengths = [0, 1, 2, 300, 4096, 70_000];
        var texts = lengths.Select(n => Enumerable.Range(0, n).Select(_ => (byte)random.Next(differentBytes)).ToArray()).ToList();
        var parts = texts.ConvertAll(text => text.Length is 0 or 2 or 300 ? GzipPart.Store(text) : GzipPart.Compress(text));
        for (var count = 0; count < 12; count++)
        {
            var order = Enumerable.Range(0, count).Select(_ => random.Next(texts.Count)).ToList();
            var chosen = order.ConvertAll(i => parts[i]);
            var (file, text) = (new byte[GzipPart.SizeOf(chosen)], new MemoryStream());
            GzipPart.Join(chosen, file);
            using (var gzip = new GZipStream(new MemoryStream(file), CompressionMode.Decompress))
                gzip.CopyTo(text);
            Assert.True(text.ToArray().AsSpan().SequenceEqual([.. order.SelectMany(i => texts[i])]), string.Join(' ', order));
        }
    }

    [Fact]
    public void Values_in_built_HTML_stay_text()
    {
        const string Typed = "\"><b>&";
        var html = new HtmlBuilder().Add($"<p").AddAttribute("title", Typed).AddAttribute("id", null).Add($">{Typed}</p>");
        Assert.Equal("<p title=\"&quot;&gt;&lt;b&gt;&amp;\">&quot;&gt;&lt;b&gt;&amp;</p>", html.Take());
    }

    [Fact]
    public void Rows_can_be_joined_in_any_order_and_are_smaller_after_a_similar_one()
    {
        var (random, compressed) = (new Random(1), new CompressedFragments());
        var markup = random.GetHexString(1000);
        HtmlFragment[] rows = [new(""), .. Enumerable.Range(0, 5).Select(i => new HtmlFragment($"<li>{i} ü {markup}{i}</li>"))];
        for (var count = 0; count < 30; count++)
        {
            var (list, parts) = (random.GetItems(rows, count), new List<GzipPart> { GzipPart.Store("<ul>"u8) });
            compressed.AddRows(list, parts);
            var file = new byte[GzipPart.SizeOf(parts)];
            GzipPart.Join(parts, file);
            using var text = new StreamReader(new GZipStream(new MemoryStream(file), CompressionMode.Decompress));
            Assert.Equal("<ul>" + string.Concat(list.Select(row => row.Html)), text.ReadToEnd());
        }
        var two = new List<GzipPart>();
        compressed.AddRows(rows[1..3], two);
        Assert.InRange(two[1].Bytes, 1, two[0].Bytes / 4);
    }

    [Fact]
    public void Texts_of_an_age_change_only_when_the_age_in_the_key_of_a_fragment_does()
    {
        var then = new DateTimeOffset(2024, 5, 6, 7, 8, 9, TimeSpan.Zero);
        var seconds = Enumerable.Range(-200, 2000).Select(i => Math.Sign(i) * 10.0 * i * i);
        var texts = seconds
            .Select(then.AddSeconds)
            .ToLookup(now => Times.ShownAge(then, now), now => (Times.Ago(then, now), Times.AgoFormat(then, now), Times.Recent(then, now)));
        Assert.All(texts, same => Assert.Single(same.Distinct()));
    }

    [Theory]
    [InlineData("<b>Ann</b> has <i>7</i>, <b>Ann</b>", true)]
    [InlineData("<b>Ann</b> has <i>7</i> in /u/ann", false)]
    public void A_page_is_shared_only_if_the_id_of_its_reader_is_not_in_it(string html, bool isShared) =>
        Assert.Equal(isShared, IsShared(html, new("key", [], ["<i>7</i>", "<b>Ann</b>"]) { Private = ["ann"] }));

    [Fact]
    public void Only_equal_texts_share_their_compressed_part()
    {
        var compressed = new CompressedFragments();
        var part = compressed.Of("one"u8);
        Assert.Same(part, compressed.Of("one"u8.ToArray()));
        Assert.NotSame(part, compressed.Of("two"u8));
    }

    [Fact]
    public void Only_the_same_fragments_in_the_same_order_share_their_compressed_part()
    {
        var compressed = new CompressedFragments();
        HtmlFragment a = new("a"),
            b = new("b");
        var part = compressed.Of([a, b]);
        Assert.Same(part, compressed.Of([a, b]));
        foreach (
            var other in (HtmlFragment[][])
                [
                    [b, a],
                    [a],
                    [a, new("c")],
                ]
        )
            Assert.NotSame(part, compressed.Of(other));
    }

    private static bool IsShared(string html, PageShape shape)
    {
        var frames = new PageFrames(TimeProvider.System);
        frames.Keep(shape, new(Encoding.UTF8.GetBytes(html), new(), shape.Own));
        return frames.Find(new("key", [], [])) is not null;
    }
}
