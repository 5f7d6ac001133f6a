using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Moving;
using Microsoft.AspNetCore.Components;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>What surrounds each page of the static site: the board's look, without its search, sign-in and scripts.</summary>
internal sealed class SiteLayout(BoardSettingsReader settings, ChannelColors colors)
{
    /// <summary>The server of the site sends no such header.</summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; media-src 'self'; "
        + "form-action 'none'; base-uri 'none'";

    /// <summary>The address of a later page of a list or a topic. A query would not reach a file.</summary>
    /// <param name="number">From 1.</param>
    public static string AddressOf(string first, int number) => number == 1 ? first : $"{first.TrimEnd('/')}/page/{number}";

    /// <summary>The links to the pages before and after this one.</summary>
    public static void AddNeighbors(HtmlBuilder html, string first, int number, bool hasNext)
    {
        if (number == 1 && !hasNext)
            return;
        html.Add($"<nav class=\"pages\" aria-label=\"{T["Pages"]}\">");
        if (number > 1)
            html.Add($"<a rel=\"prev\" href=\"{AddressOf(first, number - 1)}\">{T["Earlier"]}</a>");
        if (hasNext)
            html.Add($"<a rel=\"next\" href=\"{AddressOf(first, number + 1)}\">{T["Later"]}</a>");
        html.Add($"</nav>");
    }

    /// <param name="title">Null for the front page.</param>
    /// <param name="main">The content of the page. It is empty afterwards.</param>
    /// <param name="alias">As <see cref="SitePage.Alias"/>. It is the canonical address.</param>
    public SitePage PageOf(string address, string? title, HtmlBuilder main, string? alias = null)
    {
        var (board, html) = (settings.Current, new HtmlBuilder());
        var css = board.Look.Css is { } id ? OwnCss.AddressOf(id) : null;
        var palette = ColorSheet.AddressOf(board.Look.Palette, colors.Of(Viewer.Guest), ReaderScheme.Device);
        var theme = new ShownTheme(board.Look, PageReaders.Board, palette, css);
        html.Add($"<!DOCTYPE html>\n<html lang=\"{Language.Current}\" dir=\"{Language.InUse.Direction}\"");
        html.AddAttribute("class", board.AccentClass).Add($" data-scheme=\"device\">\n<head>\n");
        AddHead(html, theme, title is null ? board.Title : $"{title} · {board.Title}");
        if (alias is not null)
            html.Add($"<link rel=\"canonical\" href=\"{alias}\">\n");
        html.Add($"</head>\n<body>\n");
        AddHeader(html, theme, board);
        html.Add($"<div class=\"page\"><main id=\"main\">\n{(MarkupString)StaticHtml.WithDates(main.Take())}\n</main></div>\n");
        html.Add($"<footer class=\"bottom\"><p class=\"own-links\">");
        AddLinks(html, board.HasRules ? theme.FooterLinks.Append(("/rules", T["Rules"])) : theme.FooterLinks);
        html.Add($"</p><p>{T["Site.ReadOnly"]}</p></footer>\n</body>\n</html>\n");
        return new(address, html.Take()) { Alias = alias };
    }

    private static void AddHead(HtmlBuilder html, ShownTheme theme, string title)
    {
        html.Add($"<meta charset=\"utf-8\">\n<meta http-equiv=\"Content-Security-Policy\" content=\"{(MarkupString)Policy}\">\n");
        html.Add($"<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
        html.Add($"<meta name=\"color-scheme\" content=\"light dark\">\n<title>{title}</title>\n");
        string?[] sheets =
        [
            "/css/board.css",
            Language.InUse.IsRightToLeft ? "/css/rtl.css" : null,
            theme.HasParts ? "/css/look.css" : null,
            "/css/site.css",
            theme.Colors,
            theme.Css,
        ];
        foreach (var sheet in sheets.OfType<string>())
            html.Add($"<link rel=\"stylesheet\" href=\"{sheet}\">\n");
        html.Add($"<link rel=\"icon\" href=\"{theme.Look.Icon?.Address ?? "/icon.svg"}\">\n");
    }

    /// <summary>An uploaded SVG file is safe only with the board's headers. So the logo is the picture that was made of it.</summary>
    private static void AddHeader(HtmlBuilder html, ShownTheme theme, BoardSettings board)
    {
        html.Add($"<header class=\"top\">");
        if (theme.HeaderLinks.Any())
        {
            html.Add($"<nav class=\"own-links\" aria-label=\"{T["Look.LinksOfBoard"]}\">");
            AddLinks(html, theme.HeaderLinks);
            html.Add($"</nav>");
        }
        html.Add($"<div><a class=\"brand\" href=\"/\">");
        var isAlone = theme.Look.HidesName && board.HasLogo;
        if (theme.Brand.LogoOf(theme.Look) is { } logo)
        {
            html.Add($"<picture").AddAttribute("class", theme.Brand.GroundOf(theme.Look)).Add($">");
            if (theme.Brand.IsDark is null && theme.Look is { LightLogo: not null, DarkLogo: { } dark })
                html.Add($"<source media=\"(prefers-color-scheme: dark)\" srcset=\"{dark.Address}\" ")
                    .Add($"width=\"{dark.Width}\" height=\"{dark.Height}\">");
            html.Add($"<img src=\"{logo.Address}\" width=\"{logo.Width}\" height=\"{logo.Height}\" ");
            html.Add($"alt=\"{(isAlone ? board.Title : "")}\"></picture>");
        }
        if (!isAlone)
            html.Add($"<span dir=\"auto\">{board.Title}</span>");
        html.Add($"</a></div></header>\n");
    }

    private static void AddLinks(HtmlBuilder html, IEnumerable<(string Address, string Text)> links)
    {
        foreach (var (address, text) in links)
            html.Add($"<a href=\"{address}\" dir=\"auto\">{text}</a> ");
    }
}
