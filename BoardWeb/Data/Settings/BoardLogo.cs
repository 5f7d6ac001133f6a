using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;
using Connect.Node.Files;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>A logo. It always is a PNG or JPEG, which icons are made from.</summary>
/// <param name="Address">As <c>/f/ID/NAME</c>.</param>
/// <param name="Width">In the header, in CSS pixels.</param>
/// <param name="Height">In the header, in CSS pixels.</param>
/// <param name="IsLight">It cannot be seen on white, or was uploaded for a dark ground.</param>
/// <param name="Svg">The file that pages show instead, because it has text, which only browsers have fonts for.</param>
public sealed record BoardLogo(Guid File, string Address, int Width, int Height, bool IsLight, Guid? Svg)
{
    /// <summary>The names of stored logos. The name says whether a logo is light, because a file has no other place for that.</summary>
    public const string Name = "logo",
        LightName = "light-logo";

    public const string SvgFolder = "/look/logo";

    /// <summary>The parameter <c>ground</c> of the icon of a light logo.</summary>
    public const string DarkGround = "dark";

    /// <summary>The room in the header, in CSS pixels.</summary>
    private const double MaxWidth = 240,
        MaxHeight = 36;

    /// <summary>The address for pages.</summary>
    public string Source => Svg is { } svg ? $"{SvgFolder}/{svg}.svg" : Address;

    /// <summary>The address of a square icon with the text, which the picture lacks; null if the logo has no text, or is so wide
    /// that nobody could read it there.</summary>
    public string? SvgIcon => Svg is null || Width > 2 * Height ? null : $"{Source}?ground={(IsLight ? DarkGround : "light")}";

    public static (string Picture, string Svg) PropertiesOf(bool dark) =>
        dark ? (DecisionProperty.BoardDarkLogo, DecisionProperty.BoardDarkSvg) : (DecisionProperty.BoardLogo, DecisionProperty.BoardSvg);

    /// <summary>It names its picture, and counts only with that one: a stored SVG can be of an earlier logo.</summary>
    public static string SvgValue(string svg, Guid picture) => $"{svg} {picture:N}";

    /// <summary>The picture that was uploaded only for icons; null if there is none.</summary>
    public static BoardLogo? IconOf(SubjectState state) =>
        state.Text(AppearanceKinds.Icon) is { } address && FileAddress.Of(address) is { } file
            ? new(file.Id, address, (int)MaxHeight, (int)MaxHeight, IsLight: false, null)
            : null;

    /// <summary>Null if there is no such logo.</summary>
    public static BoardLogo? Of(SubjectState state, bool dark)
    {
        var properties = PropertiesOf(dark);
        if (state.Text(properties.Picture) is not { } address || FileAddress.Of(address) is not { } file)
            return null;
        var (width, height) = file.Size ?? (1, 1); // earlier releases stored squares
        var scale = Math.Min(MaxWidth / width, MaxHeight / height);
        var svg = state.Text(properties.Svg)?.Split(' ') is [var own, var of] && of == $"{file.Id:N}" ? FileAddress.Of(own)?.Id : null;
        var isLight = dark || file.Name.StartsWith(LightName, StringComparison.Ordinal);
        return new(file.Id, address, Scaled(width), Scaled(height), isLight, svg);

        int Scaled(int side) => Math.Max(1, (int)Math.Round(side * scale));
    }
}
