using Connect.Node.Settings;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.Options;

namespace Connect.BoardWeb.Web;

/// <summary>Takes a client's address from the headers of trusted proxies. The framework reads their list only once, but it changes with
/// the settings of the ring.</summary>
public sealed class TrustedProxies(
    RequestDelegate next,
    NodeSettings settings,
    IOptionsFactory<ForwardedHeadersOptions> options,
    ILoggerFactory logs
)
{
    private volatile Built? _built;

    public Task InvokeAsync(HttpContext context)
    {
        var (proxies, built) = (settings.Web.TrustedProxies, _built);
        if (built?.Proxies != proxies)
            _built = built = new(proxies, new(WithPublicScheme, logs, Options.Create(options.Create(Options.DefaultName))));
        return built.Middleware.Invoke(context);
    }

    /// <summary>A request for an https address has used TLS, also if its proxy is not trusted or does not say so. Its cookies must be
    /// Secure. Other addresses of the node keep working without TLS.</summary>
    private Task WithPublicScheme(HttpContext context)
    {
        if (
            context.Request is { IsHttps: false } request
            && settings.Web.PublicUrl.StartsWith("https:", StringComparison.OrdinalIgnoreCase)
            && Uri.TryCreate(settings.Web.PublicUrl, UriKind.Absolute, out var board)
            && Uri.TryCreate($"https://{request.Headers.Host}", UriKind.Absolute, out var asked)
            && asked.Port == board.Port
            && asked.Host.Trim('[', ']') == board.IdnHost
        )
            request.Scheme = Uri.UriSchemeHttps;
        return next(context);
    }

    private sealed record Built(string[] Proxies, ForwardedHeadersMiddleware Middleware);
}
