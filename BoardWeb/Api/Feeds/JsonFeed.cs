using System.Text.Json;
using System.Text.Json.Serialization;

namespace Connect.BoardWeb.Api.Feeds;

/// <summary>Writes a <see cref="Feed"/> as JSON Feed 1.1 (https://jsonfeed.org/version/1.1).</summary>
internal static class JsonFeed
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    public static byte[] Of(Feed feed) =>
        JsonSerializer.SerializeToUtf8Bytes(
            new
            {
                Version = "https://jsonfeed.org/version/1.1",
                feed.Title,
                HomePageUrl = feed.Page.AbsoluteUri,
                FeedUrl = feed.AddressIn(FeedFormat.Json).AbsoluteUri,
                Description = feed.Description.Length > 0 ? feed.Description : null,
                Items = feed.Entries.Select(entry => new
                {
                    Id = FeedFormat.UrnOf(entry.Id),
                    Url = entry.Address.AbsoluteUri,
                    entry.Title,
                    ContentText = entry.Summary,
                    ContentHtml = entry.Html,
                    DatePublished = entry.Published,
                    DateModified = entry.Updated,
                    Authors = new[] { new { Name = entry.Author } },
                }),
            },
            Options
        );
}
