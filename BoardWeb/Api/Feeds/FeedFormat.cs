namespace Connect.BoardWeb.Api.Feeds;

/// <summary>A format in which each <see cref="Feed"/> is served.</summary>
/// <param name="Path">What follows the address of the page.</param>
/// <param name="Write">Makes the document in UTF-8.</param>
public sealed record FeedFormat(string Path, string MediaType, Func<Feed, byte[]> Write)
{
    public static readonly FeedFormat Atom = new("/feed", "application/atom+xml", AtomFeed.Of),
        Json = new("/feed.json", "application/feed+json", JsonFeed.Of);

    public static readonly IReadOnlyList<FeedFormat> All = [Atom, Json];

    /// <summary>An id that is the same in all formats.</summary>
    internal static string UrnOf(Guid id) => $"urn:uuid:{id}";
}
