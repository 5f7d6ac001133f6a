using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Keys;

namespace Connect.RingDaemon.Api;

/// <summary>
/// Rejects requests without the cluster's token, unless the endpoint has <see cref="AllowWithoutToken"/>. It runs before the endpoints, so
/// the body of such a request is not even read, and new endpoints are protected by default. Addresses that do not exist also need the
/// token, so that nobody can find out which ones exist.
/// </summary>
internal sealed class RequireToken(RequestDelegate next, IClusterKeys keys, KeyKeeper keeper)
{
    private const string Scheme = "Bearer ";

    public static string? TokenOf(HttpRequest request) =>
        request.Headers.Authorization.ToString() is var header && header.StartsWith(Scheme, StringComparison.Ordinal)
            ? header[Scheme.Length..]
            : null;

    public Task InvokeAsync(HttpContext http)
    {
        if (http.GetEndpoint()?.Metadata.GetMetadata<AllowWithoutToken>() is not null)
            return next(http);
        if (!keys.Current.IsApiToken(TokenOf(http.Request)))
            return Results
                .Problem(
                    "This call needs the cluster's bearer token. The CLI creates it from the cluster's key file.",
                    statusCode: StatusCodes.Status401Unauthorized
                )
                .ExecuteAsync(http);
        Requester.Current = http.Request.Headers[OperatorName.Header];
        keeper.BoardSaid(http.Request.Headers[BoardKeys.Header]);
        return next(http);
    }
}

/// <summary>An endpoint that needs no token, because its answer is not secret or its body is encrypted.</summary>
internal sealed class AllowWithoutToken
{
    public static AllowWithoutToken Instance { get; } = new();
}
