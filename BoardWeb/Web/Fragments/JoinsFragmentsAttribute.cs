using System.Buffers;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc.Filters;
using Microsoft.AspNetCore.Mvc.RazorPages;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>
/// Marks a page that consists mostly of fragments which many readers share. If the browser accepts gzip, the page is joined from
/// compressed parts (<see cref="CompressedFragments"/>). Readers of an <see cref="IShapedPage"/> also share the rest (docs/adr/0044).
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class JoinsFragmentsAttribute : Attribute, IAsyncResultFilter
{
    private const string Gzip = "gzip";

    /// <summary>Stands for fragments until they are joined. It is random and never sent, so no text of a user contains it.</summary>
    private static readonly HtmlString Placeholder = new(RandomNumberGenerator.GetHexString(32));

    private static readonly byte[] PlaceholderBytes = Encoding.ASCII.GetBytes(Placeholder.Value!);

    /// <summary>What a view writes for these fragments. It must write the results in the order of the calls, each once.</summary>
    /// <param name="areKept">False if no other page will have the same objects.</param>
    public static IHtmlContent Insert(HttpContext context, HtmlFragment[] fragments, bool areKept) =>
        context.Features.Get<Insertions>() is { } insertions ? insertions.Add(new(fragments, AreKept: areKept)) : HtmlOf(fragments);

    /// <summary>As <see cref="Insert"/>, for the one list of a page. Other readers get their own <see cref="PageShape.Rows"/>.</summary>
    public static IHtmlContent InsertRows(HttpContext context, HtmlFragment[] rows) =>
        context.Features.Get<Insertions>() is { IsShared: true } insertions ? insertions.Add(new()) : Insert(context, rows, false);

    /// <summary>As <see cref="Insert"/>, for a number. Other readers get their own <see cref="PageShape.CountOf"/>.</summary>
    public static IHtmlContent InsertCount(HttpContext context, Guid subject, string html) =>
        context.Features.Get<Insertions>() is { IsShared: true } insertions ? insertions.Add(new(Counted: subject)) : new HtmlString(html);

    public async Task OnResultExecutionAsync(ResultExecutingContext context, ResultExecutionDelegate next)
    {
        var http = context.HttpContext;
        if (context.Result is not PageResult || !HttpMethods.IsGet(http.Request.Method) || !AcceptsGzip(http.Request))
        {
            await next();
            return;
        }
        var (model, templates) = (context.Controller as IShapedPage, http.RequestServices.GetRequiredService<PageTemplates>());
        var compressed = http.RequestServices.GetRequiredService<CompressedFragments>();
        var shape = model is null ? null : await model.ShapeAsync();
        var template = shape is null ? null : templates.Find(shape);
        if (template is null)
        {
            using var page = new PageBuffer();
            if (await RenderAsync(http, next, shape is not null, page) is not { } inserted)
                return;
            if (shape is null && !inserted.Exists(insertion => insertion.AreKept))
            {
                using var whole = Compress(page.Written, inserted);
                await SendAsync(http, whole.Written);
                return;
            }
            template = await TemplateOfAsync(page.Written, inserted, shape, compressed, http.RequestAborted);
            // Views read some values themselves, which may have changed in the meantime.
            if (shape is not null && shape.Key.Equals((await model!.ShapeAsync())?.Key))
                templates.Keep(shape, template);
        }
        var parts = template.Fill(shape, compressed);
        var size = GzipPart.SizeOf(parts);
        using var file = MemoryPool<byte>.Shared.Rent(size);
        GzipPart.Join(parts, file.Memory.Span[..size]);
        await SendAsync(http, file.Memory[..size]);
    }

    private static HtmlContentBuilder HtmlOf(HtmlFragment[] fragments)
    {
        var content = new HtmlContentBuilder(fragments.Length);
        foreach (var fragment in fragments)
            content.AppendHtml(fragment.Html);
        return content;
    }

    private static bool AcceptsGzip(HttpRequest request) =>
        StringWithQualityHeaderValue.TryParseList(request.Headers.AcceptEncoding, out var accepted)
        && accepted.Any(e => e.Value == Gzip && e.Quality != 0);

    /// <returns>Null if a view failed. The framework reports its error.</returns>
    private static async Task<List<Insertion>?> RenderAsync(HttpContext http, ResultExecutionDelegate next, bool isShared, PageBuffer page)
    {
        var (client, inserted) = (http.Response.Body, new Insertions(isShared));
        http.Features.Set(inserted);
        http.Response.Body = page;
        try
        {
            return await next() is { Exception: null, Canceled: false } ? inserted.All : null;
        }
        finally
        {
            http.Response.Body = client;
            http.Features.Set<Insertions>(null);
        }
    }

    /// <summary>Takes the HTML up to the next placeholder from the rest of a page.</summary>
    private static ReadOnlySpan<byte> TakeHtml(ref ReadOnlyMemory<byte> rest)
    {
        var html = rest.Span;
        var at = html.IndexOf(PlaceholderBytes);
        if (at < 0)
            throw new InvalidOperationException("The view did not write the result of Insert.");
        rest = rest[(at + PlaceholderBytes.Length)..];
        return html[..at];
    }

    /// <summary>A page of which nothing is shared, in one piece.</summary>
    private static PageBuffer Compress(ReadOnlyMemory<byte> rest, List<Insertion> inserted)
    {
        using var html = new PageBuffer();
        foreach (var insertion in inserted)
        {
            html.Write(TakeHtml(ref rest));
            html.Write(insertion.Fragments!);
        }
        html.Write(rest.Span);
        var file = new PageBuffer();
        using var gzip = new GZipStream(file, GzipPart.Quick, leaveOpen: true);
        gzip.Write(html.Written.Span);
        return file;
    }

    private static async Task<PageTemplate> TemplateOfAsync(
        ReadOnlyMemory<byte> rest,
        List<Insertion> inserted,
        PageShape? shape,
        CompressedFragments compressed,
        CancellationToken cancel
    )
    {
        var template = new PageTemplate();
        foreach (var (fragments, counted, _) in inserted)
        {
            template.Add(TakeHtml(ref rest), shape);
            if (fragments is not null)
                template.Add(await compressed.OfAsync(fragments, cancel));
            else if (counted is { } subject)
                template.AddCount(subject);
            else
                template.AddRows();
        }
        template.Add(rest.Span, shape);
        return template;
    }

    private static ValueTask SendAsync(HttpContext http, ReadOnlyMemory<byte> file)
    {
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.Headers.ContentEncoding = Gzip;
        http.Response.Headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        http.Response.ContentLength = file.Length;
        return http.Response.Body.WriteAsync(file, http.RequestAborted);
    }

    /// <summary>What a placeholder stands for: these fragments, the count of a subject, or else the rows.</summary>
    private readonly record struct Insertion(HtmlFragment[]? Fragments = null, Guid? Counted = null, bool AreKept = false);

    /// <summary>The placeholders of the page that is being rendered.</summary>
    private sealed class Insertions(bool isShared)
    {
        public bool IsShared => isShared;

        public List<Insertion> All { get; } = [];

        public HtmlString Add(Insertion insertion)
        {
            All.Add(insertion);
            return Placeholder;
        }
    }
}
