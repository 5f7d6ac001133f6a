using System.Text;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Files;
using NetVips;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Colors, own CSS, links and logos, without a board.</summary>
public sealed class AppearanceRuleTests
{
    /// <summary>A wide drawing in the corner of an A4 page.</summary>
    public const string Inkscape = """
        <?xml version="1.0" encoding="UTF-8" standalone="no"?>
        <!-- Created with Inkscape (http://www.inkscape.org/) -->
        <svg width="210mm" height="297mm" viewBox="0 0 210 297" version="1.1" inkscape:export-filename="/home/olga/logo.png"
           xmlns:inkscape="http://www.inkscape.org/namespaces/inkscape" xmlns="http://www.w3.org/2000/svg"
           xmlns:sodipodi="http://sodipodi.sourceforge.net/DTD/sodipodi-0.dtd" xmlns:svg="http://www.w3.org/2000/svg">
          <sodipodi:namedview pagecolor="#ffffff"/>
          <g inkscape:label="Layer 1"><ellipse style="fill:#102a54" cx="70" cy="30" rx="60" ry="15"/></g>
        </svg>
        """;

    public const string Illustrator = """
        <?xml version="1.0" encoding="iso-8859-1"?>
        <!DOCTYPE svg PUBLIC "-//W3C//DTD SVG 1.1//EN" "svg11.dtd" [
          <!ENTITY ns_svg "http://www.w3.org/2000/svg"> <!ENTITY ns_ai "http://ns.adobe.com/AdobeIllustrator/10.0/">
        ]>
        <svg version="1.1" xmlns="&ns_svg;" xmlns:i="&ns_ai;" x="0px" y="0px" viewBox="0 0 400 100" xml:space="preserve">
        <style type="text/css">.st0{fill:#102A54;}</style>
        <switch><foreignObject requiredExtensions="&ns_ai;" width="1" height="1"><i:pgfRef/></foreignObject>
        <g i:extraneous="self"><ellipse class="st0" cx="200" cy="50" rx="200" ry="50"/></g></switch>
        </svg>
        """;

    public const string Figma = """
        <svg width="400" height="100" viewBox="0 0 400 100" fill="none" xmlns="http://www.w3.org/2000/svg">
        <g clip-path="url(#clip0_1_2)" filter="url(#filter0_d_1_2)"><ellipse cx="200" cy="50" rx="200" ry="50" fill="#102A54"/></g>
        <defs><clipPath id="clip0_1_2"><rect width="400" height="100" fill="white"/></clipPath>
        <filter id="filter0_d_1_2" x="0" y="0" width="400" height="100" filterUnits="userSpaceOnUse"><feGaussianBlur stdDeviation="0.5"/>
        </filter></defs></svg>
        """;

    public const string WithTextAndScripts = """
        <svg xmlns="http://www.w3.org/2000/svg" xmlns:xlink="http://www.w3.org/1999/xlink" viewBox="0 0 400 100" onload="alert(1)">
        <script>alert(2)</script><image xlink:href="other.png" width="1" height="1"/>
        <a href="javascript:alert(3)"><set attributeName="href" to="javascript:alert(4)"/><circle cx="50" cy="50" r="50"/></a>
        <text x="110" y="60" font-size="40">Sailing Club</text></svg>
        """;

    private const string Sign = "<circle cx='50' cy='50' r='50' fill='#c33'/>";

    [Theory]
    [InlineData("#aabbcc", "#abc", "ABC", " AaBbCc ", "rgb(170, 187, 204)")]
    [InlineData("#000080", "navy", "Navy", "000080", "#000080;")]
    [InlineData(null, "", "#12", "#abcde", "transparent", "rgb(300, 0, 0)", "red}a{")]
    public void Colors_are_read_as_people_type_them(string? expected, params string[] typed) =>
        Assert.All(typed, text => Assert.Equal(expected, BoardColor.Of(text)?.ToString()));

    [Fact]
    public void Every_color_can_be_read_on_all_grounds_and_on_the_tint_of_any_accent()
    {
        var colors = Enumerable.Range(0, 4096).Select(n => Of($"{n:x3}")).ToList();
        var light = colors.Select(c => c.LightTint).Concat("f6f5f1 ffffff fff5d9 efeee8 e1f0ee".Split(' ').Select(Of)).MinBy(Luminance);
        var dark = colors.Select(c => c.DarkTint).Concat("14181a 1c2124 332b14 262c2f 18302f".Split(' ').Select(Of)).MaxBy(Luminance);
        Assert.All(colors.Select(c => c.InLight).Append(Of("5c676d")), text => Assert.InRange(Contrast(light, text), 4.5, 21));
        Assert.All(colors.Select(c => c.InDark).Append(Of("9da8ad")), text => Assert.InRange(Contrast(text, dark), 4.5, 21));
        Assert.Equal(Of("0c6565"), Of("0c6565").InLight);

        static BoardColor Of(string hex) => BoardColor.Of(hex)!.Value;
        static double Contrast(BoardColor lighter, BoardColor darker) => (Luminance(lighter) + 0.05) / (Luminance(darker) + 0.05);
        static double Luminance(BoardColor c) => (0.2126 * Linear(c.Red)) + (0.7152 * Linear(c.Green)) + (0.0722 * Linear(c.Blue));
        static double Linear(int part) => part / 255.0 <= 0.04045 ? part / 255.0 / 12.92 : Math.Pow(((part / 255.0) + 0.055) / 1.055, 2.4);
    }

    [Theory]
    [InlineData("a[href^='/u/'] { background: URL(/a) }")]
    [InlineData(@"a { background: \75 r\l(/a) }")]
    [InlineData("a { background: \\000075\r\nrl(/a) }")]
    [InlineData("a { background: -webkit-image-set('/a' 1x) }")]
    [InlineData(@"@\69mport '/a';")]
    [InlineData("@font-face { src: local(Arial); unicode-range: U+41 }")]
    public void Own_CSS_cannot_load_anything_and_the_error_names_the_line(string css)
    {
        const string Harmless = "a[href^='http'] { background-image: linear-gradient(red, blue); content: '\\2192' }\r\n";
        Assert.Null(OwnCss.Fault(Harmless));
        Assert.Contains("Line 2 ", OwnCss.Fault(Harmless + css), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "https://club.example/a?b=c", "HTTP://club.example", "mailto:olga@club.example", "/", "/pages/imprint")]
    [InlineData(false, "javascript:alert(1)", "data:text/html,a", "//club.example", "/\\club.example", "/\t/club.example", "")]
    public void Links_lead_only_to_the_web_to_email_and_to_the_board(bool isAllowed, params string[] addresses) =>
        Assert.All(addresses, address => Assert.Equal(isAllowed, BoardLink.Allows(address)));

    [Fact]
    public void An_SVG_file_keeps_its_text_and_loses_scripts_references_and_the_notes_of_its_editor()
    {
        var whole = Encoding.UTF8.GetString(Clean(WithTextAndScripts).WithText!);
        Assert.Contains("Sailing Club", whole, StringComparison.Ordinal);
        Assert.DoesNotMatch("alert|other.png", whole);
        Assert.DoesNotContain("olga", Encoding.UTF8.GetString(Clean(Inkscape).Shapes), StringComparison.Ordinal);
        Assert.Null(CleanSvg.Of("<html><svg/></html>"u8.ToArray()));
    }

    [Theory]
    [InlineData(Inkscape, Traits = ["Run", "all"])]
    [InlineData(Illustrator)]
    [InlineData(Figma, Traits = ["Run", "all"])]
    public async Task The_sandbox_draws_an_SVG_file_whole_and_with_its_transparency(string svg)
    {
        var result = await Pictures.FitAsync(Clean(svg).Shapes, FileKind.Svg, new(1024, 512, PictureFit.Drawing));
        Assert.True(result.Picture is { IsLight: false }, $"{result.Fault} {result.Detail}");
        using var image = Image.NewFromBuffer(result.Picture!.Whole.Bytes);
        Assert.InRange((double)image.Width / image.Height, 3.9, 4.1);
        Assert.Equal(0, image.Getpoint(0, 0)[3]);
        Assert.InRange(image.Getpoint(image.Width / 2, image.Height / 2)[2], 0x50, 0x58);
    }

    [Fact, Trait("Run", "all")]
    public async Task The_icon_of_a_white_logo_has_a_dark_ground()
    {
        var white = Clean(Illustrator.Replace("#102A54", "#fff", StringComparison.Ordinal)).Shapes;
        var icon = (await Pictures.FitAsync(white, FileKind.Svg, new(192, 192, PictureFit.InCircle))).Picture!;
        Assert.Equal((true, 192, 192), (icon.IsLight, icon.Whole.Width, icon.Whole.Height));
        using var image = Image.NewFromBuffer(icon.Whole.Bytes);
        Assert.InRange(image.Getpoint(10, 96)[0], 0, 50);
        Assert.InRange(image.Getpoint(96, 96)[0], 250, 255);
    }

    [Theory, Trait("Run", "slow")]
    [InlineData(true, Sign + "<text x='110' y='60' font-size='40' fill='white'>Sailing Club</text>")]
    [InlineData(true, Sign + "<style>text{fill:#fff;font-size:40px}</style><text><tspan x='110' y='60'>Sailing Club</tspan></text>")]
    [InlineData(true, "<g style='fill:#eee;text-anchor:end'><text x='100%' y='60' font-size='40'>Sailing Club</text></g>")]
    [InlineData(true, Sign + "<path d='M110 50H390' stroke='#fff' stroke-width='30' stroke-dasharray='5 12'/>")]
    [InlineData(false, "<circle cx='50' cy='50' r='50' fill='#fff'/><text x='110' y='60' font-size='40'>Sailing Club</text>")]
    [InlineData(false, "<rect width='400' height='100' rx='30' fill='#fff'/><text x='60' y='60' font-size='40'>Sailing Club</text>")]
    [InlineData(false, "<rect width='400' height='100' rx='30'/><text x='60' y='60' font-size='40' fill='#fff'>Sailing Club</text>")]
    public async Task White_lettering_makes_a_logo_light_unless_it_has_its_own_ground(bool isLight, string content)
    {
        var svg = Clean($"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 400 100'>{content}</svg>");
        var result = await Pictures.FitAsync(svg.Sketch ?? svg.Shapes, FileKind.Svg, new(1024, 512, PictureFit.Whole));
        Assert.Equal(isLight, result.Picture?.IsLight);
    }

    private static CleanSvg Clean(string svg) => CleanSvg.Of(Encoding.UTF8.GetBytes(svg))!;
}
