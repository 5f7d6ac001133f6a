using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>How the log describes changes of the <see cref="Appearance"/>.</summary>
internal static class AppearanceLog
{
    /// <summary>Null for other decisions.</summary>
    /// <param name="about">The link to the subject.</param>
    public static IHtmlContent? Words(Decision decision, object about)
    {
        if (decision.Property.StartsWith(FreePage.Prefix, StringComparison.Ordinal))
            return FreePage.Of(decision) is { } page ? T.Html("Log.PageSaved", page.Title) : T.Html("Log.PageRemoved");
        if (decision.Property.StartsWith(BoardLink.Prefix, StringComparison.Ordinal))
            return BoardLink.Of(decision) is { } link ? T.Html("Log.LinkSaved", link.Text, link.Address) : T.Html("Log.LinkRemoved");
        return (decision.Property, decision.Value) switch
        {
            (DecisionProperty.BoardLogo or DecisionProperty.BoardDarkLogo, "") => T.Html("Log.LogoRemoved", about),
            (DecisionProperty.BoardLogo or DecisionProperty.BoardDarkLogo, _) => T.Html("Log.LogoChanged", about),
            (DecisionProperty.BoardSvg or DecisionProperty.BoardDarkSvg, _) => T.Html("Log.LogoChanged", about),
            (DecisionProperty.BoardLogoAlone, "") => T.Html("Log.NameShown"),
            (DecisionProperty.BoardLogoAlone, _) => T.Html("Log.NameHidden"),
            (DecisionProperty.BoardCss, "") => T.Html("Log.CssOff", about),
            (DecisionProperty.BoardCss, _) => T.Html("Log.CssChanged", about),
            (DecisionProperty.BoardAccent or DecisionProperty.ChannelColor, _) => T.Html("Log.Colored", about),
            _ => null,
        };
    }
}
