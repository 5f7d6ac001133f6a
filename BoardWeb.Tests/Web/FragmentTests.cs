using System.IO.Compression;
using Connect.BoardWeb.Web.Fragments;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

/// <summary>Parts of pages that are compressed once.</summary>
public sealed class FragmentTests
{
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

    [Theory]
    [InlineData("<b>Ann</b> has <i>7</i>, <b>Ann</b>", true)]
    [InlineData("<b>Ann</b> has <i>7</i> in /u/ann", false)]
    public void A_page_is_shared_only_if_the_id_of_its_reader_is_not_in_it(string html, bool isShared)
    {
        var (templates, template) = (new PageTemplates(TimeProvider.System), new PageTemplate());
        var shape = new PageShape("key", ["<i>7</i>", "<b>Ann</b>"], "ann");
        template.Add(System.Text.Encoding.UTF8.GetBytes(html), shape);
        templates.Keep(shape, template);
        Assert.Equal(isShared, templates.Find(shape with { Own = ["", ""], Reader = "ben" }) is not null);
    }

    [Fact]
    public async Task Only_the_same_fragments_in_the_same_order_share_their_compressed_part()
    {
        var compressed = new CompressedFragments();
        HtmlFragment a = new("a"),
            b = new("b");
        var part = await compressed.OfAsync([a, b], default);
        Assert.Same(part, await compressed.OfAsync([a, b], default));
        foreach (
            var other in (HtmlFragment[][])
                [
                    [b, a],
                    [a],
                    [a, new("c")],
                ]
        )
            Assert.NotSame(part, await compressed.OfAsync(other, default));
    }
}
