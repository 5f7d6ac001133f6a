using System.Net.Mime;
using System.Text;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Api;

/// <summary><c>GET /look/...</c>: the stylesheets and SVG logos of the <see cref="Appearance"/>. No address changes its content.</summary>
public static class ThemeEndpoints
{
    private const string Forever = "public, max-age=31536000, immutable";

    /// <summary>No scripts and no requests, also for a file that an import has brought, which nobody has cleaned.</summary>
    private const string SvgPolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'; sandbox";

    public static void MapTheme(this WebApplication app)
    {
        app.MapGet(ColorSheet.Route, (string? v, HttpContext context) => Stylesheet(context, ColorSheet.TextOf(v)))
            .WithMetadata(new UsesAttribute(SharedResource.None))
            .ExcludeFromDescription();
        app.MapGet(ColorSheet.PaletteRoute, (string? v, HttpContext context) => Stylesheet(context, ColorSheet.TextOf(v)))
            .WithMetadata(new UsesAttribute(SharedResource.None))
            .ExcludeFromDescription();
        app.MapGet("/look/own/{id:guid}.css", OwnCssAsync).ExcludeFromDescription();
        app.MapGet("/look/own/{scheme}/{id:guid}.css", OwnCssAsync).ExcludeFromDescription();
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
        var scheme = ReaderSchemes.Named(context.GetRouteValue("scheme") as string);
        return css is null || OwnCss.Fault(css) is not null ? Results.NotFound() : Stylesheet(context, ReaderSchemes.Apply(scheme, css));
    }

    /// <param name="ground">Asks for the <see cref="BoardLogo.SvgIcon"/>.</param>
    private static async Task<IResult> SvgAsync(
        Guid id,
        string? ground,
        string? purpose,
        HttpContext context,
        BoardSettingsReader board,
        VisibleFiles visible,
        FileServing serving
    )
    {
        var file = await serving.InTurnAsync(context, () => visible.FindAsync(id, context.User, context.RequestAborted));
        if (file is not { IsForEverybody: true, IsHidden: false } || !board.Current.Look.Logos.Any(logo => logo.Svg == id))
            return Results.NotFound();
        using var read = new MemoryStream();
        await serving.CopyAsync(context, file.Whole, read.WriteAsync);
        var response = context.Response;
        response.Headers.CacheControl = Forever;
        response.Headers.ContentSecurityPolicy = SvgPolicy;
        response.Headers.ContentDisposition = "attachment; filename=logo.svg"; // pages show it, but it never is a page itself
        return Results.Bytes(ground is null ? read.ToArray() : IconOf(read.ToArray(), ground, purpose), MediaTypeNames.Image.Svg);
    }

    /// <summary>The logo in the middle of a square. A maskable one fits into the circle that phones keep, whatever its shape is.</summary>
    private static byte[] IconOf(byte[] logo, string ground, string? purpose)
    {
        var (color, margin) = (ground == BoardLogo.DarkGround ? "#1c2124" : "#fff", purpose == AppEndpoints.Maskable ? 22 : 7);
        var side = 100 - (2 * margin);
        return Encoding.UTF8.GetBytes(
            $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="512" height="512" viewBox="0 0 100 100">
            <rect width="100" height="100" fill="{color}"/>
            <image x="{margin}" y="{margin}" width="{side}" height="{side}"
              href="data:image/svg+xml;base64,{Convert.ToBase64String(logo)}"/>
            </svg>
            """
        );
    }
}
