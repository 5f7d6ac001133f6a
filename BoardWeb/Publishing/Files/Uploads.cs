using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Web;
using Connect.Node.Files;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Marks endpoints and pages that accept files, and so larger requests.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class TakesFilesAttribute : Attribute;

/// <summary>
/// Allows larger requests for endpoints that accept files: only from members, and only a few at a time. Other large requests are refused
/// unread. This runs before the body is read, because forms are parsed before the page handler runs.
/// </summary>
public sealed class Uploads(ClientShares shares, FileQuotas quotas)
{
    /// <summary>The maximum size of a form without its files. Files wait on disk, but fields are read into memory. 17 MiB.</summary>
    public const int MaxFieldBytes = 17 << 20;

    /// <summary>The memory for the name and headers of a field, at most. 16 KiB.</summary>
    private const int HeaderBytes = MultipartReader.DefaultHeadersLengthLimit;

    /// <summary>Slower clients are disconnected after ten seconds. 32 KiB/s.</summary>
    private static readonly MinDataRate MinRate = new(32 << 10, TimeSpan.FromSeconds(10));

    public static void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<Uploads>().InvokeAsync);

    /// <summary>Lets a request have so many bytes, if it sends them fast enough. Call it before the body is read.</summary>
    public static void Allow(HttpContext context, long bytes)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
            size.MaxRequestBodySize = bytes;
        if (context.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
            rate.MinDataRate = MinRate;
    }

    private Task InvokeAsync(HttpContext context, RequestDelegate next) =>
        !HttpMethods.IsPost(context.Request.Method)
        || context.Request.ContentLength <= RequestLimits.Bytes
        || context.GetEndpoint()?.Metadata.GetMetadata<TakesFilesAttribute>() is null
        || Identity.AccountOf(context.User) is null
        || context.User.WhyBarred(Right.Upload) is not null
            ? next(context)
            : ReceiveAsync(context, next);

    private async Task ReceiveAsync(HttpContext context, RequestDelegate next)
    {
        var length = Math.Max(context.Request.ContentLength ?? 0, FileRules.MaxRequestBytes);
        var isLarge = length > FileRules.MaxRequestBytes;
        if (isLarge && length > quotas.Limits.Largest + RequestLimits.Bytes)
        {
            context.Items[ErrorResponses.ReasonKey] = T["FileTooLarge", quotas.Limits.Largest >> 20];
            context.Response.StatusCode = StatusCodes.Status413PayloadTooLarge;
            return;
        }
        Allow(context, length);
        await shares.RunAsync(isLarge ? SharedResource.LargeUploads : SharedResource.Uploads, context, async _ =>
        {
            if (context.Request is { HasFormContentType: true, ContentLength: null or > MaxFieldBytes })
                await CheckFieldsAsync(context.Request, context.RequestAborted);
            await next(context);
        });
    }

    private static async Task CheckFieldsAsync(HttpRequest request, CancellationToken cancel)
    {
        request.EnableBuffering();
        await request.Body.DrainAsync(cancel);
        request.Body.Position = 0;
        if (request.Body.Length > MaxFieldBytes && !await HasSmallFieldsAsync(request, cancel))
            throw TooLarge();
        request.Body.Position = 0;
    }

    private static async Task<bool> HasSmallFieldsAsync(HttpRequest request, CancellationToken cancel)
    {
        var type = request.GetTypedHeaders().ContentType!;
        if (
            !type.Type.Equals("multipart", StringComparison.OrdinalIgnoreCase)
            || HeaderUtilities.RemoveQuotes(type.Boundary)
                is not { Length: > 0 and <= FormOptions.DefaultMultipartBoundaryLengthLimit } boundary
        )
            return false;
        var (form, bytes) = (new MultipartReader(boundary.ToString(), request.Body), 0L);
        try
        {
            while (bytes <= MaxFieldBytes && await form.ReadNextSectionAsync(cancel) is { } section)
            {
                await section.Body.DrainAsync(cancel);
                bytes += HeaderBytes + (section.GetContentDispositionHeader()?.IsFileDisposition() == true ? 0 : section.Body.Length);
            }
            return bytes <= MaxFieldBytes;
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            return false;
        }
    }

    private static Microsoft.AspNetCore.Http.BadHttpRequestException TooLarge() => new("Too large.", StatusCodes.Status413PayloadTooLarge);
}
