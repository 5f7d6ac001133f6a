using System.Security.Claims;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing;

/// <summary>New values for the properties of a topic. Null keeps a value.</summary>
/// <param name="Channel">The id of an existing channel.</param>
public sealed record TopicChanges(
    string? Title,
    bool? Locked = null,
    bool? Pinned = null,
    bool? Hidden = null,
    Guid? Channel = null,
    Audience? Audience = null
);

/// <summary>Changes topics. Moderators can change everything except private conversations, the author of a topic its title.</summary>
public sealed class TopicEditing(
    ReviewPolicy review,
    DecisionWriter decisions,
    MoreReaders readers,
    Reports reports,
    TopicLocks locks,
    ChannelReader channels,
    MovedReaders moved
)
{
    public static bool MayRename(TopicView topic, ClaimsPrincipal user) =>
        MayChange(topic, user) || (Viewer.Of(user).Owns(topic) && user.WhyBarred(Right.RenameTopic) is null);

    /// <summary>For links: in an archived channel, <see cref="TopicLocks"/> would refuse the author.</summary>
    public static bool MayRename(TopicView topic, ChannelView? channel, ClaimsPrincipal user) =>
        channel is { IsArchived: true } ? MayChange(topic, user) : MayRename(topic, user);

    public static bool MayChange(TopicView topic, ClaimsPrincipal user) => user.May(Right.ArrangeTopic, topic) && !topic.IsConversation;

    /// <summary>Saves the changes. The author of the topic is notified of those that others make.</summary>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<Outcome> ChangeAsync(
        ClaimsPrincipal user,
        TopicView topic,
        TopicChanges wanted,
        string? reason,
        bool allowMoreReaders,
        CancellationToken cancel
    )
    {
        var onlyTitle = wanted is { Locked: null, Pinned: null, Hidden: null, Channel: null, Audience: null, Title: not null };
        if (!MayChange(topic, user) && !(onlyTitle && MayRename(topic, user)))
        {
            var isAuthor = onlyTitle && Viewer.Of(user).Account == topic.AuthorId;
            return isAuthor && await locks.WhyLockedAsync(topic.Id, user, cancel) is { } why
                ? Refusal.Closed(why)
                : Refusal.Forbidden(T["OnlyModeratorsChangeTopics"]);
        }
        if (await locks.WhyTopicIsFixedAsync(topic, user, cancel) is { } locked)
            return Refusal.Closed(locked);
        var (changes, question) = await PlanAsync(user, topic, wanted, cancel);
        if (question is { IsQuestion: false })
            return question;
        var fault = wanted.Title is null ? null : PostRules.Title(wanted.Title);
        if (Refusal.OfFields(("title", fault), ("reason", PostRules.Reason(reason))) is { } invalid)
            return invalid;
        if (question is not null && !allowMoreReaders)
            return question;
        if (
            changes.Count > 0
            && wanted.Title is { } title
            && await review.ReviewEditAsync(user, topic.Title, title, cancel, new(topic.Id)) is { } refusal
        )
            return refusal with { Errors = [("title", refusal.Reason)] };
        reason = await review.ReasonAsync(user, reason, new(topic.Id), cancel);
        await KeepReadAsync([topic], changes, cancel);
        return await Outcome.OfAsync(allowMoreReaders, () => decisions.SaveAsync(user, reason, changes));
    }

    /// <summary>Call it before the changes are saved, so that a move makes no post unread even for a moment.</summary>
    internal Task KeepReadAsync(IEnumerable<TopicView> topics, IReadOnlyList<Change> changes, CancellationToken cancel) =>
        moved.KeepReadAsync([.. topics.Where(t => changes.Any(c => c.Subject == t.Id && c.Property == DecisionProperty.Channel))], cancel);

    /// <summary>The changes to save, and the answer of <see cref="MoreReaders"/>. Hiding a topic closes the reports that the
    /// actor handles. The caller checks rights and title.</summary>
    internal async Task<(IReadOnlyList<Change> Changes, Refusal? Question)> PlanAsync(
        ClaimsPrincipal user,
        TopicView topic,
        TopicChanges wanted,
        CancellationToken cancel
    )
    {
        var actor = Viewer.Of(user);
        var after = (Channel: wanted.Channel ?? topic.Channel, Audience: wanted.Audience ?? topic.Audience);
        var isShown = topic.IsHidden && wanted.Hidden == false;
        if (after.Audience != topic.Audience && !actor.May(Right.SetAudience))
            return ([], Refusal.Forbidden(T["ChannelModerators.NoAudience"]));
        var question = await readers.OfTopicAsync(actor, topic, after.Channel, after.Audience, isShown, cancel);
        if (
            question is null or { IsQuestion: true }
            && after.Channel != topic.Channel
            && actor.Account == topic.AuthorId
            && TopicRules.WhyNotMoveOwn(await channels.FindAsync(after.Channel, user, cancel), opensTopic: true, user) is { } closed
        )
            return ([], Refusal.Closed(closed));
        var settled = wanted.Hidden == true && !topic.IsHidden ? await reports.OpenInAsync(topic.Id, actor, cancel) : [];
        var closings = settled.Select(report => new Change(report, DecisionProperty.Handled, DecisionProperty.Yes));
        return ([.. closings, .. ChangesOf(topic, wanted)], question);
    }

    private static IReadOnlyList<Change> ChangesOf(TopicView topic, TopicChanges wanted)
    {
        IEnumerable<Change> changes =
        [
            .. DecisionWriter.Text(topic.Id, DecisionProperty.Title, topic.Title, wanted.Title),
            .. DecisionWriter.Flag(topic.Id, topic.State, DecisionProperty.Locked, wanted.Locked),
            .. DecisionWriter.Flag(topic.Id, topic.State, DecisionProperty.Pinned, wanted.Pinned),
            .. DecisionWriter.Flag(topic.Id, topic.State, DecisionProperty.Hidden, wanted.Hidden),
            .. DecisionWriter.Text(
                topic.Id,
                DecisionProperty.Channel,
                DecisionProperty.IdText(topic.Channel),
                wanted.Channel is { } channel ? DecisionProperty.IdText(channel) : null
            ),
            .. DecisionWriter.Text(
                topic.Id,
                DecisionProperty.TopicAudience,
                Audiences.ValueOf(topic.Audience),
                wanted.Audience is { } audience ? Audiences.ValueOf(audience) : null
            ),
        ];
        // A topic that takes replies again is no duplicate.
        var original = topic.State.Text(TopicKinds.DuplicateOf) ?? "";
        return
        [
            .. changes.Select(c => c.Property == DecisionProperty.Pinned ? c : c with { Tells = topic.AuthorId }),
            .. DecisionWriter.Text(topic.Id, TopicKinds.DuplicateOf, original, wanted.Locked == false ? "" : null),
        ];
    }
}
