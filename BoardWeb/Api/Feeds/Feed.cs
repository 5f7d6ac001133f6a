using Connect.BoardWeb.Web;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Api.Feeds;

/// <summary>What a feed says. As a result, it is written in the <see cref="FeedFormat"/> of its endpoint.</summary>
/// <param name="Page">The page that shows the same. The addresses of the feed are below it.</param>
/// <param name="Entries">The latest first.</param>
public sealed record Feed(Guid Id, Uri Page, string Title, IReadOnlyList<FeedEntry> Entries) : IResult
{
    public string Description { get; init; } = "";

    /// <summary>The date of the feed while it has no entries.</summary>
    public DateTimeOffset Began { get; init; } = DateTimeOffset.UnixEpoch;

    public DateTimeOffset Updated => Entries.Select(entry => entry.Updated).Append(Began).Max();

    public Uri AddressIn(FeedFormat format) => new(Page.AbsoluteUri.TrimEnd('/') + format.Path);

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var format = httpContext.GetEndpoint()!.Metadata.GetRequiredMetadata<FeedFormat>();
        // The framework says this only to allowed sites. A proxy would then give them a copy that was made for somebody else.
        httpContext.Response.Headers.Append(HeaderNames.Vary, HeaderNames.Origin);
        return PageTag.Document(format.Write(this), $"{format.MediaType}; charset=utf-8").ExecuteAsync(httpContext);
    }
}

/// <summary>A topic or a post in a <see cref="Feed"/>.</summary>
public sealed record FeedEntry(Guid Id, Uri Address, string Title, string Author, DateTimeOffset Published, DateTimeOffset Updated)
{
    /// <summary>Plain text about a topic; null for a post.</summary>
    public string? Summary { get; init; }

    /// <summary>The text of a post; null for a topic.</summary>
    public string? Html { get; init; }
}
