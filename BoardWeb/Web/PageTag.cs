using System.Buffers.Text;
using System.IO.Hashing;
using System.Security.Cryptography;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Web;

/// <summary>
/// The <c>ETag</c> of what a guest gets. It is a hash of the answer itself, so it is the same on all nodes, and tells nothing about rows
/// that the answer does not show.
/// </summary>
public static class PageTag
{
    /// <summary>A copy may be stored, but each use needs a request, so that the gate decides again.</summary>
    public const string Revalidated = "no-cache";

    /// <summary>A weak tag. It leaves out what changes without a row: the ages that scripts update, and the start of the stream.</summary>
    /// <param name="parts">HTML in UTF-8. Texts of users cannot imitate the markup that is left out, because it begins with &lt;.</param>
    public static string Of(IEnumerable<ReadOnlyMemory<byte>> parts)
    {
        var hash = new XxHash128();
        foreach (var part in parts)
        {
            var rest = part.Span;
            if (rest.IndexOf("<div id=\"posts\""u8) is >= 0 and var list)
            {
                var end = Find(rest, ">"u8, list);
                AddWithoutAges(hash, rest[..Find(rest[..end], " data-after="u8, list)]);
                rest = rest[end..];
            }
            AddWithoutAges(hash, rest);
        }
        return $"W/\"{Base64Url.EncodeToString(hash.GetCurrentHash())}\"";
    }

    /// <summary>True if the client has a copy with this tag (RFC 9110, 13.1.2).</summary>
    public static bool IsKnown(HttpRequest request, string tag) =>
        request.Headers.IfNoneMatch is { Count: > 0 } header
        && EntityTagHeaderValue.TryParseList(header, out var known)
        && known.Any(each => each.Tag == "*" || each.Compare(EntityTagHeaderValue.Parse(tag), useStrongComparison: false));

    public static bool IsGuest(HttpContext context) =>
        context.User.Identity is not { IsAuthenticated: true } && StringValues.IsNullOrEmpty(context.Request.Headers.Authorization);

    /// <summary>A document with the hash of all its bytes as its tag, or 304. Only guests may store it.</summary>
    public static IResult Document(byte[] bytes, string contentType) => new TaggedDocument(bytes, contentType);

    private static void AddWithoutAges(XxHash128 hash, ReadOnlySpan<byte> html)
    {
        while (!html.IsEmpty)
        {
            var text = Find(html, ">"u8, Find(html, "<time class=\"ago\""u8, 0));
            hash.Append(html[..text]);
            html = html[Find(html, "<"u8, text)..];
        }
    }

    /// <returns>The length of the text if it is not found.</returns>
    private static int Find(ReadOnlySpan<byte> text, ReadOnlySpan<byte> wanted, int start) =>
        text[start..].IndexOf(wanted) is >= 0 and var at ? start + at : text.Length;

    private sealed class TaggedDocument(byte[] bytes, string contentType) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext)
        {
            if (IsGuest(httpContext))
                httpContext.Response.Headers.CacheControl = Revalidated;
            var tag = new EntityTagHeaderValue($"\"{Convert.ToHexString(SHA256.HashData(bytes))}\"");
            return Results.Bytes(bytes, contentType, entityTag: tag).ExecuteAsync(httpContext);
        }
    }
}
