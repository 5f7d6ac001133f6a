using System.Globalization;
using System.Xml.Linq;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Api.Feeds;

/// <summary>
/// <c>/sitemap.xml</c> for search engines. There is a sitemap for each month since the first topic. Ids start with
/// their time, so the topics of a month are found by key.
/// </summary>
public static class Sitemaps
{
    /// <summary>The maximum number of URLs in a sitemap (sitemaps.org). Further topics of a month are left out.</summary>
    public const int MaxAddresses = 50_000;

    private const string Month = "yyyy-MM";
    private static readonly XNamespace Schema = "http://www.sitemaps.org/schemas/sitemap/0.9";

    public static void MapSitemaps(this WebApplication app)
    {
        // After a new topic or a decision, it looks at all public topics in memory.
        app.MapGet("/sitemap.xml", IndexAsync).WithMetadata(new UsesAttribute(SharedResource.Searches)).ExcludeFromDescription();
        app.MapGet("/sitemap/{month}.xml", MonthAsync).ExcludeFromDescription();
    }

    private static async Task<IResult> IndexAsync(
        HttpContext context,
        TopicDirectory directory,
        PublicTopics topics,
        NodeSettings settings,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        var first = (await directory.CurrentAsync(cancel)).Oldest(Viewer.Guest);
        var root = FeedEndpoints.RootOf(context, settings);
        List<XElement> maps = [];
        if (first is not null)
        {
            var (began, now) = (Uuid7.TimeOf(first.Value).UtcDateTime, time.GetUtcNow());
            for (
                var month = new DateTimeOffset(began.Year, began.Month, 1, 0, 0, 0, TimeSpan.Zero);
                month <= now;
                month = month.AddMonths(1)
            )
            {
                var address = new Uri(root, $"/sitemap/{month.ToString(Month, CultureInfo.InvariantCulture)}.xml");
                maps.Add(Entry("sitemap", address, await topics.ChangedAsync(month, cancel)));
            }
        }
        return Xml(new(Schema + "sitemapindex", maps));
    }

    private static async Task<IResult> MonthAsync(
        string month,
        HttpContext context,
        TopicDirectory directory,
        PublicTopics topics,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        if (
            !DateTime.TryParseExact(
                month,
                Month,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal,
                out var begin
            ) || begin.Year is < 1970 or > 9000
        )
            return Results.NotFound();
        await directory.CurrentAsync(cancel);
        var root = FeedEndpoints.RootOf(context, settings);
        var found = (await topics.OfAsync(begin, cancel)).Take(MaxAddresses);
        return Xml(
            new(Schema + "urlset", found.Select(t => Entry("url", new(root, TopicAddress.Of(t.Topic.Id, t.Topic.Title)), t.Changed)))
        );
    }

    private static XElement Entry(string name, Uri address, DateTimeOffset? changed) =>
        new(
            Schema + name,
            new XElement(Schema + "loc", address.AbsoluteUri),
            changed is { } time ? new XElement(Schema + "lastmod", Times.Iso(time)) : null
        );

    private static IResult Xml(XElement root) => PageTag.Document(XmlOutput.Of(root.WriteTo), "application/xml; charset=utf-8");
}
