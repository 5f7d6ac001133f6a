using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Files;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Api.Feeds;

/// <summary>
/// The feeds of the board, a channel and a topic, in each <see cref="FeedFormat"/>. They support <c>If-None-Match</c>, and contain only
/// what guests read, whoever asks.
/// </summary>
public static class FeedEndpoints
{
    public static void MapFeeds(this WebApplication app)
    {
        foreach (var format in FeedFormat.All)
        {
            app.MapGet(format.Path, BoardAsync).ServesFeed(format);
            app.MapGet("/c/{slug}" + format.Path, ChannelAsync).ServesFeed(format);
            app.MapGet("/t/{topic:guid}" + format.Path, TopicAsync).ServesFeed(format);
        }
    }

    /// <summary>For an endpoint that returns a <see cref="Feed"/>. The <see cref="FeedSites"/> may read it.</summary>
    public static void ServesFeed(this RouteHandlerBuilder endpoint, FeedFormat format) =>
        endpoint.WithMetadata(format).RequireCors(FeedSites.Policy).ExcludeFromDescription();

    /// <summary>A feed of topics. Each has the details of its first post.</summary>
    /// <param name="path">The address of the page that lists them.</param>
    /// <param name="topics">As a guest sees them.</param>
    public static async Task<Feed> OfTopicsAsync(HttpContext context, Guid id, string path, string title, IReadOnlyList<TopicView> topics)
    {
        var (services, cancel) = (context.RequestServices, context.RequestAborted);
        var root = RootOf(context, services.GetRequiredService<NodeSettings>());
        var first = await services
            .GetRequiredService<BoardDatabase>()
            .ReadAsync(c => FirstPost.Of(c, [.. topics.Select(t => t.Id)]), cancel);
        var posts = await services.GetRequiredService<PostReader>().Uncounted.FindAsync(first, Identity.Guest, cancel);
        var now = services.GetRequiredService<TimeProvider>().GetUtcNow();
        var details = posts.Values.ToLookup(post => post.Topic, post => WholePost.DetailsOf(post, now));
        return new(id, new(root, path), title, [.. topics.Select(topic => EntryOf(topic, details[topic.Id].FirstOrDefault(), root))]);
    }

    /// <summary>The public URL of the board; without a setting, the URL of the request.</summary>
    /// <exception cref="BadHttpRequestException">The request has no valid host name.</exception>
    internal static Uri RootOf(HttpContext context, NodeSettings settings) =>
        Uri.TryCreate(settings.Web.PublicUrl, UriKind.Absolute, out var url)
        || Uri.TryCreate($"{context.Request.Scheme}://{context.Request.Host}", UriKind.Absolute, out url)
            ? url
            : throw new BadHttpRequestException("The host name of this request is not valid.");

    private static async Task<IResult> BoardAsync(
        HttpContext context,
        BoardSettingsReader board,
        TopicReader topics,
        CancellationToken cancel
    )
    {
        var recent = await topics.RecentAsync(Identity.Guest, null, TopicReader.PageSize, cancel);
        var feed = await OfTopicsAsync(context, BoardSettings.Subject, "", board.Current.Title, recent);
        return feed with { Description = BoardDescription.Of(board.Current.Title, board.Current.Welcome) };
    }

    private static async Task<IResult> ChannelAsync(
        string slug,
        HttpContext context,
        ChannelReader channels,
        TopicReader topics,
        CancellationToken cancel
    )
    {
        if (await channels.FindAsync(slug, Identity.Guest, cancel) is not { } channel)
            return Results.NotFound();
        var recent = await topics.RecentAsync(channel.Id, Identity.Guest, null, TopicReader.PageSize, cancel, withSubchannels: true);
        var feed = await OfTopicsAsync(context, channel.Id, $"/c/{channel.Slug}", channel.Title, recent);
        return feed with { Description = channel.Description, Began = channel.CreatedAt };
    }

    private static async Task<IResult> TopicAsync(
        Guid topic,
        HttpContext context,
        TopicReader topics,
        PostReader posts,
        NodeSettings settings,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        if (await topics.FindAsync(topic, Identity.Guest, cancel) is not { } found)
            return Results.NotFound();
        var (root, now) = (RootOf(context, settings), time.GetUtcNow());
        var last = (await posts.Uncounted.PageAsync(found.Id, PageFrom.End, null, Identity.Guest, cancel)).Posts;
        var entries = last.Where(post => !post.IsDeleted).Reverse().Select(post => EntryOf(post, found, root, now));
        return new Feed(found.Id, new(root, $"/t/{found.Id}"), found.Title, [.. entries]) { Began = found.CreatedAt };
    }

    private static FeedEntry EntryOf(TopicView topic, string? details, Uri root) =>
        new(topic.Id, new(root, topic.Address), topic.Title, topic.Author, topic.CreatedAt, topic.LastActivity)
        {
            Summary = (string.IsNullOrEmpty(details) ? "" : $"{details} · ") + T["FeedLastPost", topic.LastAuthor],
        };

    private static FeedEntry EntryOf(PostView post, TopicView topic, Uri root, DateTimeOffset now) =>
        new(
            post.Id,
            new(root, $"/t/{topic.Id}?at={post.Id}#p-{post.Id}"),
            T["FeedPostIn", post.Byline, topic.Title],
            post.Writer,
            post.CreatedAt,
            post.State.Edit?.At ?? post.CreatedAt
        )
        {
            Html = FileAddress.Absolute(WholePost.HtmlOf(post, now), root),
        };
}
