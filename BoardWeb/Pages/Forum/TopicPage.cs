using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Presence;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>A topic with one page of its posts, as one reader sees it.</summary>
/// <param name="Channel">Null if it has not arrived on this node yet.</param>
/// <param name="Positions">The numbers of the posts; null if the topic has too many.</param>
/// <param name="Unread">The posts that the reader had not read before; null if there are none.</param>
/// <param name="Seen">What this node had received before it read the posts. Live updates continue from here.</param>
/// <param name="Here">Who has the topic open, as far as this node knows; null if the settings hide it.</param>
/// <param name="Level">One of <see cref="NotificationLevel.All"/>; null for guests and for accounts that can only read.</param>
/// <param name="Closed">Why this reader cannot reply; null if they can, or if they only have to sign in.</param>
/// <param name="Answered">The post that the reader is replying to, if any.</param>
/// <param name="People">The people in a private conversation; empty for topics in channels.</param>
/// <param name="ModeratorsRead">Moderators can read this conversation too.</param>
/// <param name="HasNextUnread">The board has unread posts that are not on this page.</param>
/// <param name="Figures">The texts of all <see cref="ITopicFigure"/>s.</param>
public sealed record TopicPage(
    TopicView Topic,
    ChannelView? Channel,
    PostPage Posts,
    PostPositions? Positions,
    UnreadPosts? Unread,
    Watermarks Seen,
    string? Here,
    string? Level,
    string? Closed,
    PostView? Answered,
    IReadOnlyList<AccountView> People,
    bool ModeratorsRead,
    bool HasNextUnread,
    string Figures
)
{
    /// <summary>The results of <see cref="ITopicPart.OwnOf"/>.</summary>
    public SequenceKey<OwnDetail> Own { get; init; } = new([]);

    /// <summary>The first post that the reader has not reached, also among those from before their sign-up.</summary>
    public Guid? Next { get; init; }
}

/// <summary>Reads everything that the page of a topic shows.</summary>
public sealed class TopicPageReader(
    ChangeFeed feed,
    ChannelReader channels,
    PostReader posts,
    PostPages pages,
    PostPositionReader positions,
    Unread unread,
    PresenceWatch readers,
    Commitments commitments,
    Participants participants,
    IEnumerable<ITopicPart> parts,
    IEnumerable<ITopicFigure> figures
)
{
    /// <param name="key">The post or cursor that <paramref name="from"/> refers to.</param>
    /// <param name="answered">The id of the post that the reader is replying to.</param>
    public async Task<TopicPage> ReadAsync(
        TopicView topic,
        PageFrom from,
        Guid? key,
        Guid? answered,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var channel = await channels.FindAsync(topic.Channel, user, cancel);
        var readsOnly = user.WhyBarred(Right.Post);
        var seen = feed.Seen;
        var me = Identity.AccountOf(user);
        var page = await pages.ReadAsync(topic.Id, from, key, user, cancel);
        var state = me is null ? default : await unread.StateAsync(me.Value, topic, cancel);
        var some = me is null ? null : await unread.OfPageAsync(me.Value, topic, state, page, cancel);
        var next = me is null ? null : await unread.NextOfBegunAsync(me.Value, topic, state, page, cancel);
        var described = (await parts.DescribeAsync([topic], cancel))[0];
        return new(
            described,
            channel,
            page,
            page.HasEarlier || page.HasLater
                ? await positions.OfAsync(topic.Id, cancel)
                : new([.. page.Posts.Where(p => !p.IsHeld).Select(p => p.Id)]),
            some,
            seen,
            readers.IsOn ? PresenceText.Of(readers.Known(topic.Id, user)) : null,
            readsOnly is null && me is not null ? await commitments.LevelAsync(me.Value, topic.Id, state.Level, cancel) : null,
            readsOnly ?? TopicRules.ClosedReason(topic, channel, user),
            await FindAnsweredAsync(topic, answered, user, cancel),
            topic.IsConversation ? await participants.OfAsync(topic.Id, cancel) : [],
            topic.IsConversation && (await participants.PeopleAsync(topic.Id, cancel)).Contains(Conversations.Moderators),
            (some is not null && page.HasLater) || await unread.AnyAsync(user, topic.Id, cancel),
            string.Join(" · ", figures.Select(figure => figure.TextOf(topic.Id)).OfType<string>())
        )
        {
            Next = next ?? some?.First,
            Own = new(described.Details.Items is [] ? [] : [.. parts.Select(p => p.OwnOf(described, channel, user)).OfType<OwnDetail>()]),
        };
    }

    /// <summary>True if the person follows the topic by choice, or because they have posted in it.</summary>
    public async Task<bool> FollowsAsync(Guid person, TopicView topic, CancellationToken cancel) =>
        (await unread.StateAsync(person, topic, cancel)).Level == NotificationLevel.Follow;

    /// <summary>The post with this number, or the nearest one; null if the topic has too many posts.</summary>
    public async Task<Guid?> FindAsync(TopicView topic, int number, CancellationToken cancel) =>
        await positions.OfAsync(topic.Id, cancel) is { Count: > 0 } all ? all[number] : null;

    /// <summary>Why this user cannot reply to the topic; null if they can.</summary>
    public async Task<string?> FindWhyClosedAsync(TopicView topic, ClaimsPrincipal user, CancellationToken cancel) =>
        TopicRules.ClosedReason(topic, await channels.FindAsync(topic.Channel, user, cancel), user);

    /// <summary>The post that the user replies to; null if it is not a public post of this topic.</summary>
    public async Task<PostView?> FindAnsweredAsync(TopicView topic, Guid? id, ClaimsPrincipal user, CancellationToken cancel) =>
        id is { } answered && await posts.Uncounted.FindAsync(answered, user, cancel) is { IsHeld: false } post && post.Topic == topic.Id
            ? post
            : null;
}
