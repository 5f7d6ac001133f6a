using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>The logos, color, CSS, links and pages of the board. Invalid values count as not set.</summary>
/// <param name="Accent">Null for the default, and for <see cref="BoardSettings.Accent"/>.</param>
/// <param name="Css">The id of the own CSS in <see cref="AppearanceTexts"/>.</param>
public sealed record Appearance(BoardLogo? LightLogo, BoardLogo? DarkLogo, bool HidesName, BoardColor? Accent, Guid? Css)
{
    /// <summary>A property has 20 characters, and its prefix 11.</summary>
    private const int KeyLetters = 9;

    public static readonly Appearance Default = new(null, null, false, null, null);

    /// <summary>The logo for the light color scheme.</summary>
    public BoardLogo? Logo => LightLogo ?? DarkLogo;

    /// <inheritdoc cref="BoardLogo.IconOf"/>
    public BoardLogo? OwnIcon { get; private init; }

    /// <summary>What square icons are made from.</summary>
    public BoardLogo? Icon => OwnIcon ?? Logo;

    public BoardColor? Header { get; private init; }

    public BoardColor? Ground { get; private init; }

    public BoardPalette Palette => new(Accent, Header, Ground);

    public FrontSettings Front { get; private init; } = FrontSettings.Default;

    /// <summary>The id of the message for new members in <see cref="AppearanceTexts"/>.</summary>
    public Guid? Greeting { get; private init; }

    public bool AsksForConsent { get; private init; }

    /// <summary>The page that people are asked to accept; null if there is none. The id of its text is its version.</summary>
    public FreePage? Terms => AsksForConsent ? PageAt(FreePage.Terms) : null;

    public IEnumerable<BoardLogo> Logos => new[] { LightLogo, DarkLogo }.OfType<BoardLogo>();

    public IReadOnlyList<BoardLink> Links { get; private init; } = [];

    public IReadOnlyList<FreePage> Pages { get; private init; } = [];

    public static Appearance Of(SubjectState state)
    {
        var links = Starting(BoardLink.Prefix).Select(BoardLink.Of).OfType<BoardLink>().ToList();
        var pages = Starting(FreePage.Prefix).Select(FreePage.Of).OfType<FreePage>().ToList();
        var look = new Appearance(
            BoardLogo.Of(state, dark: false),
            BoardLogo.Of(state, dark: true),
            state.Is(DecisionProperty.BoardLogoAlone),
            BoardColor.OfStored(state.Text(DecisionProperty.BoardAccent)),
            Guid.TryParse(state.Text(DecisionProperty.BoardCss), out var css) ? css : null
        )
        {
            OwnIcon = BoardLogo.IconOf(state),
            Header = BoardColor.OfStored(state.Text(ThemeKinds.Header)),
            Ground = BoardColor.OfStored(state.Text(ThemeKinds.Ground)),
            Front = FrontSettings.Of(state),
            Greeting = Guid.TryParse(state.Text(NewcomerKinds.Greeting), out var greeting) ? greeting : null,
            AsksForConsent = state.Is(NewcomerKinds.Terms),
        };
        if (links.Count + pages.Count == 0)
            return look;
        return look with
        {
            Links = [.. links.OrderBy(link => link.Position).ThenBy(link => link.Value, StringComparer.Ordinal)],
            Pages = [.. pages.OrderBy(page => page.Slug, StringComparer.Ordinal)],
        };

        IEnumerable<Decision> Starting(string prefix) => state.All.Where(d => d.Property.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>The property for one of many links or pages. Properties can have only letters and hyphens.</summary>
    public static string PropertyOf(string prefix, string key) =>
        prefix + string.Concat(SHA256.HashData(Encoding.UTF8.GetBytes(key)).Take(KeyLetters).Select(b => (char)('a' + (b % 26))));

    public FreePage? PageAt(string? slug) => Pages.FirstOrDefault(p => string.Equals(p.Slug, slug, StringComparison.OrdinalIgnoreCase));

    /// <summary>True for the addresses of logos and pages that everybody gets, also if the board is for members only.</summary>
    public bool IsPublic(string path) =>
        Logos.Any(logo => path == Uri.UnescapeDataString(logo.Source) || path == Uri.UnescapeDataString(logo.Address))
        || (
            path.StartsWith(FreePage.Folder, StringComparison.OrdinalIgnoreCase)
            && PageAt(path[FreePage.Folder.Length..].TrimEnd('/')) is { Readers: PageReaders.Everybody }
        );
}
