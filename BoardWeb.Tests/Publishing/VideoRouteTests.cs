using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Files;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>The files are texts in Latin-1. A place must come back as zeros, and all other bytes as they were.</summary>
public sealed class VideoRouteTests(MariaDbStage stage)
{
    private const string Place = "48.8577,2.2950",
        Frame = "<a frame>";

    private static readonly string Brands = Box("ftyp", "isom", Numbers(0));

    [Theory]
    [InlineData("meta", "gpmd", "stco", false)]
    [InlineData("meta", "gpmd", "co64", true)]
    [InlineData("camm", "camm", "stco", true)]
    [InlineData("meta", "rtmd", "co64", false)]
    [InlineData("text", "gpmd", "stco", false)]
    [InlineData("sbtl", "tx3g", "stco", false)]
    public Task A_track_loses_its_places_wherever_the_index_is(string handler, string format, string offsets, bool isIndexFirst) =>
        AssertBlankedAsync(Video(handler, format, Place, offsets, isIndexFirst));

    [Theory]
    [InlineData("sbtl", "tx3g")]
    [InlineData("text", "text")]
    [InlineData("tmcd", "tmcd")]
    [InlineData("soun", "mp4a")]
    public Task Subtitles_chapters_and_sound_stay(string handler, string format) =>
        AssertBlankedAsync(Video(handler, format, "It is late, 5 km to go"));

    [Fact]
    public async Task Fragments_lose_their_places_however_they_give_offsets_and_sizes()
    {
        var defaults = Box("mvex", Box("trex", Numbers(0, 1, 1, 0, Frame.Length, 0)), Box("trex", Numbers(0, 2, 1, 0, Place.Length, 0)));
        var file = Brands + Box("moov", Track(1, "vide", "avc1"), Track(2, "meta", "gpmd"), defaults);
        Add(data => Part([0, 1], [0x1, 1, data]) + Part([0, 2], [0, 2]));
        Add(data => Part([0x20000, 1], [0x1, 1, data]) + Part([0x20000, 2], [0x305, 2, data + Frame.Length, 0, 9, 20, 9, 8]));
        Add(data => Part([0x19, 2, 0, file.Length + data + Frame.Length, 9, 7], [0, 4]));
        await AssertBlankedAsync(file);

        void Add(Func<int, string> parts) =>
            file += Box("moof", parts(Box("moof", parts(0)).Length + 8)) + Box("mdat", Frame, Place, Place, Frame);

        static string Part(int[] header, int[] run) => Box("traf", Box("tfhd", Numbers(header)), Box("trun", Numbers(run)));
    }

    [Fact]
    public async Task Places_that_no_index_names_are_blanked()
    {
        var (dashcam, goPro) = (Box("free", "GPS ", Place), $"DEVC\0\u0001\0{(char)(4 + Place.Length)}DVID{Place}");
        await AssertBlankedAsync(Brands + Box("mdat", Frame, dashcam, Frame, goPro, Frame));

        var (video, footer) = (
            Video("soun", "mp4a", "sound"),
            $"{(char)(Place.Length + 40)}\0\0\0\u0003\0\0\08db42d694ccc418790edff439fe026bf"
        );
        Assert.Equal(video + new string('\0', Place.Length + 40), await ReadAsync(video + Place + footer, 0, 7));
    }

    [Fact]
    public async Task A_damaged_file_keeps_its_size_and_a_cut_one_loses_its_places()
    {
        var video = Video("meta", "gpmd", Place, isIndexFirst: true);
        for (var at = 1; at < video.Length; at++)
        {
            Assert.DoesNotContain("48.", await ReadAsync(video[..at], 0, 100), StringComparison.Ordinal);
            foreach (var damage in new[] { "\0\0\0\0", "\0\0\0\u0001", "ÿÿÿÿ", "\u007Fÿÿÿ" })
                Assert.Equal(video.Length + 4, (await ReadAsync((video + Frame[..4]).Remove(at, 4).Insert(at, damage), 0, 100)).Length);
        }
    }

    [Fact]
    public async Task An_index_that_leads_back_and_forth_is_not_followed_without_end()
    {
        var tables = Box("stsc", Numbers(0, 1, 1, 1, 1)) + Box("stsz", Numbers(0, 1, 1)) + Box("stco", Numbers(0, 1, 1));
        var tracks = Enumerable.Range(1, 5000).Select(id => Track(id, "sbtl", "tx3g", tables));
        var (file, read) = (Encoding.Latin1.GetBytes(Brands + Box("moov", [.. tracks])), 0L);
        await Mp4Routes.Of("video/mp4", file.Length, BytesAsync)!.WithoutAsync(file.AsMemory(0, 1), 0);
        Assert.InRange(read, 1, 40L << 20);

        Task<byte[]> BytesAsync(long at, int length)
        {
            read += length;
            return Task.FromResult(file.AsSpan((int)at, length).ToArray());
        }
    }

    [Fact]
    public async Task Downloads_ranges_and_exports_of_a_video_in_pieces_have_no_places()
    {
        using var ann = stage.A.Client(await stage.MemberAsync($"Ann {PageTests.Unique()}"));
        var video = Video("meta", "gpmd", Place, frame: new string('f', 1 << 20));
        var (sent, wanted) = (Encoding.Latin1.GetBytes(video), Encoding.Latin1.GetBytes(Blanked(video)));
        var (status, file) = await PieceUploadTests.BeginAsync(ann, "ride.mp4", sent.Length);
        while (file["address"] is null)
            (status, file) = await PieceUploadTests.SendAsync(ann, file, sent);
        Assert.Equal(HttpStatusCode.Created, status);
        var topic = new { title = "A ride", body = $"{file["markdown"]}" };
        (await ann.PostAsJsonAsync("/api/v1/channels/general/topics", topic)).EnsureSuccessStatusCode();

        using var guest = new HttpClient { BaseAddress = ann.BaseAddress };
        Assert.Equal(wanted, await guest.GetByteArrayAsync($"{file["address"]}"));
        var from = video.IndexOf(Place, StringComparison.Ordinal) + 3;
        guest.DefaultRequestHeaders.Range = new(from, from + 99);
        Assert.Equal(wanted[from..(from + 100)], await guest.GetByteArrayAsync($"{file["address"]}"));
        var lines = (await ann.GetStringAsync("/api/v1/account/export")).Trim().Split('\n').Select(line => JsonNode.Parse(line)!);
        var parts = lines.Where(line => $"{line["type"]}" == "file-part").SelectMany(part => Convert.FromBase64String($"{part["bytes"]}"));
        Assert.Equal(wanted, parts.ToArray());
    }

    private static string Blanked(string file) => file.Replace(Place, new string('\0', Place.Length), StringComparison.Ordinal);

    private static async Task AssertBlankedAsync(string file)
    {
        foreach (var block in new[] { 1, 7, 13, file.Length })
            for (var from = 0; from < file.Length; from += 5)
                Assert.Equal(Blanked(file)[from..], await ReadAsync(file, from, block));
    }

    private static async Task<string> ReadAsync(string file, int from, int block)
    {
        var (bytes, read) = (Encoding.Latin1.GetBytes(file), new StringBuilder());
        var routes = Mp4Routes.Of("video/mp4", bytes.Length, (at, length) => Task.FromResult(bytes.AsSpan((int)at, length).ToArray()))!;
        foreach (var next in bytes[from..].Chunk(block))
            read.Append(Encoding.Latin1.GetString((await routes.WithoutAsync(next, from + read.Length)).Span));
        return read.ToString();
    }

    /// <summary>Its second track has a chunk with two samples and one with a single one, between the frames.</summary>
    private static string Video(
        string handler,
        string format,
        string sample,
        string offsets = "stco",
        bool isIndexFirst = false,
        string frame = Frame
    )
    {
        var samples = string.Concat(frame, sample, sample, frame, sample, frame);
        var data = Numbers(1) + "mdat" + Numbers(0, 16 + samples.Length) + samples;
        return isIndexFirst ? Brands + Index(Brands.Length + Index(0).Length + 16) + data : Brands + data + Index(Brands.Length + 16);

        string Index(int start)
        {
            var (first, second, size) = (start + frame.Length, start + (2 * (frame.Length + sample.Length)), sample.Length);
            var frames = Tables(Numbers(0, 1, 1, 1, 1), Numbers(0, frame.Length, 1)) + Box("stco", Numbers(0, 1, start));
            var tables = Tables(Numbers(0, 2, 1, 2, 1, 2, 1, 1), isIndexFirst ? Numbers(0, size, 3) : Numbers(0, 0, 3, size, size, size));
            var chunks = Box(offsets, offsets == "stco" ? Numbers(0, 2, first, second) : Numbers(0, 2, 0, first, 0, second));
            return Box("moov", Track(1, "vide", "avc1", frames), Track(2, handler, format, tables + chunks));
        }

        static string Tables(string runs, string sizes) => Box("stsc", runs) + Box("stsz", sizes);
    }

    private static string Track(int id, string handler, string format, string tables = "") =>
        Box(
            "trak",
            Box("tkhd", Numbers(0, 0, 0, id)),
            Box("mdia", Box("hdlr", Numbers(0, 0), handler), Box("minf", Box("stbl", Box("stsd", Numbers(0, 1), Box(format)), tables)))
        );

    private static string Box(string type, params string[] content) =>
        Numbers(8 + content.Sum(part => part.Length)) + type + string.Concat(content);

    private static string Numbers(params int[] numbers) =>
        Encoding.Latin1.GetString([.. numbers.SelectMany(number => BitConverter.GetBytes(IPAddress.HostToNetworkOrder(number)))]);
}
