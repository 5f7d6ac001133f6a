using System.ServiceModel.Syndication;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Web;
using Connect.Node.Files;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Api.Feeds;

/// <summary>
/// <c>GET /feed</c>, <c>GET /c/{slug}/feed</c> and <c>GET /t/{topic}/feed</c>: new topics and posts as Atom feeds (RFC 4287). They support
/// <c>If-None-Match</c> and contain only public content.
/// </summary>
public static class FeedEndpoints
{
    public static void MapFeeds(this WebApplication app)
    {
        app.MapGet("/feed", BoardAsync).ExcludeFromDescription();
        app.MapGet("/c/{slug}/feed", ChannelAsync).ExcludeFromDescription();
        app.MapGet("/t/{topic:guid}/feed", TopicAsync).ExcludeFromDescription();
    }

    private static async Task<IResult> BoardAsync(
        HttpContext context,
        BoardSettingsReader board,
        TopicReader topics,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        var root = RootOf(context, settings);
        var recent = await topics.RecentAsync(Identity.Guest, null, TopicReader.PageSize, cancel);
        return Atom(
            root,
            "",
            BoardSettings.Subject,
            board.Current.Title,
            BoardDescription.Of(board.Current.Title, board.Current.Welcome),
            DateTimeOffset.UnixEpoch,
            await ItemsAsync(context, recent, root)
        );
    }

    private static async Task<IResult> ChannelAsync(
        string slug,
        HttpContext context,
        ChannelReader channels,
        TopicReader topics,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        if (await channels.FindAsync(slug, Identity.Guest, cancel) is not { } channel)
            return Results.NotFound();
        var root = RootOf(context, settings);
        var recent = await topics.RecentAsync(channel.Id, Identity.Guest, null, TopicReader.PageSize, cancel, withSubchannels: true);
        return Atom(
            root,
            $"/c/{channel.Slug}",
            channel.Id,
            channel.Title,
            channel.Description,
            channel.CreatedAt,
            await ItemsAsync(context, recent, root)
        );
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
        var root = RootOf(context, settings);
        var last = (await posts.Uncounted.PageAsync(found.Id, PageFrom.End, null, Identity.Guest, cancel)).Posts;
        return Atom(
            root,
            $"/t/{found.Id}",
            found.Id,
            found.Title,
            "",
            found.CreatedAt,
            last.Where(p => !p.IsDeleted)
                .Reverse()
                .Select(p => new SyndicationItem
                {
                    Id = IdOf(p.Id),
                    Title = Plain(T["FeedPostIn", p.Byline, found.Title]),
                    Content = SyndicationContent.CreateHtmlContent(FileAddress.Absolute(WholePost.HtmlOf(p, time.GetUtcNow()), root)),
                    Authors = { Person(p.Writer) },
                    Links = { SyndicationLink.CreateAlternateLink(new Uri(root, $"/t/{found.Id}?at={p.Id}#p-{p.Id}")) },
                    PublishDate = p.CreatedAt,
                    LastUpdatedTime = p.State.Edit?.At ?? p.CreatedAt,
                })
        );
    }

    /// <summary>Each topic has the details of its first post.</summary>
    private static async Task<IEnumerable<SyndicationItem>> ItemsAsync(HttpContext context, IReadOnlyList<TopicView> topics, Uri root)
    {
        var (services, cancel) = (context.RequestServices, context.RequestAborted);
        var first = await services
            .GetRequiredService<BoardDatabase>()
            .ReadAsync(c => FirstPost.Of(c, [.. topics.Select(t => t.Id)]), cancel);
        var posts = await services.GetRequiredService<PostReader>().Uncounted.FindAsync(first, Identity.Guest, cancel);
        var now = services.GetRequiredService<TimeProvider>().GetUtcNow();
        var details = posts.Values.ToLookup(post => post.Topic, post => WholePost.DetailsOf(post, now));
        return topics.Select(topic => Item(topic, details[topic.Id].FirstOrDefault(), root));
    }

    private static SyndicationItem Item(TopicView topic, string? details, Uri root) =>
        new()
        {
            Id = IdOf(topic.Id),
            Title = Plain(topic.Title),
            Summary = Plain((string.IsNullOrEmpty(details) ? "" : $"{details} · ") + T["FeedLastPost", topic.LastAuthor]),
            Authors = { Person(topic.Author) },
            Links = { SyndicationLink.CreateAlternateLink(new Uri(root, topic.Address)) },
            PublishDate = topic.CreatedAt,
            LastUpdatedTime = topic.LastActivity,
        };

    private static IResult Atom(
        Uri root,
        string address,
        Guid id,
        string title,
        string description,
        DateTimeOffset began,
        IEnumerable<SyndicationItem> items
    )
    {
        List<SyndicationItem> all = [.. items];
        var feed = new SyndicationFeed(
            title,
            description,
            new Uri(root, address),
            IdOf(id),
            all.Select(i => i.LastUpdatedTime).Append(began).Max()
        )
        {
            Items = all,
        };
        feed.Links.Add(SyndicationLink.CreateSelfLink(new Uri(root, address + "/feed"), "application/atom+xml"));
        return PageTag.Document(XmlOutput.Of(new Atom10FeedFormatter(feed).WriteTo), "application/atom+xml; charset=utf-8");
    }

    /// <summary>The public URL of the board; without a setting, the URL of the request.</summary>
    /// <exception cref="BadHttpRequestException">The request has no valid host name.</exception>
    internal static Uri RootOf(HttpContext context, NodeSettings settings) =>
        Uri.TryCreate(settings.Web.PublicUrl, UriKind.Absolute, out var url)
        || Uri.TryCreate($"{context.Request.Scheme}://{context.Request.Host}", UriKind.Absolute, out url)
            ? url
            : throw new BadHttpRequestException("The host name of this request is not valid.");

    private static string IdOf(Guid id) => $"urn:uuid:{id}";

    private static TextSyndicationContent Plain(string text) => new(text, TextSyndicationContentKind.Plaintext);

    private static SyndicationPerson Person(string name) => new() { Name = name };
}
