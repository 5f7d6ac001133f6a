using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api.Feeds;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>The topics of a tag as a feed. A former name gives the same feed, so that subscriptions outlast a renaming.</summary>
internal static class TagFeed
{
    public static void Map(WebApplication app)
    {
        foreach (var format in FeedFormat.All)
            app.MapGet("/tag/{name}" + format.Path, GetAsync).ServesFeed(format);
    }

    private static async Task<IResult> GetAsync(
        string name,
        HttpContext context,
        TagDirectory tags,
        TopicReader topics,
        CancellationToken cancel
    )
    {
        if (await (await tags.VisibleAsync(Identity.Guest, cancel)).FindAsync(name, cancel) is not { } tag)
            return Results.NotFound();
        var recent = await topics.FindAsync(tags.PageOf(tag, Identity.Guest, null, TopicReader.PageSize).Topics, Identity.Guest, cancel);
        return await FeedEndpoints.OfTopicsAsync(context, tag.Name.Id, tag.Name.Address, T["Tags.Tagged", tag.Name.Text], recent);
    }
}
