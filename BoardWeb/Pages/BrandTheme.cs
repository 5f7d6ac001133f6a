using Connect.BoardWeb.Data.Settings;

namespace Connect.BoardWeb.Pages;

/// <summary>Chooses the logo that can be seen on the header of one reader.</summary>
public sealed record BrandTheme(ReaderScheme Scheme, BoardColor? Header)
{
    /// <summary>Whether the header is dark; null if the reader's device decides.</summary>
    public bool? IsDark
    {
        get
        {
            if (Scheme == ReaderScheme.Dark || (Header is { } header && HeaderColors.InLight(header).IsDark))
                return true;
            return Scheme == ReaderScheme.Light ? false : null;
        }
    }

    public BoardLogo? LogoOf(Appearance look) => IsDark == true ? look.DarkLogo ?? look.Logo : look.Logo;

    /// <summary>The class in <c>look.css</c> that gives the logo a ground of its own; null if it needs none.</summary>
    public string? GroundOf(Appearance look) =>
        (IsDark, LogoOf(look)) switch
        {
            (null, { IsLight: true }) => "needs-dark",
            (null, _) when look.Logos.Count() < 2 => "needs-light",
            (false, { IsLight: true }) => "on-dark",
            (true, { IsLight: false }) when look.Logos.Count() < 2 => "on-light",
            _ => null,
        };
}
