using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Files;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>The rules for the sizes and types of uploads.</summary>
public sealed class FileLimitTests
{
    private static readonly FileLimits Usual = new(FileChoices.Default, FileRules.MaxDatabaseBytes);

    [Fact]
    public void A_listed_ending_makes_a_download_of_anything_that_has_no_location()
    {
        var limits = Usual with { Chosen = FileChoices.Default with { Endings = FileChoices.EndingsIn("*.GPX, .7z;tar.xz gpx") } };
        Assert.Equal("gpx 7z xz", string.Join(' ', limits.Chosen.Endings));
        Assert.Equal(FileKind.Other, limits.KindOf("Route.gpx", FileKind.Text));
        Assert.Equal(FileKind.Other, limits.KindOf("a.7Z", null));
        Assert.Equal(FileKind.Jpeg, limits.KindOf("a.7z", FileKind.Jpeg));
        Assert.Equal(FileKind.Mp4, limits.KindOf("a.7z", FileKind.Mp4));
        Assert.Null(Usual.KindOf("a.7z", null));
    }

    [Fact]
    public void A_recording_with_the_brand_of_a_video_counts_as_sound() =>
        Assert.Equal(FileKind.M4a, Usual.KindOf("Choir.M4A", FileKind.Mp4));

    [Theory]
    [InlineData("a.pdf", 14_200_000, "[a.pdf](ADDRESS \"14 MB\")")]
    [InlineData("a.zip", 2_147_483_648, "[a.zip](ADDRESS \"2.1 GB\")")]
    [InlineData("a.txt", 12, "[a.txt](ADDRESS \"12 B\")")]
    [InlineData("a.webm", 12, "![a.webm](ADDRESS)")]
    [InlineData("a.mp3", 12, "![a.mp3](ADDRESS)")]
    public void The_Markdown_of_a_file_plays_it_or_gives_its_size(string name, long size, string markdown) =>
        Assert.Equal(
            markdown.Replace("ADDRESS", FileAddress.To(Guid.Empty, name), StringComparison.Ordinal),
            FileAddress.Markdown(Guid.Empty, name, null, size)
        );
}
