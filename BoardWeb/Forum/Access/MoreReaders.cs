using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>The only check whether a change shows existing content to people who have not seen it (docs/use/private-places.md). Its methods
/// return the question that the user must confirm, or null. Pages show it with a button, and the API answers 422. An actor without
/// <see cref="Right.AddReaders"/> gets 403 instead, which no confirmation ends. The writer asks it about all rows.</summary>
/// <remarks>A new case gets no method of its own. It asks <see cref="OfReturningAsync"/>, or always with <see cref="OfRights"/>.</remarks>
public sealed class MoreReaders(
    ChannelReader channels,
    TopicReader topics,
    ReadAccess access,
    DecisionReader decisions,
    BoardDatabase database,
    ChangeFeed feed
)
{
    /// <summary>The field of forms and requests that confirms it.</summary>
    public const string Field = "allowMoreReaders";

    private static Refusal NoRight => Refusal.Forbidden(T["ChannelModerators.NoMoreReaders"]);

    public static Refusal? Of(ChannelAudience before, ChannelAudience after, string question) =>
        after.Exceeds(before) ? Refusal.Invalid(Field, question) : null;

    /// <summary>For a topic that gets a channel or an audience, or is shown again.</summary>
    public async Task<Refusal?> OfTopicAsync(
        Viewer actor,
        TopicView topic,
        Guid channel,
        Audience audience,
        bool shows,
        CancellationToken cancel
    )
    {
        var (isPlaced, isShown) = ((channel, audience) != (topic.Channel, topic.Audience), shows && topic.IsHidden);
        if (!isPlaced && !isShown)
            return null;
        return await WhyNotAsync(actor, topic, channel, audience, isShown, cancel)
            ?? (isPlaced ? await OfPlaceAsync(topic, channel, audience, cancel) : null)
            ?? (isShown ? await OfShownAsync(topic, topic.State[DecisionProperty.Hidden]!.Id, cancel) : null);
    }

    /// <summary>For posts that go to another topic. That one counts as shown, because this can follow.</summary>
    /// <returns>Also their present readers: only moderators, if the topic is hidden or held, or if its channel has not arrived.</returns>
    public async Task<(Refusal? Question, ChannelAudience Readers)> OfMoveAsync(
        Viewer actor,
        TopicView from,
        Guid channel,
        Audience audience,
        CancellationToken cancel
    )
    {
        var before =
            from is not ({ IsHidden: true, IsMerged: false } or { IsHeld: true })
            && await channels.FindAsync(from.Channel, Viewer.Staff, cancel) is { } home
                ? home.Readers.Narrowed(from.Audience)
                : new ChannelAudience(Audience.Moderators);
        var question = await WhyNotAsync(actor, from, channel, audience, shows: true, cancel)
            ?? Of(before, await ReadersAsync(channel, audience, cancel), T["MoveHasMoreReaders"]);
        return (question, before);
    }

    /// <summary>For deleted posts of one topic. Their authors can always agree.</summary>
    /// <param name="shows">The same write shows the topic.</param>
    public async Task<Refusal?> OfRestoredAsync(Viewer actor, IReadOnlyList<PostView> posts, bool shows, CancellationToken cancel)
    {
        var history = await access.HistoryAsync(posts[0].Topic, cancel);
        foreach (var post in posts.Where(post => !actor.May(Right.AddReaders, post)))
        {
            if (await access.WasDeletedUnseenAsync(post, actor, cancel))
                return Refusal.Forbidden(T["ChannelModerators.DeletedUnseen"]);
            if (history.When(post.State.Deleted!.Id).Any(history.Now.IsPublishedSince))
                return NoRight;
        }
        Func<TopicReaders, bool> gains = shows || history.Now.HiddenBy is null ? history.Now.Exceeds : history.Now.ExceedsWhileHidden;
        List<Guid> gone = [.. posts.Select(post => post.State.Deleted!.Id)];
        return gone.SelectMany(history.When).Any(gains) || await WasWithheldAsync(posts[0].Topic, history, gone, cancel)
            ? await OfOpenedAsync(posts[0].Topic, actor, cancel)
            : null;
    }

    /// <summary>For approvals. One after a rejection is a restoration, and only those have an answer.</summary>
    /// <param name="places">The topic of each subject, which is that topic or one of its posts.</param>
    public async Task<List<Refusal?>> OfApprovalsAsync(Viewer actor, Dictionary<Guid, Guid> places, CancellationToken cancel)
    {
        var reviews = await database.ReadAsync(c => decisions.History(c, places.Keys, DecisionProperty.Review), cancel);
        List<Refusal?> answers = [];
        foreach (var latest in reviews.GroupBy(review => review.Subject).Select(ofSubject => ofSubject.Last()))
            if (latest.Value == Approval.Rejected)
                answers.Add(await OfRejectedAsync(actor, latest, places[latest.Subject], cancel));
        return answers;
    }

    private async Task<Refusal?> OfRejectedAsync(Viewer actor, Decision rejection, Guid topic, CancellationToken cancel)
    {
        var subject = rejection.Subject;
        // A rejected post cannot be edited, but a rejected topic can get a new title.
        var whole = subject == topic ? await topics.FindAsync(topic, Viewer.Staff, cancel) : null;
        if (!actor.May(Right.AddReaders))
        {
            var history = await access.HistoryAsync(topic, cancel);
            if (subject == topic ? history.WasPublishedAfter(rejection.Id) : history.When(rejection.Id).Any(history.Now.IsPublishedSince))
                return NoRight;
        }
        return await OfReturningAsync(topic, [rejection.Id], cancel, whole);
    }

    /// <summary>For anything that an undoing by the staff brings back into a topic or a channel: a text, a tag, a ride.</summary>
    /// <param name="gone">The ids of the rows that took it away.</param>
    /// <param name="whole">The topic, if the first of those rows rejected or removed all of it. It can have changed since.</param>
    public async Task<Refusal?> OfReturningAsync(Guid topic, IReadOnlyList<Guid> gone, CancellationToken cancel, TopicView? whole = null)
    {
        var history = await access.HistoryAsync(topic, cancel);
        if (gone.SelectMany(history.When).Any(history.Now.Exceeds) || await WasWithheldAsync(topic, history, gone, cancel))
            return await OfOpenedAsync(topic, Viewer.Staff, cancel);
        return whole is null ? null : await OfShownAsync(whole, gone[0], cancel);
    }

    /// <summary>For a deleted file, which has the readers of all its places.</summary>
    /// <param name="had">Those of its places that it had at its deletion.</param>
    public async Task<Refusal?> OfFileAsync(
        string name,
        IReadOnlyList<Guid> had,
        IReadOnlyList<Guid> places,
        Guid gone,
        CancellationToken cancel
    )
    {
        var histories = new Dictionary<Guid, ReaderHistory>();
        foreach (var place in places)
            histories[place] = await access.HistoryAsync(place, cancel);
        var gains = histories.Values.Any(there => had.All(place => histories[place].When(gone).Any(there.Now.Exceeds)));
        return gains ? OfRights(T["MoreReadersOf", name]) : null;
    }

    /// <summary>For a channel that gets other rules. It also returns the readers under them.</summary>
    public async Task<(Refusal? Question, ChannelAudience Readers)> OfChannelAsync(
        ChannelView channel,
        ChannelRules rules,
        CancellationToken cancel
    )
    {
        var parent = rules.Parent is { } id ? await channels.FindAsync(id, Viewer.Staff, cancel) : null;
        var above = rules.Parent is null ? default : parent?.Readers ?? new ChannelAudience(Audience.Moderators);
        var after = rules.IsDeleted ? new ChannelAudience(Audience.Moderators) : rules.Read.With(null).Within(above);
        var question = Of(channel.Readers, after, T["MoreReadersOf", channel.Title]);
        var addsModerators =
            rules.Moderators.Except(channel.Rules.Moderators).Any()
            || (rules.Parent != channel.Rules.Parent && parent is { Rules.Moderators.Count: > 0 });
        if (addsModerators)
            question = OfRights($"{question?.Reason} {T["ChannelModerators.MoreReaders", channel.Title]}".Trim());
        return (question, after);
    }

    /// <summary>For a group that becomes open to join: by its setting, by becoming visible, or by its restoration.</summary>
    /// <param name="gone">If an earlier name, title or description returns: the id of the row that replaced it.</param>
    public async Task<Refusal?> OfGroupAsync(Group before, Group after, CancellationToken cancel, Guid? gone = null)
    {
        if (gone is { } since)
        {
            var then = (await decisions.HistoryAsync(after.Id, GroupProperty.Visibility, cancel)).FindLast(d => d.Id < since);
            if (
                after.Visibility < Group.AudienceNamed(then?.Value)
                || (after.Visibility == Audience.Everybody && await WasOpenedAsync(after.Id, since, cancel))
            )
                return OfRights(T["MoreReadersOf", after.Name]);
        }
        if (before.Admission == Joining.Open || after.Admission != Joining.Open)
            return null;
        // Also deleted channels, because they can be restored.
        var given = (await channels.AllAsync(Viewer.Staff, cancel)).FindAll(c =>
            c.Rules.Read.Audience == Audience.People && c.Rules.Read.Named.Contains(after.Id)
        );
        var titles = string.Join(", ", given.Select(channel => channel.FullTitle));
        return given.Count == 0 ? null : Refusal.Invalid(Field, T["Groups.MoreReaders", after.Name, titles]);
    }

    /// <summary>For a change that always adds readers or rights, such as a higher role or a new member of a group.</summary>
    public static Refusal OfRights(string question) => Refusal.Invalid(Field, question);

    /// <summary>The titles of the channels that name the group as a moderator, also of deleted ones; null if there are none.</summary>
    public async Task<string?> ModeratedByAsync(Guid group, CancellationToken cancel) =>
        (await channels.AllAsync(Viewer.Staff, cancel)).FindAll(c => c.Rules.Moderators.Contains(group)) is { Count: > 0 } found
            ? string.Join(", ", found.Select(channel => channel.FullTitle))
            : null;

    /// <summary>For a hidden, rejected or removed topic that returns. If nothing was added, its readers get only what they had.</summary>
    /// <param name="since">The id of the row that took it away.</param>
    private async Task<Refusal?> OfShownAsync(TopicView topic, Guid since, CancellationToken cancel)
    {
        var isChanged =
            topic.State[DecisionProperty.Title]?.Id > since
            || await WasOpenedAsync(topic.Id, since, cancel)
            || (await database.ReadAsync(c => LaterRows.TopicsWith(c, feed.FollowedHere, [topic.Id], since), cancel)).Count > 0;
        var readers = await ReadersAsync(topic.Channel, topic.Audience, cancel);
        return isChanged ? Of(new(Audience.Moderators), readers, T["MoreReadersOfHidden", topic.Title]) : null;
    }

    private async Task<bool> WasWithheldAsync(Guid topic, ReaderHistory history, IReadOnlyList<Guid> gone, CancellationToken cancel) =>
        history.Now.IfShown.Audience < Audience.Moderators
        && await database.ReadAsync(c => WithheldTimes.Include(c, decisions, topic, gone), cancel);

    /// <summary>True if a topic or a channel has got further readers after the time of an id.</summary>
    private async Task<bool> WasOpenedAsync(Guid place, Guid since, CancellationToken cancel)
    {
        var history = await access.HistoryAsync(place, cancel);
        return history.When(since).Any(history.Now.IsMoreOpenThan);
    }

    /// <summary>For a topic that gets a channel or an audience. A hidden one counts as shown, because that can follow.</summary>
    private async Task<Refusal?> OfPlaceAsync(TopicView topic, Guid channel, Audience audience, CancellationToken cancel) =>
        Of(
            await ReadersAsync(topic.Channel, topic.Audience, cancel),
            await ReadersAsync(channel, audience, cancel),
            channel == topic.Channel
                ? T["MoreReadersOf", topic.Title]
                : T["Selection.MoreReaders", topic.Title, (await channels.FindAsync(channel, Viewer.Staff, cancel))?.FullTitle ?? ""]
        ) ?? await OfModeratorsAsync(topic, channel, cancel);

    /// <summary>It names the topic or channel if the actor can see it.</summary>
    private async Task<Refusal> OfOpenedAsync(Guid place, Viewer actor, CancellationToken cancel)
    {
        var title = (await channels.FindAsync(place, actor, cancel))?.FullTitle ?? (await topics.FindAsync(place, actor, cancel))?.Title;
        return OfRights(title is null ? T["MoreReadersOfRestored"] : T["MoreReadersOfReturning", title]);
    }

    /// <summary>Why the actor cannot bring the posts of a topic to this place, whatever they confirm; null if they can.</summary>
    private async Task<Refusal?> WhyNotAsync(
        Viewer actor,
        TopicView topic,
        Guid channel,
        Audience audience,
        bool shows,
        CancellationToken cancel
    )
    {
        if (actor.May(Right.AddReaders))
            return null;
        if (!actor.MayIn(Right.MovePosts, channel))
            return Refusal.Forbidden(T["ChannelModerators.OnlyOwnChannels"]);
        if ((await ReadersAsync(channel, audience, cancel)).Exceeds(await ReadersAsync(topic.Channel, topic.Audience, cancel)))
            return NoRight;
        if (topic is not { IsHidden: true, IsMerged: false })
            return null;
        if (!shows)
            return await GetsModeratorsAsync(topic, channel, cancel) ? NoRight : null;
        var history = await access.HistoryAsync(topic.Id, cancel);
        return history.WasPublishedAfter(topic.State[DecisionProperty.Hidden]!.Id) ? NoRight : null;
    }

    /// <summary>The moderators of the new channel get a hidden topic and deleted posts. Held posts and reports do not follow.</summary>
    private async Task<Refusal?> OfModeratorsAsync(TopicView topic, Guid channel, CancellationToken cancel)
    {
        var hasDeleted = $"""
            SELECT EXISTS (SELECT 1 FROM post p JOIN post_revision x ON x.post_id = p.id
              WHERE p.topic_id = @topic AND x.kind = '{RevisionKind.Delete}' AND {LaterRows.IsNoNote("p.id")})
            """;
        if (!await GetsModeratorsAsync(topic, channel, cancel))
            return null;
        var parameters = new { topic = Ids.Bytes(topic.Id) };
        return topic.IsHidden || await database.ReadAsync(c => c.ExecuteScalar<bool>(hasDeleted, parameters), cancel)
            ? Refusal.Invalid(Field, T["ChannelModerators.GetTopic", topic.Title])
            : null;
    }

    private async Task<bool> GetsModeratorsAsync(TopicView topic, Guid channel, CancellationToken cancel)
    {
        var before = await ChannelModerators.NamedAsync(channels, topic.Channel, cancel);
        return !(await ChannelModerators.NamedAsync(channels, channel, cancel)).TrueForAll(before.Contains);
    }

    private async Task<ChannelAudience> ReadersAsync(Guid channel, Audience ofTopic, CancellationToken cancel) =>
        ((await channels.FindAsync(channel, Viewer.Staff, cancel))?.Readers ?? default).Narrowed(ofTopic);
}
