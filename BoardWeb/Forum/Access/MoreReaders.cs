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

/// <summary>The only check whether a change shows existing content to people who have not seen it (docs/private-places.md). Most methods
/// return the question that the user must confirm, or null. Pages show it with a button, and the API answers 422. Those that begin with
/// <c>WhyNot</c> check the right to add readers, which no confirmation replaces.</summary>
public sealed class MoreReaders(TopicReader topics, ChannelReader channels, ReadAccess access, BoardDatabase database, ChangeFeed feed)
{
    /// <summary>The field of forms and requests that confirms it.</summary>
    public const string Field = "allowMoreReaders";

    /// <summary>A guest, and a member whom no channel names.</summary>
    private static readonly Viewer[] Outsiders = [Viewer.Guest, Viewer.Member(Guid.AllBitsSet)];

    public static Refusal? Of(ChannelAudience before, ChannelAudience after, string question) =>
        after.Exceeds(before) ? Refusal.Invalid(Field, question) : null;

    /// <summary>Why a moderator of the topic cannot move it, or posts of it, to this place; null if they can. A hidden topic counts as
    /// shown, because that can follow.</summary>
    /// <param name="audience">That of the topic which has the posts afterwards.</param>
    public async Task<Refusal?> WhyNotMoveAsync(Viewer actor, TopicView from, Guid channel, Audience audience, CancellationToken cancel)
    {
        if (actor.May(Right.AddReaders))
            return null;
        if (!actor.MayIn(Right.MovePosts, channel))
            return Refusal.Forbidden(T["ChannelModerators.OnlyOwnChannels"]);
        var before = await ReadersAsync(from.Channel, from.Audience, cancel);
        var after = await ReadersAsync(channel, audience, cancel);
        return after.Exceeds(before) ? Refusal.Forbidden(T["ChannelModerators.NoMoreReaders"]) : null;
    }

    /// <summary>Why a moderator of its channel cannot restore a post; null if they can, and for everybody else.</summary>
    public async Task<Refusal?> WhyNotRestoreAsync(Viewer actor, PostView post, CancellationToken cancel)
    {
        if (actor.May(Right.AddReaders) || !actor.May(Right.OverruleDeletion, post) || post.State.Deleted is not { } gone)
            return null;
        if (await access.WasDeletedUnseenAsync(post, actor, cancel))
            return Refusal.Forbidden(T["ChannelModerators.DeletedUnseen"]);
        return await WhyNotBringBackAsync(post.Topic, gone.Id, cancel);
    }

    /// <summary>Why a moderator of the topic cannot show it, or move posts out of it; null if they can, or if it is not hidden.</summary>
    public async Task<Refusal?> WhyNotShowAsync(Viewer actor, TopicView topic, CancellationToken cancel) =>
        !actor.May(Right.AddReaders) && topic is { IsHidden: true, IsMerged: false }
            ? await WhyNotBringBackAsync(topic.Id, topic.State[DecisionProperty.Hidden]!.Id, cancel)
            : null;

    /// <summary>Refuses if the topic was opened to members or guests after the row that took something away.</summary>
    private async Task<Refusal?> WhyNotBringBackAsync(Guid topic, Guid gone, CancellationToken cancel)
    {
        foreach (var outsider in Outsiders)
        {
            var past = await access.PastIfShownAsync(topic, outsider, cancel);
            if (past.IsOpen && !past.WasOpen(gone, gone))
                return Refusal.Forbidden(T["ChannelModerators.NoMoreReaders"]);
        }
        return null;
    }

    /// <summary>For a channel that gets further readers, if a group among them is open to join.</summary>
    public static Refusal? OfOpenGroup(ChannelAudience before, ChannelAudience after, GroupTable groups, string channel)
    {
        var had = before.Audience == Audience.People ? before.Lists : null;
        var added = (after.Lists ?? []).SelectMany(named => named).Except((had ?? []).SelectMany(named => named));
        var open = added.Select(groups.Find).FirstOrDefault(group => group?.Admission == Joining.Open);
        return open is null || after.Audience != Audience.People ? null : Of(before, after, T["Groups.MoreReaders", open.Name, channel]);
    }

    /// <summary>For a group that becomes open to join: by its setting, by becoming visible, or by its restoration.</summary>
    public async Task<Refusal?> OfGroupAsync(Group before, Group after, CancellationToken cancel)
    {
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

    /// <summary>For a topic that gets a channel or an audience. A hidden one counts as shown, because that can follow.</summary>
    public async Task<Refusal?> OfPlaceAsync(TopicView topic, Guid channel, Audience audience, CancellationToken cancel) =>
        Of(
            await ReadersAsync(topic.Channel, topic.Audience, cancel),
            await ReadersAsync(channel, audience, cancel),
            channel == topic.Channel
                ? T["MoreReadersOf", topic.Title]
                : T["Selection.MoreReaders", topic.Title, (await channels.FindAsync(channel, Viewer.Staff, cancel))?.FullTitle ?? ""]
        ) ?? await OfModeratorsAsync(topic, channel, cancel);

    /// <summary>For a hidden topic that is shown again. If nothing was added, its readers only get back what they had.</summary>
    public async Task<Refusal?> OfHiddenAsync(TopicView topic, CancellationToken cancel)
    {
        var since = topic.State[DecisionProperty.Hidden]!.Id;
        var isChanged =
            topic.State[DecisionProperty.Title]?.Id > since
            || await HasOtherReadersAsync(topic, since, cancel)
            || await HasRowsAfterAsync(topic.Id, since, cancel);
        var readers = await ReadersAsync(topic.Channel, topic.Audience, cancel);
        return isChanged ? Of(new(Audience.Moderators), readers, T["MoreReadersOfHidden", topic.Title]) : null;
    }

    /// <summary>For something that comes back into a topic, such as a deleted post. The topic can have been opened meanwhile.</summary>
    /// <param name="gone">The id of the row that took it away.</param>
    public Task<Refusal?> OfRestoredAsync(Guid id, Guid gone, CancellationToken cancel) => OfAllRestoredAsync(id, [gone], cancel);

    /// <summary>As <see cref="OfRestoredAsync"/>, for one or more things in a topic.</summary>
    public async Task<Refusal?> OfAllRestoredAsync(Guid id, IReadOnlyList<Guid> gone, CancellationToken cancel)
    {
        var question = Refusal.Invalid(Field, T["MoreReadersOfRestored"]);
        foreach (var viewer in Outsiders)
            if (await access.PastAsync(id, viewer, cancel) is var past && past.IsOpen && gone.Any(at => !past.WasOpen(at, at)))
                return question;
        // If only named people read it, each later change of the place or of the names counts.
        return
            await topics.FindAsync(id, Viewer.Staff, cancel) is { IsHidden: false } topic
            && (await ReadersAsync(topic.Channel, topic.Audience, cancel)).Audience == Audience.People
            && await HasOtherReadersAsync(topic, gone.Min(), cancel)
            ? question
            : null;
    }

    /// <summary>True if a held post or an open report among moved posts must stay with the moderators of the board.</summary>
    public async Task<bool> HasPrivateQueueAsync(List<PostView> moved, bool addsReaders, CancellationToken cancel)
    {
        var sql = $"""
            SELECT EXISTS (SELECT 1 FROM report r JOIN post p ON p.id = r.post_id WHERE r.post_id IN @ids
              AND {Folding.Decided("r.id", DecisionProperty.Handled)} = ''
              AND (@addsReaders OR {TopicSql.IsPlacedAfter("p.topic_id", "r.id")}))
            """;
        var parameters = new { ids = moved.ConvertAll(post => Ids.Bytes(post.Id)), addsReaders };
        return moved.Exists(post => post is { IsHeld: true, IsForModerators: false } && (addsReaders || post.Channel == Guid.Empty))
            || await database.ReadAsync(c => c.ExecuteScalar<bool>(sql, parameters), cancel);
    }

    /// <summary>The moderators of the new channel get a hidden topic and deleted posts. Held posts and reports do not follow.</summary>
    private async Task<Refusal?> OfModeratorsAsync(TopicView topic, Guid channel, CancellationToken cancel)
    {
        const string HasDeleted = $"""
            SELECT EXISTS (SELECT 1 FROM post p JOIN post_revision x ON x.post_id = p.id
              WHERE p.topic_id = @topic AND x.kind = '{RevisionKind.Delete}')
            """;
        var before = await ChannelModerators.NamedAsync(channels, topic.Channel, cancel);
        if ((await ChannelModerators.NamedAsync(channels, channel, cancel)).TrueForAll(before.Contains))
            return null;
        var parameters = new { topic = Ids.Bytes(topic.Id) };
        return topic.IsHidden || await database.ReadAsync(c => c.ExecuteScalar<bool>(HasDeleted, parameters), cancel)
            ? Refusal.Invalid(Field, T["ChannelModerators.GetTopic", topic.Title])
            : null;
    }

    private static bool IsAboutReaders(Decision decision) =>
        decision.Property is DecisionProperty.Channel or DecisionProperty.TopicAudience or DecisionProperty.ChannelAudience
        || (NamedPeople.IsProperty(decision.Property) && decision.Value.StartsWith(NamedPeople.Added));

    /// <summary>True if the topic, its channel or that channel's parent has a later decision that can add readers.</summary>
    private async Task<bool> HasOtherReadersAsync(TopicView topic, Guid since, CancellationToken cancel)
    {
        var channel = await channels.FindAsync(topic.Channel, Viewer.Staff, cancel);
        var parent = channel?.Rules.Parent is { } id ? await channels.FindAsync(id, Viewer.Staff, cancel) : null;
        Decision[] all = [.. topic.State.All, .. channel?.State.All ?? [], .. parent?.State.All ?? []];
        return all.Any(d => d.Id > since && IsAboutReaders(d));
    }

    private async Task<ChannelAudience> ReadersAsync(Guid channel, Audience ofTopic, CancellationToken cancel) =>
        ((await channels.FindAsync(channel, Viewer.Staff, cancel))?.Readers ?? default).Narrowed(ofTopic);

    /// <summary>True if the topic or one of its posts has got a later row that is no deletion.</summary>
    private Task<bool> HasRowsAfterAsync(Guid topic, Guid since, CancellationToken cancel)
    {
        var queries =
            from table in feed.Followed.Where(feed.Has)
            where table.Place is { Kind: PlaceKind.Topic or PlaceKind.Post }
            let rows = table.Place.Kind == PlaceKind.Topic
                ? $"{table} x WHERE x.{table.Place.Column} = @topic"
                : $"post p JOIN {table} x ON x.{table.Place.Column} = p.id WHERE p.topic_id = @topic"
            let adds = table == CoreTables.PostRevision
                ? $"x.kind NOT IN ('{RevisionKind.Delete}', '{RevisionKind.Erase}', '{RevisionKind.Release}')"
                : "TRUE"
            select $"EXISTS (SELECT 1 FROM {rows} AND x.id > @since AND {ValidId.Is("x.id")} AND {adds})";
        var parameters = new { topic = Ids.Bytes(topic), since = Ids.Bytes(since) };
        return database.ReadAsync(c => c.ExecuteScalar<bool>($"SELECT {string.Join(" OR ", queries)}", parameters), cancel);
    }
}
