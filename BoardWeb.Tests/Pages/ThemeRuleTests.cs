using System.Text.RegularExpressions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Pages;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>The colors of the header and the background, and the reader's scheme, without a board.</summary>
public sealed class ThemeRuleTests
{
    private static readonly List<BoardColor> Colors = [.. Enumerable.Range(0, 4096).Select(n => Of($"{n:x3}"))];

    private static readonly string Stylesheet = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "wwwroot", "css", "board.css"));

    [Fact]
    public void Text_can_be_read_on_a_header_of_any_color()
    {
        var headers = Colors.Select(HeaderColors.InLight).Concat(Colors.Select(HeaderColors.InDark));
        Assert.All(headers, top => Assert.InRange(Math.Min(Contrast(top.Ink, top.Ground), Contrast(top.Ink, top.Field)), 4.5, 21));
        Assert.All(Colors, color => Assert.Equal((color, true), (HeaderColors.InLight(color).Ground, HeaderColors.InDark(color).IsDark)));
    }

    [Theory, Trait("Run", "slow")]
    [InlineData(false)]
    [InlineData(true)]
    public void All_colors_of_text_can_be_read_on_a_background_of_any_color(bool isDark)
    {
        var pages = Colors.Select(color => isDark ? GroundColors.InDark(color) : GroundColors.InLight(color));
        var grounds = pages.SelectMany(page => new[] { page.Ground, page.Card, page.Code }).OrderBy(Luminance).ToList();
        var fixedColors = Regex.Matches(
            BlockOf(isDark ? "\n[data-scheme=dark]" : ":root,"),
            @"--(?:ink|soft|accent|warm|fault|h\d): (#\w+)"
        );
        Assert.Equal(15, fixedColors.Count);
        var texts = Colors.Select(color => isDark ? color.InDark : color.InLight).Concat(fixedColors.Select(m => Of(m.Groups[1].Value)));
        Assert.All(texts, text => Assert.InRange(Contrast(text, isDark ? grounds[^1] : grounds[0]), 4.5, 21));
    }

    [Fact]
    public void A_pale_background_is_kept_and_gives_the_dark_scheme_its_hue()
    {
        var blue = Of("f3f6fb");
        Assert.Equal(blue, GroundColors.InLight(blue).Ground);
        var dark = GroundColors.InDark(blue).Ground;
        Assert.InRange(dark.Blue - dark.Red, 8, 40);
    }

    [Fact]
    public void A_chosen_dark_scheme_has_the_colors_of_a_dark_device() =>
        Assert.Equal(BlockOf(":root:where(:not([data-scheme=light]))"), BlockOf("\n[data-scheme=dark]"));

    [Fact]
    public void The_colors_of_an_existing_board_keep_their_address() =>
        Assert.Equal("/look/colors.css?v=2_ffcc00_", ColorSheet.AddressOf(new(Of("fc0"), null, null), [], ReaderScheme.Device));

    [Theory]
    [InlineData(ReaderScheme.Device, null, false, "needs-light")]
    [InlineData(ReaderScheme.Device, "ffd23f", true, "needs-dark")]
    [InlineData(ReaderScheme.Device, "navy", false, "on-light")]
    [InlineData(ReaderScheme.Light, "navy", true, null)]
    [InlineData(ReaderScheme.Light, null, true, "on-dark")]
    [InlineData(ReaderScheme.Light, null, false, null)]
    [InlineData(ReaderScheme.Dark, "ffd23f", false, "on-light")]
    public void A_logo_gets_a_ground_if_the_header_hides_it(ReaderScheme scheme, string? header, bool isLight, string? ground)
    {
        var look = Appearance.Default with { LightLogo = new(Guid.Empty, "/logo.png", 36, 36, isLight, null) };
        Assert.Equal(ground, new BrandTheme(scheme, BoardColor.Of(header)).GroundOf(look));
    }

    private static string BlockOf(string selector) =>
        Regex.Replace(Stylesheet[Stylesheet.IndexOf(selector, StringComparison.Ordinal)..].Split('{', '}')[1], @"\s+", " ");

    private static BoardColor Of(string hex) => BoardColor.Of(hex)!.Value;

    private static double Contrast(BoardColor one, BoardColor other) =>
        (Math.Max(Luminance(one), Luminance(other)) + 0.05) / (Math.Min(Luminance(one), Luminance(other)) + 0.05);

    private static double Luminance(BoardColor c) => (0.2126 * Linear(c.Red)) + (0.7152 * Linear(c.Green)) + (0.0722 * Linear(c.Blue));

    private static double Linear(int part) => part <= 10 ? part / 255.0 / 12.92 : Math.Pow(((part / 255.0) + 0.055) / 1.055, 2.4);
}
