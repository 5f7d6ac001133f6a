using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Moves;
using Connect.Node.Database;

namespace Connect.BoardWeb.Publishing;

/// <summary>Where posts are moved.</summary>
/// <param name="Topic">An existing topic; null for a new one. A merged topic stands for the one that has its posts.</param>
/// <param name="Title">The title of the new topic.</param>
/// <param name="Channel">The channel of the new topic.</param>
/// <param name="AllowMoreReaders">If false, a new topic keeps the audience of the posts, and a topic with more readers is refused. For
/// moderators of a channel, true only lets posts leave a hidden topic.</param>
public sealed record MoveTarget(Guid? Topic, string? Title = null, Guid? Channel = null, bool AllowMoreReaders = false)
{
    /// <summary>If false, a new topic is refused that only moderators could read, unless that holds for the posts or the channel.</summary>
    public bool AllowFewerReaders { get; init; } = true;

    /// <summary>A rewind takes the posts back, and held ones are as they were in that topic. So its moderators learn nothing new.</summary>
    internal bool IsReturn { get; init; }

    /// <summary>The posts go to this very topic, also if it was merged since.</summary>
    internal bool IsUndo { get; init; }
}

/// <summary>The result of a move.</summary>
/// <param name="Topic">The topic that has the posts now.</param>
/// <param name="Posts">The number of moved posts.</param>
/// <param name="Refusal">Why nothing was moved; null if it was allowed.</param>
public sealed record PostsMoved(Guid Topic, int Posts, WriteResult Write, Refusal? Refusal = null)
{
    /// <summary>Who can read the posts now.</summary>
    public Audience Audience { get; init; }
}

/// <summary>Moves posts to another topic, for moderators. Rows never change, so a moved post is a new row with the same author, time and
/// text, and the old one is deleted with a link to it (docs/adr/0035).</summary>
public sealed class PostMoving(
    BoardDatabase database,
    PostReader posts,
    TopicReader topics,
    ChannelReader channels,
    MovedPlaces places,
    WriteBatcher writes,
    MoveWriter writer,
    MoreReaders moreReaders,
    MovedReaders readers,
    ReviewPolicy review
)
{
    /// <summary>The maximum number of posts in one move.</summary>
    public const int MaxPosts = 1000;

    /// <summary>Moves posts, which keep their reviews. Deleted and removed ones stay where they are.</summary>
    /// <param name="chosen">Posts of <paramref name="from"/>; null for all. Then readers of that topic are sent to the other one.</param>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time. Some posts may have been moved; the same call
    /// then does what is left.</exception>
    public async Task<PostsMoved> MoveAsync(
        ClaimsPrincipal user,
        TopicView from,
        IReadOnlyCollection<Guid>? chosen,
        MoveTarget to,
        string? reason,
        CancellationToken cancel
    )
    {
        var viewer = Viewer.Of(user);
        if (!viewer.May(Right.MovePosts, from))
            return Refused(StatusCodes.Status403Forbidden, ("", T["OnlyModeratorsMovePosts"]));
        var target = to.Topic is { } known ? await topics.FindAsync(known, user, cancel) : null;
        if (target is not null && !to.IsUndo)
            target = await AfterMergesAsync(target, from, user, cancel);
        var channel = (target?.Channel ?? to.Channel) is { } wanted ? await channels.FindAsync(wanted, user, cancel) : null;
        if (
            Refusal.OfFields(
                StatusCodes.Status422UnprocessableEntity,
                (
                    "to",
                    to.Topic is not null
                    && (target is null or { IsHeld: true } || target.Id == from.Id || IsConversation(target) || IsConversation(from))
                        ? T["MoveNoTopic"]
                        : null
                ),
                ("title", await TitleFaultAsync()),
                ("channel", ChannelFault()),
                ("reason", PostRules.Reason(reason)),
                ("posts", chosen?.Count > MaxPosts ? T["MoveTooMany", MaxPosts] : null)
            ) is
            { } invalid
        )
            return new(from.Id, 0, WriteResult.Unchanged, invalid);
        var moved = await FindAsync(from, chosen, CanMove, user, cancel);
        // Before the search for moved posts, which would read all of a long topic.
        if (moved.Count > MaxPosts)
            return Refused(StatusCodes.Status422UnprocessableEntity, ("posts", T["MoveTooMany", MaxPosts]));
        var earlier = await FindMovedAsync(from, chosen, user, cancel);
        target ??= await BegunSplitAsync(from, to, earlier.Select(pair => pair.Copy.Topic), user, cancel);
        earlier = earlier.FindAll(pair => pair.Copy.Topic == target?.Id);
        var home = await channels.FindAsync(from.Channel, user, cancel);
        var source = from is { IsHidden: true, IsMerged: false } or { IsHeld: true } ? null : home;
        var kept = to.AllowMoreReaders ? Audience.Everybody : AudienceToKeep(from, source, channel);
        // Moderators of channels open nothing, and cannot close a topic to themselves.
        if (!viewer.May(Right.SetAudience))
            kept = AudienceToKeep(from, home, channel) is var same && same.Includes(viewer) ? same : from.Audience;
        var place = target?.Channel ?? channel!.Id;
        if (target is not null && viewer.MayIn(Right.MovePosts, place) && !viewer.May(Right.MovePosts, target))
            return Refused(StatusCodes.Status403Forbidden, ("", T["ChannelModerators.NotOwnTopic"]));
        var (refusal, before) = await moreReaders.OfMoveAsync(viewer, from, place, target?.Audience ?? kept, cancel);
        if (refusal is not null && !(refusal.IsQuestion && to.AllowMoreReaders))
            return new(from.Id, 0, WriteResult.Unchanged, refusal);
        var after = (channel?.Readers ?? default).Narrowed(target?.Audience ?? kept);
        if (moved.Count + earlier.Count == 0)
            return Refused(StatusCodes.Status422UnprocessableEntity, ("posts", T["MoveNothing"]));
        var counts = await writer.CountAsync(moved, cancel);
        if (counts.Values.Any(rows => rows > MoveWriter.MaxRows))
            return Refused(StatusCodes.Status422UnprocessableEntity, ("posts", T["MoveTooManyAnswers", MoveWriter.MaxRows]));
        var hasPrivateQueue =
            moved.Count > 0
            && await ChannelModerators.NamedAsync(channels, place, cancel) is { Count: > 0 }
            && await PrivateQueue.IsAmongAsync(database, viewer, moved, viewer.May(Right.AddReaders) && after.Exceeds(before), cancel);
        if (hasPrivateQueue && !to.IsReturn)
            return Refused(StatusCodes.Status422UnprocessableEntity, ("posts", T["ChannelModerators.HeldStay"]));
        var opening = moved.Find(post => !post.IsHeld);
        var opensOwn = target is null && opening?.AuthorId == viewer.Account;
        var bringsOwn = place != from.Channel && moved.Exists(post => post.AuthorId == viewer.Account);
        if ((opensOwn || bringsOwn) && TopicRules.WhyNotMoveOwn(channel, opensOwn, user) is { } closed)
            return Refused(StatusCodes.Status403Forbidden, ("", closed));
        var present = target is null ? null : await database.ReadAsync(c => FirstPost.Of(c, target.Id), cancel);
        if (new[] { present, opening?.Id }.Min() is not { } first)
            return Refused(StatusCodes.Status422UnprocessableEntity, ("posts", T["MoveNeedsPublic"]));
        var closes = kept == Audience.Moderators && before.Audience != kept && channel?.Readers.Audience != kept;
        if (target is null && closes && !to.AllowFewerReaders)
            return Refused(StatusCodes.Status422UnprocessableEntity, ("allowFewerReaders", T["MoveHasFewerReaders"]));
        // The move shows a merged topic again, but no other hidden one.
        if (target is { IsHidden: true, IsMerged: false, IsMergedByEarlierRelease: false })
            after = new(Audience.Moderators);
        reason = await review.ReasonAsync(user, reason, new(from.Id), cancel);
        var move = new MoveRows(from, target, first, Identity.AccountOf(user)!.Value, reason ?? "")
        {
            TakesAllReports = viewer.May(Right.ReadWholeQueue),
            TakesOnlyReturningReports = hasPrivateQueue,
            NewTopic = (channel?.Id ?? Guid.Empty, to.Title ?? "", kept),
            Readers = new(after.Audience, AddsReaders: after.Exceeds(before)),
        };
        using var consent = ActorScope.AllowMoreReaders(to.AllowMoreReaders);
        var result = await writer.WriteAsync(move, [.. moved.OrderBy(post => post != opening)], counts, cancel);
        var placed = moved
            .Where(p => !p.IsHeld)
            .Select(p => (Post: p, Place: move.PlaceOf(p)))
            .Concat(earlier.Where(pair => !pair.Copy.IsHeld).Select(pair => (pair.Post, Place: pair.Copy.Id)));
        var wasMerged = chosen is null && moved.Count == 0 && from.IsMerged;
        if (!wasMerged)
            await readers.CopyAsync(from, to.Topic is null ? null : target, move.Target, [.. placed.OrderBy(pair => pair.Post.Id)], cancel);
        if (chosen is not null || wasMerged)
            return new(move.Target, moved.Count, result) { Audience = after.Audience };
        // At the end, so that readers can reach the posts at any time.
        result = await writes.WriteAsync(new(move.OfMerge));
        // Replies that were posted in the meantime.
        var late = await FindAsync(from, null, CanMove, user, cancel);
        if (late.Count > 0)
            result = await writer.WriteAsync(move, late, counts, cancel);
        return new(move.Target, moved.Count + late.Count, result) { Audience = after.Audience };

        string? ChannelFault()
        {
            if (to.Topic is null)
                return channel is null or { IsDeleted: true } || IsConversation(from) ? T["NoSuchChannel"] : null;
            // The form always sends a channel, which at first is that of the posts.
            var isOther = target is not null && to.Channel is { } given && given != from.Channel && given != target.Channel;
            return isOther ? T["MoveChannelOrTopic"] : null;
        }

        async Task<string?> TitleFaultAsync()
        {
            if (to.Topic is not null)
                return string.IsNullOrWhiteSpace(to.Title) ? null : T["MoveTitleOrTopic"];
            return PostRules.Title(to.Title) ?? await review.NameFaultAsync(user, to.Title, ReviewPolicy.OnBoard(Audience.Members), cancel);
        }

        PostsMoved Refused(int status, (string, string) error) => new(from.Id, 0, WriteResult.Unchanged, new(status, [error]));
    }

    /// <summary>The present id of a post that a moderator reviews. Merges of earlier releases have left held posts in the hidden topic.
    /// Such a post is moved first, unless it would get more readers.</summary>
    public async Task<Guid> FollowAsync(ClaimsPrincipal user, Guid id, CancellationToken cancel)
    {
        id = await places.FindMovedAsync(id, cancel) ?? id;
        if (
            await posts.Uncounted.FindAsync(id, user, cancel) is not { IsHeld: true, IsForModerators: false } post
            || await topics.FindAsync(post.Topic, user, cancel) is not { IsMergedByEarlierRelease: true } topic
            || await places.FindMergesAsync(topic.Id, cancel) is not [.., var into]
        )
            return id;
        await MoveAsync(user, AsShown(topic), [id], new(into), null, cancel);
        return await places.FindMovedAsync(id, cancel) ?? id;
    }

    /// <summary>The topic to which the address of the target leads; null if the user does not get it. If that way passes the topic that
    /// the posts leave, they return to the target itself.</summary>
    private async Task<TopicView?> AfterMergesAsync(TopicView target, TopicView from, ClaimsPrincipal user, CancellationToken cancel) =>
        await places.FindMergesAsync(target.Id, cancel) is [.., var last] merges && !merges.Contains(from.Id)
            ? await topics.FindAsync(last, user, cancel)
            : target;

    /// <summary>The chosen posts that have left the topic already, as by an earlier call that has failed.</summary>
    private async Task<List<(PostView Post, PostView Copy)>> FindMovedAsync(
        TopicView from,
        IReadOnlyCollection<Guid>? chosen,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var found = new List<(PostView, PostView)>();
        var gone = await FindAsync(from, chosen, post => post.IsMovedAway, user, cancel);
        foreach (var some in gone.Chunk(PostReader.MaxMissed))
        {
            var ids = Array.ConvertAll(some, post => post.State.Deleted!.Other!.Value);
            var copies = await posts.Uncounted.FindAsync(ids, user, cancel);
            foreach (var (post, id) in some.Zip(ids))
                if (copies.TryGetValue(id, out var copy) && !copy.IsDeleted)
                    found.Add((post, copy));
        }
        return found;
    }

    /// <summary>The new topic that an earlier call with the same title and channel has created; null if there is none.</summary>
    private async Task<TopicView?> BegunSplitAsync(
        TopicView from,
        MoveTarget to,
        IEnumerable<Guid> candidates,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        foreach (var id in candidates.Distinct())
            if (
                await topics.FindAsync(id, user, cancel) is { IsHidden: false, IsHeld: false } topic
                && (topic.Title, topic.Channel) == (to.Title, to.Channel)
                && topic.State.Text(DecisionProperty.SplitFrom) == DecisionProperty.IdText(from.Id)
            )
                return topic;
        return null;
    }

    /// <summary>The chosen posts that fit, in the order of the topic; at most one more than <see cref="MaxPosts"/>.</summary>
    private async Task<List<PostView>> FindAsync(
        TopicView topic,
        IReadOnlyCollection<Guid>? chosen,
        Func<PostView, bool> fits,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var found = new List<PostView>();
        // Its posts have no reviews of their own.
        if (topic.HeldFor is not null)
            return found;
        if (chosen is not null)
        {
            foreach (var some in chosen.Distinct().Chunk(PostReader.MaxMissed))
                found.AddRange((await posts.Uncounted.FindAsync(some, user, cancel)).Values.Where(p => p.Topic == topic.Id && fits(p)));
            return [.. found.OrderBy(p => p.Id)];
        }
        for (Guid? last = null; found.Count <= MaxPosts; )
        {
            var page = await posts.Uncounted.AfterAsync(topic.Id, last, PostReader.MaxMissed, user, cancel);
            found.AddRange(page.Where(fits));
            if (page.Count < PostReader.MaxMissed)
                break;
            last = page[^1].Id;
        }
        return [.. found.OrderBy(p => p.Id)];
    }

    /// <summary>The audience that a topic in the target channel needs, so that it has no more readers than this topic.</summary>
    /// <param name="source">Null if the topic is hidden or held, or if its channel has not arrived.</param>
    private static Audience AudienceToKeep(TopicView from, ChannelView? source, ChannelView? target)
    {
        if (source is null || target is null)
            return Audience.Moderators;
        // A topic cannot name people, and another channel can name others.
        if (source.Audience == Audience.People && source.Id != target.Id)
            return Audience.Moderators;
        return source.Audience > target.Audience && source.Audience > from.Audience ? source.Audience : from.Audience;
    }

    internal static TopicView AsShown(TopicView topic) =>
        topic with
        {
            State = new(topic.State.All.Where(d => d.Property != DecisionProperty.Hidden)),
        };

    private static bool IsConversation(TopicView topic) => topic.Channel == Conversations.Channel;

    public static bool CanMove(PostView post) => post is { IsDeleted: false, IsRemoved: false };
}
