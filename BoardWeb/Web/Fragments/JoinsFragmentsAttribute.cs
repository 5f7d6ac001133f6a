using System.Buffers;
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

    /// <summary>The usual size of a page without its fragments.</summary>
    private const int UsualBytes = 16 << 10;

    /// <summary>Stands for fragments until they are joined. It is random and never sent, so no text of a user contains it.</summary>
    private static readonly HtmlString Placeholder = new(RandomNumberGenerator.GetHexString(32));

    private static readonly byte[] PlaceholderBytes = Encoding.ASCII.GetBytes(Placeholder.Value!);

    /// <summary>What a view writes for these fragments. It must write the results in the order of the calls, each once.</summary>
    public static IHtmlContent Insert(HttpContext context, HtmlFragment[] fragments) =>
        context.Features.Get<Insertions>() is { } insertions ? insertions.Add(new(Fragments: fragments)) : HtmlOf(fragments);

    /// <summary>As <see cref="Insert"/>, for the one list of a page. Other readers get their own <see cref="PageShape.Rows"/>.</summary>
    public static IHtmlContent InsertRows(HttpContext context, HtmlFragment[] rows) =>
        context.Features.Get<Insertions>() is { IsShared: true } insertions ? insertions.Add(new()) : HtmlOf(rows);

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
            if ((template = await RenderAsync(http, next, shape, compressed)) is null)
                return;
            // Views read some values themselves, which may have changed in the meantime.
            if (shape is not null && shape.Key.Equals((await model!.ShapeAsync())?.Key))
                templates.Keep(shape, template);
        }
        await SendAsync(http, template.Fill(shape, compressed));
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
    private static async Task<PageTemplate?> RenderAsync(
        HttpContext http,
        ResultExecutionDelegate next,
        PageShape? shape,
        CompressedFragments compressed
    )
    {
        var (client, page, inserted) = (http.Response.Body, new MemoryStream(UsualBytes), new Insertions(shape is not null));
        http.Features.Set(inserted);
        http.Response.Body = page;
        try
        {
            if (await next() is { Exception: not null } or { Canceled: true })
                return null;
        }
        finally
        {
            http.Response.Body = client;
            http.Features.Set<Insertions>(null);
        }
        var (template, rest) = (new PageTemplate(), page.GetBuffer().AsMemory(0, (int)page.Length));
        foreach (var (fragments, counted) in inserted.All)
        {
            var at = rest.Span.IndexOf(PlaceholderBytes);
            if (at < 0)
                throw new InvalidOperationException("The view did not write the result of Insert.");
            template.Add(rest.Span[..at], shape);
            if (fragments is not null)
                template.Add(await compressed.OfAsync(fragments, http.RequestAborted));
            else if (counted is { } subject)
                template.AddCount(subject);
            else
                template.AddRows();
            rest = rest[(at + PlaceholderBytes.Length)..];
        }
        template.Add(rest.Span, shape);
        return template;
    }

    private static async Task SendAsync(HttpContext http, List<GzipPart> parts)
    {
        var size = GzipPart.SizeOf(parts);
        using var file = MemoryPool<byte>.Shared.Rent(size);
        GzipPart.Join(parts, file.Memory.Span[..size]);
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.Headers.ContentEncoding = Gzip;
        http.Response.Headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        http.Response.ContentLength = size;
        await http.Response.Body.WriteAsync(file.Memory[..size], http.RequestAborted);
    }

    /// <summary>What a placeholder stands for: these fragments, the count of a subject, or else the rows.</summary>
    private readonly record struct Insertion(HtmlFragment[]? Fragments = null, Guid? Counted = null);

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
