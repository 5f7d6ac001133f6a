using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Web;

/// <summary>A page sets this feature if the links to several posts (<c>?at=</c>) lead to it, and differ only in a few texts.</summary>
/// <param name="TextsOf">These texts for a post, as HTML, always in the same order. It runs in later requests too.</param>
/// <param name="Bytes">The size of what <paramref name="TextsOf"/> keeps in memory.</param>
public sealed record LinkedPosts(IReadOnlySet<Guid> Posts, Func<Guid, string[]> TextsOf, int Bytes);

/// <summary>A page that was rendered for guests, or a response without a body. Thread-safe.</summary>
internal sealed class GuestPage
{
    /// <summary>The size of a page without its text, and of the texts for one linked post.</summary>
    private const int EntryBytes = 1024,
        LinkBytes = 1536;

    private readonly KeyValuePair<string, StringValues>[] _headers;
    private readonly string? _tag;
    private readonly LinkedPosts? _linked;

    /// <summary>The body for a linked post. Null if the first reader has a copy already, which saves compressing it.</summary>
    private readonly Func<Guid, byte[]>? _bodyOf;

    /// <param name="context">The request that has rendered it.</param>
    /// <param name="html">It is not kept.</param>
    /// <param name="isRenewed">It replaces a kept page, so further guests will probably get it.</param>
    public GuestPage(HttpContext context, WantedPage wanted, ReadOnlyMemory<byte> html, bool isRenewed)
    {
        var headers = context.Response.Headers;
        Status = context.Response.StatusCode;
        _linked = wanted.At is { } at && context.Features.Get<LinkedPosts>() is { } linked && linked.Posts.Contains(at) ? linked : null;
        var (parts, placeholders) = Split(html, _linked?.TextsOf(wanted.At!.Value) ?? []);
        // A page with a form has said that it must not be stored. What follows from the address needs no hash.
        if (Status == StatusCodes.Status200OK && headers.CacheControl.Count == 0)
        {
            string[] own = [ReturnTo(context.Request.Path + context.Request.QueryString)];
            headers.ETag = _tag = PageTag.Of(parts.SelectMany(part => Split(part, own).Parts));
            headers.CacheControl = PageTag.Revalidated;
        }
        if (!html.IsEmpty)
            headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        headers.ContentLength = null;
        _headers = [.. headers];
        Bytes = EntryBytes + (_linked is null ? 0 : _linked.Bytes + (LinkBytes * _linked.Posts.Count));
        if (IsKnownTo(context.Request))
            return;
        if (wanted.AcceptsGzip && !html.IsEmpty && placeholders.Count == 0)
        {
            var file = GzipPart.FileOf(html.Span, isQuick: !isRenewed);
            _bodyOf = Always(file);
            Bytes += file.Length;
        }
        else if (wanted.AcceptsGzip && !html.IsEmpty)
        {
            var compressed = parts.ConvertAll(part => GzipPart.Compress(part.Span, isQuick: !isRenewed));
            _bodyOf = Joining(compressed, placeholders, text => GzipPart.Store(text), JoinGzip);
            Bytes += GzipPart.SizeOf(compressed);
        }
        else
        {
            _bodyOf = Joining(parts.ConvertAll(part => part.ToArray()), placeholders, text => text, JoinPlain);
            Bytes += html.Length;
        }
    }

    public int Status { get; }

    /// <summary>The approximate size in memory.</summary>
    public int Bytes { get; }

    /// <summary>As of <see cref="IGuestPageVersions"/>, before the page was begun.</summary>
    public required object? Version { get; init; }

    /// <summary>When rendering began, as a timestamp.</summary>
    public required long Begun { get; init; }

    /// <summary>The end of the links that return to the page at this address, as HTML.</summary>
    public static string ReturnTo(string address) => $"?returnUrl={Uri.EscapeDataString(address)}\"";

    /// <summary>True if the page has <see cref="LinkedPosts"/>, and this is one of them.</summary>
    public bool IsFor(Guid? post) => post is { } id && _linked is not null && _linked.Posts.Contains(id);

    public bool CanAnswer(HttpRequest request) => _bodyOf is not null || IsKnownTo(request);

    /// <param name="age">Null if the page was rendered for this request.</param>
    public async Task SendAsync(HttpContext context, WantedPage wanted, TimeSpan? age)
    {
        var (response, isKnown) = (context.Response, IsKnownTo(context.Request));
        response.StatusCode = isKnown ? StatusCodes.Status304NotModified : Status;
        foreach (var (name, value) in _headers)
            response.Headers[name] = value;
        if (age is { } known)
            response.Headers.Age = ((long)known.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        if (isKnown || _bodyOf!(wanted.At.GetValueOrDefault()) is not { Length: > 0 } body)
            return; // an error page comes later (ErrorResponses)
        if (wanted.AcceptsGzip)
            response.Headers.ContentEncoding = WantedPage.Gzip;
        response.ContentLength = body.Length;
        await response.Body.WriteAsync(body, context.RequestAborted);
    }

    private bool IsKnownTo(HttpRequest request) => _tag is not null && PageTag.IsKnown(request, _tag);

    /// <returns>What is around these texts, and for each placeholder the index of its text.</returns>
    private static (List<ReadOnlyMemory<byte>> Parts, List<int> Placeholders) Split(ReadOnlyMemory<byte> html, string[] texts)
    {
        var (parts, placeholders) = (new List<ReadOnlyMemory<byte>>(), new List<int>());
        var wanted = Array.ConvertAll(texts, Encoding.UTF8.GetBytes);
        while (true)
        {
            var (end, found) = (html.Length, -1);
            for (var i = 0; i < wanted.Length; i++)
                if (html.Span[..end].IndexOf(wanted[i]) is >= 0 and var at)
                    (end, found) = (at, i);
            parts.Add(html[..end]);
            if (found < 0)
                return (parts, placeholders);
            placeholders.Add(found);
            html = html[(end + wanted[found].Length)..];
        }
    }

    private Func<Guid, byte[]> Joining<TPart>(
        List<TPart> parts,
        List<int> placeholders,
        Func<byte[], TPart> encode,
        Func<List<TPart>, byte[]> join
    )
    {
        if (placeholders.Count == 0)
            return Always(join(parts));
        var known = new ConcurrentDictionary<Guid, List<TPart>>();
        return post => join(known.GetOrAdd(post, Fill));

        List<TPart> Fill(Guid post)
        {
            var texts = Array.ConvertAll(_linked!.TextsOf(post), text => encode(Encoding.UTF8.GetBytes(text)));
            return [.. parts.Zip(placeholders).SelectMany(each => new[] { each.First, texts[each.Second] }), parts[^1]];
        }
    }

    private static Func<Guid, byte[]> Always(byte[] body) => _ => body;

    private static byte[] JoinGzip(List<GzipPart> parts)
    {
        var file = GC.AllocateUninitializedArray<byte>(GzipPart.SizeOf(parts));
        GzipPart.Join(parts, file);
        return file;
    }

    private static byte[] JoinPlain(List<byte[]> parts) => parts is [var only] ? only : [.. parts.SelectMany(part => part)];
}
