using System.ServiceModel.Syndication;

namespace Connect.BoardWeb.Api.Feeds;

/// <summary>Writes a <see cref="Feed"/> as Atom (RFC 4287).</summary>
internal static class AtomFeed
{
    public static byte[] Of(Feed feed)
    {
        var atom = new SyndicationFeed(feed.Title, feed.Description, feed.Page, FeedFormat.UrnOf(feed.Id), feed.Updated)
        {
            Items = [.. feed.Entries.Select(Item)],
        };
        atom.Links.Add(SyndicationLink.CreateSelfLink(feed.AddressIn(FeedFormat.Atom), FeedFormat.Atom.MediaType));
        return XmlOutput.Of(new Atom10FeedFormatter(atom).WriteTo);
    }

    private static SyndicationItem Item(FeedEntry entry) =>
        new()
        {
            Id = FeedFormat.UrnOf(entry.Id),
            Title = SyndicationContent.CreatePlaintextContent(entry.Title),
            Summary = entry.Summary is null ? null : SyndicationContent.CreatePlaintextContent(entry.Summary),
            Content = entry.Html is null ? null : SyndicationContent.CreateHtmlContent(entry.Html),
            Authors = { new SyndicationPerson { Name = entry.Author } },
            Links = { SyndicationLink.CreateAlternateLink(entry.Address) },
            PublishDate = entry.Published,
            LastUpdatedTime = entry.Updated,
        };
}
