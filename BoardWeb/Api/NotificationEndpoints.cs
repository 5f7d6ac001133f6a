using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Live;
using Connect.BoardWeb.Reading.Messages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <param name="Level"><c>follow</c>, <c>normal</c> or <c>mute</c>.</param>
public sealed record NotificationLevelBody(string? Level);

/// <param name="UpTo">The id of the last post or notification that was read.</param>
public sealed record ReadBody(Guid? UpTo);

/// <param name="Level"><c>follow</c>, <c>normal</c> or <c>mute</c>.</param>
/// <param name="ReadUpTo">The id up to which the topic was read. At least the account's own id, because older posts are not counted as
/// unread.</param>
/// <param name="FirstUnread">The first unread post of another user; null if there is none, or if the topic is muted.</param>
public sealed record TopicStatusItem(Guid Topic, string Level, Guid ReadUpTo, Guid? FirstUnread) : LimitedItem;

/// <param name="Level"><c>follow</c>, <c>normal</c> or <c>mute</c>. It applies to the topics that have no level of their own.</param>
public sealed record ChannelLevelItem(Guid Channel, string Level) : LimitedItem;

/// <summary>The result of a change.</summary>
public sealed record NotificationsChanged(Guid Id, string Node, int Copies);

/// <param name="FirstUnread">The first unread post.</param>
public sealed record UnreadItem(Guid Topic, string Title, Guid FirstUnread);

/// <param name="Kind"><c>reply</c>, <c>mention</c>, <c>reaction</c>, <c>private</c> (a new conversation), <c>topic</c>, or <c>decision</c>
/// if a moderator changed a post or topic of the user. <c>account</c>: an administrator created a token or a password reset code for
/// the user, or imported something in their name; then topic and post are the empty id. <c>moderators</c>: a new conversation with all
/// moderators. <c>invited</c>: the user is asked back into a conversation that they have left.</param>
/// <param name="Post">The post; for new posts in a topic the first one, for a decision about a topic the topic.</param>
/// <param name="By">The author of the post, the moderator, or who reacted last; null for new posts in a topic.</param>
/// <param name="Posts">The number of new posts, at most 100; 1 for other kinds.</param>
/// <param name="New">The user has neither seen it in the list nor read it in the topic.</param>
/// <param name="Text">What happened, with the moderator's reason.</param>
/// <param name="Ride">For the kinds <c>seat-*</c> and <c>ride-*</c>: the id of the ride. Their topic is the id of its channel. For the
/// kinds <c>event-*</c>: the id of the post. For <c>assign-*</c>: the id of the topic.</param>
/// <param name="Date">For a notification about one date of a series: its day, such as <c>2030-05-08</c>.</param>
public sealed record NotificationItem(
    Guid Id,
    string Kind,
    Guid Topic,
    string Title,
    Guid Post,
    string? By,
    DateTimeOffset At,
    int Posts,
    bool New,
    string Text,
    string? Ride,
    DateOnly? Date
)
{
    public static NotificationItem Of(Notification n) =>
        new(n.Id, n.Kind, n.Topic, n.Title, n.Post, n.By, n.At, n.Posts, n.IsNew, n.Text, n.Item, n.Day);
}

/// <summary>A page of topics with unread posts. Generated clients know it by this name.</summary>
/// <param name="Next">The cursor of the next page; null at the end.</param>
public sealed record ListingOfUnreadItem(IReadOnlyList<UnreadItem> Items, string? Next) : LimitedItem;

/// <summary>A page of notifications. Generated clients know it by this name.</summary>
/// <param name="Next">The cursor of the next page; null at the end.</param>
public sealed record ListingOfNotificationItem(IReadOnlyList<NotificationItem> Items, string? Next) : LimitedItem;

/// <summary>API endpoints for unread posts, notifications and notification levels. They always refer to the user's own account.</summary>
internal static class NotificationEndpoints
{
    public static void AddNotifications(this IServiceCollection services)
    {
        services
            .AddSingleton<NotificationLevels>()
            .AddSingleton<RecipientFinder>()
            .AddProjection<ReaderTopics>()
            .AddSingleton<PostRanges>()
            .AddSingleton<Unread>()
            .AddProjection<NotedTopics>()
            .AddSingleton<TopicNews>()
            .AddSingleton<SeenNotifications>()
            .AddSingleton<NotificationReader>()
            .AddSingleton<PublicNotifications>()
            .AddSingleton<NotificationCount>()
            .AddSingleton<ModerationCount>();
        services
            .AddSingleton<IgnoredPeople>()
            .AddSingleton<ChannelLevels>()
            .AddSingleton<UnmutedTopics>()
            .AddSingleton<Commitments>()
            .AddSingleton<CommitmentEnds>()
            .AddSingleton<NotificationScopes>();
        services.AddSingleton<ParticipantHistory>().AddSingleton<Inbox>().AddSingleton<ModeratorMessages>();
        services.AddSingleton(Participants.Invitation).AddSingleton<MovedReaders>().AddSingleton<MovedReplies>();
        services.AddSingleton<MovedFollowers>();
        services.AddWithJobs<HeaderWatch>();
        services.AddSingleton(new MarkDelay(TimeSpan.FromSeconds(1)));
        services.AddSingleton<MarkProgress>().AddSingleton<ReadMarks>().AddHostedService(p => p.GetRequiredService<ReadMarks>());
    }

    public static void MapNotifications(this RouteGroupBuilder api)
    {
        var own = api.MapGroup("").NeedsReader();
        api.MapGet("/topics/{id:guid}/attention", GetTopicStatus)
            .Returns<TopicStatusItem>(404)
            .WithSummary("Get your notification level for a topic, and how far you have read it");
        own.MapPut("/topics/{id:guid}/attention", Choose)
            .Changes<NotificationsChanged>(404, 422)
            .WithSummary("Set your notification level for a topic: follow, normal or mute");
        own.MapPut("/topics/{id:guid}/read", MarkTopic)
            .Changes<NotificationsChanged>(404, 422)
            .WithSummary("Mark a topic as read up to a post");
        api.MapGet("/channels/{slug}/attention", GetChannelLevel)
            .Returns<ChannelLevelItem>(404)
            .WithSummary("Get your notification level for a channel");
        own.MapPut("/channels/{slug}/attention", ChooseForChannel)
            .Changes<NotificationsChanged>(404, 422)
            .WithSummary("Set your notification level for a channel: follow, normal or mute; a topic's own level wins");
        api.MapGet("/channels/{slug}/unread", ListUnread)
            .Returns<ListingOfUnreadItem>(404)
            .WithSummary("List a channel's topics with unread posts, latest activity first");
        own.MapPut("/channels/{slug}/read", MarkChannel)
            .Changes<NotificationsChanged>(404, 422)
            .WithSummary("Mark everything in a channel as read, up to a post");
        api.MapGet("/notifications", ListNotifications)
            .Produces<ListingOfNotificationItem>()
            .WithSummary(
                "List your notifications, latest first: replies, mentions, reactions, new posts in followed topics, moderators' decisions"
            );
        own.MapPut("/notifications/seen", MarkSeen)
            .Changes<NotificationsChanged>(403, 422)
            .WithSummary("Mark notifications as seen, up to this one");
    }

    private static async Task<IResult> GetTopicStatus(Guid id, ApiCall call, TopicReader topics, Unread unread, Commitments commitments)
    {
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return NoTopic();
        var me = call.Me;
        if (Identity.IsLimited(call.User))
            return Results.Ok(new TopicStatusItem(topic.Id, NotificationLevel.Normal, me, null) { Limited = true });
        var (mark, stored) = await unread.StateAsync(me, topic, call.Cancel);
        var level = await commitments.LevelAsync(me, topic.Id, stored, call.Cancel);
        var posts = await unread.OfAsync(me, [topic], call.Cancel);
        return Results.Ok(new TopicStatusItem(topic.Id, level, mark, posts.TryGetValue(topic.Id, out var found) ? found.First : null));
    }

    private static async Task<IResult> Choose(
        Guid id,
        NotificationLevelBody body,
        ApiCall call,
        TopicReader topics,
        NotificationLevels levels
    ) =>
        await topics.FindAsync(id, call.User, call.Cancel) is { } topic
            ? Changed(topic.Id, call, await levels.ChooseAsync(call.Me, topic.Id, body.Level, call.Cancel))
            : NoTopic();

    private static async Task<IResult> GetChannelLevel(string slug, ApiCall call, ChannelReader channels, ChannelLevels levels) =>
        await channels.FindAsync(slug, call.User, call.Cancel) is { } channel
            ? Results.Ok(
                new ChannelLevelItem(channel.Id, (await levels.OfAsync(Identity.ReaderOf(call.User), call.Cancel)).LevelOf(channel.Id))
                {
                    Limited = TokenLimits.Mark(call.User),
                }
            )
            : NoChannel();

    private static async Task<IResult> ChooseForChannel(
        string slug,
        NotificationLevelBody body,
        ApiCall call,
        ChannelReader channels,
        NotificationLevels levels
    ) =>
        await channels.FindAsync(slug, call.User, call.Cancel) is { } channel
            ? Changed(channel.Id, call, await levels.ChooseAsync(call.Me, channel.Id, body.Level, call.Cancel))
            : NoChannel();

    private static async Task<IResult> MarkTopic(
        Guid id,
        ReadBody body,
        ApiCall call,
        TopicReader topics,
        PostReader posts,
        ReadMarks marks
    )
    {
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return NoTopic();
        if (body.UpTo is not { } upTo || (await posts.FindToWriteAsync(upTo, call.User, call.Cancel))?.Topic != topic.Id)
            return Invalid(("upTo", T["NoSuchPostInTopic"]))!;
        return Changed(topic.Id, call, await marks.MarkAsync(call.Me, topic.Id, upTo, call.Cancel));
    }

    private static async Task<IResult> ListUnread(
        string slug,
        string? after,
        int? limit,
        ApiCall call,
        ChannelReader channels,
        TopicReader topics,
        Unread unread
    )
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (await channels.FindAsync(slug, call.User, call.Cancel) is not { } channel)
            return NoChannel();
        if (Identity.IsLimited(call.User))
            return Results.Ok(new ListingOfUnreadItem([], null) { Limited = true });
        var pinned = cursor is null ? await topics.PinnedAsync(channel.Id, call.User, call.Cancel, withSubchannels: true) : [];
        var found = await topics.RecentAsync(channel.Id, call.User, cursor, count + 1, call.Cancel, withSubchannels: true);
        var looked = pinned.Concat(found.Take(count)).ToList();
        var posts = await unread.OfAsync(call.Me, looked, call.Cancel);
        return Results.Ok(
            new ListingOfUnreadItem(
                [.. looked.Where(t => posts.ContainsKey(t.Id)).Select(t => new UnreadItem(t.Id, t.Title, posts[t.Id].First))],
                Next(found, count, topic => topic.LastPost)
            )
        );
    }

    private static async Task<IResult> MarkChannel(string slug, ReadBody body, ApiCall call, ChannelReader channels, ReadMarks marks) =>
        await channels.FindAsync(slug, call.User, call.Cancel) is { } channel
            ? Changed(channel.Id, call, await marks.MarkAsync(call.Me, channel.IdsWithSubchannels(call.User), body.UpTo, call.Cancel))
            : NoChannel();

    private static async Task<IResult> ListNotifications(
        string? after,
        int? limit,
        ApiCall call,
        NotificationReader notifications,
        PublicNotifications shared
    )
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var page = Identity.IsLimited(call.User)
            ? await shared.PageAsync(call.User, cursor, count, call.Cancel)
            : await notifications.PageAsync(call.User, cursor, count, call.Cancel);
        return Results.Ok(
            new ListingOfNotificationItem([.. page.Items.Select(NotificationItem.Of)], page.Next?.ToString())
            {
                Limited = TokenLimits.Mark(call.User),
            }
        );
    }

    private static async Task<IResult> MarkSeen(ReadBody body, NotificationReader notifications, Uuid7 ids, ApiCall call, ReadMarks marks)
    {
        if (marks.WhyNot(body.UpTo) is { } invalid)
            return call.Refused(invalid);
        var me = call.Me;
        // A mark ahead of now would cover notifications about access that do not exist yet.
        var upTo = Identity.IsDelegated(call.User) ? new[] { body.UpTo!.Value, ids.Next() }.Min() : body.UpTo!.Value;
        if (Identity.IsDelegated(call.User) && await notifications.HasNewOfAccountAsync(call.User, call.Cancel))
            return Problem(403, "The owner of this account has a new notification about access to it. Only they can mark it as seen.");
        return Changed(me, call, await marks.MarkAsync(me, me, upTo, call.Cancel));
    }

    private static IResult Changed(Guid id, ApiCall call, Outcome outcome) =>
        call.Done(outcome, null, result => new NotificationsChanged(id, call.Node, result.Copies));
}
