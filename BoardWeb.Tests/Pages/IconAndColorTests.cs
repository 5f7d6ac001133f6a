using System.Text;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Files;
using NetVips;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

[Trait("Run", "slow")]
public sealed class IconAndColorTests
{
    [Theory]
    [InlineData("")]
    [InlineData("<rect width='600' height='80' fill='white'/>")]
    public async Task The_sign_of_a_wide_logo_fills_its_icon(string ground)
    {
        var logo = $"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 600 80">
              {ground}<circle cx="40" cy="40" r="36" fill="red"/><rect x="100" y="20" width="490" height="40" fill="blue"/>
            </svg>
            """;
        var made = await Pictures.FitAsync(Encoding.UTF8.GetBytes(logo), FileKind.Svg, new(192, 192, PictureFit.OnGround));
        using var icon = Image.NewFromBuffer(made.Picture!.Whole.Bytes);
        Assert.All([icon.Getpoint(96, 40), icon.Getpoint(96, 152), icon.Getpoint(152, 96)], point =>
            Assert.True(point is [> 230, < 30, < 30])
        );
    }

    [Theory]
    [InlineData("navy")]
    [InlineData("#14213d")]
    [InlineData("maroon")]
    [InlineData("darkgreen")]
    public void A_dark_color_stays_a_color_in_the_dark_scheme(string typed)
    {
        var shown = BoardColor.Of(typed)!.Value.InDark;
        int[] parts = [shown.Red, shown.Green, shown.Blue];
        Assert.InRange(parts.Max() - parts.Min(), 100, 255);
    }
}
