using System.Buffers.Binary;
using System.Text;
using Connect.Node.Files;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

public sealed class MediaKindTests
{
    private const string Place = "+48.8577+002.2950/",
        Samples = "samples that name udta and meta";

    [Theory]
    [InlineData("\0\0\0\u0018ftypisom\0\0\u0002\0isommp41", "video/mp4")]
    [InlineData("\0\0\0\u0018ftypXAVC\0\0\0\0XAVCmp42", "video/mp4")]
    [InlineData("\0\0\0\u0014ftypqt  \0\0\0\0qt  ", "video/quicktime")]
    [InlineData("\0\0\0\u0008wide\0\0\0\0mdat", "video/quicktime")]
    [InlineData("\u0020\0\0\0mdat", "video/quicktime")]
    [InlineData("\0\0\0\u0008free\0\0\0\0mdat", "video/quicktime")]
    [InlineData("\0\0\0\u0014ftypMSNV\0\0\0\0MSNV", "video/mp4")]
    [InlineData("\0\0\0\u0018ftypM4A \0\0\0\0M4A isom", "audio/mp4")]
    [InlineData("\0\0\0\u0018ftypavif\0\0\0\0mif1miaf", "image/avif")]
    [InlineData("\0\0\0\u0018ftypmif1\0\0\0\0mif1heic", "image/heic")]
    [InlineData("\0\0\0\u0018ftypcrx \0\0\0\u0001crx isom", null)]
    [InlineData("\u001aEß£\u009fB\u0082\u0084webm", "video/webm")]
    [InlineData("\u001aEß£\u009fB\u0082\u0088matroska", null)]
    [InlineData("ID3\u0004\0\0", "audio/mpeg")]
    [InlineData("ÿû\u0090d", "audio/mpeg")]
    [InlineData("OggS\0\u0002", "audio/ogg")]
    [InlineData("The wide sea", "text/plain; charset=utf-8")]
    [InlineData("ID3 tags are short", "text/plain; charset=utf-8")]
    public void The_first_bytes_tell_the_type(string beginning, string? type) =>
        Assert.Equal(type, FileKind.Of(Encoding.Latin1.GetBytes(beginning))?.Type);

    [Fact]
    public void The_beginning_of_a_text_can_end_within_a_character()
    {
        var text = Encoding.UTF8.GetBytes("Grüße aus 東京");
        Assert.All([1, 2, 3], cut => Assert.Equal(FileKind.Text, FileKind.OfBeginning(text.AsSpan(..^cut))));
        Assert.Equal(FileKind.WesternText, FileKind.OfBeginning(Encoding.Latin1.GetBytes("Grüße aus Köln, café")));
    }

    [Theory]
    [InlineData("Route.GPX", "Route.gpx")]
    [InlineData("hull.sldprt", "hull.sldprt")]
    [InlineData("no ending", "no-ending.bin")]
    [InlineData("a.<b>", "a.b.bin")]
    public void A_download_keeps_its_ending(string sent, string name)
    {
        Assert.Equal(name, FileRules.Name(sent, FileKind.Other));
        Assert.Equal(name, FileAddress.Of(FileAddress.To(Guid.NewGuid(), name))!.Name);
    }

    [Fact]
    public void Only_the_name_of_a_picture_ends_with_its_size() =>
        Assert.Equal("start-1920x1080.mp4", FileAddress.Of(FileAddress.To(Guid.NewGuid(), "start-1920x1080.mp4"))!.Name);

    [Fact]
    public void A_video_loses_its_place_and_keeps_its_samples_wherever_it_is_cut_into_pieces()
    {
        var place = Encoding.Latin1.GetBytes(Place);
        byte[] video =
        [
            .. Box("ftyp", [.. "qt  "u8]),
            .. Box("mdat", Encoding.Latin1.GetBytes(Samples), isLong: true),
            .. Box(
                "moov",
                [
                    .. Box("trak", [.. Box("udta", Box("loci", place)), .. Box("mdia", Box("minf", [.. "tables"u8]))]),
                    .. Box("udta", Box("©xyz", place), isLong: true),
                    .. Box("meta", Box("ilst", place)),
                ]
            ),
            .. Box("uuid", place),
            .. Box("free", place),
        ];
        for (var piece = 1; piece <= video.Length; piece++)
        {
            var (pieces, state) = (video.Chunk(piece).ToList(), (string?)null);
            foreach (var bytes in pieces)
            {
                var locations = new Mp4Locations(state);
                locations.Blank(bytes);
                state = locations.State;
            }
            var kept = Encoding.Latin1.GetString([.. pieces.SelectMany(bytes => bytes)]);
            Assert.DoesNotContain("48.8", kept, StringComparison.Ordinal);
            Assert.Contains(Samples, kept, StringComparison.Ordinal);
            Assert.Contains("minftables", kept, StringComparison.Ordinal);
            Assert.DoesNotContain("udta", kept[kept.IndexOf("moov", StringComparison.Ordinal)..], StringComparison.Ordinal);
        }
    }

    private static byte[] Box(string type, byte[] content, bool isLong = false)
    {
        var header = new byte[isLong ? 16 : 8];
        BinaryPrimitives.WriteInt32BigEndian(header, isLong ? 1 : header.Length + content.Length);
        Encoding.Latin1.GetBytes(type).CopyTo(header, 4);
        if (isLong)
            BinaryPrimitives.WriteInt64BigEndian(header.AsSpan(8), header.Length + content.Length);
        return [.. header, .. content];
    }
}
