using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Presence;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Web;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Pages;

/// <summary>
/// Compares what pages for guests show, from memory. The page of a topic changes with its own posts and with any decision, and one with
/// <see cref="TopicLinks"/> or <see cref="LinkingTopics"/> also with other topics. All other pages show posts of many topics, so they
/// change with each post.
/// </summary>
/// <remarks>The lists at the side of a page, of popular topics or others in the channel, follow new posts only once a second.</remarks>
public sealed class GuestPageVersions(
    ChangeFeed feed,
    TopicDirectory directory,
    TopicLinks links,
    LinkingTopics linking,
    PresenceWatch readers,
    IWriteState gate
) : IGuestPageVersions
{
    /// <summary>The tables whose rows can change any page.</summary>
    private static readonly Table[] General = [CoreTables.Decision, CoreTables.Account, CoreTables.Channel, CoreTables.ViewCount];

    /// <summary>Also those whose topic is known only after a step.</summary>
    private readonly Table[] _unplaced =
    [
        .. General,
        .. feed.Followed.Where(t => t != CoreTables.Post && ChangedPosts.ColumnOf(t) is not null),
    ];

    public async ValueTask<object> NowAsync(HttpContext context)
    {
        var isTopic = Guid.TryParse(context.GetRouteValue("id") as string, out var topic);
        var own = isTopic ? feed.Own.Of(topic, CoreTables.Post) : feed.Own.Of(CoreTables.Post);
        await feed.IncludeAsync(Math.Max(own, feed.Own.Of(_unplaced)), context.RequestAborted);
        var incoming = isTopic ? linking.VersionOf(topic) : null;
        return (
            feed.Versions.Of(General),
            isTopic ? directory.VersionOf(topic) : feed.Versions.Of(CoreTables.Post, CoreTables.Topic, CoreTables.PostRevision),
            Math.Min(
                feed.SteppedAt,
                isTopic ? feed.Versions.Of(directory.Known.ChannelOf(topic), CoreTables.Post) : feed.Versions.Of(CoreTables.Post)
            ),
            (incoming, incoming is not null || (isTopic && links.AreIn(topic)) ? VersionOfLinked() : default),
            context.RequestServices.GetRequiredService<BoardSettings>(),
            readers.IsOn ? readers.Known(isTopic ? topic : PresenceWatch.Board, context.User) : null,
            gate.WhyOnlyRead
        );
    }

    /// <summary>A deleted post takes a title away at once. A new one can only bring a title, so it counts once a second.</summary>
    private (long Changed, long Posted) VersionOfLinked() =>
        (feed.Versions.Of(CoreTables.Topic, CoreTables.PostRevision), Math.Min(feed.SteppedAt, feed.Versions.Of(CoreTables.Post)));
}
