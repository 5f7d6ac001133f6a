using System.Buffers;
using System.IO.Compression;
using Microsoft.AspNetCore.Mvc.Filters;
using Microsoft.AspNetCore.Mvc.RazorPages;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>
/// Marks an <see cref="IShapedPage"/>. After its handler, the page is written by filling a <see cref="PageFrame"/>, and the views run only
/// if there is none yet (docs/adr/0044). Forms and clients without gzip get their pages from the views.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class JoinsFragmentsAttribute : Attribute, IAsyncResultFilter
{
    public async Task OnResultExecutionAsync(ResultExecutingContext context, ResultExecutionDelegate next)
    {
        var (http, model) = (context.HttpContext, (IShapedPage)context.Controller);
        var ofGuest = http.Features.Get<WantedPage>();
        if (
            context.Result is not PageResult
            || !HttpMethods.IsGet(http.Request.Method)
            || !(ofGuest?.AcceptsGzip ?? WantedPage.TakesGzip(http.Request))
            || await model.ShapeAsync() is not { } shape
        )
        {
            await next();
            return;
        }
        var frames = http.RequestServices.GetRequiredService<PageFrames>();
        var frame = frames.Find(shape);
        if (frame is null)
        {
            frame = await RenderAsync(http, next, shape);
            if (frame is null)
                return;
            // Views read some values themselves, which may have changed in the meantime.
            if (shape.Key is { } key && key.Equals((await model.ShapeAsync())?.Key))
                frames.Keep(shape, frame);
        }
        if (ofGuest is not null)
            await SendPlainAsync(http, frame, shape);
        else if (shape.IsReadOften)
            await SendJoinedAsync(http, frame, shape);
        else
            await SendWholeAsync(http, frame, shape);
    }

    /// <returns>Null if a view failed. The framework reports its error.</returns>
    private static async Task<PageFrame?> RenderAsync(HttpContext http, ResultExecutionDelegate next, PageShape shape)
    {
        using var html = new PageBuffer();
        var (client, placeholders) = (http.Response.Body, new PlaceholderList());
        http.Features.Set(placeholders);
        http.Response.Body = html;
        try
        {
            return await next() is { Exception: null, Canceled: false } ? new(html.Written.Span, placeholders, shape.Own) : null;
        }
        finally
        {
            http.Response.Body = client;
            http.Features.Set<PlaceholderList>(null);
        }
    }

    /// <summary><see cref="GuestPageCache"/> compresses the page.</summary>
    private static async Task SendPlainAsync(HttpContext http, PageFrame frame, PageShape shape)
    {
        var page = new PageWriter(http, shape);
        frame.Fill(page);
        await SendAsync(http, page.Html.Written);
        page.Html.Clear();
    }

    private static async Task SendJoinedAsync(HttpContext http, PageFrame frame, PageShape shape)
    {
        var page = new PageWriter(http, shape, http.RequestServices.GetRequiredService<CompressedFragments>());
        frame.Fill(page);
        var parts = page.TakeParts();
        var size = GzipPart.SizeOf(parts);
        using var file = MemoryPool<byte>.Shared.Rent(size);
        GzipPart.Join(parts, file.Memory.Span[..size]);
        await SendCompressedAsync(http, file.Memory[..size]);
    }

    private static async Task SendWholeAsync(HttpContext http, PageFrame frame, PageShape shape)
    {
        var page = new PageWriter(http, shape);
        frame.Fill(page);
        using var file = new PageBuffer();
        using (var gzip = new GZipStream(file, GzipPart.Quick, leaveOpen: true))
            gzip.Write(page.Html.Written.Span);
        page.Html.Clear();
        await SendCompressedAsync(http, file.Written);
    }

    private static ValueTask SendCompressedAsync(HttpContext http, ReadOnlyMemory<byte> file)
    {
        http.Response.Headers.ContentEncoding = WantedPage.Gzip;
        http.Response.Headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        return SendAsync(http, file);
    }

    private static ValueTask SendAsync(HttpContext http, ReadOnlyMemory<byte> body)
    {
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.ContentLength = body.Length;
        return http.Response.Body.WriteAsync(body, http.RequestAborted);
    }
}
