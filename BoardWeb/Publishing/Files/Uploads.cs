using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Web;
using Connect.Node.Files;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Marks endpoints and pages that accept files, and so larger requests.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class TakesFilesAttribute : Attribute;

/// <summary>
/// Allows larger requests for endpoints that accept files: only from members, and only a few at a time. Other large requests are refused
/// unread. This runs before the body is read, because forms are parsed before the page handler runs.
/// </summary>
public sealed class Uploads(ClientShares shares)
{
    /// <summary>Slower clients are disconnected after ten seconds. 32 KiB/s.</summary>
    private static readonly MinDataRate MinRate = new(32 << 10, TimeSpan.FromSeconds(10));

    public static void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<Uploads>().InvokeAsync);

    private async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (
            !HttpMethods.IsPost(context.Request.Method)
            || context.Request.ContentLength <= RequestLimits.Bytes
            || context.GetEndpoint()?.Metadata.GetMetadata<TakesFilesAttribute>() is null
            || Identity.AccountOf(context.User) is null
            || Identity.ReadOnlyReason(context.User) is not null
        )
        {
            await next(context);
            return;
        }
        if (context.Request.ContentLength > FileRules.MaxRequestBytes)
            throw new Microsoft.AspNetCore.Http.BadHttpRequestException("Too large.", StatusCodes.Status413PayloadTooLarge);
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
            size.MaxRequestBodySize = FileRules.MaxRequestBytes;
        if (context.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
            rate.MinDataRate = MinRate;
        await shares.RunAsync(SharedResource.Uploads, context, next);
    }
}
