using System.Diagnostics;
using System.Text;
using Connect.Node.Files;
using NetVips;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>The real decoder in its process, without a board.</summary>
public sealed class PictureDecoderTests
{
    [Theory, Trait("Run", "slow")]
    [InlineData(16_320, 12_240, 3072, 2304)]
    [InlineData(32_768, 400, 16_384, 200, Traits = ["Run", "all"])]
    public async Task The_largest_photos_and_panoramas_are_scaled_down(int width, int height, int keptWidth, int keptHeight)
    {
        var kept = await ConvertAsync(Photos.Padded(Photos.Jpeg(width, height, orientation: 1), FileRules.MaxPictureBytes));
        Assert.Equal((keptWidth, keptHeight), (kept.Width, kept.Height));
    }

    [Theory]
    [InlineData(2, 35, 20)]
    [InlineData(6, 20, 5)]
    [InlineData(8, 20, 35)]
    public async Task A_square_is_upright(int orientation, int redX, int redY)
    {
        var kept = await ConvertAsync(Photos.Jpeg(1600, 800, orientation), square: 40);
        AssertColor([255, 0, 0], kept[redX, redY]);
        AssertColor([0, 0, 255], kept[40 - redX, 40 - redY]);
    }

    [Theory, InlineData(100), InlineData(250), Trait("Run", "slow")]
    public async Task A_logo_with_many_blurs_fills_its_box(int page)
    {
        var shapes = Enumerable.Repeat("<circle cx='50' cy='50' r='45' fill='red' filter='url(#soft)'/>", 9);
        var svg = $"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {page} {page}">
              <filter id="soft"><feGaussianBlur stdDeviation="3"/></filter>{string.Concat(shapes)}
            </svg>
            """;
        var result = await Pictures.FitAsync(Encoding.UTF8.GetBytes(svg), FileKind.Svg, new(1024, 512, PictureFit.Drawing));
        Assert.Equal(PictureFault.None, result.Fault);
        Assert.InRange(result.Width, 512, 6 * page); // the pixels that were drawn
        var kept = Image.NewFromBuffer(result.Picture!.Whole.Bytes);
        Assert.Equal(512, kept.Height);
        AssertColor([255, 0, 0], kept[256, 256][..3]);
    }

    [Fact]
    public async Task Colors_in_Display_P3_look_the_same_without_their_profile()
    {
        var wide = Photos.Plain(40, 40, 30, 200, 60).IccTransform("p3", inputProfile: "srgb");
        Assert.True(wide[0, 0][0] > 80);
        var kept = await ConvertAsync(wide.JpegsaveBuffer(q: 100));
        Assert.False(kept.Contains("icc-profile-data"));
        AssertColor([30, 200, 60], kept[20, 20]);
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_HEIC_photo_keeps_its_pixels_and_loses_its_metadata()
    {
        Assert.Contains("Spy cam", Encoding.Latin1.GetString(Photos.Heic), StringComparison.Ordinal);
        var kept = await ConvertAsync(Photos.Heic);
        Assert.False(kept.Contains("exif-data"));
        AssertColor([255, 0, 0], kept[10, 30]);
        AssertColor([0, 0, 255], kept[120, 30]);
    }

    [Fact]
    public async Task An_AVIF_photo_keeps_its_pixels_and_loses_its_metadata()
    {
        var photo = Image.NewFromBuffer(Photos.Jpeg(160, 80, orientation: 1)).HeifsaveBuffer(compression: Enums.ForeignHeifCompression.Av1);
        Assert.Contains("Spy cam", Encoding.Latin1.GetString(photo), StringComparison.Ordinal);
        var kept = await ConvertAsync(photo);
        Assert.False(kept.Contains("exif-data"));
        AssertColor([0, 0, 255], kept[150, 70]);
    }

    [Theory]
    [InlineData("gif", 40, 40)]
    [InlineData("webp", 2000, 1280)]
    public async Task An_animation_keeps_its_frames_and_their_times_except_as_an_avatar(string ending, int width, int keptWidth)
    {
        var frames = Photos.Plain(width, 50, 255, 0, 0).Join(Photos.Plain(width, 50, 0, 0, 255), Enums.Direction.Vertical);
        int[] times = [100, 700];
        var sent = frames.Mutate(all => all.Set(GValue.ArrayIntType, "delay", times)).WriteToBuffer($".{ending}[page-height=50]");
        var picture = (await Pictures.DrawAsync(sent, FileKind.Of(sent)!)).Picture!;
        var kept = Image.WebploadBuffer(picture.Whole.Bytes, n: -1);
        Assert.Equal((keptWidth, 2 * picture.Whole.Height), (kept.Width, kept.Height));
        Assert.Equal(times, (int[])kept.Get("delay"));
        AssertColor([0, 0, 255], kept[5, kept.Height - 5][..3]);
        Assert.False((await ConvertAsync(sent, square: 20)).Contains("delay"));
    }

    [Fact]
    public async Task Without_libheif_the_result_names_the_package()
    {
        var folder = Directory.CreateTempSubdirectory();
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "libheif.so.1"), "no library");
        var command = DecoderProcess.Command(FileKind.Heic, Photos.Heic.Length, null);
        command.Environment["LD_LIBRARY_PATH"] = folder.FullName;
        var result = await DecoderProcess.RunAsync(command, Photos.Heic);
        folder.Delete(recursive: true);
        Assert.Equal("libheif1", result.MissingPackage);
    }

    [Fact]
    public async Task A_JPEG_may_lack_its_end_marker_but_no_pixels()
    {
        var photo = Photos.Jpeg(800, 800);
        Assert.Equal(800, (await ConvertAsync(photo[..^2])).Width);
        Assert.Equal(PictureFault.Unreadable, (await Pictures.DrawAsync(photo[..^5000], FileKind.Jpeg)).Fault);
    }

    [Fact]
    public async Task A_progressive_JPEG_has_the_smaller_limit()
    {
        var photo = Photos.Plain(16, 16, 0, 0, 0).JpegsaveBuffer(interlace: true);
        var frame = photo.AsSpan().IndexOf<byte>([0xFF, 0xC2]);
        photo[frame + 5] = photo[frame + 7] = 40; // 10,256 x 10,256
        var result = await Pictures.DrawAsync(photo, FileKind.Jpeg);
        Assert.Equal((PictureFault.TooManyPixels, Pictures.MaxBufferedPixels), (result.Fault, result.MaxPixels));
    }

    /// <summary>The decoder itself checks that its filter refuses files and sockets, before it says that it is ready.</summary>
    [Fact]
    public async Task All_threads_are_confined_before_the_picture_is_read()
    {
        var command = DecoderProcess.Command(FileKind.Jpeg, 1, null);
        Assert.DoesNotContain("PATH", command.Environment.Keys);
        using var decoder = Process.Start(command)!;
        try
        {
            Assert.Equal(DecoderAnswer.Ready, decoder.StandardOutput.BaseStream.ReadByte());
            Assert.All(Directory.GetDirectories($"/proc/{decoder.Id}/task"), thread =>
                Assert.Equal(Filters("/proc/self") + 1, Filters(thread))
            );
            var limits = await File.ReadAllTextAsync($"/proc/{decoder.Id}/limits");
            Assert.Matches($"Max cpu time( +{Pictures.MaxProcessorSeconds}){{2}} ", limits);
            Assert.Matches($"Max data size( +{Pictures.MaxMemoryBytes}){{2}} ", limits);
        }
        finally
        {
            decoder.Kill();
        }

        static int Filters(string thread) => int.Parse(File.ReadAllText($"{thread}/status").Split("Seccomp_filters:")[1].Split('\n')[0]);
    }

    [Theory]
    [InlineData("echo broken >&2", PictureFault.NoDecoder)]
    [InlineData("echo broken >&2; printf x; kill -KILL $$", PictureFault.TooComplex)]
    [InlineData("echo broken >&2; printf x; head -c 1000000 >/dev/null; exec cat /dev/zero", PictureFault.TooComplex)]
    public async Task A_decoder_that_fails_or_talks_without_end_gives_a_fault(string script, PictureFault fault)
    {
        var command = DecoderProcess.Command(FileKind.Jpeg, 0, null);
        command.ArgumentList.Clear();
        (command.FileName, command.Arguments) = ("/bin/sh", $"-c \"{script}\"");
        var result = await DecoderProcess.RunAsync(command, new byte[1_000_000]);
        Assert.Equal(fault, result.Fault);
        Assert.Contains("broken", result.Detail, StringComparison.Ordinal);
    }

    private static async Task<Image> ConvertAsync(byte[] bytes, int? square = null)
    {
        var result = await Pictures.DrawAsync(bytes, FileKind.Of(bytes)!, square);
        Assert.True(result.Picture is not null, $"{result}");
        return Image.NewFromBuffer(result.Picture.Whole.Bytes);
    }

    private static void AssertColor(double[] expected, double[] actual) => Assert.Equal(expected, actual, (a, b) => Math.Abs(a - b) < 15);
}
