using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>
/// Reads what receivers get about an event. It describes the current state, so a post that was deleted in the meantime has no text.
/// Webhooks get nothing about places that not everybody can see, and no text of a hidden topic.
/// </summary>
public sealed class WebhookPayloads(
    PostReader posts,
    TopicReader topics,
    ChannelReader channels,
    Reports reports,
    ReadAccess access,
    FeatureEvents events,
    NodeSettings settings,
    TimeProvider time
)
{
    private string Board => settings.Web.LinksBegin;

    public WebhookPayload OfTest(Guid id) =>
        new(
            WebhookEvent.Test,
            Uuid7.TimeOf(id),
            new { message = "This is a test." },
            new(T["Webhook"], T["HookText.Test"], $"{Board}/", "")
        );

    /// <summary>Null if guests would not get the event's post now.</summary>
    /// <param name="subject">The post. It is not used for a report and for a <see cref="FeatureEvent"/>.</param>
    public async Task<WebhookPayload?> OfAsync(string type, Guid id, Guid subject, CancellationToken cancel)
    {
        var feature = events.Find(type);
        var report = type == WebhookEvent.ReportCreated ? await reports.FindAsync(id, cancel) : null;
        Guid? about = type switch
        {
            WebhookEvent.ReportCreated => report?.Post,
            _ => feature is null ? subject : await events.PostOfAsync(feature, id, cancel),
        };
        if (about is null || await FindAsync(about.Value, cancel) is not { } post)
            return null;
        var topic = await topics.FindAsync(post.Topic, Identity.Staff, cancel);
        var channel = topic is null ? null : await channels.FindAsync(topic.Channel, Identity.Guest, cancel);
        var isShown = topic is { IsHidden: false, IsEmpty: false, Removal: null };
        var data = new Dictionary<string, object?>
        {
            ["topic"] = topic is null ? null : Of(topic, channel, isShown),
            ["post"] = Of(post, isShown),
        };
        var text =
            isShown && !post.IsDeleted ? Words(CoauthorOf(post)?.By ?? post.Author, WholePost.ExcerptOf(post, time.GetUtcNow())) : null;
        if (type == WebhookEvent.PostChanged)
            data["change"] = id;
        if (report is not null)
        {
            data["report"] = new
            {
                report.Id,
                report.By,
                report.Reason,
                report.Post,
            };
            text = isShown ? "" : null; // the reported person can be in the chat
        }
        if (feature is not null)
        {
            if (!isShown || await events.DescribeAsync(feature, new(id, topic!, post), cancel) is not { } detail)
                return null;
            data[detail.Field] = detail.Value;
            text = detail.Text;
        }
        var heading = channel is null ? events.LabelOf(type) : $"{events.LabelOf(type)} · {channel.FullTitle}";
        return new(type, Uuid7.TimeOf(id), data, topic is null || text is null ? null : new(heading, topic.Title, UrlOf(post), text))
        {
            Topic = post.Topic,
        };

        static string Words(string author, string text) => text.Length == 0 ? author : T["ExcerptBy", author, text];
    }

    /// <summary>What guests get, and the posts of hidden topics.</summary>
    private async Task<PostView?> FindAsync(Guid id, CancellationToken cancel) =>
        await posts.FindAsync(id, Viewer.Staff, cancel) is { } post
        && post.IsSeenBy(Viewer.Guest)
        && await access.OfAsync(post.Topic, Viewer.Guest, cancel) != Visibility.Absent
            ? post
            : null;

    private object Of(TopicView topic, ChannelView? channel, bool isShown) =>
        new
        {
            topic.Id,
            title = isShown ? topic.Title : null,
            channel = channel?.Slug,
            topic.Author,
            url = $"{Board}/t/{topic.Id}",
            hidden = topic.IsHidden,
        };

    private object Of(PostView post, bool isShown) =>
        new
        {
            post.Id,
            post.Topic,
            post.Author,
            post.AuthorId,
            editor = CoauthorOf(post)?.By,
            editorId = CoauthorOf(post)?.ById,
            body = isShown && !post.IsDeleted ? post.Source : null,
            details = isShown ? WholePost.DetailsOf(post, time.GetUtcNow()) : "",
            createdAt = post.CreatedAt,
            deleted = post.IsDeleted,
            edited = post.State.EditedAt is not null,
            url = UrlOf(post),
        };

    /// <summary>The last edit of a shared post, unless its author made it. After a move or a rewind, the edit that wrote the
    /// text.</summary>
    private static Revision? CoauthorOf(PostView post) =>
        post is { IsDeleted: false, State.Edit: { } edit }
        && CoauthorMark.IsOn(edit.Id)
        && edit.ById != post.AuthorId
        && edit.ById != post.StoredAuthor
            ? edit
            : post.Editor;

    private string UrlOf(PostView post) => $"{Board}/t/{post.Topic}?at={post.Id}#p-{post.Id}";
}
