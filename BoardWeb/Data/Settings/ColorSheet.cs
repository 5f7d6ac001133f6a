namespace Connect.BoardWeb.Data.Settings;

/// <summary>The stylesheet with the chosen colors. Its address lists them, and it depends on nothing else. So every node can serve it,
/// browsers can keep it, and it tells nobody the color of a channel that they cannot see.</summary>
public static class ColorSheet
{
    public const string Route = "/look/colors.css";

    /// <summary>Each color adds 7 bytes to the address. Further ones are shown as the first default color.</summary>
    private const int MaxColors = 500;

    /// <summary>Raise it when the same colors give another stylesheet.</summary>
    private const int Version = 2;

    /// <summary>Null without colors.</summary>
    public static string? AddressOf(BoardColor? accent, IEnumerable<BoardColor> channels)
    {
        var list = string.Join('-', channels.Select(c => c.Hex).Distinct().Order(StringComparer.Ordinal).Take(MaxColors));
        // No "&", because the service worker reads the address from HTML.
        return accent is null && list.Length == 0 ? null : $"{Route}?v={Version}_{accent?.Hex}_{list}";
    }

    /// <param name="version">The parameter <c>v</c> of the address.</param>
    public static string TextOf(string? version)
    {
        if (version?.Split('_') is not [_, var chosen, var list])
            return "";
        var (light, dark) = (new List<string>(), new List<string>());
        if (BoardColor.Of(chosen) is { } accent)
        {
            light.Add($":root{{--accent:{accent.InLight};--tint:{accent.LightTint}}}");
            dark.Add($":root{{--accent:{accent.InDark};--tint:{accent.DarkTint}}}");
        }
        foreach (var color in list.Split('-').Take(MaxColors).Select(BoardColor.Of).OfType<BoardColor>())
        {
            light.Add($".channel[data-hue=\"{color.Hex}\"]{{--hue:{color.InLight}}}");
            dark.Add($".channel[data-hue=\"{color.Hex}\"]{{--hue:{color.InDark}}}");
        }
        return $"{string.Concat(light)}\n@media (prefers-color-scheme: dark){{{string.Concat(dark)}}}\n";
    }
}
