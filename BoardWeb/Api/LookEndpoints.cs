using System.Net.Mime;
using System.Text;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Api;

/// <summary><c>GET /look/...</c>: the stylesheets and SVG logos of the <see cref="Appearance"/>. No address changes its content.</summary>
public static class LookEndpoints
{
    private const string Forever = "public, max-age=31536000, immutable";

    /// <summary>No scripts and no requests, also for a file that an import has brought, which nobody has cleaned.</summary>
    private const string SvgPolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'; sandbox";

    public static void MapLook(this WebApplication app)
    {
        app.MapGet(ColorSheet.Route, (string? v, HttpContext context) => Stylesheet(context, ColorSheet.TextOf(v)))
            .WithMetadata(new UsesAttribute(SharedResource.None))
            .ExcludeFromDescription();
        app.MapGet("/look/own/{id:guid}.css", OwnCssAsync).ExcludeFromDescription();
        app.MapGet(BoardLogo.SvgFolder + "/{id:guid}.svg", SvgAsync)
            .WithMetadata(new UsesAttribute(SharedResource.Downloads))
            .ExcludeFromDescription();
    }

    private static IResult Stylesheet(HttpContext context, string css)
    {
        context.Response.Headers.CacheControl = Forever;
        return Results.Text(css, MediaTypeNames.Text.Css, Encoding.UTF8);
    }

    /// <summary>Only the current version. It is checked again, because an import can bring any text.</summary>
    private static async Task<IResult> OwnCssAsync(
        Guid id,
        HttpContext context,
        ChangeFeed feed,
        BoardSettingsReader board,
        AppearanceTexts texts
    )
    {
        await feed.CurrentAsync(context.RequestAborted);
        var css = board.Current.Look.Css == id ? await texts.FindAsync(id, context.RequestAborted) : null;
        return css is null || OwnCss.Fault(css) is not null ? Results.NotFound() : Stylesheet(context, css);
    }

    private static async Task<IResult> SvgAsync(
        Guid id,
        HttpContext context,
        BoardSettingsReader board,
        VisibleFiles visible,
        FileServing serving
    )
    {
        var file = await serving.InTurnAsync(context, () => visible.FindAsync(id, context.User, context.RequestAborted));
        if (file is not { IsForEverybody: true, IsHidden: false } || !board.Current.Look.Logos.Any(logo => logo.Svg == id))
            return Results.NotFound();
        var response = context.Response;
        response.ContentType = MediaTypeNames.Image.Svg;
        response.Headers.CacheControl = Forever;
        response.Headers.ContentSecurityPolicy = SvgPolicy;
        response.Headers.ContentDisposition = "attachment; filename=logo.svg"; // pages show it, but it never is a page itself
        await serving.CopyAsync(context, file.Whole, (bytes, cancel) => response.Body.WriteAsync(bytes, cancel));
        return Results.Empty;
    }
}
